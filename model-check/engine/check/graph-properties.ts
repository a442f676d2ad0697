/**
 * Feeds the states and steps of a search to properties of the whole state graph.
 *
 * @module
 */
import { InvalidDefinition, isModelError, type ModelCall } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { GraphObserver } from "../../../src/model/properties/property.ts"
import { show } from "../../../src/model/values/show.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import type { Labeller, Observer } from "../step/observer.ts"
import type { Transitions } from "../step/transitions.ts"
import { memoizePredicate } from "./predicates.ts"

/** A graph property that is being checked. */
interface TrackedProperty {
  readonly name: string
  /** The property's observer, which receives the states and steps of the search. */
  readonly follower: GraphObserver
  /** The predicates that are evaluated on each state. Their results are passed to the property's observer. */
  readonly labels: ReadonlyArray<MemoizedCall>
}

/** Checks the graph properties of one search. */
export class GraphProperties implements Observer, Labeller {
  readonly #transitions: Transitions
  readonly #tracked: ReadonlyArray<TrackedProperty>
  /** The number of states labelled so far. */
  #labelled = 0

  constructor(model: AnyModel, transitions: Transitions) {
    const { calls } = transitions
    this.#transitions = transitions
    this.#tracked = Object.entries(model.properties).flatMap(([name, property]) => {
      if (property.about !== "graph") return []
      const callee: ModelCall = { kind: "property", name, parameters: {} }
      const labels = property.labels.map((label) =>
        memoizePredicate(calls, callee, () => label(calls.recorder.view(0)))
      )
      return [{ name, follower: property.follow(), labels }]
    })
  }

  /** Whether the model has no graph properties. */
  get isEmpty(): boolean {
    return this.#tracked.length === 0
  }

  /** The calls that are evaluated on each state. */
  get memoizedCalls(): ReadonlyArray<MemoizedCall> {
    return this.#tracked.flatMap(({ labels }) => labels)
  }

  /**
   * Evaluates the graph properties' predicates on a new state, and passes the results to each property's observer.
   *
   * @throws `Paused`. The caller may retry: no observer receives the same state twice.
   */
  label(state: number, words: Int32Array, base: number): void {
    if (state < this.#labelled) return
    const values = this.#tracked.map(({ labels }) =>
      labels.map((label) => this.#transitions.calls.evaluate(label, words, base) !== 0)
    )
    this.#labelled = state + 1
    this.#notify(({ follower }, index) => follower.state(state, values[index]))
  }

  step(from: number, instance: number, to: number, isFault: boolean): void {
    const { name, parameters } = this.#transitions.instances[instance].call.callee
    this.#notify(({ follower }) => follower.step(from, to, name, parameters, isFault))
  }

  expanded(state: number): void {
    this.#notify(({ follower }) => follower.expanded(state))
  }

  /** The violated properties, each with the last state of its counterexample. Requires a complete search. */
  violated(): ReadonlyArray<readonly [property: string, state: number]> {
    const violated: Array<readonly [property: string, state: number]> = []
    this.#notify(({ follower, name }) => {
      const state = follower.violatedIn()
      if (state === undefined) return
      if (!Number.isInteger(state) || state < 0 || state >= this.#labelled) {
        const reason = `the property ${name} is violated in ${
          show(state)
        }, which is not a state that its follower received`
        throw new InvalidDefinition({ reason })
      }
      violated.push([name, state])
    })
    return violated
  }

  /** Runs `callback` for each graph property, and wraps any exception in a typed error that names the property. */
  #notify(callback: (tracked: TrackedProperty, index: number) => void): void {
    this.#tracked.forEach((tracked, index) => {
      try {
        callback(tracked, index)
      } catch (cause) {
        if (isModelError(cause)) throw cause
        throw this.#transitions.calls.error({ kind: "property", name: tracked.name, parameters: {} }, cause)
      }
    })
  }
}
