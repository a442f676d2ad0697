/**
 * A model as an object that operations are applied to: so what several clients did to a real system at once is judged by the model.
 *
 * {@link conforms} drives a system by one step after the other. Here several actions are under way at the same time, and the judge looks
 * for the order in which they took effect (see `touchstone/oracle`).
 *
 * @module
 */
import type { NondeterministicObject } from "../../src/history/sequential-object.ts"
import type { Model } from "../../src/model/model.ts"
import type { Variables } from "../../src/model/variable.ts"
import { CompiledModel, type CompiledState } from "../engine/step/compiled-model.ts"
import { Expected } from "../oracle/traces/expected-event.ts"
import { type SeenState, unlike } from "./observation.ts"

/** An action of a model with its arguments: `{ _tag: "arrive", who: "a" }`. */
export type ActionOperation<A> = {
  readonly [action in keyof A & string]: { readonly _tag: action } & Readonly<A[action]>
}[keyof A & string]

/** A model as an object. Its states are numbers, which mean nothing else. */
export interface ModelObject<V extends Variables, A>
  extends NondeterministicObject<number, ActionOperation<A>, SeenState<V>>
{
  /** What a system can be asked, to draw from at random: all actions, with all arguments that are known from the beginning. */
  readonly operations: ReadonlyArray<ActionOperation<A>>
}

/** The state before there is one: a model may have several initial states. */
const BEGINNING = 0

/**
 * Makes an object of a model. Its operations are the actions. An answer is what the caller learned of the state as it was right after the action,
 * in the words of the model; `{}` if it learned nothing but that the action was taken.
 *
 * An action that is not enabled cannot have been taken. What a system refuses has to be an action as well, one that changes nothing.
 *
 * @throws a ModelError; when it is asked, InvalidEvent for an action or an argument that does not exist, and InvalidDefinition for a
 *   variable that does not exist.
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
 *     await Promise.resolve() // Meanwhile somebody else books the same seat.
 *     free = before - 1
 *     return { free }
 *   },
 * })
 * await Promise.all(["a", "b"].map((client) => system.call(client, { _tag: "book" })))
 * judge(seats, system.operations).verdict // => "inconsistent"
 * ```
 */
export const objectOf = <V extends Variables, A>(model: Model<V, A>): ModelObject<V, A> => {
  const compiled = new CompiledModel({ ...model, properties: {} } as Model<any>)
  const states: Array<ReadonlyArray<CompiledState>> = []
  const numbers = new Map<string, number>()
  /** What was learned later is 0 at the end of those states that have not heard of it. */
  const numberOf = (state: CompiledState): number => {
    const key = state.subarray(0, state.findLastIndex((field) => field !== 0) + 1).join()
    const number = numbers.get(key) ?? states.push([state]) - 1
    numbers.set(key, number)
    return number
  }
  states.push(model.initial.map((_, index) => compiled.initial(index)))
  // Their arguments are known once it was asked what can be done.
  compiled.enabled(compiled.initial())
  return {
    initial: BEGINNING,
    operations: compiled.transitions.instances.map(({ question: { asked: { name, parameters } } }) =>
      ({ ...parameters, _tag: name }) as unknown as ActionOperation<A>
    ),
    step: (number, { _tag: action, ...parameters }, answer) => {
      // A name that does not exist would be as if the model did not allow it.
      const expected = new Expected(model, { action, parameters })
      return (states[number] ?? []).flatMap((state) => {
        const after = compiled.step(state, String(expected.event.action), parameters)
        const isSo = after !== undefined &&
          (answer === undefined || unlike(model.variables, compiled.plain(after), answer.result).next().done === true)
        return isSo ? [numberOf(after)] : []
      })
    },
  }
}
