/**
 * Uses a model as a sequential specification, to check concurrent histories of a real system for linearizability.
 *
 * {@link conforms} drives a system one step at a time. Here several actions run concurrently, and the checker searches
 * for the order in which they took effect (see `touchstone/oracle`).
 *
 * @module
 */
import { markBuiltIn } from "../../src/history/built-in.ts"
import type { NondeterministicObject } from "../../src/history/sequential-object.ts"
import type { Model } from "../../src/model/model.ts"
import { withoutView } from "../../src/model/reduction/counter-abstraction.ts"
import { rejectSystem } from "../../src/model/validation/model-argument.ts"
import type { Variables } from "../../src/model/variables/variable.ts"
import { CompiledModel, type CompiledState } from "../engine/step/compiled-model.ts"
import { requireStatedRules } from "../engine/unstated-rules.ts"
import { Expected } from "../oracle/traces/expected-event.ts"
import { mismatches, observable, type ObservedState } from "./observation.ts"

/**
 * An action and its arguments as an operation: `{ _tag: "arrive", who: "a" }`.
 *
 * @category Model-based testing
 */
export type ActionOperation<A> = {
  readonly [action in keyof A & string]: { readonly _tag: action } & Readonly<A[action]>
}[keyof A & string]

/**
 * A model as a sequential specification. Its states are opaque numbers. Created by {@link objectOf}.
 *
 * @category Model-based testing
 */
export interface ModelObject<V extends Variables, A>
  extends NondeterministicObject<number, ActionOperation<A>, ObservedState<V>>
{
  /** Every action with every combination of arguments known in the initial state. Draw random operations from it. */
  readonly operations: ReadonlyArray<ActionOperation<A>>
}

/** A pseudo-state that stands for all initial states of the model. */
const INITIAL = 0

/**
 * Turns a model into a sequential specification for linearizability checking. The operations are the model's actions. A
 * result is the part of the state that the caller observed right after the action, or `{}`.
 *
 * A disabled action cannot have succeeded. If the system can reject a request, model that as an action that changes
 * nothing.
 *
 * @throws a ModelError. During a check, it throws InvalidEvent for an unknown action or argument, and InvalidDefinition
 *   for an unknown variable.
 *
 * @example
 * ```ts
 * import { objectOf } from "touchstone/testing"
 * import { variables } from "touchstone"
 * import { judge, recorded } from "touchstone/oracle"
 * import { Schema } from "effect"
 *
 * const { action, model } = variables({ free: Schema.Int })
 * const seats = objectOf(model({
 *   name: "seats",
 *   initial: { free: 2 },
 *   actions: { book: action((s) => s.free > 0 && { free: s.free - 1 }) },
 * }))
 *
 * let free = 2
 * const system = recorded(seats, {
 *   book: async () => {
 *     const before = free
 *     await Promise.resolve() // Another client books the same seat here.
 *     free = before - 1
 *     return { free }
 *   },
 * })
 * await Promise.all(["a", "b"].map((client) => system.call(client, { _tag: "book" })))
 * judge(seats, system.operations).verdict // => "inconsistent"
 * ```
 *
 * @category Model-based testing
 */
export const objectOf = <V extends Variables, A>(model: Model<V, A>): ModelObject<V, A> => {
  rejectSystem("objectOf(…)", model)
  requireStatedRules(model)
  const compiled = new CompiledModel({ ...withoutView(model), properties: {} })
  const states: Array<ReadonlyArray<CompiledState>> = []
  const numbers = new Map<string, number>()
  /** Interns a state. Trailing zeros are ignored, because vectors grow as new fields are discovered. */
  const numberOf = (state: CompiledState): number => {
    const key = `${state.subarray(0, state.findLastIndex((field) => field !== 0) + 1).join()}|${compiled.variations}`
    const number = numbers.get(key) ?? states.push([state]) - 1
    numbers.set(key, number)
    return number
  }
  states.push(model.initial.map((_, index) => compiled.initial(index)))
  // Computing the enabled steps discovers the action instances.
  compiled.enabled(compiled.initial())
  // The engine already audits the functions of the model.
  return markBuiltIn<ModelObject<V, A>>({
    initial: INITIAL,
    operations: compiled.transitions.instances.map(({ call: { callee: { name, parameters } } }) =>
      ({ ...parameters, _tag: name }) as unknown as ActionOperation<A>
    ),
    step: (number, { _tag: action, ...parameters }, answer) => {
      // Validate the names first; otherwise a typo would look like a disabled action.
      const expected = new Expected(model, { action, parameters })
      return (states[number] ?? []).flatMap((state) => {
        const after = compiled.step(state, String(expected.event.action), parameters)
        const matches = after !== undefined &&
          (answer === undefined ||
            mismatches(observable(model), compiled.plain(after), answer.result).next().done === true)
        return matches ? [numberOf(after)] : []
      })
    },
  })
}
