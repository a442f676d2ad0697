/**
 * Notifies the observers of a search of its states and steps.
 *
 * @module
 */
import type { Observer } from "../step/observer.ts"
import type { Successors } from "../step/successors.ts"
import { IDLE } from "../step/transition-table.ts"
import type { Transitions } from "../step/transitions.ts"

/** All who follow a search; most searches have none. */
export class Audience {
  readonly #observers: ReadonlyArray<Observer>
  readonly #transitions: Transitions
  /** Whether there is anybody, and whether one of them is to be told of steps. */
  readonly isThere: boolean
  readonly hearsSteps: boolean

  constructor(observers: ReadonlyArray<Observer>, transitions: Transitions) {
    this.#observers = observers
    this.#transitions = transitions
    this.isThere = observers.length > 0
    this.hearsSteps = observers.some(({ step }) => step !== undefined)
  }

  /** Tells of a state, as {@link Observer.found}. */
  found(state: number, from: number, instance: number, words: Int32Array, base: number): void {
    for (const observer of this.#observers) observer.found?.(state, from, instance, words, base)
  }

  /** Tells the step of a successor in the batch. */
  step({ instances, outcomes }: Successors, index: number, from: number, to: number): void {
    this.#tell(from, instances[index] as number, to, outcomes[index] as number)
  }

  /** Tells that a state is expanded, and the steps that are not in the batch, since they change nothing. */
  expanded({ stutters }: Successors, state: number): void {
    for (let at = 0; at < stutters.length; at += IDLE) {
      this.#tell(state, stutters[at] as number, state, stutters[at + 1] as number)
    }
    for (const observer of this.#observers) observer.expanded?.(state)
  }

  #tell(from: number, instance: number, to: number, outcome: number): void {
    const isFault = this.#transitions.faults[outcome] as boolean
    for (const observer of this.#observers) observer.step?.(from, instance, to, isFault)
  }
}
