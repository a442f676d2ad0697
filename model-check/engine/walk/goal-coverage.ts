/**
 * Tracks the liveness goals that walks have met. A livelock with a growing counter repeats no state, so it has no
 * lasso. Its only symptom is a goal that is never met.
 *
 * @module
 */
import type { LivenessKind } from "../../../src/model/properties/liveness.ts"
import type { Remark } from "../report.ts"
import type { ChoicePoint } from "./scheduler.ts"

/** A memoised predicate on the states of a walk. */
export type Predicate = (point: ChoicePoint) => boolean

/** A liveness property with its arguments bound. */
export interface Goal {
  readonly property: string
  readonly kind: LivenessKind
  readonly holds: Predicate
  readonly after: Predicate | undefined
}

/**
 * Tracks which liveness goals a fuzzing run has met. A goal is *due* once its trigger (`after`) has held in a walk.
 * Without a trigger, it is always due. A property is *met* once its goal holds while due. One choice of arguments is
 * enough.
 */
export class GoalCoverage {
  /** The properties whose goal was required, but false, in some state of a walk. */
  readonly #due = new Set<string>()
  readonly #met = new Set<string>()

  /**
   * Returns a function to call on each state of one walk. It skips goals already met, so it usually evaluates nothing.
   */
  observer(goals: ReadonlyArray<Goal>): (point: ChoicePoint) => void {
    const open = goals.filter(({ property }) => !this.#met.has(property)).map((goal) => ({ goal, isDue: false }))
    return (point) => {
      for (const one of open) {
        const { after, holds, property } = one.goal
        if (this.#met.has(property)) continue
        one.isDue ||= after?.(point) ?? true
        if (one.isDue) (holds(point) ? this.#met : this.#due).add(property)
      }
    }
  }

  /** Returns a remark for each property whose goal was required in some walk, but reached in none. */
  remarks(): ReadonlyArray<Remark> {
    return Array.from(this.#due.difference(this.#met), (property) => ({
      kind: "search",
      text: `no walk met the goal of ${property}; look for a livelock that repeats no state, or try a larger depth`,
    }))
  }
}
