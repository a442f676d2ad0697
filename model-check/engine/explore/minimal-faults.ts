/**
 * Finds a shortest counterexample with as few faults as possible, because that is the easiest to read.
 *
 * The search keeps the first path to each state. If that path contains faults, the property is checked again in
 * restricted models: first with fewer faults, and then without faults in the middle of a step. This adds no cost to the
 * main search.
 *
 * @module
 */
import type { Action, AnyState } from "../../../src/model/actions/action.ts"
import { isSequence, sequenceOf } from "../../../src/model/actions/sequence.ts"
import { FAULT, type Update } from "../../../src/model/actions/update.ts"
import type { AnyModel, Property } from "../../../src/model/model.ts"
import { asIndependentAs } from "../../../src/model/reduction/order-independent.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { range } from "../../../src/model/variables/domain.ts"
import { slots } from "../../../src/model/variables/slot.ts"
import type { Variables } from "../../../src/model/variables/variable.ts"
import { pathInState } from "../state/layout.ts"

/**
 * A fault budget. `count` is the number of faults allowed. `inSteps` says whether a fault may interrupt a step, as a
 * crash in the middle of a handler does.
 */
export interface Faults {
  readonly count: number
  readonly inSteps: boolean
}

/** The empty fault budget. */
export const NO_FAULTS: Faults = { count: 0, inSteps: false }

/** All fault budgets that allow less than `faults` does, in ascending order. */
export const smallerBudgets = (faults: Faults): ReadonlyArray<Faults> =>
  range(0, faults.count)
    .flatMap((count) => [false, true].map((inSteps) => ({ count, inSteps })))
    .filter(({ count, inSteps }) =>
      inSteps ? 0 < count && count < faults.count : count < faults.count || faults.inSteps
    )

/** A name for the fault counter that collides with no variable. */
const counterName = (variables: Variables, name = "faults"): string =>
  Object.hasOwn(variables, name) ? counterName(variables, `${name}'`) : name

/** Returns a test of whether two states agree on these variables. Values are interned, so it compares identities. */
const equalOn = (variables: Variables): (one: AnyState, other: AnyState) => boolean => {
  const parts = slots(variables).map((slot) => {
    const keys = pathInState(slot)
    const at = (state: AnyState): unknown => keys.reduce((part, key) => part[key], state)
    return slot.kind === "value" && slot.place === undefined
      ? (state: AnyState) => [at(state)]
      : (state: AnyState) => [...at(state) as Iterable<unknown>]
  })
  return (one, other) =>
    parts.every((read) => {
      const [values, others] = [read(one), read(other)]
      return values.length === others.length && values.every((value, index) => Object.is(value, others[index]))
    })
}

/**
 * Makes a step property accept any step that changes only the fault counter. Such a step stutters in the original
 * model, where the property does not apply to it.
 */
const ignoringCounter = (property: Property, variables: Variables): Property => {
  if (property.about !== "steps" || property.sought !== "counterexample") return property
  const isStutter = equalOn(variables)
  return {
    ...property,
    holds: (before, after, args) => property.holds(before, after, args) || isStutter(before, after),
  }
}

/**
 * Restricts a model to one property and a fault budget. A fault that exceeds the budget is normally disabled.
 *
 * A property about deadlocks is an exception, because disabling a fault could create a deadlock. The fault then stays
 * enabled, and its successor violates the restricted model's constraint.
 */
export const withFaults = (model: AnyModel, property: string, { count, inSteps }: Faults): AnyModel => {
  const counter = counterName(model.variables)
  const { constraint = () => true } = model
  const limited = ({ fault, run, ...action }: Action<any>): Action<any> => ({
    ...action,
    ...(fault !== undefined && { fault }),
    run: (s, args) => {
      const update = run(s, args) as Update | false | null | undefined
      if (!update) return update
      if (fault === undefined && update[FAULT] !== true) return update
      const faults = fault === "in a step" && !inSteps ? count + 1 : s[counter] + 1
      if (faults > count && model.properties[property]?.about !== "ends") return false
      const counted = { [counter]: faults }
      return isSequence(update) ? sequenceOf([update, counted]) : { ...update, ...counted }
    },
  })
  return asIndependentAs(model, {
    ...model,
    variables: { ...model.variables, [counter]: range(0, count + 1) },
    initial: model.initial.map((state) => ({ ...state, [counter]: 0 })),
    actions: Object.fromEntries(Object.entries(model.actions).map(([name, action]) => [name, limited(action)])),
    properties: Object.fromEntries(
      Object.entries(model.properties).filter(([name]) => name === property)
        .map(([name, property]) => [name, ignoringCounter(property, model.variables)]),
    ),
    milestones: [],
    remarks: [],
    constraint: (s) => s[counter] <= count && constraint(s),
  })
}

/** Removes the fault counter from a trace of a {@link withFaults} model. */
export const withoutCounter = ({ variables }: AnyModel, { steps }: Trace): Trace => ({
  steps: steps.map((step) => {
    const { [counterName(variables)]: _, ...state } = step.state
    return { ...step, state }
  }),
})
