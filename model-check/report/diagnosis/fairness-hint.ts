/**
 * Finds the fairness assumption that would rule out a lasso.
 *
 * @module
 */
import type { Action } from "../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import type { TraceStep } from "../../../src/model/trace.ts"
import type { PropertyResult } from "../../engine/report.ts"
import { CompiledModel } from "../../engine/step/compiled-model.ts"
import { helpfulActions } from "./helpful-actions.ts"
import type { Hint } from "./hint.ts"

/** The actions that the user could make fair. In a system, these are the inputs of the user's own processes. */
const optionalActions = (model: AnyModel): ReadonlyArray<string> => {
  const { actions, fairness = {}, processes } = model
  const { mayBeUnexercised: shipped = [] } = systemPartsOf(model)
  const grouped = new Set(Object.values(fairness).flatMap(({ actions }) => actions))
  const isOwn = (name: string): boolean =>
    processes === undefined || (processes.some((process) => name.startsWith(`${process}.`)) && !shipped.includes(name))
  return Object.entries<Action<any>>(actions)
    .filter(([, { fairness, fault }]) => fairness === undefined && fault === undefined)
    .map(([name]) => name).filter((name) => isOwn(name) && !grouped.has(name))
}

/** For each state, those of the actions that can change it. */
const enabledIn = (
  model: AnyModel,
  actions: ReadonlyArray<string>,
  states: ReadonlyArray<TraceStep>,
): ReadonlyArray<ReadonlySet<string>> => {
  const compiled = new CompiledModel(model)
  return states.map(({ state }) => {
    const from = compiled.state(state)
    const steps = compiled.enabled(from, (action) => actions.includes(action))
    const moves = steps.filter((step) => compiled.fingerprint(step.state) !== compiled.fingerprint(from))
    return new Set(moves.map(({ action }) => action))
  })
}

/** Names the optional actions that are enabled in the cycle of a lasso, are never taken, and could lead to its goal. */
export const fairnessHint = (model: AnyModel, result: PropertyResult): Hint | undefined => {
  const { trace } = result
  if (trace?.loop === undefined) return undefined
  const cycle = trace.steps.slice(trace.loop)
  const taken = new Set(cycle.slice(1).map(({ action }) => action))
  const untaken = optionalActions(model).filter((action) => !taken.has(action))
  if (untaken.length === 0) return undefined
  try {
    const enabled = enabledIn(model, untaken, cycle)
    const sometimes = untaken.filter((action) => enabled.some((actions) => actions.has(action)))
    if (sometimes.length === 0) return undefined
    const helpful = helpfulActions(model, result, cycle, { enabled: sometimes, untaken })
    const always = helpful.filter((action) => enabled.every((actions) => actions.has(action)))
    // `due` is weak fairness, so it does not help an input that the cycle disables.
    if (model.processes !== undefined) return always.length === 0 ? undefined : { kind: "due", inputs: always }
    if (always.length > 0) return { kind: "fair", actions: always, strength: "weak" }
    return helpful.length === 0 ? undefined : { kind: "fair", actions: helpful, strength: "strong" }
  } catch {
    // A walk need not have tried these actions, so one may throw. The counterexample stands without a hint.
    return undefined
  }
}
