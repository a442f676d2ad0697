/**
 * # Two-phase commit with a backup transaction manager
 *
 * Two-phase commit with a second transaction manager that takes over. Follows the PlusCal specification `2PCwithBTM`
 * (Demirbas, 2017), and uses its labels.
 *
 * There are no messages: every process reads `tmState` and the states of the resource managers (RMs). The transaction
 * manager (TM) can fail after deciding, which hides its decision (`hidden`). The backup (BTM) then decides from the
 * states of the RMs, one of which can also fail. It commits if an RM has committed and aborts only if none has, so it
 * agrees with the hidden decision.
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
export const BackupRmState = Schema.Literals(["working", "prepared", "committed", "aborted", "failed"])
/**
 * The decision, as the RMs see it.
 *
 * @category Atomic commitment
 */
export const BackupTmState = Schema.Literals(["init", "commit", "abort", "hidden"])

/**
 * The variables of {@link TwoPCwithBTM}.
 *
 * @category Atomic commitment
 */
export type TwoPCwithBTM = {
  readonly rmState: RecordOf<`rm${number}`, typeof BackupRmState>
  readonly tmState: typeof BackupTmState
  readonly rmPc: RecordOf<`rm${number}`, Schema.Literals<readonly ["RS", "Done"]>>
  readonly tmPc: Schema.Literals<readonly ["TS", "TC", "F1", "TA", "F2", "Done"]>
  readonly btmPc: Schema.Literals<readonly ["BTS", "BTC", "BTA", "Done"]>
}

/**
 * The constants of {@link TwoPCwithBTM}.
 *
 * @category Atomic commitment
 */
export interface TwoPCwithBTMConstants {
  readonly rms: number
  /** Whether one RM may fail. */
  readonly rmMayFail: boolean
  /** Whether the TM may fail after it has decided. */
  readonly tmMayFail: boolean
}

/**
 * Two-phase commit with a backup transaction manager. Disjuncts and witnesses of the original are parameters.
 *
 * | property | formula |
 * |---|---|
 * | `consistent` | `∀ rm1, rm2 ∈ RM : ¬(rmState[rm1] = aborted ∧ rmState[rm2] = committed)` |
 * | `mayCommit` | some behaviour leads to `∀ rm : rmState[rm] = committed` |
 *
 * @category Atomic commitment
 */
export const TwoPCwithBTM = (constants: TwoPCwithBTMConstants): Model<TwoPCwithBTM> => {
  const { rmMayFail, rms, tmMayFail } = knownOptions("TwoPCwithBTM", constants, ["rms", "rmMayFail", "tmMayFail"])
  const RM = names("rm", rms)
  const { action, always, model, reachable } = variables({
    rmState: record(RM, BackupRmState),
    tmState: BackupTmState,
    rmPc: record(RM, Schema.Literals(["RS", "Done"])),
    tmPc: Schema.Literals(["TS", "TC", "F1", "TA", "F2", "Done"]),
    btmPc: Schema.Literals(["BTS", "BTC", "BTA", "Done"]),
  })

  type RmStates = { readonly [rm in `rm${number}`]: typeof BackupRmState.Type }
  /** For each RM, the reason why it allows a commit: it is prepared, or a particular RM has committed. */
  const commitWitnesses = RM.reduce<ReadonlyArray<ReadonlyArray<"prepared" | `rm${number}`>>>(
    (partial) => partial.flatMap((reasons) => (["prepared", ...RM] as const).map((reason) => [...reasons, reason])),
    [[]],
  )
  const canCommit = (rmState: RmStates, witness: (typeof commitWitnesses)[number]) =>
    witness.every((reason, index) =>
      reason === "prepared" ? rmState[RM[index]] === "prepared" : rmState[reason] === "committed"
    )
  const canAbort = (rmState: RmStates, witness: `rm${number}`) =>
    (rmState[witness] === "aborted" || rmState[witness] === "failed") &&
    RM.every((rm) => rmState[rm] !== "committed")
  const active = (
    s: { readonly rmState: RmStates; readonly rmPc: { readonly [rm in `rm${number}`]: string } },
    rm: `rm${number}`,
  ) => s.rmPc[rm] === "RS" && (s.rmState[rm] === "working" || s.rmState[rm] === "prepared")

  return model({
    name: "2PCwithBTM",
    initial: { rmState: () => "working", tmState: "init", rmPc: () => "RS", tmPc: "TS", btmPc: "BTS" },
    actions: {
      rmPrepare: action(
        { rm: RM },
        (s, { rm }) => active(s, rm) && s.rmState[rm] === "working" && { rmState: { [rm]: "prepared" } },
      ),
      rmCommit: action(
        { rm: RM },
        (s, { rm }) => active(s, rm) && s.tmState === "commit" && { rmState: { [rm]: "committed" } },
      ),
      rmAbort: action(
        { rm: RM, because: ["working", "told"] },
        (s, { because, rm }) =>
          active(s, rm) && (because === "working" ? s.rmState[rm] === "working" : s.tmState === "abort") && {
            rmState: { [rm]: "aborted" },
          },
      ),
      rmFail: action(
        { rm: RM },
        (s, { rm }) =>
          active(s, rm) && (rmMayFail && RM.every((r) => s.rmState[r] !== "failed")
            ? { rmState: { [rm]: "failed" } }
            : {}),
      ),
      rmDone: action(
        { rm: RM },
        (s, { rm }) =>
          s.rmPc[rm] === "RS" && s.rmState[rm] !== "working" && s.rmState[rm] !== "prepared" && {
            rmPc: { [rm]: "Done" },
          },
      ),

      tmDecideCommit: action(
        { witness: commitWitnesses },
        (s, { witness }) => s.tmPc === "TS" && canCommit(s.rmState, witness) && { tmPc: "TC" },
      ),
      tmDecideAbort: action(
        { witness: RM },
        (s, { witness }) => s.tmPc === "TS" && canAbort(s.rmState, witness) && { tmPc: "TA" },
      ),
      tmCommit: action((s) => s.tmPc === "TC" && { tmState: "commit", tmPc: "F1" }),
      tmAbort: action((s) => s.tmPc === "TA" && { tmState: "abort", tmPc: "F2" }),
      tmFail: action((s) =>
        (s.tmPc === "F1" || s.tmPc === "F2") && (tmMayFail ? { tmState: "hidden", tmPc: "Done" } : { tmPc: "Done" })
      ),

      btmDecideCommit: action(
        { witness: commitWitnesses },
        (s, { witness }) =>
          s.btmPc === "BTS" && s.tmState === "hidden" && canCommit(s.rmState, witness) && { btmPc: "BTC" },
      ),
      btmDecideAbort: action(
        { witness: RM },
        (s, { witness }) =>
          s.btmPc === "BTS" && s.tmState === "hidden" && canAbort(s.rmState, witness) && { btmPc: "BTA" },
      ),
      btmCommit: action((s) => s.btmPc === "BTC" && { tmState: "commit", btmPc: "Done" }),
      btmAbort: action((s) => s.btmPc === "BTA" && { tmState: "abort", btmPc: "Done" }),

      /** Keeps termination from counting as a deadlock. */
      terminating: action((s) =>
        s.tmPc === "Done" && s.btmPc === "Done" && RM.every((rm) => s.rmPc[rm] === "Done") && {}
      ),
    },
    properties: {
      consistent: always(
        { rm1: RM, rm2: RM },
        (s, { rm1, rm2 }) => !(s.rmState[rm1] === "aborted" && s.rmState[rm2] === "committed"),
      ),
      mayCommit: reachable((s) => RM.every((rm) => s.rmState[rm] === "committed")),
    },
  })
}
