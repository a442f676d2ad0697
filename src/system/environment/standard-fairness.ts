/**
 * The fairness that every system assumes. Results list it, and text reports show it only on request.
 *
 * @module
 */

/** The assumption behind each fair action of a system. */
export const STANDARD_FAIRNESS: ReadonlyArray<readonly [actions: ReadonlyArray<string>, description: string]> = [
  [["deliver"], "a message is delivered unless it is lost, and one that is resent forever is not always lost"],
  [["timeout"], "a timer fires unless it is cancelled or reset"],
  [["tick"], "time passes"],
  [["restart", "replace", "resume"], "a process that is down, wiped or paused comes back"],
  [["heal", "healLink"], "a partition or a cut link heals"],
  [["closed"], "a closed connection is noticed"],
]
