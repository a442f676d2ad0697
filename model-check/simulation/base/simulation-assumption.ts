/**
 * The assumptions that the result of a simulation lists.
 *
 * @module
 */

/**
 * An assumption that has excluded schedules from a search.
 *
 * @category Running simulations
 */
export interface SimulationAssumption {
  /**
   * - `ordered`: concurrent calls of one process stay in order;
   * - `punctual`: no message is late, or no process pauses;
   * - `maxDelay`: a delay ended, although the program may have a longer timeout or lease;
   * - `atomicCall`: a call of a real server is one step, although it makes several round trips;
   * - `uncalled`: a remote was never called;
   * - `randomness`: random numbers are the same in every execution;
   * - `isolated`: processes, or the requests of a `stateless` handler, share no memory;
   * - `pooled`: processes or requests that share connections affect each other only through the data on the servers;
   * - `other`: an assumption about one kind of remote, server or node.
   */
  readonly kind:
    | "ordered"
    | "punctual"
    | "maxDelay"
    | "atomicCall"
    | "uncalled"
    | "randomness"
    | "isolated"
    | "pooled"
    | "other"
  /** The assumption, and the way to lift it. */
  readonly message: string
}
