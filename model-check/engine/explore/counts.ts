/**
 * The running totals of an exploration.
 *
 * @module
 */
import type { Stopped } from "../report.ts"

/** The counters of an exploration, and its reason for stopping early, if any. */
export class Counts {
  /** The states found, and the steps taken to find them. */
  distinct = 0
  generated = 0
  /** States in which actions are enabled, and none of them changes anything. */
  stuttering = 0
  /** States outside the constraint. */
  outside = 0
  /** The depth of the deepest state. */
  depth = 0
  stopped: Stopped | undefined
}
