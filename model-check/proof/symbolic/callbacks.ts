/**
 * The wrappers with which a shipped protocol survives an error in a user's callback. A path on which the callback throws
 * fails, so the proof shows that they have nothing to catch.
 *
 * @module
 */
import { tryApply } from "../../../src/history/failed-operation.ts"
import { copyJson } from "../../../src/history/json-copy.ts"
import { recordAttempt, tryCallback } from "../../../src/model/caught-error.ts"
import { call, replacements } from "./calls.ts"
import { currentTracking } from "./nondeterminism.ts"
import { fail } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { leavesOf, split } from "./template.ts"

/** A focus hides the errors of untracked code, after which the real protocol would continue with its fallback. */
const rejectFocus = (): void => {
  if (currentTracking() !== undefined) refuse("with a focus, a callback whose errors are caught", "remove the focus")
}

/** The value itself. The path fails if it is not JSON. */
const json = (value: unknown): unknown =>
  leavesOf(split(value).template).some((leaf) => leaf.kind === "constant" && leaf.value === undefined)
    ? fail("a callback returns something that is not JSON")
    : value

/** Registers the translations, given the rewritten copy of `returnedJson`. */
export const replaceCallbackWrappers = (returnedJson: Function): void => {
  replacements.set(recordAttempt, () => {})
  replacements.set(copyJson, (value) => value)
  replacements.set(returnedJson, (_, value) => json(value))
  replacements.set(tryCallback, (_, callback) => {
    rejectFocus()
    const returned = call(callback, [])
    // This refuses anything but plain data, such as a promise.
    split(returned)
    return returned
  })
  replacements.set(tryApply, (object: any, state, operation, maxDepth) => {
    rejectFocus()
    const returned = call(object.apply, [state, operation], object)
    if (!Array.isArray(returned) || maxDepth !== undefined) return refuse("this use of a sequential object")
    return [json(returned[0]), json(returned[1])]
  })
}
