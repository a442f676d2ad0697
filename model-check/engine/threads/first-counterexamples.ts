/**
 * Deterministic counterexamples. A parallel search may find any of several shortest counterexamples, so a second,
 * single-threaded search finds the ones to report. If possible, it follows only the paths that `canonical-paths.ts`
 * chooses. Otherwise it searches all states.
 *
 * @module
 */
import type { ExplicitSearch } from "../explore/explicit-search.ts"
import type { Faults } from "../explore/minimal-faults.ts"
import { LimitReached } from "../memory.ts"
import { withRemarks } from "../remarks.ts"
import type { Report, Stopped } from "../report.ts"

/**
 * Repeats the search on one thread, to get deterministic counterexamples for the violations that a parallel search
 * found. If this search is stopped early, the parallel search's counterexamples are reported instead.
 */
export class FirstCounterexamples {
  readonly #properties: ReadonlyArray<string>
  /** The task that creates the single-threaded search. It is undefined once it has finished or has been stopped. */
  #preparing: Iterator<undefined, ExplicitSearch | undefined> | undefined
  #search: ExplicitSearch | undefined
  /** Whether all counterexamples have been found. */
  #isDone = false

  /**
   * @param preparing - a task that creates the single-threaded search for these properties. The task returns
   * `undefined` if it creates none, for example because the search would take too long.
   */
  constructor(properties: ReadonlyArray<string>, preparing: Iterator<undefined, ExplicitSearch | undefined>) {
    this.#properties = properties
    this.#preparing = preparing
  }

  run(milliseconds: number): boolean {
    if (this.#preparing !== undefined) {
      this.#prepare(this.#preparing, performance.now() + milliseconds)
      return false
    }
    const search = this.#search
    if (search === undefined || this.#isDone) return true
    const hasAll = () => this.#properties.every((property) => search.found.has(property))
    // Keep searching a little after the last violation is found. Several bindings of a property's parameters may fail
    // in the same state, so the counterexample is final only once the search has moved past that state.
    const before = hasAll() ? search.progress().generated : Infinity
    const isOver = search.run(milliseconds)
    this.#isDone = isOver ? hasAll() : search.progress().generated > before
    return isOver || this.#isDone
  }

  #prepare(preparing: Iterator<undefined, ExplicitSearch | undefined>, deadline: number): void {
    try {
      let next = preparing.next()
      while (next.done !== true && performance.now() < deadline) next = preparing.next()
      if (next.done !== true) return
      this.#search = next.value
    } catch (error) {
      if (!(error instanceof LimitReached)) throw error
    }
    this.#preparing = undefined
  }

  stop(why: Stopped): void {
    this.#preparing?.return?.()
    this.#preparing = undefined
    this.#search?.stop(why)
  }

  /** Replaces the counterexamples in a parallel search's report with the deterministic ones. */
  appliedTo(report: Report): Report {
    if (!this.#isDone) {
      const text =
        "the counterexample was found by a parallel search, so the next run may show a different one of the same length"
      return withRemarks(report, { kind: "search", text })
    }
    const { properties } = (this.#search as ExplicitSearch).report()
    return {
      ...report,
      properties: report.properties.map((one) =>
        this.#properties.includes(one.name) ? properties.find(({ name }) => name === one.name) ?? one : one
      ),
    }
  }

  /** Returns the faults in a property's deterministic counterexample, or `undefined` without such a counterexample. */
  faults(property: string): Faults | undefined {
    return this.#isDone && this.#properties.includes(property) ? this.#search?.faults(property) : undefined
  }
}
