/**
 * Notifies the observers of a search of its states and steps.
 *
 * @module
 */
import type { Observer } from "../step/observer.ts"
import type { Successors } from "../step/successors.ts"
import { STUTTER_WORDS } from "../step/transition-table.ts"
import type { Transitions } from "../step/transitions.ts"

/** The observers of a search; most searches have none. */
export class Observers {
  readonly #observers: ReadonlyArray<Observer>
  readonly #transitions: Transitions
  readonly hasAny: boolean
  /** Whether some observer must be notified of every step. */
  readonly observesSteps: boolean

  constructor(observers: ReadonlyArray<Observer>, transitions: Transitions) {
    this.#observers = observers
    this.#transitions = transitions
    this.hasAny = observers.length > 0
    this.observesSteps = observers.some(({ step }) => step !== undefined)
  }

  /** Reports a new state; see {@link Observer.found}. */
  found(state: number, from: number, instance: number, words: Int32Array, base: number): void {
    for (const observer of this.#observers) observer.found?.(state, from, instance, words, base)
  }

  /** Reports the step to a successor in the batch. */
  step({ instances, outcomes }: Successors, index: number, from: number, to: number): void {
    this.#notifyStep(from, instances[index], to, outcomes[index])
  }

  /** Reports the stuttering steps of a state, which the batch omits. Then reports that the state has been expanded. */
  expanded({ stutters }: Successors, state: number): void {
    for (let at = 0; at < stutters.length; at += STUTTER_WORDS) {
      this.#notifyStep(state, stutters[at], state, stutters[at + 1])
    }
    for (const observer of this.#observers) observer.expanded?.(state)
  }

  #notifyStep(from: number, instance: number, to: number, outcome: number): void {
    const isFault = this.#transitions.faults[outcome]
    for (const observer of this.#observers) observer.step?.(from, instance, to, isFault)
  }
}
