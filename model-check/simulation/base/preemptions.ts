/**
 * What a result says about the preemption of fibers.
 *
 * @module
 */

/**
 * The coverage of a search that has preempted Effect's fibers in only a part of the possible ways.
 *
 * Effect's scheduler switches fibers where they wait or yield, and after 2,048 operations. Which operation that is depends
 * on the work that a fiber has done before, so the search also preempts fibers at other operations. `holds` needs every
 * schedule of Effect's scheduler, and a {@link bound} of at least 1. Beyond that, this part of the search has a fixed
 * budget of steps, which is the same on any machine. With `maxDeviations`, and in a kit, it has no such budget.
 *
 * @category Running simulations
 */
export interface Preemptions {
  /** The executions in which fibers could be preempted. The result's own count includes them. */
  readonly executions: number
  /**
   * All schedules with at most this many deviations have passed. In a schedule with several, a preemption counts as two
   * before Effect's own code, or before a callback that builds no Effect, such as that of `Stream.map`. Under `isolated`,
   * only a fiber's own process overtakes it there. Absent if no such bound was completed.
   */
  readonly bound?: number
  /** The same bound for the schedules of Effect's own scheduler. Absent if none was completed. */
  readonly schedulerBound?: number
}
