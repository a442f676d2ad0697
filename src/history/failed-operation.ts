/**
 * Operations that throw. A replica cannot skip a committed operation or stop at it, so the exception becomes its
 * result.
 *
 * @module
 */
import { Schema } from "effect"
import type { SequentialObject } from "./sequential-object.ts"

const isJson: (value: unknown) => boolean = Schema.is(Schema.Json)

const notJson = (part: string): TypeError =>
  new TypeError(`the ${part} is not JSON; apply must return no undefined, NaN, Infinity, bigint or class instance`)

/**
 * Applies an operation. If it throws, or returns a value that replicas cannot store, the state is unchanged and the
 * result is `OperationFailed`.
 */
export const tryApply = <S, Operation, Result>(
  object: SequentialObject<S, Operation, Result>,
  state: S,
  operation: Operation,
): readonly [state: S, result: Result | { readonly _tag: "OperationFailed"; readonly error: string }] => {
  try {
    const [after, result] = object.apply(state, operation)
    if (after !== state && !isJson(after)) throw notJson("new state")
    if (!isJson(result)) throw notJson("result")
    return [after, result]
  } catch (error) {
    return [state, { _tag: "OperationFailed", error: String(error) }]
  }
}
