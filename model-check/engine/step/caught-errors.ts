/**
 * Handles the errors that steps have caught in users' callbacks: see `src/model/caught-error.ts`.
 *
 * An error that does not fail the check is recorded as a milestone, because milestones are already memoised, sent to
 * other threads and machines, and stored in checkpoints.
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
 * Adds milestones for what happened in the callbacks of an enabled step: each success, rejection and caught error.
 *
 * @throws CallbackFailed for an unexpected programming error. If a callback mutated the state, its error is rethrown.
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
    // Rethrow if the callback tried to mutate the state. A mutation throws only in the checker, which freezes states.
    // The deployed protocol would never handle this error, so the checker must not explore the handling.
    if (isMutationError(cause)) throw cause
    if (kind === "programming-error" && !expectsFailures) {
      const at = userLocationOf(cause)
      throw new CallbackFailed({ callback, cause, ...(at !== undefined && { at }) })
    }
    milestones.add(PREFIX + JSON.stringify([kind, callback, error]))
  }
}

/** Extracts the caught errors from milestones, the most serious first. The order does not depend on the search. */
export const caughtIn = (milestones: ReadonlySet<string>): ReadonlyArray<CaughtError> =>
  [...milestones].filter((milestone) => milestone.startsWith(PREFIX)).toSorted().map((milestone): CaughtError => {
    const [kind, callback, error] = JSON.parse(milestone.slice(PREFIX.length))
    return { kind, callback, error }
  }).toSorted((one, other) => CAUGHT_KINDS.indexOf(one.kind) - CAUGHT_KINDS.indexOf(other.kind))
