/**
 * What a search under `isolated` has learnt about the connections that its processes share.
 *
 * Only an execution shows whether they share any. So a search starts in the first mode, and starts again whenever an
 * execution calls for a later one:
 *
 * - `separate`: each process has its own connections, and all calls of remotes depend on each other;
 * - `pooled`: processes take turns on the connections of a pool, or share one to Redis. Statements on different tables
 *   commute, and a process may wait in memory for another;
 * - `unreduced`: the reduction cannot tell what the sharing makes dependent, so `isolated` has no effect.
 *
 * @module
 */

/**
 * Why the reduction is off:
 *
 * - `faults`: the fault of one process would also break or hold up the connections of the others;
 * - `busy`: a session of PostgreSQL has changed hands during a statement or a transaction, or while it held a lock.
 */
export type Obstacle = "faults" | "busy"

/** Outlives the restarts of a search. */
export class Sharing {
  mode: "separate" | "pooled" | "unreduced" = "separate"
  obstacle: Obstacle | undefined

  /** Notes that processes share a connection. */
  note(obstacle: Obstacle | undefined): void {
    this.obstacle ??= obstacle
    this.mode = this.obstacle === undefined ? "pooled" : "unreduced"
  }
}
