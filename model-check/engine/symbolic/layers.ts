/**
 * The layers of a symbolic breadth-first search, and the reconstruction of shortest traces from them.
 *
 * @module
 */
import { ImpureFunction } from "../../../src/model/errors.ts"
import type { Trace } from "../../../src/model/trace.ts"
import type { Transitions } from "../step/transitions.ts"
import type { Cubes } from "./cubes.ts"
import type { Examiner, Finding, StateOrStep } from "./examiner.ts"
import { ADD, ANY, type Cube } from "./relation.ts"
import { type State, type StateSets, successor } from "./state-sets.ts"

/** A behaviour: its states, and the action instance that leads from each to the next. */
export interface Behaviour {
  readonly states: ReadonlyArray<State>
  readonly instances: ReadonlyArray<number>
}

/**
 * Runs a cube (a guard with writes) backwards from `state`. Returns a pattern that matches the predecessors, with `ANY`
 * for each field that may have had any value. Returns `undefined` if there are no predecessors.
 */
const predecessors = (state: State, cube: Cube, fields: number): State | undefined => {
  const before = cube.map(({ field, operand, operation, read }) => {
    const value = state[field] ?? 0
    if (operation !== ADD) return value === operand ? read : undefined
    return value >= operand && (read === ANY || read === value - operand) ? value - operand : undefined
  })
  if (before.includes(undefined)) return undefined
  const pattern = new Int32Array(fields)
  pattern.set(state)
  cube.forEach(({ field }, at) => pattern[field] = before[at]!)
  return pattern
}

/**
 * The completed layers of a breadth-first search. The states that are being examined are one step beyond the last
 * completed layer.
 */
export class Layers {
  /** The set of states that were expanded at each depth, starting with the initial states. */
  readonly expanded: Array<number> = []

  readonly #transitions: Transitions
  readonly #sets: StateSets
  readonly #cubes: Cubes

  constructor(transitions: Transitions, sets: StateSets, cubes: Cubes) {
    this.#transitions = transitions
    this.#sets = sets
    this.#cubes = cubes
    sets.diagrams.protect(() => this.expanded)
  }

  /** Builds a shortest behaviour that ends in this state or step of the current layer. It calls no model function. */
  behaviourTo({ instance, state }: StateOrStep): Behaviour {
    const { instances, layout, outcomes, calls: { trees } } = this.#transitions
    const states = [state]
    const taken: Array<number> = []
    for (const layer of this.expanded.toReversed()) {
      const previous = this.#predecessor(states[0], layer)
      states.unshift(previous.state)
      taken.unshift(previous.instance)
    }
    if (instance >= 0) {
      states.push(
        successor(layout, state, outcomes[trees.walk(instances[instance].call.tree, this.#sets.pack(state), 0)]),
      )
      taken.push(instance)
    }
    return { states, instances: taken }
  }

  /** A behaviour as plain data. */
  trace({ instances, states }: Behaviour): Trace {
    const { instances: all, layout } = this.#transitions
    return {
      steps: states.map((state, index) => {
        const callee = index === 0 ? undefined : all[instances[index - 1]].call.callee
        const plain = layout.plain(this.#sets.pack(state), 0)
        return { action: callee?.name ?? null, parameters: callee?.parameters ?? {}, state: plain }
      }),
    }
  }

  /**
   * Confirms a counterexample or witness by replaying it. The replay calls the model's functions directly, and bypasses
   * the decision trees and the diagrams.
   *
   * @returns the outcome of each step.
   * @throws ImpureFunction if a function now gives a different result.
   */
  replay(
    examiner: Examiner,
    property: string,
    { instance, predicate }: Finding,
    behaviour: Behaviour,
  ): ReadonlyArray<number> {
    const { instances, layout, outcomes, calls } = this.#transitions
    const { states } = behaviour
    const vector = (index: number): Int32Array => this.#sets.settled(states.at(index)!)
    const taken = behaviour.instances.map((one, index) => {
      const words = vector(index)
      calls.crossCheck(instances[one].call, words, 0)
      const outcome = this.#transitions.outcome(one, words, 0)
      const isStep = outcome > 0 &&
        successor(layout, states[index], outcomes[outcome]).every((value, field) =>
          value === (states[index + 1][field] ?? 0)
        )
      if (!isStep) {
        throw new Error(`internal error: step ${index + 1} of the trace of ${property} is not a step of the model`)
      }
      return outcome
    })
    const last = vector(-1)
    const from = instance < 0 ? last : vector(-2)
    if (predicate === undefined) {
      if (examiner.refutes(property, from, instance < 0 ? undefined : taken.at(-1))) return taken
      throw new Error(`internal error: the trace of ${property} does not violate it`)
    }
    const { decidingResult, call } = predicate
    calls.recorder.load(0, from, 0)
    calls.recorder.load(1, last, 0)
    calls.recorder.begin()
    const result = call.compute()
    if (result === decidingResult) return taken
    const [first, second] = [call.show(decidingResult), call.show(result)]
    throw new ImpureFunction({ asked: call.callee, first, second, trace: this.trace(behaviour) })
  }

  #predecessor(state: State, layer: number): StateOrStep {
    for (const { cube, instance } of this.#cubes.moves()) {
      const pattern = predecessors(state, cube, this.#transitions.layout.fieldCount)
      const found = pattern && this.#sets.find(layer, pattern)
      if (found !== undefined) return { state: found, instance }
    }
    throw new Error("internal error: a state has no predecessor in the previous layer")
  }
}
