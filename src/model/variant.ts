/**
 * Variants: models that differ from another in some actions, initial states or properties.
 *
 * @module
 */
import { Struct } from "effect"
import type { Actions } from "./actions/action.ts"
import { expectingFailures } from "./expected-failures.ts"
import { type Language, variables } from "./language.ts"
import type { Model, Properties } from "./model.ts"
import type { FairGroups } from "./properties/fair-group.ts"
import { systemPartsOf } from "./system-parts.ts"
import { withKnownKeys } from "./validation/definition.ts"
import type { Initial, State, Variables } from "./variables/variable.ts"

/** The fields that a variant takes unchanged from its model. */
const INHERITED = [
  ...["goesOn", "boundOf", "assumes", "fairnessRules", "processes", "handlers"],
  ...["numbers", "symmetric", "alike", "nameEncoding"],
] as const

/**
 * Derives a model from another by replacing actions, initial states or properties, for example to seed a bug.
 *
 * @param model - the model to start from.
 * @param change - receives the model's constructors and returns the changes. `actions` are added or replaced by name;
 *   `properties`, `initial`, `constraint` and `fairness` replace the originals entirely. The replacement of a fault is
 *   still a fault, and a replacement stays in its fair groups, but that of a `fair` action must declare its own
 *   fairness. `assumption` describes what the changed actions assume, for reports; `null` means that they assume
 *   nothing.
 *
 * @example
 * ```ts
 * import { variables, variant } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { action, model } = variables({ on: Schema.Boolean })
 * const lamp = model({ name: "lamp", initial: { on: false }, actions: { switch: action((s) => ({ on: !s.on })) } })
 *
 * const stuck = variant(lamp, "a lamp that stays on", ({ action, always }) => ({
 *   actions: { switch: action(() => ({ on: true })) },
 *   properties: { dark: always((s) => !s.on) },
 * }))
 * Object.keys(stuck.properties) // => ["dark"]
 * ```
 *
 * @category Models
 */
export const variant = <V extends Variables>(
  model: Model<V>,
  name: string,
  change: (language: Language<V>) => {
    readonly actions?: Actions<V>
    readonly fairness?: FairGroups
    readonly properties?: Properties
    readonly initial?: ReadonlyArray<Initial<V>>
    readonly constraint?: (state: State<V>) => boolean
    readonly assumption?: string | null
  },
): Model<V> => {
  const language = variables(model.variables)
  const {
    actions,
    assumption,
    constraint = model.constraint,
    fairness = model.fairness,
    initial = model.initial,
    properties = model.properties,
  } = withKnownKeys(
    `the changes of the variant ${name}`,
    change(language),
    ["actions", "properties", "initial", "constraint", "assumption", "fairness"],
  )
  // `withProperties` rebuilds the original actions, so it must not be used if they have been replaced.
  const hasOriginalActions = model.withProperties?.(model.properties).actions === model.actions
  const base: Model<V> = hasOriginalActions ? model.withProperties?.(properties) ?? model : model
  // The replacement of a fault stays a fault; as an ordinary action it would hide deadlocks.
  const replaced = Object.entries(actions ?? {}).map(([of, action]) => {
    const how = base.actions[of]?.fault
    return [of, how === undefined ? action : { fault: how, ...action }] as const
  })
  const changed = variables(base.variables).model({
    name,
    initial: initial === model.initial ? base.initial : initial,
    actions: { ...base.actions, ...Object.fromEntries(replaced) },
    properties,
    milestones: base.milestones ?? [],
    remarks: base.remarks ?? [],
    ...(constraint !== undefined && { constraint }),
    ...(fairness !== undefined && { fairness }),
  })
  // This describes the system's own actions, which the variant may have replaced.
  const system = Struct.omit(systemPartsOf(base), ["mayBeUnexercised"])
  // A verdict on a system is about the system as defined, so any change to its actions is an assumption.
  const unexplained = base.processes === undefined || replaced.length === 0
    ? null
    : `the variant "${name}" changes these actions of the system: ${replaced.map(([of]) => of).join(", ")}`
  const guard = assumption === undefined ? unexplained : assumption
  const assumptions = [
    ...base.assumptions ?? [],
    ...guard === null ? [] : [{ kind: "guard", description: guard } as const],
  ]
  return {
    ...(base.expectsFailures ? expectingFailures(changed) : changed),
    ...Struct.pick(base, INHERITED),
    ...(assumptions.length > 0 && { assumptions }),
    ...(Object.keys(system).length > 0 && { system }),
  }
}
