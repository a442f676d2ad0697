/**
 * Reconstructs the traces that lead to the findings of a search.
 *
 * @module
 */
import type { Trace } from "../../../src/model/trace.ts"
import type { Lasso } from "../check/checks.ts"
import type { TraceStore } from "../state/trace-store.ts"
import type { Transitions } from "../step/transitions.ts"
import type { InitialStates } from "./initial-states.ts"
import type { Faults } from "./minimal-faults.ts"

/** Replays the paths by which states were reached. */
export class Paths {
  readonly #initial: InitialStates
  readonly #store: TraceStore
  readonly #transitions: Transitions

  constructor(transitions: Transitions, initial: InitialStates, store: TraceStore) {
    this.#transitions = transitions
    this.#initial = initial
    this.#store = store
  }

  /** Returns the path to a state. If `instance` is not -1, its step is appended. */
  #path(state: number, instance = -1): ReturnType<TraceStore["path"]> {
    const { initial, instances } = this.#store.path(state)
    return { initial, instances: instance < 0 ? instances : [...instances, instance] }
  }

  /**
   * Rebuilds the vector of a state by replaying its path. Like {@link InitialStates.after}, it may repack stored
   * vectors.
   */
  vector(state: number): Int32Array {
    const { initial, instances } = this.#path(state)
    return this.#initial.after(initial, instances)
  }

  /**
   * Returns the trace to a state. If `instance` is not -1, its step is appended. As a special case, `to(-1, i)` returns
   * a trace that has only initial state `i`.
   */
  to(state: number, instance: number): Trace {
    if (state < 0) return this.#initial.path(instance, [])
    const { initial, instances } = this.#path(state, instance)
    return this.#initial.path(initial, instances)
  }

  /** The trace of a lasso: its stem, followed by one iteration of its cycle. */
  lasso({ cycle, state, stem }: Lasso): Trace {
    const { initial, instances } = this.#path(state)
    const { steps } = this.#initial.path(initial, [...instances, ...stem, ...cycle])
    return { steps, loop: instances.length + stem.length }
  }

  /** Counts the faults on the path to a state. If `instance` is not -1, its step is counted too. */
  faults(state: number, instance: number): Faults {
    const { initial, instances } = this.#path(state, instance)
    const faults = this.#transitions.faultsOn(this.#initial.vector(initial), instances)
    return { count: faults.length, inSteps: faults.includes("in a step") }
  }
}
