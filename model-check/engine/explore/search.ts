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
  /** Asks the search to stop early. Call `run` until it returns true; `stop` may be repeated in between. */
  stop(why: Stopped): void
  /** Releases threads, files and connections. The caller must call it however the search ended. */
  end(): void
  /** The seconds spent loading checkpoints. */
  readonly loading?: number
  /** The current counts. */
  progress(): Progress
  /** The results so far. */
  report(): Report
  /** States sampled at several depths, from which the report infers which variables grow without bound. */
  samples(): ReadonlyArray<Sample>
  /**
   * Returns the faults in a property's trace. `check` then looks for an equally long trace with fewer faults. Some
   * searches, such as depth-first search, always return `NO_FAULTS`, so their traces stay as they are.
   */
  faults(property: string): Faults
}

/**
 * The results of a safety phase, which is a separate search for the properties that do not need the whole state graph.
 * Checkpoints store these results without their traces, so the field names must not change.
 */
export type SafetyResults = Pick<Report, "distinct" | "outside" | "properties" | "reached" | "symmetric" | "vacuous">

/** A search with liveness properties, which can be interleaved with a safety phase. */
export interface LivenessSearch extends Search {
  /**
   * Like {@link Search.run}, but also returns after each cycle check.
   *
   * @param states - once this many states are found, finish the current frontier page and return.
   */
  run(milliseconds: number, states?: number): boolean
  /** Why the search ended early, if it did. */
  readonly stopped: Stopped | undefined
  /** How many states had been found when the search last finished a frontier page. */
  readonly reached: number
  /** The number of states at which the next cycle check is due. */
  readonly nextCheck: number
  /** The ID of the first state at a depth of a breadth-first search. The initial states have depth 1. */
  firstAt?(depth: number): number
  /** Saves the results of the separate search for safety properties in all later checkpoints. */
  store?(safety: Report): void
  /** The stored safety results, possibly from an earlier process. */
  readonly safety?: SafetyResults | undefined
}
