/**
 * Actions: named, parameterised, atomic steps. One pure function of the state holds both the guard and the effect.
 *
 * @module
 */
import type { Schema } from "effect"

/**
 * An untyped state, for code that does not know the model's variables.
 *
 * @category Type helpers
 */
export type AnyState = any

/**
 * A parameter that ranges over the current members of a set or a bag. Created by {@link Language.each}.
 *
 * @category Models
 */
export interface Each<A> {
  readonly kind: "each"
  readonly variable: string
  /** The path to the set or bag, if it is nested in a record or struct variable. */
  readonly keys?: ReadonlyArray<string | number>
  readonly pattern: unknown
  /** The element type. It exists only at the type level. */
  readonly Type?: A
}

/**
 * The domain of a parameter: an array of values, a finite Schema, or the members of a set or a bag.
 *
 * @category Models
 */
export type Parameter = ReadonlyArray<unknown> | Schema.Top | Each<any>

/**
 * Independent parameters, by name.
 *
 * @category Models
 */
export type Parameters = { readonly [name: string]: Parameter }

/**
 * A dependent parameter: computes its domain from the arguments of the independent parameters.
 *
 * @category Models
 */
export type Dependent = (others: AnyState) => Parameter

/**
 * The parameters of an action or a property, by name.
 *
 * @category Models
 */
export type DependentParameters = { readonly [name: string]: Parameter | Dependent }

/** Whether `A` is `unknown` (but not `any`). */
type IsUnknown<A> = unknown extends A ? (0 extends 1 & A ? false : true) : false

/**
 * Types the parameters of an action, where `E` has the values of the independent ones. A dependent parameter is a
 * function of those values, and cannot refer to another dependent parameter.
 *
 * @category Type helpers
 */
export type ParametersOf<E> = {
  readonly [name in keyof E]:
    | ReadonlyArray<E[name]>
    | (Schema.Top & { readonly Type: E[name] })
    | Each<E[name]>
    | ((
      others: { readonly [other in keyof E as IsUnknown<E[other]> extends true ? never : other]: E[other] },
    ) => Parameter)
}

type ArgumentOf<P> = P extends ReadonlyArray<infer A> ? A
  : P extends Each<infer A> ? A
  : P extends { readonly Type: infer A } ? A
  : never

/**
 * The arguments for the parameters `P`: one value per parameter.
 *
 * @category Type helpers
 */
export type Arguments<P> =
  & {
    readonly [name in keyof P]: P[name] extends (others: any) => infer D ? ArgumentOf<D> : ArgumentOf<P[name]>
  }
  & {}

/**
 * The strength of a fairness assumption. See {@link fair}.
 *
 * @category Properties
 */
export type Fairness = "weak" | "strong"

/**
 * An action of a model with the variables `V`, taking the arguments `P`. Created by {@link Language.action}.
 *
 * `run` must be pure and total. An action whose update changes nothing is still enabled, and takes a *stuttering* step.
 *
 * @category Models
 */
export interface Action<V, P = any> {
  readonly parameters: DependentParameters
  /** Returns the update for a state, or `false` if the action is disabled there. */
  readonly run: (state: AnyState, args: any) => unknown
  /** Marks a fault: a step of its own (`alone`), or a failure during a step that can also succeed (`in a step`). */
  readonly fault?: "alone" | "in a step"
  /** The fairness assumption, and the parameters that it applies to separately. By default an action is not fair. */
  readonly fairness?: { readonly strength: Fairness; readonly each: ReadonlyArray<string> }
  /** The types of the variables. It exists only at the type level. */
  readonly Variables?: V
  /** The types of the arguments. It exists only at the type level. */
  readonly Arguments?: P
}

/**
 * The actions of a model, by name.
 *
 * @category Models
 */
export type Actions<V> = { readonly [name: string]: Action<V> }

/**
 * The argument types of the actions `A`, by action name.
 *
 * @category Type helpers
 */
export type ArgumentsByAction<A> =
  & { readonly [name in keyof A]: A[name] extends Action<any, infer P> ? P : never }
  & {}

/**
 * Marks an action as a fault, such as a crash or a lost message.
 *
 * Faults are optional, so a state that only a fault can leave is a deadlock. Among the shortest counterexamples, the
 * checker reports one with the fewest faults.
 *
 * @param how - `alone` if the fault is a step of its own; `in a step` if it happens during a step that can also
 *   succeed. Among counterexamples with equally many faults, one whose faults are all `alone` is preferred.
 *
 * @example
 * ```ts
 * import { check, fault, variables } from "touchstone"
 * import { Effect, Schema } from "effect"
 *
 * const { action, always, model } = variables({ lamp: Schema.Literals(["on", "off", "broken"]) })
 * const lamp = model({
 *   name: "lamp",
 *   initial: { lamp: "on" },
 *   actions: {
 *     break: fault(action((s) => s.lamp === "on" && { lamp: "broken" })),
 *     switch: action((s) => s.lamp === "on" && { lamp: "off" }),
 *   },
 *   properties: { light: always((s) => s.lamp === "on") },
 * })
 *
 * const { properties } = Effect.runSync(check(lamp))
 * properties[0]?.trace?.steps[1]?.action // => "switch"
 * ```
 *
 * @category Faults
 */
export const fault = <V, P>(action: Action<V, P>, how: Action<V>["fault"] & string = "alone"): Action<V, P> => ({
  ...action,
  fault: how,
})
