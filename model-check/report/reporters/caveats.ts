/**
 * Formats the caveats of a verdict: its warnings, remarks and assumptions.
 *
 * @module
 */
import { describeCorrections, describeRules, hasReducedProfile } from "../../../src/model/shipped-rules.ts"
import { STANDARD_FAIRNESS } from "../../../src/system/environment/standard-fairness.ts"
import type { Vacuous } from "../../engine/report.ts"
import { hintText } from "../diagnosis/hint.ts"
import type { TextOutcome, TextReport } from "../outcome/rendered.ts"
import { nameOf } from "../text/configuration.ts"
import { count, counted } from "../text/count.ts"
import type { Paint } from "../text/paint.ts"

/** Reports the states outside the constraint. */
export const outsideLines = ({ outside }: TextReport, paint: Paint): ReadonlyArray<string> => {
  if (outside === undefined) return []
  if (outside === 0) return ["  no state is outside the constraint"]
  const states = outside === 1 ? "1 state outside it was" : `${count(outside)} states outside it were`
  return [`  ${paint("yellow", `only within the constraint: ${states} checked but not expanded`)}`]
}

/**
 * Reports states in which every enabled action stutters; as a warning if a deadlock property counts stuttering as a
 * step.
 */
export const stutteringLines = (
  { allowStutters, report: { stuttering } }: TextOutcome,
  paint: Paint,
): ReadonlyArray<string> => {
  if (stuttering === 0) return []
  const text = `${counted(stuttering, "state")} in which every enabled action only stutters`
  const allowing = allowStutters.join(", ")
  return [`  ${allowing === "" ? text : paint("yellow", `warning: ${text}; ${allowing} allows them`)}`]
}

/** Merges the milestones or remarks that differ only in their subject: `rm1, rm2 receives Abort`. */
export const grouped = (texts: ReadonlyArray<string>, subjects?: ReadonlyMap<string, string>): ReadonlyArray<string> =>
  Array.from(
    Map.groupBy(texts, (text) => text.slice(subjects?.get(text)?.length)),
    ([predicate, group]) => group.map((text) => subjects?.get(text)).join(", ") + predicate,
  )

/**
 * Vacuity warnings: one line per property or callback, one for actions never enabled, and one for other milestones.
 *
 * @param countsUnexercised - whether a plain count replaces the last two.
 */
export const vacuousLines = (
  { report: { vacuous = [] }, subjects }: TextOutcome,
  paint: Paint,
  countsUnexercised = false,
): ReadonlyArray<string> => {
  // Generated faults and the handlers of shipped protocols would bury the warnings about the user's own code.
  const names = (kind: Vacuous["kind"]) =>
    vacuous.flatMap((about) => about.kind === kind && !about.mayBe ? [about.name] : [])
  const [actions, milestones] = [names("action"), names("milestone")]
  const warning = (line: string): string => `  ${paint("yellow", `warning: ${line}`)}`
  const ofProperties = [
    ...vacuous.filter(({ kind }) => kind === "property").map(({ name, reason }) => `${name} is vacuous: ${reason}`),
    ...vacuous.flatMap(({ callback, reason }) =>
      callback === undefined ? [] : [`${callback} never succeeds: ${reason}`]
    ),
  ].map(warning)
  // A trace may show the delivery of a message whose handler has never taken a step.
  const hasHandlers = vacuous.some(({ mayBe, name, needs }) => !mayBe && needs !== undefined && subjects?.has(name))
  const never = hasHandlers ? "never happens, or is always ignored" : "never happens"
  const unexercised = actions.length + milestones.length
  if (countsUnexercised && unexercised > 0) {
    return [...ofProperties, `  not exercised in this configuration: ${counted(unexercised, "event")} (see --verbose)`]
  }
  return [
    ...ofProperties,
    ...(actions.length === 0 ? [] : [warning(`never enabled: ${actions.join(", ")}`)]),
    ...(milestones.length === 0 ? [] : [warning(`${never}: ${grouped(milestones, subjects).join("; ")}`)]),
  ]
}

/** Warns of the `reachable` properties that no walk reached, unless a violation ended the run early. */
export const unreachedLines = ({ properties, verdict }: TextReport, paint: Paint): ReadonlyArray<string> => {
  const names = properties.filter(({ reachedBy }) => reachedBy === 0).map(({ name }) => name)
  if (names.length === 0 || verdict === "violated") return []
  return [`  ${paint("yellow", `warning: ${hintText({ kind: "walks", properties: names })}`)}`]
}

/** The remarks of a report, one per line. */
export const remarkLines = ({ report: { remarks = [] }, subjects }: TextOutcome): ReadonlyArray<string> =>
  grouped(remarks, subjects).map((remark) => `  ${remark}`)

const isStandard = (description: string): boolean => STANDARD_FAIRNESS.some(([, standard]) => standard === description)

/** The assumptions on which the verdicts depend. Those of every system are listed only if `verbose`. */
export const assumptionLines = ({ assumptions = [] }: TextReport, verbose = false): ReadonlyArray<string> =>
  assumptions
    .filter(({ description }) => verbose || !isStandard(description))
    .map(({ description, kind }) => `  assumes (${kind}): ${description}`)

/** The rules that differ from a deployment's, and the corrections for which a checkpoint was searched again. */
export const ruleLines = (report: TextReport): ReadonlyArray<string> =>
  [...describeCorrections(report), ...describeRules(report)].map((line) => `  ${line}`)

/** What limits the verdicts of a configuration, apart from the events that it never exercised. */
export const caveatLines = (outcome: TextOutcome, paint: Paint): ReadonlyArray<string> => {
  const { rules, vacuous = [] } = outcome.report
  const report: TextReport = {
    ...outcome.report,
    vacuous: vacuous.filter(({ callback, kind }) => kind === "property" || callback !== undefined),
  }
  return [
    ...vacuousLines({ ...outcome, report }, paint),
    ...(rules?.some(hasReducedProfile) ? ruleLines(report) : []),
    ...assumptionLines(report),
  ]
}

const underName = (outcome: TextOutcome, paint: Paint, lines: ReadonlyArray<string>): string | undefined =>
  lines.length === 0 ? undefined : [paint("bold", nameOf(outcome)), ...lines, ""].join("\n")

/** Formats the warning of one configuration whose walks have missed a witness; `undefined` if they have missed none. */
export const unreachedWarning = (outcome: TextOutcome, paint: Paint): string | undefined =>
  underName(outcome, paint, unreachedLines(outcome.report, paint))

/**
 * Formats the warnings of one configuration (vacuity, stuttering states, remarks, assumptions); `undefined` if it has
 * no warning.
 */
export const renderedWarnings = (outcome: TextOutcome, paint: Paint, countsUnexercised = false): string | undefined => {
  const lines = [
    ...(outcome.allowStutters.length > 0 ? stutteringLines(outcome, paint) : []),
    ...vacuousLines(outcome, paint, countsUnexercised),
    ...unreachedLines(outcome.report, paint),
    ...remarkLines(outcome),
    ...(outcome.report.rules?.some(hasReducedProfile) ? ruleLines(outcome.report) : []),
    // The bounds of a system alone are no reason to single it out: its definition states them.
    ...(outcome.report.assumptions?.some(({ description, kind }) => kind !== "bound" && !isStandard(description))
      ? assumptionLines(outcome.report)
      : []),
  ]
  return underName(outcome, paint, lines)
}
