/**
 * The sequential specification of atomic commitment, as in two-phase commit.
 *
 * @module
 */
import { Schema } from "effect"
import type { NondeterministicObject } from "../sequential-object.ts"
import { withResultTags } from "./result-tags.ts"

/**
 * The operations of an {@link atomicCommit}.
 *
 * @category Commit and consensus
 */
export const AtomicCommitOperation = Schema.TaggedUnion({
  /** A participant votes on whether it can commit. */
  Vote: { transaction: Schema.String, participant: Schema.String, yes: Schema.Boolean },
  /** A participant learns the decision, and applies it. */
  Decide: { transaction: Schema.String, participant: Schema.String },
})
/**
 * The type of {@link AtomicCommitOperation}.
 *
 * @category Commit and consensus
 */
export type AtomicCommitOperation = typeof AtomicCommitOperation.Type

/**
 * The results of an {@link atomicCommit}.
 *
 * @category Commit and consensus
 */
export const AtomicCommitResult = Schema.TaggedUnion({
  VoteOk: {},
  DecideOk: { committed: Schema.Boolean },
})
/**
 * The type of {@link AtomicCommitResult}.
 *
 * @category Commit and consensus
 */
export type AtomicCommitResult = typeof AtomicCommitResult.Type

/**
 * The state of one transaction: the sorted yes and no voters, and the decision if there is one.
 *
 * @category Commit and consensus
 */
export interface AtomicCommitState {
  readonly yes: ReadonlyArray<string>
  readonly no: ReadonlyArray<string>
  readonly committed: boolean | null
}

/**
 * The specification of atomic commitment (Bernstein, Hadzilacos and Goodman, *Concurrency Control and Recovery in
 * Database Systems*, 1987, section 7.3). All participants reach the same decision (AC1), none reverses it (AC2), and it
 * is to commit only if all voted yes (AC3). No participant changes its vote. A transaction may abort even if all voted
 * yes, because a history does not record failures.
 *
 * @param participants - the names of the participants of every transaction.
 *
 * @example
 * ```ts
 * import { atomicCommit } from "touchstone/oracle"
 *
 * const { initial, step } = atomicCommit(["db1", "db2"])
 * const commit = { result: { _tag: "DecideOk", committed: true } } as const
 * const decide = { _tag: "Decide", transaction: "t", participant: "db1" } as const
 * step(initial, decide, commit) // => []
 * step({ ...initial, yes: ["db1", "db2"] }, decide, commit) // => [{ yes: ["db1", "db2"], no: [], committed: true }]
 * ```
 *
 * @category Commit and consensus
 */
export const atomicCommit = (
  participants: ReadonlyArray<string>,
): NondeterministicObject<AtomicCommitState, AtomicCommitOperation, AtomicCommitResult> =>
  withResultTags({
    operations: AtomicCommitOperation.cases,
    results: AtomicCommitResult.cases,
    known: participants,
    named: ({ participant }: AtomicCommitOperation) => ({ name: participant, isNew: false }),
  }, {
    initial: { yes: [], no: [], committed: null },
    part: ({ transaction }) => transaction,
    step: (state, operation, answer) => {
      const { participant } = operation
      if (!participants.includes(participant)) return []
      if (operation._tag === "Vote") {
        const [same, other] = operation.yes ? ["yes", "no"] as const : ["no", "yes"] as const
        if (state[other].includes(participant)) return []
        return [
          state[same].includes(participant) ? state : { ...state, [same]: [...state[same], participant].toSorted() },
        ]
      }
      // A `Decide` without a result constrains nothing.
      if (answer?.result._tag !== "DecideOk") return [state]
      const { committed } = answer.result
      const isAllowed = state.committed === null
        ? !committed || participants.every((one) => state.yes.includes(one))
        : committed === state.committed
      return isAllowed ? [{ ...state, committed }] : []
    },
  })
