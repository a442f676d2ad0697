/**
 * Weak and strong fairness.
 *
 * By default a behaviour may stop at any point, or ignore an enabled action forever. Fairness rules such behaviours
 * out. It has the same meaning as in TLA+ (Lamport, *The Temporal Logic of Actions*, TOPLAS 16(3), 1994): only steps
 * that change the state count.
 *
 * | fairness | excludes behaviours in which the action is |
 * |---|---|
 * | `weak` | continuously enabled from some point on, but never taken again |
 * | `strong` | enabled infinitely often, but never taken again |
 *
 * @module
 */
import type { Action, Fairness } from "../actions/action.ts"
import { invalid, isRecord, oneOf } from "../validation/definition.ts"

/**
 * Adds a weak or strong fairness assumption to an action (`WF` and `SF` in TLA+). Liveness properties need one: without
 * fairness, a behaviour may stop at any point. For several actions together, see {@link FairGroup}.
 *
 * @param strength - `weak`: the action is eventually taken if it stays enabled. `strong`: it is eventually taken if it
 *   is enabled infinitely often.
 * @param each - the parameters for which fairness applies to each argument separately; all by default. With `[]` it
 *   applies to the action as a whole, so some arguments may starve.
 * @throws {@link InvalidDefinition} for an unknown strength or parameter.
 *
 * @example With weak fairness, the lamp is eventually switched on.
 * ```ts
 * import { check, fair, variables } from "touchstone"
 * import { Effect, Schema } from "effect"
 *
 * const { action, eventually, model } = variables({ on: Schema.Boolean })
 * const switchOn = action((s) => !s.on && { on: true })
 * const lamp = (actions: { readonly switchOn: typeof switchOn }) =>
 *   model({ name: "lamp", initial: { on: false }, actions, properties: { shines: eventually((s) => s.on) } })
 *
 * Effect.runSync(check(lamp({ switchOn: fair(switchOn, "weak") }))).verdict // => "holds"
 * Effect.runSync(check(lamp({ switchOn }))).verdict // => "violated"
 * ```
 *
 * @category Properties
 */
export const fair = <V, P>(
  action: Action<V, P>,
  strength: Fairness,
  each?: ReadonlyArray<keyof P & string>,
): Action<V, P> => {
  if (!isRecord(action) || typeof action.run !== "function") {
    throw invalid("the first argument of fair is not an action; write fair(action(…), \"weak\")")
  }
  const parameters = Object.keys(action.parameters)
  return {
    ...action,
    fairness: {
      strength: oneOf("fairness", strength, ["weak", "strong"]),
      each: each?.map((name) => oneOf("parameter", name, parameters)) ?? parameters,
    },
  }
}
