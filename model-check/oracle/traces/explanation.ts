/**
 * Explanations: behaviours of a model that match a prefix of a trace, stored as linked steps.
 *
 * @module
 */
import type { CompiledModel, CompiledState, CompiledStep } from "../../engine/step/compiled-model.ts"
import type { Expected, Reading } from "./expected-event.ts"
import { isAsLogged, withReading } from "./logged-state.ts"

/** A step, with the clock reading that was logged before it. */
export type ExplainedStep = CompiledStep & { readonly reading?: Reading | undefined }

/** A behaviour that matches a prefix of each log. */
export interface Explanation {
  readonly state: CompiledState
  /** Per log, how many events are explained. */
  readonly done: ReadonlyArray<number>
  /** How many unlogged steps may still come before the next event. */
  readonly left: number
  /** Its initial state, or its last step; undefined if the last event only observed the state. */
  readonly by: number | ExplainedStep | undefined
  before: Explanation | undefined
}

/** Whether two states are the same. */
export const isEqual = (one: CompiledState, other: CompiledState): boolean =>
  other.every((number, field) => number === (one[field] ?? 0))

/**
 * The steps from a state that match an event, most likely first.
 *
 * @param before - the state, before its clock is advanced to the logged reading.
 * @param enabled - the candidate steps, if no clock is advanced.
 */
export const stepsOf = (
  compiled: CompiledModel,
  before: CompiledState,
  expected: Expected,
  enabled?: ReadonlyArray<CompiledStep>,
): ReadonlyArray<Pick<Explanation, "state" | "by">> => {
  const { reading, contradiction } = expected
  if (contradiction !== undefined) return []
  const state = withReading(compiled, reading, before)
  const matches = (state: CompiledState) => isAsLogged(compiled, expected, state)
  if (!expected.isStep) return matches(state) ? [{ state, by: undefined }] : []
  const isAction = (action: string, parameters: CompiledStep["parameters"]) => expected.isAction(action, parameters)
  const steps = enabled?.filter(({ action, parameters }) => isAction(action, parameters)) ??
    compiled.enabled(state, isAction)
  const stutters = (step: CompiledStep) => Number(isEqual(state, step.state))
  // Stuttering steps, such as a duplicate delivery, come last: they are rarely the logged step.
  return steps.filter((step) => matches(step.state))
    .toSorted((one, other) => stutters(one) - stutters(other))
    .map((step) => ({ state: step.state, by: reading === undefined ? step : { ...step, reading } }))
}

/** The steps of an explanation after `from`, or from its start. */
export const pathOf = (to: Explanation | undefined, from?: Explanation): ReadonlyArray<number | ExplainedStep> => {
  const path: Array<number | ExplainedStep> = []
  for (let at = to; at !== undefined && at !== from; at = at.before) if (at.by !== undefined) path.push(at.by)
  return path.toReversed()
}

/** Translates an explanation to another compilation of the same model. */
export const inModel = (
  to: CompiledModel,
  from: CompiledModel,
  explanation: Explanation,
): Explanation => {
  const path: Array<Explanation> = []
  for (let at: Explanation | undefined = explanation; at !== undefined; at = at.before) path.push(at)
  return path.reduceRight<Explanation | undefined>((before, at) => {
    const state = to.state(from.plain(at.state))
    return { ...at, state, by: typeof at.by === "object" ? { ...at.by, state } : at.by, before }
  }, undefined) as Explanation
}
