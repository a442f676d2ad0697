/**
 * The invariants and wait conditions of a scenario, which are evaluated between steps.
 *
 * @module
 */
import { shown } from "../base/payload.ts"
import { isThenable } from "../base/reflection.ts"
import { invalid } from "../base/simulation-error.ts"

/** An invariant that returned `false`, or threw `error`. */
interface Breach {
  readonly property: string
  readonly error?: unknown
}

/** Holds the invariants of one execution, and the conditions for which its processes wait. */
export class Monitors {
  readonly invariants: Array<{ readonly property: string; readonly holds: () => unknown }> = []
  readonly waiters: Array<{ readonly condition: () => unknown; readonly wake: () => void }> = []

  get isEmpty(): boolean {
    return this.invariants.length === 0 && this.waiters.length === 0
  }

  /** Returns the first invariant that does not hold, or else wakes the waiters whose conditions do. */
  evaluate(): Breach | undefined {
    for (const { holds, property } of this.invariants) {
      let result: unknown
      try {
        result = holds()
      } catch (error) {
        return { property, error }
      }
      if (result === false) return { property }
      // A promise, an Effect or a count would always pass.
      if (result !== true && result !== undefined) {
        throw invalid(`invariant ${property} returns ${shown(result)}; return a boolean or nothing, synchronously`)
      }
    }
    for (let index = this.waiters.length - 1; index >= 0; index--) {
      const result = this.waiters[index].condition()
      if (isThenable(result)) throw invalid("the condition of world.until returns a promise; it must be synchronous")
      if (result) this.waiters.splice(index, 1)[0].wake()
    }
    return undefined
  }
}
