/**
 * A system whose operations are recorded, as data: so a test can draw them at random, and judge what came of them.
 *
 * @module
 */
import type { Effect } from "effect"
import type { JudgedObject } from "./consistency.ts"
import { HistoryRecorder, type RecordedOperation } from "./recorded-operation.ts"

/** What a system does for each kind of operation, by its tag. It answers directly, by a promise, or by an Effect. */
export type Serving<Operation extends { readonly _tag: string }, Result> = {
  readonly [Tag in Operation["_tag"]]?: (
    operation: Extract<Operation, { readonly _tag: Tag }>,
  ) => Result | PromiseLike<Result> | Effect.Effect<Result, unknown>
}

/** A system that answers operations, each of which is recorded. */
export interface RecordedSystem<Operation, Result, Judge = unknown> {
  /** The object by which the history is to be judged. */
  readonly object: Judge
  /** What was recorded until now, in the order of invocation. */
  readonly operations: ReadonlyArray<RecordedOperation<Operation, Result>>
  /**
   * Lets the system do an operation for a process, which does one after the other.
   *
   * @returns the answer; rejected with what the system throws. Then it is not known whether the operation took effect.
   */
  readonly call: <O extends Operation>(process: string, operation: O) => Promise<Result>
}

/**
 * Records what a system is asked, and what it answers.
 *
 * @param object - by which the history will be judged. It says what can be asked, and in which words the answers are given.
 * @param system - what the system does, for those operations of the object that it has.
 *
 * @example
 * ```ts
 * import { judge, recorded, sharedCounter } from "touchstone/oracle"
 *
 * let count = 0
 * const counter = recorded(sharedCounter(), {
 *   Add: async ({ amount }) => {
 *     const before = count
 *     await Promise.resolve() // Meanwhile somebody else adds, too.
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
 */
export const recorded = <
  Operation extends { readonly _tag: string },
  Result,
  const S extends Serving<Operation, Result>,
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
