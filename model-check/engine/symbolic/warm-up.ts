/**
 * Random walks that fill the decision trees of the actions. One round of symbolic search learns only the steps from the
 * states that it already has. Without walks, it would need a round for almost every breadth-first layer.
 *
 * @module
 */
import { DISABLED } from "../abi.ts"
import type { Predicates } from "../check/predicates.ts"
import { Gates } from "../step/gates.ts"
import type { Transitions } from "../step/transitions.ts"
import { MAX_WARM_UP, WARM_UP_DEPTH, WARM_UP_REWARD, WARM_UP_STEPS } from "../thresholds.ts"
import type { Task } from "./diagrams.ts"
import { mix } from "./operation-cache.ts"
import { type State, type StateSets, successor } from "./state-sets.ts"

/** The number of steps between purity checks. A check calls an action again, and compares the results. */
const CROSS_CHECK = 64

/** Takes random walks through a model's states, to fill its decision trees. The walks are the same in every run. */
export class WarmUp {
  readonly #transitions: Transitions
  readonly #predicates: Predicates
  readonly #sets: StateSets
  readonly #gates: Gates
  #gated = 0
  #draws = 0

  constructor(transitions: Transitions, predicates: Predicates, sets: StateSets) {
    this.#transitions = transitions
    this.#predicates = predicates
    this.#sets = sets
    this.#gates = new Gates(transitions.layout)
  }

  /** A pseudo-random integer below `count`. */
  readonly draw = (count: number): number => (mix(mix(1, ++this.#draws), count) >>> 0) % count;

  /**
   * Takes random walks, until they rarely add a new path to the actions' decision trees.
   *
   * @param start - returns a reachable state, from which a walk starts.
   * @throws a ModelError.
   */
  *run(start: () => State): Task {
    const { layout, calls } = this.#transitions
    // The walks stop after this many steps that add no path to a decision tree. The limit grows with the number of
    // calls so far, so that a small model stops early.
    const budget = (): number => Math.min(WARM_UP_STEPS, 4 * calls.userCalls + 1)
    let state: State | undefined
    for (let steps = 0, idle = 0, depth = 0; idle < budget() && steps < MAX_WARM_UP * WARM_UP_STEPS; steps++) {
      if (state === undefined || depth++ === WARM_UP_DEPTH) [state, depth] = [start(), 0]
      const callsBefore = calls.userCalls
      const outcomes = yield* this.#changing(state, steps % CROSS_CHECK === 0)
      idle = calls.userCalls > callsBefore && steps % CROSS_CHECK !== 0 ? Math.max(0, idle - WARM_UP_REWARD) : idle + 1
      state = outcomes.length === 0
        ? undefined
        : successor(layout, state, this.#transitions.outcomes[outcomes[this.draw(outcomes.length)]])
    }
  }

  /** Evaluates the actions in a state, and returns the outcomes of the steps that change it. */
  *#changing(state: State, crossChecks: boolean): Task<ReadonlyArray<number>> {
    const { instances, outcomes, calls } = this.#transitions
    const changing: Array<number> = []
    if (!this.#predicates.isWithin(this.#sets.settled(state), 0)) return changing
    // Pack the state again: evaluating the constraint may have discovered a new set element. Packing gives the
    // element's field a position in the vector, which `#gates` needs in order to index it.
    const words = this.#sets.settled(state)
    for (; this.#gated < instances.length; this.#gated++) {
      this.#gates.add(instances[this.#gated].elementFields[0], this.#gated)
    }
    const open = this.#gates.scan(words, 0)
    for (let at = 0; at < open; at++) {
      const { call } = instances[this.#gates.instances[at]]
      const callsBefore = calls.userCalls
      const outcome = calls.evaluate(call, words, 0)
      if (calls.userCalls > callsBefore) yield
      if (outcome === DISABLED) continue
      const writes = outcomes[outcome]
      let same = 0
      while (same < writes.length && (state[writes[same]] ?? 0) === writes[same + 1]) same += 2
      if (same < writes.length) changing.push(outcome)
    }
    if (crossChecks && open > 0) {
      calls.crossCheck(instances[this.#gates.instances[this.draw(open)]].call, words, 0)
    }
    yield
    return changing
  }
}
