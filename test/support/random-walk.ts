/**
 * A random walk over a model's packed state vectors, for tests of the look-up tables.
 *
 * @module
 */
import { DISABLED } from "../../model-check/engine/abi.ts"
import type { Transitions } from "../../model-check/engine/step/transitions.ts"
import type { AnyModel } from "../../src/index.ts"

/**
 * Reserves room for the bag copies that an outcome adds, as successor generation does. It takes effect when the layout
 * settles.
 */
export const reserveCopies = ({ layout, outcomes }: Transitions, outcome: number, words: Int32Array): void =>
  outcomes[outcome].forEach((number, at, writes) => {
    const field = writes[at - 1]
    if (number < 0) layout.count(field, layout.get(words, 0, field) - number)
  })

/**
 * Takes one step per choice.
 *
 * @param visit - called with each state, when the layout has settled.
 */
export const walkVectors = (
  model: AnyModel,
  transitions: Transitions,
  choices: ReadonlyArray<number>,
  visit: (words: Int32Array, number: number) => void,
): void => {
  const { instances, layout } = transitions
  let words = transitions.initial(model, 0)
  layout.onRelocate((relocate) => {
    const moved = new Int32Array(layout.stride)
    relocate(words, 0, moved, 0)
    words = moved
  })
  choices.forEach((choice, number) => {
    layout.settle()
    visit(words, number)
    const enabled = [...instances.keys()].filter((instance) => transitions.outcome(instance, words, 0) !== DISABLED)
    const taken = enabled[choice % enabled.length]
    if (taken === undefined) return
    const outcome = transitions.outcome(taken, words, 0)
    reserveCopies(transitions, outcome, words)
    layout.settle()
    transitions.apply(outcome, words, 0)
  })
}
