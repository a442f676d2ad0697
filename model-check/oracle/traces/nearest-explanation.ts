/**
 * Reports the longest partial explanations of a trace that the model rejects.
 *
 * @module
 */
import { isEach } from "../../../src/model/actions/parameter.ts"
import type { CompiledModel, CompiledState, CompiledStep } from "../../engine/step/compiled-model.ts"
import type { Instance } from "../../engine/step/transitions.ts"
import { readOf } from "../../report/diagnosis/reason.ts"
import { showAction, showValue } from "../../report/text/value.ts"
import type { Expected } from "./expected-event.ts"
import { type Explanation, isEqual } from "./explanation.ts"
import type { LoggedEvents } from "./logged-events.ts"
import { withReading } from "./logged-state.ts"
import { type NearestExplanation, STEPS } from "./trace-verdict.ts"

/**
 * The last steps of an explanation, and the steps that the model allows instead of the next events.
 *
 * @param from - the compilation of the model to which the explanation's states belong.
 */
export const nearestExplanation = (
  compiled: CompiledModel,
  events: LoggedEvents,
  explanation: Explanation,
  from = compiled,
): NearestExplanation => {
  const steps: Array<CompiledStep> = []
  let start = explanation
  for (; start.before !== undefined && steps.length < STEPS; start = start.before) {
    if (typeof start.by === "object") steps.unshift(start.by)
  }
  const state = from === compiled ? explanation.state : compiled.state(from.plain(explanation.state))
  return {
    trace: from.trace(start.state, steps),
    next: events.next(explanation.done).map(({ expected, log }) => ({
      event: expected.event,
      log,
      index: explanation.done[log],
      ...whyNot(compiled, state, expected),
    })),
  }
}

/** The maximum number of action instances to explain. */
const MAX_REASONS = 3

/** Explains why a logged step is disabled: for the first few matching instances, the values that the action read. */
const reasonsOf = (compiled: CompiledModel, state: CompiledState, expected: Expected): ReadonlyArray<string> => {
  const { model, transitions } = compiled
  const plain = compiled.plain(state)
  const candidates = transitions.instances.filter(({ call: { callee } }) =>
    expected.isAction(callee.name, callee.parameters)
  )
  const isPresent = ({ elementFields }: Instance) => elementFields.every((field) => (state[field] ?? 0) > 0)
  const present = candidates.filter(isPresent)
  const { action, parameters: logged = {} } = expected.event
  const since = (present.length > 0 ? present : candidates).slice(0, MAX_REASONS).map(
    (candidate): readonly [step: string, read: string] => {
      const { name, parameters } = candidate.call.callee
      const absent = candidate.elementFields.find((field) => (state[field] ?? 0) === 0)
      const read = absent === undefined
        ? readOf(model, name, plain, (view) => model.actions[name].run(view, parameters))
        : `${compiled.layout.slots[compiled.layout.slotOf[absent]]?.name} has no ${
          showValue(compiled.layout.elementOf(absent))
        }`
      return [showAction(name, parameters), read]
    },
  )
  for (const [name, parameter] of Object.entries(model.actions[String(action)]?.parameters ?? {})) {
    // The set has never had a matching member.
    if (candidates.length === 0 && isEach(parameter)) since.push(["", `${parameter.variable} has no such ${name}`])
  }
  const isOne = new Set(since.map(([, read]) => read)).size === 1
  return (isOne ? since.slice(0, 1) : since).flatMap(([step, read]) =>
    read === "" ? [] : [`${isOne ? showAction(String(action), logged) : step} is not enabled, because ${read}`]
  )
}

/**
 * The alternatives to an event: steps of the same action that lead to a different state or, if it is disabled, the
 * other enabled steps and the reason.
 */
const whyNot = (
  compiled: CompiledModel,
  before: CompiledState,
  expected: Expected,
): Pick<NearestExplanation["next"][number], "instead" | "reasons"> => {
  const { reading, contradiction } = expected
  if (contradiction !== undefined) return { instead: [], reasons: [contradiction] }
  const state = withReading(compiled, reading, before)
  const differences = (state: CompiledState) => expected.differences(() => compiled.plain(state))
  if (!expected.isStep) return { instead: [{ action: null, parameters: {}, differences: differences(state) }] }
  const same = compiled.enabled(state, (action, parameters) => expected.isAction(action, parameters))
  if (same.length > 0) {
    return {
      instead: same.map(({ action, parameters, state }) => ({ action, parameters, differences: differences(state) })),
    }
  }
  const missed = reading && compiled.model.clocks?.missed(compiled.plain(state), reading.process)
  const reasons = missed === undefined ? reasonsOf(compiled, state, expected) : [missed]
  return {
    instead: compiled.enabled(state).filter((step) => !isEqual(state, step.state))
      .map(({ action, parameters }) => ({ action, parameters, differences: [] })),
    ...(reasons.length > 0 && { reasons }),
  }
}
