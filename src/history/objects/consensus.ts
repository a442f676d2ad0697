/**
 * The specification of consensus: all processes learn the same proposed value.
 *
 * @module
 */
import { Schema } from "effect"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { SequentialObject } from "../sequential-object.ts"

/**
 * The operations of {@link consensus}. An instance is one decision, such as a log position or an election.
 *
 * @category Commit and consensus
 */
export const ConsensusOperation = Schema.TaggedUnion({
  /** Proposes a value, and waits for the decision. */
  Propose: { instance: Schema.String, value: Schema.Unknown },
  /** Reads the decision. */
  Learn: { instance: Schema.String },
})
/**
 * The type of {@link ConsensusOperation}.
 *
 * @category Commit and consensus
 */
export type ConsensusOperation = typeof ConsensusOperation.Type

/**
 * The results of {@link consensus}.
 *
 * @category Commit and consensus
 */
export const ConsensusResult = Schema.TaggedUnion({
  /** The decided value, which may be another process's proposal. */
  ProposeOk: { value: Schema.Unknown },
  /** The value that was decided, or `null` if there is none yet. */
  LearnOk: { value: Schema.Unknown },
})
/**
 * The type of {@link ConsensusResult}.
 *
 * @category Commit and consensus
 */
export type ConsensusResult = typeof ConsensusResult.Type

/**
 * The specification of consensus: agreement on one proposed value. It is the consensus object of Herlihy, *Wait-free
 * synchronization* (ACM TOPLAS 13(1), 1991), in which the first proposal wins.
 *
 * A lagging process may not know a decision yet. Unless the system guarantees linearizable reads, record such a `Learn`
 * as `Failed`, or check with `staleness`.
 *
 * @example
 * ```ts
 * import { consensus } from "touchstone/oracle"
 *
 * const { apply, initial } = consensus()
 * const [decided] = apply(initial, { _tag: "Propose", instance: "leader", value: "n1" })
 * apply(decided, { _tag: "Propose", instance: "leader", value: "n2" })[1] // => { _tag: "ProposeOk", value: "n1" }
 * apply(initial, { _tag: "Learn", instance: "leader" })[1] // => { _tag: "LearnOk", value: null }
 * ```
 *
 * @category Commit and consensus
 */
export const consensus = (): SequentialObject<ReadonlyArray<unknown>, ConsensusOperation, ConsensusResult> =>
  withOperationSchemas(
    { operations: ConsensusOperation.cases, results: ConsensusResult.cases },
    {
      initial: [],
      part: ({ instance }) => instance,
      isQuery: ({ _tag }) => _tag === "Learn",
      apply: (decided, operation) => {
        if (operation._tag === "Learn") {
          return [decided, { _tag: "LearnOk", value: decided.length === 0 ? null : decided[0] }]
        }
        const [value] = decided.length === 0 ? [operation.value] : decided
        return [[value], { _tag: "ProposeOk", value }]
      },
    },
  )
