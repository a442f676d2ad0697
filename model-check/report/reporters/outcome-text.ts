/**
 * Formats outcomes as text.
 *
 * @module
 */
import { fairnessHint } from "../diagnosis/fairness-hint.ts"
import { limitHints } from "../diagnosis/limit-hints.ts"
import { reasonOf } from "../diagnosis/reason.ts"
import { unmetGoal } from "../diagnosis/unmet-goal.ts"
import type { Outcome } from "../outcome/judgement.ts"
import { type Renderer, renderOutcome } from "../outcome/rendered.ts"
import type { Paint } from "../text/paint.ts"
import { legibleData } from "../text/string.ts"
import { showArguments } from "../text/value.ts"
import { concreteResult } from "../trace/concrete-trace.ts"
import { stepLines } from "../trace/trace.ts"
import { renderedErrorText, renderedText } from "./text.ts"

/** Renders a model's values and traces as text. */
export const textRenderer: Renderer<string, ReadonlyArray<string>> = {
  result: concreteResult,
  values: showArguments,
  trace: (model, trace) => ({
    steps: stepLines(model, trace),
    ...(trace.loop !== undefined && { loop: trace.loop }),
  }),
  reason: reasonOf,
  goal: unmetGoal,
  hint: fairnessHint,
  hints: limitHints,
  texts: legibleData,
}

/**
 * Formats the outcome of one configuration: a heading, the verdict of each property, and the state counts. A violation
 * comes first, with its counterexample and the values that the property read in the last state.
 *
 * If the whole state space was explored, warnings name vacuous properties, actions that were never enabled, and
 * milestones that were never reached.
 *
 * @param detailed - also prints what `--verbose` does, such as witness traces and the coverage of each action.
 *
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { outcomeText, plain } from "touchstone/model-check"
 * import { Consensus } from "touchstone/spec/tla"
 * import { Effect } from "effect"
 *
 * const model = Consensus({ values: 3 })
 * const report = Effect.runSync(check(model))
 * const about = { suite: "consensus", configuration: "3-values", constants: { values: 3 } }
 *
 * const lines = outcomeText({ ...about, model, expected: { verdict: "holds" }, report }, plain).split("\n")
 * lines.slice(0, 2) // => ["consensus/3-values with values=3", "  holds      atMostOne (always)"]
 * ```
 *
 * @category Reports
 */
export const outcomeText = (outcome: Outcome, paint: Paint, detailed = false): string =>
  renderedText(renderOutcome(outcome, textRenderer), paint, { detailed, verbose: detailed })

/**
 * Explains why a check did not finish. If an error ended it, the text includes the trace that led to the error.
 *
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { errorText } from "touchstone/model-check"
 * import { Consensus } from "touchstone/spec/tla"
 * import { Effect } from "effect"
 *
 * const model = Consensus({ values: 3 })
 * const report = Effect.runSync(check(model, { maxStates: 2 }))
 * const about = { suite: "consensus", configuration: "3-values", constants: { values: 3 } }
 * errorText({ ...about, model, expected: { verdict: "holds" }, report })
 * // => "consensus/3-values: incomplete: the state limit was reached; the results are partial"
 * ```
 *
 * @category Reports
 */
export const errorText = (outcome: Outcome): string => renderedErrorText(renderOutcome(outcome, textRenderer))
