/**
 * The specification of a queue that may reorder and redeliver its messages, as most brokers do.
 *
 * @module
 */
import { Schema } from "effect"
import { encode } from "../../model/values/encoding.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { NondeterministicObject } from "../sequential-object.ts"

/**
 * The operations of an {@link atLeastOnceQueue}.
 *
 * @category Data types
 */
export const AtLeastOnceQueueOperation = Schema.TaggedUnion({
  Enqueue: { value: Schema.Unknown },
  Dequeue: {},
  /** States that the consumers have emptied the queue, and that no redelivery is due. */
  Drained: {},
})
/**
 * The type of {@link AtLeastOnceQueueOperation}.
 *
 * @category Data types
 */
export type AtLeastOnceQueueOperation = typeof AtLeastOnceQueueOperation.Type

/**
 * The results of an {@link atLeastOnceQueue}.
 *
 * @category Data types
 */
export const AtLeastOnceQueueResult = Schema.TaggedUnion({
  EnqueueOk: {},
  DequeueOk: { value: Schema.Unknown },
  /** Possible at any time, since a broker may hide a message for a while. */
  Empty: {},
  DrainedOk: {},
})
/**
 * The type of {@link AtLeastOnceQueueResult}.
 *
 * @category Data types
 */
export type AtLeastOnceQueueResult = typeof AtLeastOnceQueueResult.Type

/**
 * The state of an {@link atLeastOnceQueue}. Both lists hold the sorted encodings of values.
 *
 * @category Data types
 */
export interface AtLeastOnceQueueState {
  /** One entry for each enqueue whose value is still to be delivered. */
  readonly undelivered: ReadonlyArray<string>
  readonly delivered: ReadonlyArray<string>
}

const afterDelivery = (state: AtLeastOnceQueueState, value: string): ReadonlyArray<AtLeastOnceQueueState> => {
  const { delivered, undelivered } = state
  const [at, isKnown] = [undelivered.indexOf(value), delivered.includes(value)]
  if (at < 0) return isKnown ? [state] : []
  return [{
    undelivered: undelivered.toSpliced(at, 1),
    delivered: isKnown ? delivered : [...delivered, value].toSorted(),
  }]
}

/**
 * The specification of a queue with at-least-once delivery in any order. A dequeue returns only values that were enqueued,
 * and each acknowledged value has been dequeued by the time of `Drained`.
 *
 * Enqueue each value once. At the end, dequeue until the queue stays empty, and then record `Drained`. A simulation finds a
 * loss only in an execution that records it, so let no fault skip that step.
 *
 * A dequeue with an unknown outcome excuses no loss, since its message must be delivered again. If your consumer has
 * received a message and only its acknowledgement timed out, record the dequeue as `Ok`.
 *
 * @example
 * ```ts
 * import { atLeastOnceQueue } from "touchstone/oracle"
 *
 * const { initial, step } = atLeastOnceQueue()
 * const [state = initial] = step(initial, { _tag: "Enqueue", value: 1 }, undefined)
 * step(state, { _tag: "Dequeue" }, { result: { _tag: "Empty" } }).length // => 1
 * step(state, { _tag: "Drained" }, { result: { _tag: "DrainedOk" } }).length // => 0
 * ```
 *
 * @category Data types
 */
export const atLeastOnceQueue = (): NondeterministicObject<
  AtLeastOnceQueueState,
  AtLeastOnceQueueOperation,
  AtLeastOnceQueueResult
> =>
  withOperationSchemas(
    { operations: AtLeastOnceQueueOperation.cases, results: AtLeastOnceQueueResult.cases },
    {
      initial: { undelivered: [], delivered: [] },
      step: (state, operation, answer) => {
        if (operation._tag === "Dequeue") {
          if (answer === undefined) return [state, ...state.undelivered.flatMap((value) => afterDelivery(state, value))]
          if (answer.result?._tag === "DequeueOk") return afterDelivery(state, encode(answer.result.value))
          return answer.result?._tag === "Empty" ? [state] : []
        }
        if (answer !== undefined && answer.result?._tag !== `${operation._tag}Ok`) return []
        if (operation._tag === "Drained") return answer === undefined || state.undelivered.length === 0 ? [state] : []
        return [{ ...state, undelivered: [...state.undelivered, encode(operation.value)].toSorted() }]
      },
    },
  )
