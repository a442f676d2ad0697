/**
 * Operations that throw. A replica cannot skip a committed operation or stop at it, so the exception becomes its
 * result.
 *
 * @module
 */
import type { SequentialObject } from "./sequential-object.ts"

/** Applies an operation. If it throws, the state is unchanged and the result is `OperationFailed`. */
export const tryApply = <S, Operation, Result>(
  object: SequentialObject<S, Operation, Result>,
  state: S,
  operation: Operation,
): readonly [state: S, result: Result | { readonly _tag: "OperationFailed"; readonly error: string }] => {
  try {
    return object.apply(state, operation)
  } catch (error) {
    return [state, { _tag: "OperationFailed", error: String(error) }]
  }
}
