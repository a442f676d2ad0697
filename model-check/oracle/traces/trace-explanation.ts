/**
 * Explains the verdict on a trace in words.
 *
 * @module
 */
import { uncopiedCaveat } from "../../../src/history/mutated-value.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { describeCorrections, describeRules } from "../../../src/model/shipped-rules.ts"
import { unauditedRemark } from "../../engine/remarks.ts"
import { counted } from "../../report/text/count.ts"
import { showAction, showValue } from "../../report/text/value.ts"
import { stepLines } from "../../report/trace/trace.ts"
import { modelOf } from "./expected-event.ts"
import type { TraceEvent } from "./trace-event.ts"
import { type AllowedStep, STEPS, type TraceVerdict } from "./trace-verdict.ts"

/** The maximum number of alternative steps to list. */
const MAX_LISTED = 8

/** Formats an event. */
export const eventText = ({ action = null, parameters = {}, state = {} }: TraceEvent): string =>
  [
    ...(action === null ? [] : [showAction(action, parameters)]),
    ...Object.entries(state).map(([name, value]) => `${name} = ${showValue(value)}`),
  ].join(", ")

const allowedStepText = ({ action, differences, parameters }: AllowedStep): string => {
  const state = differences.map(({ value, variable }) => `${variable} = ${showValue(value)}`).join(", ")
  return action === null ? state : showAction(action, parameters) + (state && `, and then ${state}`)
}

const bounded = (unlogged: number): string =>
  unlogged === 0
    ? "if every step was logged"
    : `if at most ${unlogged} ${unlogged === 1 ? "step was" : "steps were"} not logged before each event`

/**
 * Explains the verdict on a trace in a few lines: the rejected event, the steps before it, and what the model allows
 * instead.
 *
 * @param where - describes where an event was logged, such as a line of a file, given the indices of its log and of the
 *   event.
 *
 * @example
 * ```ts
 * import { explainTrace, Oracle } from "touchstone/testing"
 * import { TwoPhase } from "touchstone/spec/tla"
 *
 * const model = TwoPhase({ rms: 1 })
 * explainTrace(model, new Oracle(model).judge([{ action: "rmPrepare" }, { action: "tmCommit" }]))
 * // => `No behaviour explains this event, if every step was logged:
 * //   tmCommit
 * // The earlier events are explained by:
 * //   1 rmPrepare(rm: rm1)
 * //       rmState.rm1: working → prepared
 * //       messages: + Prepared{rm: rm1}
 * // tmCommit is not enabled, because tmState = init, tmPrepared is empty.
 * // The model allows instead:
 * //   tmRcvPrepared(rm: rm1)
 * //   tmAbort`
 * ```
 *
 * @category Trace validation
 */
export const explainTrace = (
  model: AnyModel,
  verdict: TraceVerdict,
  where: (log: number, index: number) => string = () => "",
): string =>
  [
    ...upgradeLines(verdict),
    verdictText(model, verdict, where),
    ...ruleLines(verdict),
    ...verdict.uncopied === undefined ? [] : [uncopiedCaveat(verdict.uncopied)],
  ].join("\n")

/** These lines come first, because the rest of the explanation blames a step that may be correct. */
const upgradeLines = (verdict: TraceVerdict): ReadonlyArray<string> =>
  verdict.verdict === "inconsistent" && verdict.maySpanUpgrade
    ? [
      `If the trace spans an upgrade from Touchstone ${verdict.release}, that is the likely cause of this verdict: ` +
      "it starts under that release's rules and has a restart, but one set of rules must explain all of it.",
      "Validate the events before the first upgraded process restarted, and record a new trace from a new instance.",
    ]
    : []

/** The rules of a verdict that differ from a deployment's, the corrections that may be its reason, and its caveats. */
export const ruleLines = (verdict: TraceVerdict): ReadonlyArray<string> => {
  const section = (heading: string, lines: ReadonlyArray<string>) =>
    lines.length === 0 ? [] : [heading, ...lines.map((line) => `  ${line}`)]
  const heading = verdict.release === undefined
    ? "The model's rules differ from those of a deployment:"
    : "The trace needs earlier settings. To reject it, pass the current values of these options:"
  return [
    ...section(heading, describeRules(verdict)),
    ...section("If an earlier release recorded the trace, it may contain a wrong step:", describeCorrections(verdict)),
    ...section("The verdict may be wrong:", (verdict.unaudited ?? []).map((one) => unauditedRemark(one).text)),
    ...verdict.window === undefined ? [] : [
      `Messages are matched with their copies and their sends within a window of ${
        counted(verdict.window, "event")
      }, ` +
      "which grows with the memory limit.",
    ],
  ]
}

const verdictText = (
  model: AnyModel,
  verdict: TraceVerdict,
  where: (log: number, index: number) => string,
): string => {
  const { unlogged } = verdict
  if (verdict.verdict === "consistent") return `A behaviour explains all events, ${bounded(unlogged)}.`
  if (verdict.verdict === "unknown") {
    const { alike = [], symmetric = [] } = model
    const headline = `No verdict: the ${verdict.reached} limit was reached before the search finished.`
    const events = (verdict.unexplained ?? []).map(({ event, index, log }) =>
      `  ${eventText(event)}${where(log, index)}`
    )
    if (verdict.advancing && events.length > 0) {
      return [headline, "Raise it: the search was still making progress, and had reached:", ...events].join("\n")
    }
    return [
      headline,
      "Raise it, or log more: which process acted, and with what result.",
      ...verdict.unexplained === undefined ? [] : [
        "The search got no further than this. The system may be wrong here, or the search may have misplaced an earlier step:",
        ...events,
      ],
      ...(verdict.notAlike !== undefined
        ? [`Symmetry reduction is off for these names, which slows the search: ${verdict.notAlike}.`]
        : alike.length + symmetric.length === 0
        ? ["If some names are interchangeable, declare them with `symmetric` in the model or system."]
        : []),
    ].join("\n")
  }
  const { explained, interchangeable, nearest: [explanation] } = verdict
  const { next = [], trace = { steps: [] } } = explanation ?? {}
  const instead = [...new Set(next.flatMap(({ instead }) => instead.map(allowedStepText)))]
  const steps = stepLines(modelOf(model, next[0]?.event), trace).slice(1)
  return [
    `No behaviour explains ${next.length === 1 ? "this event" : "any of these events"}, ${bounded(unlogged)}:`,
    ...next.map(({ event, index, log }) => `  ${eventText(event)}${where(log, index)}`),
    ...(explained === 0 ? [] : [
      steps.length === STEPS
        ? `The earlier events are explained by a behaviour whose last ${STEPS} steps are:`
        : "The earlier events are explained by:",
      ...steps.flat().map((line) => `  ${line}`),
    ]),
    ...next.flatMap(({ reasons = [] }) => reasons).map((reason) => `${reason}.`),
    ...(instead.length === 0 ? ["The model allows no further step."] : [
      "The model allows instead:",
      ...instead.slice(0, MAX_LISTED).map((text) => `  ${text}`),
      ...(instead.length > MAX_LISTED ? [`  and ${instead.length - MAX_LISTED} others`] : []),
    ]),
    ...interchangeable.map((names) =>
      `These names are symmetric, so it does not matter which of them acted: ${names.join(", ")}.`
    ),
  ].join("\n")
}
