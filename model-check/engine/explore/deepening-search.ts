/**
 * Iterative deepening: repeated depth-first searches, each one level deeper than the last. Korf, *Depth-First
 * Iterative-Deepening: An Optimal Admissible Tree Search* (Artificial Intelligence 27, 1985).
 *
 * As in breadth-first search, counterexamples are shortest. As in depth-first search, the frontier is one path and its
 * branches. Visited states are still stored, so that none is expanded twice in one iteration.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Progress, PropertyResult, Report, Stopped } from "../report.ts"
import { FIRST_CHECK } from "../thresholds.ts"
import type { Sample } from "./depth-samples.ts"
import { ExplicitSearch } from "./explicit-search.ts"
import { type Faults, NO_FAULTS } from "./minimal-faults.ts"
import type { SearchOptions } from "./search-options.ts"
import type { Search } from "./search.ts"

/** Search options without the order, which is always depth-first. */
export type DeepeningOptions = Omit<SearchOptions, "search">

/** A sequence of depth-first searches with increasing depth bounds. */
export class DeepeningSearch implements Search {
  readonly #model: AnyModel
  readonly #options: DeepeningOptions
  #bound = 1
  #search: ExplicitSearch
  /**
   * The results of the properties that earlier iterations have decided. They take precedence over later results,
   * because the first iteration that finds a trace finds a shortest one.
   */
  readonly #decided = new Map<string, PropertyResult>()
  #previousTotals = { seconds: 0, userCalls: 0, peakMemoryBytes: 0 }
  /**
   * The total number of states in earlier iterations. Once it reaches `#nextCheck`, the next iteration ends with a
   * cycle check.
   */
  #states = 0
  #nextCheck: number

  /** @throws a ModelError. */
  constructor(model: AnyModel, options: DeepeningOptions = {}, firstCheck = FIRST_CHECK) {
    this.#nextCheck = firstCheck
    this.#model = model
    this.#options = options
    this.#search = this.#nextIteration()
  }

  /**
   * Explores until the search ends or `milliseconds` have passed. A running model function is allowed to return first.
   *
   * @returns whether the search has ended.
   * @throws a ModelError; `report` then has the results so far.
   */
  run(milliseconds: number): boolean {
    const until = performance.now() + milliseconds
    while (this.#search.run(until - performance.now())) {
      const { stopped, verdict } = this.#search.report()
      const { keepGoing = false, maxDepth = Infinity } = this.#options
      if (stopped !== "max-depth" || this.#bound >= maxDepth || (verdict === "violated" && !keepGoing)) return true
      this.#recordIteration()
      this.#bound++
      this.#search = this.#nextIteration()
      if (performance.now() >= until) return false
    }
    return false
  }

  stop(reason: Stopped): void {
    this.#search.stop(reason)
  }

  progress(): Progress {
    const progress = this.#search.progress()
    return {
      ...progress,
      seconds: this.#previousTotals.seconds + progress.seconds,
      userCalls: this.#previousTotals.userCalls + progress.userCalls,
    }
  }

  report(): Report {
    const report = this.#search.report()
    const properties = report.properties.map((property) => this.#decided.get(property.name) ?? property)
    return {
      ...report,
      ...this.progress(),
      properties,
      verdict: properties.some(({ verdict }) => verdict === "violated") ? "violated" : report.verdict,
      peakMemoryBytes: Math.max(this.#previousTotals.peakMemoryBytes, report.peakMemoryBytes),
    }
  }

  samples(): ReadonlyArray<Sample> {
    return this.#search.samples()
  }

  #nextIteration(): ExplicitSearch {
    const isDue = this.#states >= this.#nextCheck
    if (isDue) this.#nextCheck = 2 * this.#states
    const isDeepened = !isDue && this.#bound < (this.#options.maxDepth ?? Infinity)
    const options: SearchOptions = { ...this.#options, search: "dfs", maxDepth: this.#bound }
    return new ExplicitSearch(this.#model, options, { cycles: { isDeepened } })
  }

  #recordIteration(): void {
    const { distinct, peakMemoryBytes, properties, seconds, userCalls } = this.report()
    this.#states += distinct
    this.#previousTotals = { peakMemoryBytes, seconds, userCalls }
    for (const property of properties) {
      if (property.trace !== undefined) this.#decided.set(property.name, property)
    }
  }

  faults(): Faults {
    return NO_FAULTS
  }

  /** There are no resources to release. */
  end(): void {}
}
