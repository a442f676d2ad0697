/**
 * Explains a lasso by the values that the goal of its liveness property reads in the cycle.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Liveness } from "../../../src/model/properties/liveness.ts"
import type { PlainState } from "../../../src/model/trace.ts"
import type { PropertyResult } from "../../engine/report.ts"
import { CompiledModel } from "../../engine/step/compiled-model.ts"
import { abstractionOf, evaluator } from "../../engine/step/evaluator.ts"
import { livenessViolation } from "../../engine/walk/lasso-validation.ts"
import { showAction } from "../text/value.ts"
import type { GoalAt, UnmetGoal } from "../trace/goal-text.ts"
import { readingsOf } from "./reason.ts"

type Binding = Pick<PropertyResult, "name" | "parameters">

/** The step after which a property's premise holds in vain. */
const premiseOf = (
  model: AnyModel,
  { name, parameters = {} }: Binding,
  states: ReadonlyArray<PlainState>,
): number | undefined => {
  const { after, holds, kind } = model.properties[name] as Liveness
  if (after === undefined) return undefined
  const evaluate = evaluator(model)
  const is = (predicate: Liveness["holds"], state: PlainState): boolean =>
    evaluate(state, name, (s) => predicate(s, parameters))
  // A goal that need not last answers every earlier premise.
  const answered = kind === "leadsTo" ? states.findLastIndex((state) => is(holds, state)) : -1
  return states.findIndex((state, step) => step > answered && is(after, state))
}

const explained = (
  model: AnyModel,
  binding: Binding,
  states: ReadonlyArray<PlainState>,
  loop: number,
): Omit<UnmetGoal, "isAbstract"> | undefined => {
  const { name, parameters = {} } = binding
  const { holds } = model.properties[name] as Liveness
  const read = readingsOf(model, name, (view) => holds(view, parameters))
  const cycle = states.slice(loop).map((state, index): GoalAt => {
    const { outcome, values } = read([state])
    return { step: loop + index, isMet: outcome === true, values }
  })
  const last = cycle.findLast(({ isMet }) => !isMet)
  if (last === undefined) return undefined
  const constant = last.values.filter((value) => cycle.every(({ values }) => values.includes(value)))
  const changes = cycle.slice(1)
    .filter(({ isMet, values }, index) => isMet !== cycle[index].isMet || values.join() !== cycle[index].values.join())
    .map((at): GoalAt => ({ ...at, values: at.values.filter((value) => !constant.includes(value)) }))
  const premise = premiseOf(model, binding, states)
  return { property: showAction(name, parameters), ...(premise !== undefined && { premise }), last, constant, changes }
}

/**
 * Explains why a lasso violates its liveness property or, for a refinement, a liveness property of the abstract model.
 *
 * @returns `undefined` if the result has no lasso, or the lasso violates only the abstract model's fairness.
 */
export const unmetGoal = (model: AnyModel, result: PropertyResult): UnmetGoal | undefined => {
  const { name, trace } = result
  if (trace?.loop === undefined) return undefined
  const property = model.properties[name]
  const states = trace.steps.map(({ state }) => state)
  try {
    if (property?.about === "cycles") {
      const goal = explained(model, result, states, trace.loop)
      return goal && { ...goal, isAbstract: false }
    }
    if (property?.about !== "behaviours") return undefined
    const { abstract } = property
    const mapped = states.map(abstractionOf(model, property))
    const violation = livenessViolation(abstract, new CompiledModel(abstract), mapped, trace.loop)
    const goal = violation &&
      explained(abstract, { name: violation.property, parameters: violation.parameters }, mapped, trace.loop)
    return goal && { ...goal, isAbstract: true }
  } catch {
    // As for an invariant, the counterexample stands without its explanation.
    return undefined
  }
}
