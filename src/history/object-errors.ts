/**
 * The mistakes in a sequential specification that a check of a history reports.
 *
 * @module
 */
import { Data } from "effect"
import { show } from "../model/values/show.ts"

/** An operation that the object declares read-only (`isQuery`) changes the state. */
export class QueryChangesState extends Data.TaggedError("QueryChangesState")<{ readonly operation: unknown }> {
  override get message(): string {
    return `isQuery is true for ${show(this.operation)}, but it changes the state of the object`
  }
}

/** The object's `apply` did not return a state and a result, or its `step` no list of states. */
export class NoAnswer extends Data.TaggedError("NoAnswer")<
  { readonly method: "apply" | "step"; readonly operation: unknown; readonly returned: unknown }
> {
  override get message(): string {
    const expected = this.method === "apply" ? "[state, result]" : "an array of states"
    return `the object's ${this.method} returns ${show(this.returned)} for ${
      show(this.operation)
    }; it must return ${expected}. Does it handle this operation?`
  }
}

/** The object gave two outcomes for the same state and operation. */
export class ImpureObject extends Data.TaggedError("ImpureObject")<{
  readonly operation: unknown
  readonly first: unknown
  readonly second: unknown
}> {
  override get message(): string {
    return `the object is not a pure function: for ${show(this.operation)} in the same state it returned ` +
      `${show(this.first)}, then ${show(this.second)}; keep everything that it depends on in its state`
  }
}

/** The object depends on an insertion order that an online check has stopped tracking. */
export class OrderForgotten extends Data.TaggedError("OrderForgotten")<{ readonly operation: unknown }> {
  override get message(): string {
    return `the outcome of ${show(this.operation)} depends on the insertion order of the object's state, which had ` +
      "too many orders to track; keep the entries in an array, or check the whole history with judge"
  }
}
