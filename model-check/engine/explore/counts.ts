/**
 * The running totals of an exploration.
 *
 * @module
 */
import type { Stopped } from "../report.ts"

/** The counters of an exploration, and its reason for stopping early, if any. */
export class Counts {
  /** The number of distinct states found. */
  distinct = 0
  /** The number of states generated, including duplicates: the initial states, and one successor per step taken. */
  generated = 0
  /** The number of states in which some action is enabled, but no enabled action changes the state. */
  stuttering = 0
  /** The number of states outside the constraint. */
  outside = 0
  /** The depth of the deepest state. */
  depth = 0
  stopped: Stopped | undefined
}
