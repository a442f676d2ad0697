/**
 * Model-based testing with fast-check: behaviours of a model as sequences of commands for `fc.asyncModelRun`.
 *
 * @module
 */
import * as fc from "fast-check"
import type { Model } from "../../../src/model/model.ts"
import { withoutView } from "../../../src/model/reduction/counter-abstraction.ts"
import { invalid, withKnownKeys } from "../../../src/model/validation/definition.ts"
import type { Plain, Variables } from "../../../src/model/variables/variable.ts"
import { showAction } from "../../report/text/value.ts"
import { type ObservingActions, performStep } from "../perform-step.ts"
import { BehaviourArbitrary, type BehaviourOptions, type CoveringArbitrary, validateArguments } from "./behaviours.ts"

/**
 * The commands of one behaviour, for a system `S`. Each knows the state that must follow it, so the `model` that
 * `fc.asyncModelRun` asks for is just `{}`.
 *
 * @category Model-based testing
 */
export interface CommandSequence<V extends Variables, S> extends Iterable<fc.AsyncCommand<object, S>> {
  /** The initial state of the behaviour, in which the system must start. */
  readonly initial: Plain<V>
}

/**
 * Generates sequences of commands that drive a real system through behaviours of a model. A command fails if the system
 * throws, or if the part of the state that it returns differs from the model's. A failing sequence shrinks, and prints
 * as its steps.
 *
 * @param model - the model. Its properties are ignored, and steps that change nothing are taken too.
 * @param actions - for each action, a function that performs it and returns the variables that it observes, or `{}`.
 * @throws a ModelError if the model or an option is invalid, or if `actions` does not match the model.
 *
 * @example
 * ```ts
 * import * as fc from "fast-check"
 * import { commands } from "touchstone/fast-check"
 * import { range, variables } from "touchstone"
 *
 * const { action, model } = variables({ free: range(0, 2) })
 * const seats = model({
 *   name: "seats",
 *   initial: { free: 2 },
 *   actions: {
 *     book: action((s) => s.free > 0 && { free: s.free - 1 }),
 *     cancel: action((s) => s.free < 2 && { free: s.free + 1 }),
 *   },
 * })
 * const sequences = commands(seats, {
 *   book: (hall: { free: number }) => ({ free: --hall.free }),
 *   cancel: (hall) => ({ free: ++hall.free }),
 * })
 * const conforms = fc.property(sequences, (sequence) =>
 *   fc.asyncModelRun(() => ({ model: {}, real: { free: 2 } }), sequence))
 * await fc.assert(conforms) // => undefined
 * ```
 *
 * @category Model-based testing
 */
export const commands = <V extends Variables, A, S>(
  model: Model<V, A>,
  actions: ObservingActions<V, A, S>,
  options: BehaviourOptions = {},
): CoveringArbitrary<CommandSequence<V, S>> => {
  validateArguments("commands", model, options)
  const names = Object.keys(model.actions)
  const given: { readonly [action: string]: unknown } = actions
  withKnownKeys(`the actions of commands(…) for ${model.name}`, given, names)
  const missing = names.find((name) => typeof given[name] !== "function")
  if (missing !== undefined) {
    throw invalid(`commands(…) needs a function for the action ${missing} of ${model.name}`)
  }
  const { depth = 20 } = options
  const walked = { ...withoutView(model), properties: {} }
  return new BehaviourArbitrary(walked, { ...options, depth }, { stutters: true }).mapCovering(
    (behaviour) => {
      const { steps } = behaviour
      const sequence = steps.slice(1).map(({ action, parameters, state }, at): fc.AsyncCommand<object, S> => ({
        check: () => true,
        run: (_, system) =>
          performStep(
            model,
            actions,
            system,
            { action: action!, parameters, state },
            () => ({ steps: steps.slice(0, at + 2) }),
          ),
        toString: () => showAction(action!, parameters),
      }))
      return {
        initial: steps[0].state as Plain<V>,
        [Symbol.iterator]: () => sequence.values(),
        [fc.toStringMethod]: () => String(behaviour),
      }
    },
  )
}
