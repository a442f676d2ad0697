/**
 * The specification of a FIFO queue.
 *
 * @module
 */
import { Schema } from "effect"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { SequentialObject } from "../sequential-object.ts"

/**
 * The operations of a {@link queue}.
 *
 * @category Data types
 */
export const QueueOperation = Schema.TaggedUnion({ Enqueue: { value: Schema.Unknown }, Dequeue: {} })
/**
 * The type of {@link QueueOperation}.
 *
 * @category Data types
 */
export type QueueOperation = typeof QueueOperation.Type

/**
 * The results of a {@link queue}.
 *
 * @category Data types
 */
export const QueueResult = Schema.TaggedUnion({
  EnqueueOk: {},
  /** The oldest value, which has been removed. */
  DequeueOk: { value: Schema.Unknown },
  Empty: {},
})
/**
 * The type of {@link QueueResult}.
 *
 * @category Data types
 */
export type QueueResult = typeof QueueResult.Type

/**
 * The specification of a FIFO queue that starts empty.
 *
 * @example
 * ```ts
 * import { queue } from "touchstone/oracle"
 *
 * const { apply } = queue()
 * apply([1, 2], { _tag: "Dequeue" }) // => [[2], { _tag: "DequeueOk", value: 1 }]
 * apply([], { _tag: "Dequeue" })[1] // => { _tag: "Empty" }
 * ```
 *
 * @category Data types
 */
export const queue = (): SequentialObject<ReadonlyArray<unknown>, QueueOperation, QueueResult> =>
  withOperationSchemas(
    { operations: QueueOperation.cases, results: QueueResult.cases },
    {
      initial: [],
      queued: (operation, answer) => {
        if (operation._tag === "Enqueue") return { _tag: "Put", value: operation.value }
        if (answer === undefined) return { _tag: "Unknown" }
        return answer.result?._tag === "DequeueOk" ? { _tag: "Taken", value: answer.result.value } : { _tag: "Empty" }
      },
      apply: (state, operation) => {
        if (operation._tag === "Enqueue") return [[...state, operation.value], { _tag: "EnqueueOk" }]
        const [first, ...others] = state
        return state.length === 0 ? [state, { _tag: "Empty" }] : [others, { _tag: "DequeueOk", value: first }]
      },
    },
  )
