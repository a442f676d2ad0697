/**
 * The text report. It is readable without colours, which never carry information on their own.
 *
 * The functions here take rendered outcomes, so they can run in a thread that does not have the model.
 *
 * @module
 */
import widthOf from "fast-string-width"
import type { LivenessKind } from "../../../src/model/properties/liveness.ts"
import {
  describeCorrections,
  describeCostlyRules,
  describeRules,
  hasReducedProfile,
} from "../../../src/model/shipped-rules.ts"
import type { Growing, Progress, Report, Stopped, Vacuous } from "../../engine/report.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Expected } from "../../suite-definition/expected.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { profileTable } from "../diagnosis/profile.ts"
import { differences, isAsExpected, type Outcome } from "../outcome/judgement.ts"
import type { RenderedOutcome, RenderedProperty, RenderedReport } from "../outcome/rendered.ts"
import { showByteSize } from "../text/byte-size.ts"
import { showString } from "../text/string.ts"
import { fairnessLines } from "../trace/lasso-text.ts"

/** An outcome rendered as text: arguments as one line, and each step as a list of lines. */
export type TextOutcome = RenderedOutcome<string, ReadonlyArray<string>>
type TextProperty = RenderedProperty<string, ReadonlyArray<string>>
type TextReport = RenderedReport<string, ReadonlyArray<string>>

/**
 * Applies a colour or weight to text, or returns the text unchanged if colours are off.
 *
 * @category Reports
 */
export type Paint = (style: "bold" | "dim" | "green" | "red" | "yellow", text: string) => string

/**
 * A {@link Paint} that applies no styles.
 *
 * @function
 *
 * @example
 * ```ts
 * import { plain } from "touchstone/model-check"
 *
 * plain("bold", "holds") // => "holds"
 * ```
 *
 * @category Reports
 */
export const plain: Paint = (_, text) => text

/**
 * Formats an integer with thousands separators. Avoids `Intl`, which takes longer to load than a small check takes to
 * run. A count above 2⁵³ is not exact, and is shown as `6.53e+77`.
 */
export const count = (number: number): string =>
  number > Number.MAX_SAFE_INTEGER ? number.toExponential(2) : separated(String(number))

const separated = (digits: string): string => digits.replaceAll(/\B(?=(?:\d{3})+$)/g, ",")

let magnitudes: Intl.NumberFormat | undefined

/** Formats a count compactly (`1.2K`), which is easier to read on a fast-changing progress line. */
const magnitude = (count: number): string =>
  count >= 1e15
    ? count.toExponential(2)
    : (magnitudes ??= new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 4 })).format(
      count,
    )

const seconds = (time: number): string => `${time.toFixed(time < 10 ? 2 : 1)} s`

/** A count with its noun, in the singular or plural. */
export const counted = (number: number, one: string, many = `${one}s`): string =>
  `${count(number)} ${number === 1 ? one : many}`

const steps = (length: number): string => `${length} ${length === 1 ? "step" : "steps"}`

/** The phrase for each reason to stop early. */
const STOPPED: { readonly [why in Stopped]: string } = {
  violation: "a property is violated",
  "max-states": "the state limit was reached",
  "max-depth": "the depth limit was reached",
  "max-seconds": "the time limit was reached",
  "max-walks": "all walks finished, but random simulation cannot rule out a violation",
  memory: "the memory limit was reached",
  interrupted: "the check was interrupted",
  error: "an error occurred",
}

/** Formats a table with two spaces between columns. Numeric columns are right-aligned. */
export const columns = (head: ReadonlyArray<string>, rows: ReadonlyArray<ReadonlyArray<string>>): string => {
  const isNumber = (column: number) =>
    rows.length > 0 && rows.every((row) => /^[\d.,]*(e\+\d+)?$/.test(row[column] ?? ""))
  const widths = head.map((_, column) => Math.max(...[head, ...rows].map((row) => widthOf(row[column] ?? ""))))
  const aligned = (cell: string, column: number): string => {
    const space = " ".repeat((widths[column] ?? 0) - widthOf(cell))
    return isNumber(column) ? space + cell : cell + space
  }
  return [head, ...rows].map((row) => row.map(aligned).join("  ").trimEnd()).join("\n")
}

/** Truncates text to at most `most` characters. */
export const shortened = (text: string, most: number): string =>
  text.length <= most ? text : `${text.slice(0, most - 1)}…`

const reasonOf = ({ outside = 0, properties, stopped, typedRemarks = [], undecided }: TextReport): string => {
  if (stopped !== undefined) return STOPPED[stopped]
  if (outside > 0 && undecided === undefined) {
    return "a state that was not reached within the constraint may be reachable beyond it"
  }
  // The search was complete, so a bound of the model left a property open. A remark names the bound.
  const open = properties.filter(({ verdict }) => verdict === "incomplete").map(({ name }) => name)
  return typedRemarks.find(({ kind }) => kind === "undecided")?.text ??
    `a bound of the model leaves ${open.join(", ")} undecided`
}

/** Formats a verdict, qualified if it holds only within a constraint. */
export const verdictText = ({ outside = 0, verdict }: Pick<Report, "outside" | "verdict">): string =>
  verdict === "holds" && outside > 0 ? "holds within the constraint" : verdict

/** Reports the states outside the constraint. */
const outsideLines = ({ outside }: TextReport, paint: Paint): ReadonlyArray<string> => {
  if (outside === undefined) return []
  if (outside === 0) return ["  no state is outside the constraint"]
  const states = outside === 1 ? "1 state outside it was" : `${count(outside)} states outside it were`
  return [`  ${paint("yellow", `only within the constraint: ${states} checked but not expanded`)}`]
}

/** The phrase for each kind of growth with depth. */
const GROWS: { readonly [how in Growing["how"]]: string } = {
  more: "gains elements",
  longer: "gets longer",
  higher: "increases",
  lower: "decreases",
}

/** The kinds of properties that can hold only if the search ends. */
const LIVENESS: ReadonlySet<string> = new Set<LivenessKind>([
  "eventually",
  "leadsTo",
  "infinitelyOften",
  "eventuallyAlways",
  "leadsToAlways",
])

/** Whether an exhaustive search has run out of states, time or memory. */
const isTooLarge = ({ stopped, walks }: TextReport): boolean =>
  walks === undefined && ["max-states", "max-seconds", "memory"].includes(stopped ?? "")

/** Lists the variables that may be unbounded, with advice if a view misses them or liveness is undecided. */
const growingLines = (
  { assumptions, growing = [], properties }: TextReport,
  paint: Paint,
): ReadonlyArray<string> => {
  const open = properties.find(({ kind, verdict }) => verdict === "incomplete" && LIVENESS.has(kind))
  const isCounting = growing.some(({ how }) => how === "higher")
  const remedy = isCounting && assumptions?.some(({ kind }) => kind === "view") === true
    ? ["the view leaves these numbers unbounded; if each process counts on its own, list the processes under per"]
    : open === undefined || !isCounting
    ? []
    : [
      `no fair cycle that violates ${open.name} was found, and growing numbers can hide one; ` +
      "abstract them with a view, or bound them",
    ]
  return [
    ...growing.map(({ how, mostly, variable }) => {
      const most = mostly === undefined ? "" : `, mostly ${mostly}`
      return `${variable} ${GROWS[how]} with depth${most}`
    }),
    ...remedy,
  ].map((line) => `  ${paint("yellow", line)}`)
}

const TRY_SYMBOLIC = "the actions read few variables, so symbolic search may get further: try --search symbolic"

/**
 * Whether an explicit search hit a limit on a model that suits decision diagrams. Few calls per state show that actions read
 * little of the state; growing numbers and queues suggest an infinite state space, which no search can finish.
 */
const suitsDiagrams = (report: TextReport): boolean =>
  report.distinctExact === undefined && isTooLarge(report) &&
  // The purity audit repeats the first calls, so this is about one distinct call per hundred states.
  report.distinct > 50 * report.userCalls && (report.growing ?? []).every(({ how }) => how === "more") &&
  report.properties.some(({ kind, verdict }) => verdict === "incomplete" && !LIVENESS.has(kind))

const indented = (lines: ReadonlyArray<string>, width: number): ReadonlyArray<string> =>
  lines.map((line) => " ".repeat(width) + line)

/**
 * Formats the constants of a configuration on one line.
 *
 * @example
 * ```ts
 * import { showConstants } from "touchstone/model-check"
 *
 * showConstants({ rms: 3, tmMayFail: true }) // => "rms=3, tmMayFail=true"
 * showConstants({ rounds: [1, 1, 0] }) // => "rounds=[1,1,0]"
 * ```
 *
 * @category Reports
 */
export const showConstants = (constants: ConstantsOf): string =>
  Object.entries(constants)
    .map(([name, value]) =>
      `${name}=${
        typeof value === "string" ? showString(value) : typeof value === "object" ? JSON.stringify(value) : value
      }`
    )
    .join(", ")

const showExpected = (expected: Expected): string =>
  expected.verdict === "holds"
    ? expected.fuzz === undefined
      ? expected.search === undefined ? "holds" : "holds, by symbolic search"
      : `fuzzed: no violation in ${count(expected.fuzz.walks)} walks`
    : `violates ${expected.property}${expected.steps === undefined ? "" : ` in ${steps(expected.steps)}`}`

/** `suite/configuration`, or the name of the model if it is not in a suite. */
export const nameOf = ({ configuration, suite }: Pick<Outcome, "suite" | "configuration">): string =>
  suite === "" ? configuration : `${suite}/${configuration}`

/**
 * The progress of a run of several configurations.
 *
 * @category Reports
 */
export interface RunProgress {
  /**
   * The number of selected configurations. `position` is the current one, and `notAsExpected` counts unexpected
   * results.
   */
  readonly chosen: number
  readonly position: number
  readonly notAsExpected: number
  /** The time since the run started. */
  readonly seconds: number
}

const runFields = ({ chosen, notAsExpected, position, seconds }: RunProgress): ReadonlyArray<string> => [
  ...(chosen === 1 ? [] : [`${position} of ${chosen}${notAsExpected === 0 ? "" : `, ${notAsExpected} ✗`}`]),
  `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, "0")}`,
]

/**
 * Formats a progress line. Fields that do not fit are omitted.
 *
 * @param run - the progress of the enclosing run, if any.
 * @param width - the maximum line length.
 *
 * @example
 * ```ts
 * import { progressLine } from "touchstone/model-check"
 *
 * const progress = { distinct: 1200, generated: 5000, depth: 7, queue: 300, userCalls: 90, memoryBytes: 2 ** 20, seconds: 2 }
 * progressLine("two-phase/5-rms", progress)
 * // => "1.2K distinct · 2.5K generated/s · two-phase/5-rms · depth 7 · queue 300 · 1 MiB"
 * progressLine("two-phase/5-rms", progress, { chosen: 9, position: 3, notAsExpected: 0, seconds: 83 }, 60)
 * // => "3 of 9 · 1:23 · 1.2K distinct · 2.5K generated/s · depth 7"
 * ```
 *
 * @category Reports
 */
export const progressLine = (name: string, progress: Progress, run?: RunProgress, width = Infinity): string => {
  const { depth, distinct, generated, memoryBytes, phase, queue, seconds, walks } = progress
  // Symbolic search has no queue, and counts transitions only when it ends.
  const isSymbolic = progress.distinctExact !== undefined
  const rate = magnitude(seconds > 0 ? generated / seconds : 0)
  const fields = [
    ...(run === undefined ? [] : runFields(run)),
    ...(phase === undefined ? [] : [phase]),
    ...(isSymbolic ? [`${magnitude(distinct)} distinct`] : walks === undefined
      ? [`${magnitude(distinct)} distinct`, `${rate} generated/s`]
      : [`${magnitude(walks)} walks`, `${rate} steps/s`]),
    name,
    ...(isSymbolic && depth > 0 ? [`depth ${depth}`] : []),
    ...(walks === undefined && !isSymbolic ? [`depth ${depth}`, `queue ${magnitude(queue)}`] : []),
    showByteSize(memoryBytes),
  ]
  return fields.reduce((line, field) => {
    const longer = line === "" ? field : `${line} · ${field}`
    return longer.length <= width ? longer : line
  }, "")
}

/** Explains the last state of a counterexample, or states that no witness exists. */
const violationLines = (
  { kind, reason, trace, verdict }: TextProperty,
  { stuttering }: TextReport,
): ReadonlyArray<string> => {
  if (verdict !== "violated") return []
  if (trace === undefined) return ["no reachable state satisfies it"]
  if (kind === "deadlockFree") {
    const end = stuttering === 0
      ? "no action is enabled in the last state"
      : "no action changes anything in the last state"
    return [reason === undefined ? end : `${end}, and ${reason}`]
  }
  const why = reason === undefined ? "" : `: ${reason}`
  if (kind !== "refines" || trace.loop !== undefined) return reason === undefined ? [] : [reason]
  return [
    trace?.steps.length === 1
      ? `under the refinement mapping, this is not an initial state of the abstract model${why}`
      : `under the refinement mapping, the last step is not a step of the abstract model${why}`,
  ]
}

/** The trace lines to show for a property. Witness traces appear only in a detailed report. */
const shownSteps = ({ trace, verdict }: TextProperty, { detailed, untraced }: TextOptions): ReadonlyArray<string> =>
  trace !== undefined && untraced !== true && (verdict !== "holds" || detailed === true) ? trace.steps.flat() : []

/** The lines below the trace of a property: why the trace decides it, and how to reproduce a random walk. */
export const belowTrace = (
  property: TextProperty,
  report: TextReport,
  maxListed?: number,
): ReadonlyArray<string> => [
  ...violationLines(property, report),
  ...fairnessLines(property.fairness ?? [], maxListed).map((line) => `  ${line}`),
  ...(property.replay === undefined ? [] : [`reproduce with: --search walk --replay ${property.replay.join()}`]),
]

const walksText = (walks: number): string => `${count(walks)} ${walks === 1 ? "walk" : "walks"}`

/** Warns of the `reachable` properties that no walk reached, unless a violation ended the run early. */
const unreachedLines = ({ properties, verdict }: TextReport, paint: Paint): ReadonlyArray<string> => {
  const names = properties.filter(({ reachedBy }) => reachedBy === 0).map(({ name }) => name)
  if (names.length === 0 || verdict === "violated") return []
  return [`  ${paint("yellow", `warning: no walk reached ${names.join(", ")}; try more --walks or a larger --depth`)}`]
}

/** Formats the verdict of a property, with its trace. */
export const propertyLines = (
  property: TextProperty,
  { expected, report }: TextOutcome,
  paint: Paint,
  options: TextOptions = {},
): ReadonlyArray<string> => {
  const { kind, name, parameters: args = "", reachedBy, trace, verdict } = property
  const { longest = Infinity } = options
  const wanted = expected.verdict === "violated" && expected.property === name
  const style = verdict === "incomplete" ? "yellow" : (verdict === "violated") === wanted ? "green" : "red"
  const length = trace === undefined ? "" : `, ${steps(trace.steps.length - 1)}`
  const reached = reachedBy === undefined ? "" : `, reached by ${count(reachedBy)} of ${walksText(report.walks ?? 0)}`
  const shown = shownSteps(property, options).map((line) => shortened(line, longest))
  return [
    `  ${paint(style, verdict.padEnd(10))} ${name} (${kind}${args && ` for ${args}`}${length}${reached})`,
    ...indented(shown, 4).map((line) => line.startsWith("     ") ? paint("dim", line) : line),
    ...(shown.length > 0 || trace === undefined ? indented(belowTrace(property, report), 4) : []),
  ]
}

/**
 * Reports states in which every enabled action stutters; as a warning if a deadlock property counts stuttering as a
 * step.
 */
const stutteringLines = (
  { allowStutters, report: { stuttering } }: TextOutcome,
  paint: Paint,
): ReadonlyArray<string> => {
  if (stuttering === 0) return []
  const text = `${count(stuttering)} ${
    stuttering === 1 ? "state" : "states"
  } in which every enabled action only stutters`
  const allowing = allowStutters.join(", ")
  return [`  ${allowing === "" ? text : paint("yellow", `warning: ${text}; ${allowing} allows them`)}`]
}

/** Splits a milestone into its first word, which for a system is the process, and the rest. */
const SUBJECT = /^(\S+?)(:?) (.*)$/

/** Merges milestones that differ only in their process: `rm1, rm2 receives Abort`. */
export const grouped = (milestones: ReadonlyArray<string>): ReadonlyArray<string> => {
  const subjects = new Map<string, Array<string>>()
  for (const milestone of milestones) {
    const [, subject = milestone, colon = "", does = ""] = SUBJECT.exec(milestone) ?? []
    const predicate = does === "" ? "" : `${colon} ${does}`
    subjects.set(predicate, [...subjects.get(predicate) ?? [], subject])
  }
  return Array.from(subjects, ([predicate, of]) => `${of.join(", ")}${predicate}`)
}

/** Vacuity warnings: one line per property or callback, one for actions never enabled, and one for other milestones. */
const vacuousLines = ({ vacuous = [] }: TextReport, paint: Paint): ReadonlyArray<string> => {
  // Generated faults and the handlers of shipped protocols would bury the warnings about the user's own code.
  const names = (kind: Vacuous["kind"]) =>
    vacuous.flatMap((about) => about.kind === kind && !about.mayBe ? [about.name] : [])
  const [actions, milestones] = [names("action"), names("milestone")]
  return [
    ...vacuous.filter(({ kind }) => kind === "property").map(({ name, reason }) => `${name} is vacuous: ${reason}`),
    ...vacuous.flatMap(({ callback, reason }) =>
      callback === undefined ? [] : [`${callback} never succeeds: ${reason}`]
    ),
    ...(actions.length === 0 ? [] : [`never enabled: ${actions.join(", ")}`]),
    ...(milestones.length === 0 ? [] : [`never happens: ${grouped(milestones).join("; ")}`]),
  ].map((line) => `  ${paint("yellow", `warning: ${line}`)}`)
}

const remarkLines = ({ remarks = [] }: TextReport): ReadonlyArray<string> =>
  grouped(remarks).map((remark) => `  ${remark}`)

/** The assumptions on which the verdicts depend. */
const assumptionLines = ({ assumptions = [] }: TextReport): ReadonlyArray<string> =>
  assumptions.map(({ description, kind }) => `  assumes (${kind}): ${description}`)

/** The rules that differ from a deployment's, and the corrections for which a checkpoint was searched again. */
const ruleLines = (report: TextReport): ReadonlyArray<string> =>
  [...describeCorrections(report), ...describeRules(report)].map((line) => `  ${line}`)

/** How often each action was enabled, and how many new states it gave; the first row is the head. Empty if unknown. */
export const coverageTable = (
  { coverage, distinctExact, stopped }: TextReport,
): ReadonlyArray<ReadonlyArray<string>> => {
  // Symbolic search counts steps only once it has all states, and never knows which action reached a state first.
  const isSymbolic = distinctExact !== undefined
  const isUncounted = isSymbolic && stopped !== undefined && coverage.every(({ enabled }) => enabled === 0)
  if (coverage.length === 0 || isUncounted) return []
  const rows = coverage.map(({ enabled, fresh, name }) => [name, count(enabled), count(fresh)])
  return [["action", "enabled", "new states"], ...rows].map((row) => isSymbolic ? row.slice(0, 2) : row)
}

const coverageLines = (report: TextReport): ReadonlyArray<string> => {
  const [head, ...rows] = coverageTable(report)
  return head === undefined ? [] : ["", ...indented(columns(head, rows).split("\n"), 2)]
}

/** The costliest functions of the model. */
const profileLines = ({ profile }: TextReport): ReadonlyArray<string> => {
  if (profile === undefined) return []
  const { head, rest, rows } = profileTable(profile, count)
  return ["", ...indented([...columns(head, rows).split("\n"), rest], 2)]
}

/** Lists the names that symmetry reduction permuted, if any. */
const symmetryText = (lists: ReadonlyArray<ReadonlyArray<string>> = []): string => {
  const listed = lists.map((names) => names.length > 5 ? `${names[0]} … ${names.at(-1)}` : names.join(", "))
  return listed.length === 0 ? "" : ` up to permutation of ${listed.join(" and of ")}`
}

/** Formats the state counts and the depth. */
const exploredText = (
  { depth, distinct, distinctExact, generated, stopped, symmetric, walks }: TextReport,
): string =>
  distinctExact !== undefined
    ? [
      `${separated(distinctExact)} distinct ${distinct === 1 ? "state" : "states"}`,
      ...(stopped === undefined || stopped === "violation" ? [`${count(generated)} generated`] : []),
      ...(depth > 0 ? [`depth ${depth}`] : []),
    ].join(", ")
    : walks === undefined
    ? `${count(distinct)} distinct ${distinct === 1 ? "state" : "states"}${symmetryText(symmetric)}, ${
      count(generated)
    } generated, depth ${depth}`
    : `${walksText(walks)}, ${count(generated)} steps in total, longest ${depth - 1}`

/** The level of detail of a text report. */
export interface TextOptions {
  /** Whether to print witness traces and action coverage. */
  readonly detailed?: boolean
  /** The maximum length of a trace line; longer lines are truncated. */
  readonly longest?: number
  /** Whether to omit traces and their explanations. */
  readonly untraced?: boolean
}

/** Formats the rendered outcome of one configuration; see `outcomeText`. */
export const renderedText = (outcome: TextOutcome, paint: Paint, options: TextOptions = {}): string => {
  const { detailed = false, longest = Infinity } = options
  const { constants, error, expected, report } = outcome
  const { collisionProbability, stopped } = report
  const complete = stopped === undefined
  const shown = showConstants(constants)
  const isTruncated = report.properties.some((property) =>
    shownSteps(property, options).some((line) => line.length > longest)
  )
  return [
    `${paint("bold", nameOf(outcome))}${shown && ` with ${shown}`}`,
    ...report.properties.flatMap((property) => propertyLines(property, outcome, paint, options)),
    ...(isTruncated ? ["  lines ending in … are truncated; --full shows them in full"] : []),
    `  ${exploredText(report)}, ${seconds(report.seconds)}, ${showByteSize(report.peakMemoryBytes)}, ${
      count(report.userCalls)
    } ${report.userCalls === 1 ? "call" : "calls"} to model functions`,
    ...(report.walks !== undefined || report.distinctExact !== undefined ? [] : [
      `  probability that a fingerprint collision hid a state: ${
        collisionProbability === 0 ? "0" : `at most ${collisionProbability.toExponential(1)}`
      }`,
    ]),
    ...(complete || stopped === "violation" ? [] : [`  ${paint("yellow", `stopped: ${reasonOf(report)}`)}`]),
    ...growingLines(report, paint),
    ...(suitsDiagrams(report) ? [`  ${paint("yellow", TRY_SYMBOLIC)}`] : []),
    ...(isTooLarge(report) ? describeCostlyRules(report) : []).map((line) => `  ${paint("yellow", line)}`),
    ...outsideLines(report, paint),
    ...stutteringLines(outcome, paint),
    ...vacuousLines(report, paint),
    ...unreachedLines(report, paint),
    ...remarkLines(report),
    ...ruleLines(report),
    ...assumptionLines(report),
    ...(error === undefined ? differences(report, expected) : [])
      .map((difference) => `  ${paint("red", `NOT AS EXPECTED: ${difference}`)}`),
    ...(isAsExpected(outcome) && expected.verdict === "violated" ? [`  ${paint("green", "as expected")}`] : []),
    ...(detailed ? coverageLines(report) : []),
    ...profileLines(report),
    "",
  ].join("\n")
}

/**
 * Formats the warnings of one configuration (vacuity, stuttering states, remarks, assumptions); `undefined` if it has
 * no warning.
 */
export const renderedWarnings = (outcome: TextOutcome, paint: Paint): string | undefined => {
  const lines = [
    ...(outcome.allowStutters.length > 0 ? stutteringLines(outcome, paint) : []),
    ...vacuousLines(outcome.report, paint),
    ...unreachedLines(outcome.report, paint),
    ...remarkLines(outcome.report),
    ...(outcome.report.rules?.some(hasReducedProfile) ? ruleLines(outcome.report) : []),
    // The bounds of a system alone are no reason to single it out: its definition states them.
    ...(outcome.report.assumptions?.some(({ kind }) => kind !== "bound") ? assumptionLines(outcome.report) : []),
  ]
  return lines.length === 0 ? undefined : [paint("bold", nameOf(outcome)), ...lines, ""].join("\n")
}

/**
 * Formats a source location, `path:line:column`, relative to the working directory if the file is inside it.
 *
 * @example
 * ```ts
 * import { showLocation } from "touchstone/model-check"
 *
 * showLocation(`${process.cwd()}/models/mine.ts:3:14`) // => "models/mine.ts:3:14"
 * showLocation("/elsewhere/mine.ts:3:14") // => "/elsewhere/mine.ts:3:14"
 * ```
 *
 * @category Reports
 */
export const showLocation = (place: string): string => {
  // A browser has no working directory.
  const folder = globalThis.process?.cwd?.()
  const isBelow = folder !== undefined && place.startsWith(folder) && /[/\\]/.test(place.charAt(folder.length))
  return isBelow ? place.slice(folder.length + 1) : place
}

/** Explains why a check did not finish; see `errorText`. */
export const renderedErrorText = (outcome: TextOutcome): string => {
  const { error, report } = outcome
  const name = nameOf(outcome)
  if (error === undefined) return `${name}: incomplete: ${reasonOf(report)}; the results are partial`
  const path = error.trace?.steps.flat() ?? []
  const thrown = error.at !== undefined ? [`  thrown in ${showLocation(error.at)}`] : []
  return [
    `${name}: ${error.message}`,
    ...thrown,
    ...(path.length === 0 ? [] : ["  trace to the error:", ...indented(path, 4)]),
  ].join("\n")
}

/**
 * Formats suites with their configurations, constants and expected verdicts, as `touchstone list` does.
 *
 * @example
 * ```ts
 * import { listText, plain, suites } from "touchstone/model-check"
 *
 * listText(suites, plain).split("\n")[0] // => "tla/transaction-commit  The abstract specification of atomic commitment"
 * ```
 *
 * @category Reports
 */
export const listText = (suites: ReadonlyArray<Suite>, paint: Paint): string =>
  suites.map((suite) =>
    [
      `${paint("bold", suite.name)}  ${suite.description}`,
      ...(suite.source === "" ? [] : [paint("dim", `  ${suite.source}`)]),
      ...Object.entries(suite.constants).map(([name, { description }]) => `  --set ${name}=…  ${description}`),
      columns(
        ["  configuration", "constants", "expected"],
        suite.configurations.map(({ constants, expected, long = false, name }) => [
          `  ${name}`,
          showConstants(constants),
          `${showExpected(expected)}${long ? "; long-running" : ""}`,
        ]),
      ),
      "",
    ].join("\n")
  ).join("\n")
