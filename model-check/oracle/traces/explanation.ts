/**
 * Explanations: behaviours of a model that may be what was logged, each as a step that goes on from another one.
 *
 * @module
 */
import type { CompiledModel, CompiledState, CompiledStep } from "../../engine/step/compiled-model.ts"
import type { Expected, Reading } from "./expected-event.ts"
import { isAsLogged, whereRead } from "./logged-state.ts"

/** A step of which the log may say what a clock showed before it was taken. */
export type ExplainedStep = CompiledStep & { readonly reading?: Reading | undefined }

/** A way to explain some events. */
export interface Explanation {
  readonly state: CompiledState
  /** Per log, how many events are explained. */
  readonly done: ReadonlyArray<number>
  /** How many unlogged steps may still come before the next event. */
  readonly left: number
  /** The initial state with which it begins, or the step by which it goes on; nothing where an event was about the state alone. */
  readonly by: number | ExplainedStep | undefined
  before: Explanation | undefined
}

/** Whether two states are the same. */
export const isEqual = (one: CompiledState, other: CompiledState): boolean =>
  other.every((number, field) => number === (one[field] ?? 0))

/**
 * The steps out of a state that are what was logged, the likeliest first.
 *
 * @param before - the state, in which the clock may still have to go on to what was logged.
 * @param enabled - those among which they are, where no clock does.
 */
export const stepsOf = (
  compiled: CompiledModel,
  before: CompiledState,
  expected: Expected,
  enabled?: ReadonlyArray<CompiledStep>,
): ReadonlyArray<Pick<Explanation, "state" | "by">> => {
  const { reading, refusal } = expected
  if (refusal !== undefined) return []
  const state = whereRead(compiled, reading, before)
  const isSo = (state: CompiledState) => isAsLogged(compiled, expected, state)
  if (!expected.isStep) return isSo(state) ? [{ state, by: undefined }] : []
  const isAction = (action: string, parameters: CompiledStep["parameters"]) => expected.isAction(action, parameters)
  const steps = (enabled ?? compiled.enabled(state, isAction))
    .filter(({ action, parameters, state }) => isAction(action, parameters) && isSo(state))
  // What changes nothing, such as a message that is received again, is seldom what was logged.
  return Array.from(Map.groupBy(steps, (step) => isEqual(state, step.state)))
    .toSorted(([one], [other]) => Number(one) - Number(other))
    .flatMap(([, steps]) =>
      steps.map((step) => ({ state: step.state, by: reading === undefined ? step : { ...step, reading } }))
    )
}

/** How an explanation goes on from another one, or from its beginning. */
export const wayOf = (to: Explanation | undefined, from?: Explanation): ReadonlyArray<number | ExplainedStep> => {
  const way: Array<number | ExplainedStep> = []
  for (let at = to; at !== undefined && at !== from; at = at.before) if (at.by !== undefined) way.push(at.by)
  return way.toReversed()
}

/** An explanation as another compilation of the same model has its states. */
export const inModel = (
  to: CompiledModel,
  from: CompiledModel,
  explanation: Explanation,
): Explanation => {
  const way: Array<Explanation> = []
  for (let at: Explanation | undefined = explanation; at !== undefined; at = at.before) way.push(at)
  return way.reduceRight<Explanation | undefined>((before, at) => {
    const state = to.state(from.plain(at.state))
    return { ...at, state, by: typeof at.by === "object" ? { ...at.by, state } : at.by, before }
  }, undefined) as Explanation
}
