/**
 * Suspension: how a search with checkpoints stops cleanly. Every thread or runner finishes its current page of the
 * frontier, and takes no further one. Then all write a checkpoint, even in the middle of a level.
 *
 * @module
 */
import type { Stopped } from "../report.ts"

/** The reasons to suspend a search. */
export const SUSPENSIONS = ["max-states", "max-depth", "max-seconds", "memory", "interrupted"] as const
export type Suspension = (typeof SUSPENSIONS)[number]

/** Whether a search that stops for this reason can be resumed later. */
export const isSuspension = (why: Stopped): why is Suspension => SUSPENSIONS.some((known) => known === why)

/** After its caller is interrupted, a search gets this many milliseconds to finish its pages and write a checkpoint. */
const SUSPEND_TIMEOUT = 5_000

/**
 * Runs a suspended search whose caller was interrupted, until it has written its last checkpoint or takes too long.
 *
 * @param step - does a little work, and returns whether the search is over.
 */
export const finishSuspension = (step: () => boolean): void => {
  const deadline = performance.now() + SUSPEND_TIMEOUT
  try {
    while (performance.now() < deadline && !step());
  } catch {
    // Ignore the error: there is no caller left to report it to, and the previous checkpoint is intact.
  }
}
