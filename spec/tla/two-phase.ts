/**
 * # Two-phase commit
 *
 * The standard atomic commit protocol, two-phase commit (2PC). Follows Gray and Lamport, *Consensus on Transaction
 * Commit* (ACM TODS 31(1), 2006), section 3, and the TLA+ specification `TwoPhase`. The protocol is from Gray, *Notes
 * on Data Base Operating Systems* (1978).
 *
 * A transaction manager (TM) collects *prepared* messages from the resource managers (RMs). It can commit once it has
 * all of them, and can abort at any time before it decides. It broadcasts its decision, and the RMs follow it. A
 * working RM can abort unilaterally. A prepared RM cannot, because the TM may already have counted its vote.
 *
 * Messages are never removed from the set `messages`, so a message can be received repeatedly, or never. Safety is thus
 * checked under loss and duplication, although neither is modelled explicitly. This specification does not show that
 * the protocol *blocks*: a prepared RM whose TM has crashed waits forever (Skeen, *Nonblocking Commit Protocols*,
 * 1981).
 *
 * @module
 */
import { Schema } from "effect"
import { add, type Model, names, record, type RecordOf, set, type SetOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { RmState, TCommit } from "./transaction-commit.ts"

/**
 * The states of the transaction manager.
 *
 * @category Atomic commitment
 */
export const TmState = Schema.Literals(["init", "committed", "aborted"])

/**
 * An RM tells the TM that it is prepared.
 *
 * @category Atomic commitment
 */
export const Prepared = Schema.TaggedStruct("Prepared", { rm: Schema.String })
/**
 * The TM tells the RMs to commit.
 *
 * @category Atomic commitment
 */
export const Commit = Schema.TaggedStruct("Commit", {})
/**
 * The TM tells the RMs to abort.
 *
 * @category Atomic commitment
 */
export const Abort = Schema.TaggedStruct("Abort", {})
/**
 * The messages of two-phase commit.
 *
 * @category Atomic commitment
 */
export const TwoPhaseMsg = Schema.Union([Prepared, Commit, Abort])

/**
 * The variables of {@link TwoPhase}.
 *
 * @category Atomic commitment
 */
export type TwoPhase = {
  readonly rmState: RecordOf<`rm${number}`, typeof RmState>
  readonly tmState: typeof TmState
  readonly tmPrepared: SetOf<`rm${number}`>
  readonly messages: SetOf<typeof TwoPhaseMsg.Type>
}

/**
 * Two-phase commit.
 *
 * | property | formula |
 * |---|---|
 * | `consistent` | `∀ rm1, rm2 ∈ RM : ¬(rmState[rm1] = aborted ∧ rmState[rm2] = committed)` |
 * | `commits` | `TwoPhase ⇒ TCommit`, with `rmState` mapped to itself |
 * | `mayCommit` | some behaviour leads to `∀ rm : rmState[rm] = committed` |
 *
 * @param constants - `rms`: the number of resource managers.
 *
 * @category Atomic commitment
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { TwoPhase } from "touchstone/spec/tla"
 * import { Effect } from "effect"
 *
 * Effect.runSync(check(TwoPhase({ rms: 3 }))).distinct // => 288
 * ```
 */
export const TwoPhase = (constants: { readonly rms: number }): Model<TwoPhase> => {
  const { rms } = knownOptions("TwoPhase", constants, ["rms"])
  const RM = names("rm", rms)
  const { action, always, model, reachable, refines } = variables({
    rmState: record(RM, RmState),
    tmState: TmState,
    /** The RMs from which the TM has received a prepared message. */
    tmPrepared: set(RM),
    messages: set(TwoPhaseMsg),
  })
  return model({
    name: "TwoPhase",
    initial: { rmState: () => "working", tmState: "init", tmPrepared: [], messages: [] },
    actions: {
      tmRcvPrepared: action(
        { rm: RM },
        (s, { rm }) =>
          s.tmState === "init" && s.messages.has(Prepared.make({ rm })) && {
            tmPrepared: add(rm),
          },
      ),

      /** Enabled exactly if the TM has not decided, and every RM is known to be prepared. */
      tmCommit: action((s) =>
        s.tmState === "init" && RM.every((rm) => s.tmPrepared.has(rm)) && {
          tmState: "committed",
          messages: add(Commit.make({})),
        }
      ),

      tmAbort: action((s) => s.tmState === "init" && { tmState: "aborted", messages: add(Abort.make({})) }),

      rmPrepare: action({ rm: RM }, (s, { rm }) =>
        s.rmState[rm] === "working" && {
          rmState: { [rm]: "prepared" },
          messages: add(Prepared.make({ rm })),
        }),

      /** No message is needed, because the TM can abort at any time anyway. */
      rmChooseToAbort: action(
        { rm: RM },
        (s, { rm }) => s.rmState[rm] === "working" && { rmState: { [rm]: "aborted" } },
      ),

      rmRcvCommit: action(
        { rm: RM },
        (s, { rm }) => s.messages.has(Commit.make({})) && { rmState: { [rm]: "committed" } },
      ),

      rmRcvAbort: action({ rm: RM }, (s, { rm }) => s.messages.has(Abort.make({})) && { rmState: { [rm]: "aborted" } }),
    },
    properties: {
      consistent: always(
        { rm1: RM, rm2: RM },
        (s, { rm1, rm2 }) => !(s.rmState[rm1] === "aborted" && s.rmState[rm2] === "committed"),
      ),
      commits: refines(TCommit({ rms }), { rmState: (s) => s.rmState }),
      mayCommit: reachable((s) => RM.every((rm) => s.rmState[rm] === "committed")),
    },
  })
}
