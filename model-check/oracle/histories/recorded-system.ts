/**
 * Wraps a real system so that operations are plain data. A test can then generate them at random, and check the
 * history.
 *
 * @module
 */
import type { Effect } from "effect"
import type { JudgedObject } from "./consistency.ts"
import { HistoryRecorder, type RecordedOperation } from "./recorded-operation.ts"

/**
 * The implementation of each operation, by tag. It returns the result directly, as a promise, or as an Effect.
 *
 * @category Recording histories
 */
export type OperationHandlers<Operation extends { readonly _tag: string }, Result> = {
  readonly [Tag in Operation["_tag"]]?: (
    operation: Extract<Operation, { readonly _tag: Tag }>,
  ) => Result | PromiseLike<Result> | Effect.Effect<Result, unknown>
}

/**
 * A real system whose calls are recorded. Created by {@link recorded}.
 *
 * @category Recording histories
 */
export interface RecordedSystem<Operation, Result, Judge = unknown> {
  /** The specification to check the history against. */
  readonly object: Judge
  /** The operations recorded so far, in invocation order. */
  readonly operations: ReadonlyArray<RecordedOperation<Operation, Result>>
  /**
   * Runs an operation on behalf of a process, which must not have another one pending.
   *
   * @returns the result. If the system throws, the promise rejects and the outcome is recorded as unknown.
   */
  readonly call: <O extends Operation>(process: string, operation: O) => Promise<Result>
}

/**
 * Wraps a real system so that every call is recorded in a history, ready for {@link judge}. The functions
 * receive only the operation, so if each process has a connection of its own, use a {@link HistoryRecorder} instead.
 *
 * @param object - the sequential specification, which defines the operations and the format of their results.
 * @param system - the implementation of the operations that the system supports.
 *
 * @example
 * ```ts
 * import { judge, recorded, sharedCounter } from "touchstone/oracle"
 *
 * let count = 0
 * const counter = recorded(sharedCounter(), {
 *   Add: async ({ amount }) => {
 *     const before = count
 *     await Promise.resolve() // Another Add runs here, and one update is lost.
 *     count = before + amount
 *     return { _tag: "AddOk" }
 *   },
 *   Read: () => ({ _tag: "ReadOk", value: count }),
 * })
 * await Promise.all(["a", "b"].map((process) => counter.call(process, { _tag: "Add", amount: 1 })))
 * await counter.call("a", { _tag: "Read" }) // => { _tag: "ReadOk", value: 1 }
 *
 * judge(counter.object, counter.operations).verdict // => "inconsistent"
 * ```
 *
 * @category Recording histories
 */
export const recorded = <
  Operation extends { readonly _tag: string },
  Result,
  const S extends OperationHandlers<Operation, Result>,
>(
  object: JudgedObject<Operation, Result>,
  system: S,
): RecordedSystem<Extract<Operation, { readonly _tag: keyof S }>, Result, JudgedObject<Operation, Result>> => {
  const isTimed = "step" in object && object.timed !== undefined
  const history = new HistoryRecorder<any, Result>(isTimed ? { clock: () => performance.now() } : {})
  const serving = system as { readonly [tag: string]: (operation: any) => Result | PromiseLike<Result> }
  return {
    object,
    get operations() {
      return history.operations
    },
    call: (process, operation) =>
      history.run(process, operation, () => {
        const serve = serving[operation._tag]
        if (serve === undefined) throw new TypeError(`the recorded system has no function for ${operation._tag}`)
        return serve(operation)
      }),
  }
}
