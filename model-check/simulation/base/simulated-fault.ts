/**
 * The entries of an execution's log of faults.
 *
 * @module
 */

/**
 * A fault that has happened.
 *
 * @category Scenarios
 */
export interface SimulatedFault {
  readonly kind: "late" | "lost" | "pause" | "crash" | "duplicate" | "partition"
  /** The process or node. For a request or reply it is the caller, and for a partition the nodes of one side. */
  readonly target: string
  /** Virtual milliseconds since the execution started. */
  readonly time: number
}
