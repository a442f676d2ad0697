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
  readonly kind: "late" | "lost" | "pause" | "crash" | "duplicate" | "partition" | "failover" | "skew" | "jump"
  /**
   * The process or node. For a request or reply it is the caller, for a partition the nodes of one side, for a failover
   * the server, and for a clock its owner.
   */
  readonly target: string
  /** Virtual milliseconds since the execution started. */
  readonly time: number
}
