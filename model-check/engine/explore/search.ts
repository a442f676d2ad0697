/**
 * The interface between `check` and the search strategies: explicit, iterative deepening, random simulation, symbolic,
 * multi-threaded and distributed.
 *
 * @module
 */
import type { Progress, Report, Stopped } from "../report.ts"
import type { Sample } from "./depth-samples.ts"
import type { Faults } from "./minimal-faults.ts"

/** One search of one model, run in time slices. Its result does not depend on the length of the slices. */
export interface Search {
  /**
   * Searches for about `milliseconds`. Only a search that waits for other processes returns a promise.
   *
   * @returns whether the search is over.
   * @throws a ModelError; `report` then has the results so far.
   */
  run(milliseconds: number): boolean | Promise<boolean>
  /** Asks the search to stop early. Call `run` until it returns true. */
  stop(why: Stopped): void
  /** Releases threads, files and connections. The caller must call it however the search ended. */
  end(): void
  /** The current counts. */
  progress(): Progress
  /** The results so far. */
  report(): Report
  /** States sampled at several depths, from which the report infers which variables grow without bound. */
  samples(): ReadonlyArray<Sample>
  /**
   * The faults in a property's trace, for `check` to minimise among traces of the same length. A search that is not
   * breadth-first reports none, so its traces stay as they are.
   */
  faults(property: string): Faults
}
