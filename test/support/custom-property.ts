/**
 * A custom kind of property, built in one file from public exports: a goal stays reachable (AG EF in CTL).
 *
 * @module
 */
import type { AnyState, GraphObserver, GraphProperty } from "../../src/index.ts"

/** Records predecessors, and searches backwards from the goal states. */
class Possibility implements GraphObserver {
  readonly #into: Array<Array<number>> = []
  readonly #possible = new Set<number>()

  state(state: number, [isTrue]: ReadonlyArray<boolean>): void {
    this.#into[state] = []
    if (isTrue === true) this.#possible.add(state)
  }

  step(from: number, to: number): void {
    this.#into[to]?.push(from)
  }

  expanded(): void {}

  violatedIn(): number | undefined {
    // The iterator also visits states added during the loop.
    for (const state of this.#possible) {
      for (const before of this.#into[state] ?? []) this.#possible.add(before)
    }
    const first = this.#into.findIndex((_, state) => !this.#possible.has(state))
    return first < 0 ? undefined : first
  }
}

/** From every reachable state, one in which this is true can be reached. */
export const staysPossible = (holds: (state: AnyState) => boolean): GraphProperty => ({
  kind: "staysPossible",
  about: "graph",
  sought: "counterexample",
  labels: [holds],
  follow: () => new Possibility(),
})
