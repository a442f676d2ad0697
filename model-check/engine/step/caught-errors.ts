/**
 * Handles the errors that steps have caught in users' callbacks: see `src/model/caught-error.ts`.
 *
 * An error that does not fail the check is serialised as a milestone. Milestones already survive memoisation, and
 * travel between threads and machines and into checkpoints.
 *
 * @module
 */
import { isSequence, SEQUENCE } from "../../../src/model/actions/sequence.ts"
import { CAUGHT, type Update } from "../../../src/model/actions/update.ts"
import { CAUGHT_KINDS, type CaughtError } from "../../../src/model/caught-error.ts"
import { CallbackFailed } from "../../../src/model/errors.ts"
import { isMutationError, userLocationOf } from "../../../src/model/user-code.ts"
import { milestoneOf } from "./callback-coverage.ts"

/**
 * The prefix of the milestone that records a caught error. `[kind, callback, error]` follows it, as JSON. Checkpoints
 * store these milestones, so this form must not change.
 */
const PREFIX = "touchstone/caught "

/**
 * Adds milestones for the errors that an enabled step has caught, and for the successes and rejections of its
 * callbacks.
 *
 * @throws CallbackFailed for an unexpected programming error; the original error if a callback mutated the state.
 */
export const admitCaught = (update: Update, expectsFailures: boolean, milestones: Set<string>): void => {
  const caught = update[CAUGHT]
  if (isSequence(update)) {
    for (const part of update[SEQUENCE]) if (part) admitCaught(part, expectsFailures, milestones)
  }
  if (caught === undefined) return
  for (const one of caught) {
    if ("hasSucceeded" in one) {
      milestones.add(milestoneOf(one))
      continue
    }
    const { callback, cause, error, kind } = one
    // A mutation throws only in the checker, which freezes states. The deployed protocol would not take this error
    // path, so the error is reported instead of explored.
    if (isMutationError(cause)) throw cause
    if (kind === "programming-error" && !expectsFailures) {
      const at = userLocationOf(cause)
      throw new CallbackFailed({ callback, cause, ...(at !== undefined && { at }) })
    }
    milestones.add(PREFIX + JSON.stringify([kind, callback, error]))
  }
}

/** The caught errors among the milestones, the most serious first, in an order that does not depend on the search. */
export const caughtIn = (milestones: ReadonlySet<string>): ReadonlyArray<CaughtError> =>
  [...milestones].filter((milestone) => milestone.startsWith(PREFIX)).toSorted().map((milestone): CaughtError => {
    const [kind, callback, error] = JSON.parse(milestone.slice(PREFIX.length))
    return { kind, callback, error }
  }).toSorted((one, other) => CAUGHT_KINDS.indexOf(one.kind) - CAUGHT_KINDS.indexOf(other.kind))
