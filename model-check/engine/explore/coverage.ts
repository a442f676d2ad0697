/**
 * Coverage: how many states each action was the first to reach, and how often it was enabled.
 *
 * @module
 */
import type { ActionCoverage } from "../report.ts"
import type { Observer } from "../step/observer.ts"
import type { Transitions } from "../step/transitions.ts"

/** Counts the states that each action is the first to reach. */
export class Coverage implements Observer {
  readonly #transitions: Transitions
  /** For each action instance: the number of states that it was the first to reach. */
  readonly #fresh: Array<number> = []
  /** Coverage merged from other searches. */
  readonly #merged: Array<ReadonlyArray<ActionCoverage>> = []

  constructor(transitions: Transitions) {
    this.#transitions = transitions
  }

  found(_state: number, from: number, instance: number): void {
    if (from < 0) return
    // An array with large gaps becomes a hash table, and every progress report reads all of it.
    while (this.#fresh.length <= instance) this.#fresh.push(0)
    this.#fresh[instance]++
  }

  /** Merges the coverage of another search of the same model. */
  merge(coverage: ReadonlyArray<ActionCoverage>): void {
    this.#merged.push(coverage)
  }

  /** Starts counting again. The argument is that of {@link report}. */
  reset(enabled: ReadonlyArray<number>): void {
    this.merge(this.report(enabled).map((one) => ({ ...one, enabled: -one.enabled, fresh: -one.fresh })))
  }

  /** @param enabled - how often each action instance was enabled. */
  report(enabled: ReadonlyArray<number>): ReadonlyArray<ActionCoverage> {
    const { actionOf, actions } = this.#transitions
    const sumOf = (action: number, count: "enabled" | "fresh") =>
      this.#merged.reduce((sum, coverage) => sum + (coverage[action]?.[count] ?? 0), 0)
    const sums = actions.map((name, at) => ({ name, enabled: sumOf(at, "enabled"), fresh: sumOf(at, "fresh") }))
    const fresh = this.#fresh
    for (let instance = 0; instance < enabled.length; instance++) sums[actionOf[instance]].enabled += enabled[instance]
    for (let instance = 0; instance < fresh.length; instance++) sums[actionOf[instance]].fresh += fresh[instance]
    return sums
  }
}
