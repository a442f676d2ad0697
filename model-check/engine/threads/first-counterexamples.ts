/**
 * Deterministic counterexamples: among the shortest, finds those that a single-threaded search finds first, so that
 * repeated checks report the same trace.
 *
 * @module
 */
import type { ExplicitSearch } from "../explore/explicit-search.ts"
import type { Faults } from "../explore/minimal-faults.ts"
import type { Report, Stopped } from "../report.ts"

/** Looks with one thread for what several have found. Whatever ends that takes nothing from what they have. */
export class FirstCounterexamples {
  readonly #properties: ReadonlyArray<string>
  readonly #search: ExplicitSearch | undefined
  /** Whether it has them all. */
  #isDone = false

  /** @param search - of the same model, not begun yet; none where that would take too long. */
  constructor(properties: ReadonlyArray<string>, search: ExplicitSearch | undefined) {
    this.#properties = properties
    this.#search = search
  }

  /** As {@link ExplicitSearch.run}. */
  run(milliseconds: number): boolean {
    const search = this.#search
    if (search === undefined || this.#isDone) return true
    const hasAll = () => this.#properties.every((property) => search.found.has(property))
    // For which arguments a state violates a property is known when the search has gone on from it.
    const before = hasAll() ? search.progress().generated : Infinity
    const isOver = search.run(milliseconds)
    this.#isDone = isOver ? hasAll() : search.progress().generated > before
    return isOver || this.#isDone
  }

  /** As {@link ExplicitSearch.stop}. */
  stop(why: Stopped): void {
    this.#search?.stop(why)
  }

  /** The report of the threads, with these counterexamples in the place of theirs. */
  enteredIn(report: Report): Report {
    if (!this.#isDone) {
      const remark =
        "the counterexample was found by a parallel search, so the next run may show a different one of the same length"
      return { ...report, remarks: [...report.remarks ?? [], remark] }
    }
    const { properties } = (this.#search as ExplicitSearch).report()
    return {
      ...report,
      properties: report.properties.map((one, at) => this.#properties.includes(one.name) ? properties[at] ?? one : one),
    }
  }

  /** As {@link ExplicitSearch.faults}; nothing where the counterexample is none of these. */
  faults(property: string): Faults | undefined {
    return this.#isDone && this.#properties.includes(property) ? this.#search?.faults(property) : undefined
  }
}
