/**
 * The specification of a FIFO queue.
 *
 * @module
 */
import { Schema } from "effect"
import { withCompactForm } from "../compact-form.ts"
import { Elements, Fingerprinted, withLast } from "../fingerprinted.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import { dequeued, EMPTY_QUEUE, enqueued, type PersistentQueue } from "../persistent-queue.ts"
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

/** A representation of the states of a queue. */
interface QueueStates<S> {
  readonly empty: S
  readonly put: (queue: S, enqueue: { readonly value: unknown }) => S
  /** The oldest value and the rest, unless the queue is empty. */
  readonly take: (queue: S) => readonly [value: unknown, rest: S] | undefined
}

const queueOver = <S>({ empty, put, take }: QueueStates<S>): SequentialObject<S, QueueOperation, QueueResult> =>
  withOperationSchemas(
    { operations: QueueOperation.cases, results: QueueResult.cases },
    {
      initial: empty,
      queued: (operation, answer) => {
        if (operation._tag === "Enqueue") return { _tag: "Put", value: operation.value }
        if (answer === undefined) return { _tag: "Unknown" }
        return answer.result?._tag === "DequeueOk" ? { _tag: "Taken", value: answer.result.value } : { _tag: "Empty" }
      },
      apply: (state, operation) => {
        if (operation._tag === "Enqueue") return [put(state, operation), { _tag: "EnqueueOk" }]
        const taken = take(state)
        return taken === undefined ? [state, { _tag: "Empty" }] : [taken[1], { _tag: "DequeueOk", value: taken[0] }]
      },
    },
  )

/** The enqueues whose values are in a queue, and their number; `null` if there are none. */
type Backlog = Fingerprinted<readonly [enqueues: PersistentQueue<{ readonly value: unknown }>, length: number]> | null

/** A queue in which no operation copies the backlog. */
const compactQueue = (): SequentialObject<Backlog, QueueOperation, QueueResult> => {
  const elements = new Elements()
  return queueOver<Backlog>({
    empty: null,
    put: (backlog, enqueue) => {
      const [enqueues, length] = backlog === null ? [EMPTY_QUEUE, 0] : Fingerprinted.contentsOf(backlog)
      const fingerprint = withLast(backlog?.fingerprint ?? 0n, elements.of(enqueue))
      return new Fingerprinted(fingerprint, [enqueued(enqueues, enqueue), length + 1] as const)
    },
    take: (backlog) => {
      if (backlog === null) return undefined
      const [enqueues, length] = Fingerprinted.contentsOf(backlog)
      const [first, rest] = dequeued(enqueues)
      const fingerprint = elements.withoutFirst(backlog.fingerprint, length, elements.of(first))
      return [first.value, length === 1 ? null : new Fingerprinted(fingerprint, [rest, length - 1] as const)]
    },
  })
}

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
  withCompactForm(
    compactQueue,
    queueOver<ReadonlyArray<unknown>>({
      empty: [],
      put: (values, { value }) => [...values, value],
      take: (values) => values.length === 0 ? undefined : [values[0], values.slice(1)],
    }),
  )
