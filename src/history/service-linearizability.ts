/**
 * Linearizability of a replicated service, whose clients receive `OperationFailed` if the object throws.
 *
 * @module
 */
import { Predicate } from "effect"
import { isProgrammingError, tryCallback } from "../model/caught-error.ts"
import { failed, tryApply } from "./failed-operation.ts"
import { type History, isLinearizable } from "./history.ts"
import type { SequentialObject } from "./sequential-object.ts"

type AnyObject = SequentialObject<any, any, any>

/** The other hints are dropped: a write that may fail, for example, no longer overwrites the state. */
const withApply = (object: AnyObject, apply: AnyObject["apply"]): AnyObject => ({
  initial: object.initial,
  apply,
  ...object.part !== undefined && { part: object.part.bind(object) },
})

const hasFailure = (history: History): boolean =>
  Object.values(history).some(({ completed }) =>
    completed.some(({ result }) => Predicate.isTagged(result, "OperationFailed"))
  )

/**
 * Like `isLinearizable`, but an operation that throws has the result `OperationFailed`.
 *
 * @throws a programming error of the object, if it may be the reason for a violation and the service has had none.
 */
export const isServiceLinearizable = (object: AnyObject, history: History): boolean => {
  try {
    if (isLinearizable(object, history)) return true
  } catch (error) {
    // Unlike `tryApply`, this accepts a state that is not JSON, which a mere specification may have.
    const catching: AnyObject["apply"] = (state, operation) =>
      tryCallback("apply", () => object.apply(state, operation), (text) => [state, failed(text)] as const)
    if (isLinearizable(withApply(object, catching), history)) return true
    if (isProgrammingError(error) && !hasFailure(history)) throw error
  }
  // A service also fails an operation that returns anything but JSON.
  return hasFailure(history) && isLinearizable(withApply(object, (...inputs) => tryApply(object, ...inputs)), history)
}
