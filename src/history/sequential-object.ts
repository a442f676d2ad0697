/**
 * Sequential specifications: how a concurrent object behaves when its operations run one at a time.
 *
 * @module
 */
import { Schema } from "effect"
import { encode } from "../model/values/encoding.ts"
import { withOperationSchemas } from "./operation-schemas.ts"
import { withRegisters } from "./registers.ts"

/**
 * A deterministic sequential specification (a *model* in Knossos and Porcupine), against which histories are checked.
 *
 * Your own object, or your own algorithm in `balanced`, gets the verdict that it has in plain JavaScript:
 *
 * - **It may change its state in place.** Each call is first made on a copy, and then repeated. That takes time in
 *   proportion to the state, so give a large object a `part`.
 * - **An impure result is an error.** A field of the state may be impure, such as a timestamp, until a result depends
 *   on it.
 * - **A query should not change the state.** If it does, `judge` throws, and an `OnlineJudge` treats it as an update.
 * - **Insertion order counts,** so an LRU cache may be a `Map`. Results are compared regardless of that order.
 * - **Aliases within a state count,** as in `state.draft === state.saved`, and so does the sign of a zero. Neither
 *   counts in a result, and `judge` ignores a query's effect on them.
 * - **The number of insertion orders is limited,** since concurrent insertions multiply them. Beyond 24 orders of one
 *   state, or 2,000 in all, the check treats states that differ only in order as equal. `judge` does the same for
 *   orders that a query changes. Each call is then repeated on two other orders, and the verdict has `mergedOrders:
 *   true`. If an outcome differs, `judge` starts again with all orders, and an `OnlineJudge` throws.
 *
 * @category Histories
 */
export interface SequentialObject<S, Operation, Result> {
  readonly initial: S
  /** Returns the next state and the result of an operation. */
  readonly apply: (state: S, operation: Operation) => readonly [state: S, result: Result]
  /**
   * The independent partition that an operation touches, such as a key of a store. A history is linearizable if each
   * partition's history is (locality: Herlihy and Wing 1990, theorem 1), which is much faster to check.
   */
  readonly part?: (operation: Operation) => string
  /**
   * Whether an operation is read-only in every state. The search linearizes such an operation as soon as its result
   * matches, without trying other positions.
   */
  readonly isQuery?: (operation: Operation) => boolean
  /**
   * Whether an operation is a blind write: neither its result nor the new state of its partition depends on the old
   * state. If every operation is a blind write or read-only, and no value that was read was written twice, the history
   * is checked without a search, at any concurrency.
   */
  readonly overwrites?: (operation: Operation) => boolean
  /**
   * Whether, from this state, an operation can return this result only after one that {@link overwrites}. For example,
   * appends never change the prefix of a string. The search prunes such states.
   */
  readonly isTooLate?: (state: S, operation: Operation, result: Result) => boolean
  /**
   * For a queue that starts empty: what an operation enqueued or dequeued, given its result. If no value was enqueued
   * twice, and every dequeue has a result, the history is checked without a search, at any concurrency.
   */
  readonly queued?: (operation: Operation, answer: Answer<Result>) => Queued | undefined
}

/**
 * The result of an operation, or `undefined` if it is unknown.
 *
 * @category Histories
 */
export type Answer<Result> = { readonly result: Result } | undefined

/**
 * The effect of an operation on a queue: it enqueued a value (`Put`), dequeued one (`Taken`), found the queue `Empty`,
 * or is a dequeue with an `Unknown` result.
 *
 * @category Histories
 */
export type Queued =
  | { readonly _tag: "Put"; readonly value: unknown }
  | { readonly _tag: "Taken"; readonly value: unknown }
  | { readonly _tag: "Empty" }
  | { readonly _tag: "Unknown" }

/**
 * A sequential specification in which an operation may have several outcomes, or none: for example, a set that returns
 * any member, or a lock that blocks while it is held.
 *
 * @category Histories
 */
export interface NondeterministicObject<S, Operation, Result> {
  readonly initial: S
  /**
   * The states that an operation can lead to with this result, or with any result if it is unknown. An empty array
   * means that the result is impossible. A {@link timed} object also receives the operation's time interval.
   */
  readonly step: (state: S, operation: Operation, answer: Answer<Result>, during?: During) => ReadonlyArray<S>
  /** As in a {@link SequentialObject}. */
  readonly part?: (operation: Operation) => string
  /** As in a {@link SequentialObject}. */
  readonly isQuery?: (operation: Operation) => boolean
  /**
   * For a non-reentrant lock that starts free: the owner and the effect of an operation, given its result. If each
   * owner's operations are sequential, a violation is found without a search.
   */
  readonly locked?: (operation: Operation, answer: Answer<Result>) => Locked | undefined
  /** The possible results of an operation, so that an explanation can say what was expected. */
  readonly answers?: (state: S, operation: Operation) => ReadonlyArray<unknown>
  /** Present if the object has at most one owner at a time. */
  readonly owned?: {
    /** The current owner. */
    readonly by: (state: S) => string | null
    /** The state after the owner loses the object. */
    readonly lost: (state: S) => S
  }
  /**
   * Present if durations matter, as with a lease. `unit` is that of the history's times; without it, each operation
   * must have `milliseconds`.
   */
  readonly timed?: { readonly unit?: TimeUnit }
}

/**
 * The supported units of a history's timestamps.
 *
 * @category Histories
 */
export const TIME_UNITS = ["seconds", "milliseconds", "microseconds", "nanoseconds"] as const
/**
 * One of the {@link TIME_UNITS}.
 *
 * @category Histories
 */
export type TimeUnit = typeof TIME_UNITS[number]

/**
 * The interval in which an operation took effect, from invocation to response, in milliseconds.
 *
 * @category Histories
 */
export interface During {
  readonly from: number
  readonly until: number
}

/**
 * The effect of an operation on a lock. It succeeded (`Locked`, `Unlocked`), or failed because the lock was `Taken` or
 * `NotHeld` by this owner. If the result is missing or does not say, an acquire is `Asked` and a release is `Left`.
 *
 * @category Histories
 */
export interface Locked {
  readonly _tag: "Locked" | "Unlocked" | "Taken" | "NotHeld" | "Asked" | "Left"
  readonly owner: string
}

/**
 * The Schema of a register's read operation.
 *
 * @category Histories
 */
export const Read = Schema.TaggedStruct("Read", {})
/**
 * The Schema of a register's write operation.
 *
 * @category Histories
 */
export const Write = Schema.TaggedStruct("Write", { value: Schema.Unknown })
/**
 * The Schema of a read's result.
 *
 * @category Histories
 */
export const ReadOk = Schema.TaggedStruct("ReadOk", { value: Schema.Unknown })
/**
 * The Schema of a write's result.
 *
 * @category Histories
 */
export const WriteOk = Schema.TaggedStruct("WriteOk", {})

/**
 * An operation on a {@link register}.
 *
 * @category Histories
 */
export type RegisterOperation = typeof Read.Type | typeof Write.Type
/**
 * The result of an operation on a {@link register}.
 *
 * @category Histories
 */
export type RegisterResult = typeof ReadOk.Type | typeof WriteOk.Type

/**
 * The sequential specification of a read/write register with the given initial value.
 *
 * @example
 * ```ts
 * import { register } from "touchstone"
 *
 * register(0).apply(3, { _tag: "Read" }) // => [3, { _tag: "ReadOk", value: 3 }]
 * ```
 *
 * @category Histories
 */
export const register = (initial: unknown): SequentialObject<unknown, RegisterOperation, RegisterResult> => {
  const object: SequentialObject<unknown, RegisterOperation, RegisterResult> = {
    initial,
    isQuery: ({ _tag }) => _tag === "Read",
    overwrites: ({ _tag }) => _tag === "Write",
    isTooLate: (state, _, result) => result?._tag === "ReadOk" && encode(state) !== encode(result.value),
    apply: (state, operation) =>
      operation._tag === "Read"
        ? [state, { _tag: "ReadOk", value: state }]
        : [operation.value, { _tag: "WriteOk" }],
  }
  withOperationSchemas({ operations: { Read, Write }, results: { ReadOk, WriteOk } }, object)
  return withRegisters({ keys: [], read: "Read", write: "Write", initial: () => initial }, object)
}
