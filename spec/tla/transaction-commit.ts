/**
 * # Transaction commit
 *
 * The abstract specification of atomic commitment. Follows Gray and Lamport, *Consensus on Transaction Commit* (ACM
 * TODS 31(1), 2006), section 2, and the TLA+ specification `TCommit`.
 *
 * A transaction has run at several resource managers, which must now all commit it or all abort it. Each is first
 * *working*, then possibly *prepared* (bound to follow the decision), and finally *committed* or *aborted*. A commit
 * protocol is correct if it changes these states only by the steps below. That is the meaning of the refinements
 * `TwoPhase ⇒ TCommit` and `PaxosCommit ⇒ TCommit`.
 *
 * A step of this specification can read the states of all resource managers, whereas a protocol has only messages.
 *
 * @module
 */
import { Schema } from "effect"
import { type Model, names, record, type RecordOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"

/**
 * The states of a resource manager.
 *
 * @category Atomic commitment
 */
export const RmState = Schema.Literals(["working", "prepared", "committed", "aborted"])

/**
 * The variables of {@link TCommit}.
 *
 * @category Atomic commitment
 */
export type TCommit = { readonly rmState: RecordOf<`rm${number}`, typeof RmState> }

/**
 * The specification of transaction commit.
 *
 * | property | formula |
 * |---|---|
 * | `consistent` | `∀ rm1, rm2 ∈ RM : ¬(rmState[rm1] = aborted ∧ rmState[rm2] = committed)` |
 * | `decidesOnce` | in every step, `rmState[rm] ∈ {committed, aborted} ⇒ rmState′[rm] = rmState[rm]` |
 * | `mayCommit` | some behaviour leads to `∀ rm : rmState[rm] = committed` |
 * | `mayAbort` | some behaviour leads to `∀ rm : rmState[rm] = aborted` |
 *
 * @param constants - `rms`: the number of resource managers.
 * @category Atomic commitment
 */
export const TCommit = (constants: { readonly rms: number }): Model<TCommit> => {
  const { rms } = knownOptions("TCommit", constants, ["rms"])
  const RM = names("rm", rms)
  const { action, always, model, reachable, step } = variables({ rmState: record(RM, RmState) })
  return model({
    name: "TCommit",
    initial: { rmState: () => "working" },
    actions: {
      prepare: action({ rm: RM }, (s, { rm }) => s.rmState[rm] === "working" && { rmState: { [rm]: "prepared" } }),

      commit: action({ rm: RM }, (s, { rm }) =>
        s.rmState[rm] === "prepared" &&
        RM.every((r) => s.rmState[r] === "prepared" || s.rmState[r] === "committed") && {
          rmState: { [rm]: "committed" },
        }),

      abort: action({ rm: RM }, (s, { rm }) =>
        (s.rmState[rm] === "working" || s.rmState[rm] === "prepared") &&
        RM.every((r) => s.rmState[r] !== "committed") && {
          rmState: { [rm]: "aborted" },
        }),
    },
    properties: {
      consistent: always(
        { rm1: RM, rm2: RM },
        (s, { rm1, rm2 }) => !(s.rmState[rm1] === "aborted" && s.rmState[rm2] === "committed"),
      ),
      decidesOnce: step(
        { rm: RM },
        (before, after, { rm }) =>
          (before.rmState[rm] !== "committed" && before.rmState[rm] !== "aborted") ||
          after.rmState[rm] === before.rmState[rm],
      ),
      mayCommit: reachable((s) => RM.every((rm) => s.rmState[rm] === "committed")),
      mayAbort: reachable((s) => RM.every((rm) => s.rmState[rm] === "aborted")),
    },
  })
}
