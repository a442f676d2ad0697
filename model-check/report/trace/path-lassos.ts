/**
 * Recognises the liveness counterexamples that a finite trace stands for. An explorer path records only its steps, so
 * its cycle is derived: the run returns to an earlier state, or stutters in its last one, and may do so forever.
 *
 * @module
 */
import { Struct } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import { isLiveness } from "../../../src/model/properties/liveness.ts"
import type { Trace, TraceStep } from "../../../src/model/trace.ts"
import { isSameValue } from "../../../src/model/values/encoding.ts"
import { CompiledModel } from "../../engine/step/compiled-model.ts"
import { evaluator } from "../../engine/step/evaluator.ts"
import { validateLasso } from "../../engine/walk/lasso-validation.ts"
import type { Violation } from "../../engine/walk/walk.ts"
import type { ConcreteTrace } from "./concrete-trace.ts"

/** A fair lasso, and the liveness property that it violates. */
export interface Lasso {
  readonly violation: Violation
  readonly trace: ConcreteTrace
}

/** Besides the first visit of the last state, this many recent ones are tried as the start of the cycle. */
const RECENT_VISITS = 3

/**
 * The steps that a check would take for a concrete trace: those between the representatives of its states. A cycle whose
 * counters grow closes only there. Returns `undefined` if the view allows no such steps.
 */
const underView = (model: AnyModel, { steps: [first, ...others] }: Trace): ReadonlyArray<TraceStep> | undefined => {
  const compiled = new CompiledModel(model)
  let state = compiled.state(first.state)
  const steps = [first]
  for (const step of others) {
    const goal = compiled.fingerprint(compiled.represent(compiled.state(step.state)))
    const taken = compiled.enabled(state, (action) => action === step.action)
      .find((candidate) => compiled.fingerprint(candidate.state) === goal)
    if (taken === undefined) return undefined
    state = taken.state
    steps.push({ action: taken.action, parameters: taken.parameters, state: compiled.plain(state) })
  }
  return steps
}

const leavesConstraint = (model: AnyModel, steps: ReadonlyArray<TraceStep>): boolean => {
  const { constraint } = model
  if (constraint === undefined) return false
  const evaluate = evaluator(model)
  return steps.some(({ state }) => !evaluate(state, "the constraint", constraint))
}

/**
 * The lassos that end where a trace ends, one for each liveness property that is violated.
 *
 * @param model - the model with its view, if it has one.
 * @param concrete - a behaviour of the model without its view.
 * @throws a ModelError.
 */
export const lassosOf = (model: AnyModel, concrete: Trace): ReadonlyArray<Lasso> => {
  let { properties } = model
  if (!Object.values(properties).some(isLiveness)) return []
  const steps = model.numbers === undefined ? concrete.steps : underView(model, concrete)
  if (steps === undefined || leavesConstraint(model, steps)) return []
  const last = steps.length - 1
  const visits = steps.flatMap(({ state }, at) => isSameValue(state, steps[last].state) ? [at] : [])
  const lassos: Array<Lasso> = []
  for (const loop of new Set([visits[0], ...visits.slice(-RECENT_VISITS)])) {
    const grows = !isSameValue(concrete.steps[loop].state, concrete.steps[last].state)
    // A validation names only the first property that is violated.
    while (Object.values(properties).some(isLiveness)) {
      const { violation } = validateLasso({ ...model, properties }, { steps, loop })
      if (violation === undefined) break
      lassos.push({ violation, trace: { steps: concrete.steps, loop, ...grows && { grows } } })
      properties = Struct.omit(properties, [violation.property])
    }
  }
  return lassos
}
