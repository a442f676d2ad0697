/**
 * The scheduling points of an execution, where they vary within a search. They determine the numbering of steps and
 * choices, so a schedule has a meaning only together with them.
 *
 * @module
 */

/** Which optional scheduling points an execution has. */
export interface Granularity {
  /**
   * - `cooperative`: Effect's own scheduler. No order of single operations can stand in for it, because Effect starts
   *   and resumes fibers inside the operation of another, and microtasks run between any two steps;
   * - `preemptive`: each operation is a step, and in the plain schedule a fiber continues until it waits;
   * - `alternating`: the same steps, but fibers take turns in the plain schedule. Only replay tokens of 0.4.0 use it.
   */
  readonly fibers: "cooperative" | "preemptive" | "alternating"
  /**
   * The ids of the remotes whose tasks are steps. A real client also uses immediates, to batch its writes, before its
   * first I/O shows what it is. So a remote is listed only once an execution has shown that it is a fake.
   */
  readonly fakes: ReadonlyArray<number>
  /** Whether every enabled event may be delayed, and not only that of the plain schedule. */
  readonly delaysAnyEvent: boolean
}

/** The granularity with which every search starts. */
export const COARSE: Granularity = { fibers: "cooperative", fakes: [], delaysAnyEvent: false }
