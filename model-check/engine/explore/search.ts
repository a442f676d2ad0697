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
  /** The seconds that it has spent on loading checkpoints. */
  readonly loading?: number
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

/** The results of a safety phase. Checkpoints store them without the traces, so the field names are fixed. */
export type SafetyResults = Pick<Report, "distinct" | "outside" | "properties" | "reached" | "symmetric" | "vacuous">

/** A search with liveness properties, which can take turns with a safety phase. */
export interface LivenessSearch extends Search {
  /** @param states - also return after the page that reaches this state count, and after each cycle check. */
  run(milliseconds: number, states?: number): boolean
  /** Why it ended early, if it did. */
  readonly stopped: Stopped | undefined
  /** The number of states after the last whole page. */
  readonly reached: number
  /** The number of states at which the next cycle check is due. */
  readonly nextCheck: number
  /** Stores the results of a complete safety phase in later checkpoints. */
  store?(safety: Report): void
  /** The stored safety results, possibly from an earlier process. */
  readonly safety?: SafetyResults | undefined
}
