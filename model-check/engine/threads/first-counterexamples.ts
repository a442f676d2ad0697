/**
 * Deterministic counterexamples. Threads may find any of several shortest counterexamples, so a single-threaded search
 * finds the ones that are reported. That search is confined to the paths that `canonical-paths.ts` chooses, if that
 * method applies. Otherwise it searches all states.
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
  /** The task that creates the search; absent once it has finished or has been stopped. */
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
    // A property with parameters may be violated in one state by several bindings. So the counterexample is final only
    // once the search has moved past that state.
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

  /** The threads' report, with their counterexamples replaced by the deterministic ones. */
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

  /** As {@link ExplicitSearch.faults}; `undefined` if the property's counterexample was not replaced. */
  faults(property: string): Faults | undefined {
    return this.#isDone && this.#properties.includes(property) ? this.#search?.faults(property) : undefined
  }
}
