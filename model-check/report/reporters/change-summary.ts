/**
 * The end of a run of shipped suites whose protocols have been changed. One change often affects most configurations,
 * so their reports are condensed to one screen.
 *
 * @module
 */
import { type Mark, markOf } from "../../../src/model/properties/mark.ts"
import { withoutCounts } from "../../suite-definition/expected.ts"
import { differences, isAsExpected, isInterrupted, violatedMarks } from "../outcome/judgement.ts"
import type { TextOutcome, TextProperty } from "../outcome/rendered.ts"
import { nameOf } from "../text/configuration.ts"
import { counted } from "../text/count.ts"
import { descriptionLines } from "../text/description.ts"
import { plain } from "../text/paint.ts"
import { firstNames, indented, shortened } from "../text/string.ts"
import { wrappedLines } from "../text/wrap.ts"
import { assumptionLines, ruleLines } from "./caveats.ts"
import { propertyLines } from "./property-text.ts"
import { unfinishedText } from "./text.ts"

/** The most names in one list, and the most if they come with their suites. */
const [MAX_NAMES, MAX_QUALIFIED_NAMES] = [6, 4]

/** The lines for a counterexample with its assumptions, those before an omission, and the fewest from there on. */
const [MAX_LINES, HEAD_LINES, MIN_TAIL_LINES] = [20, 4, 7]

/** A text that would fill more lines than this is truncated. */
const MAX_WRAPPED_LINES = 4

/** A property that is violated in a configuration that should hold. */
interface Violation {
  readonly outcome: TextOutcome
  readonly property: TextProperty
}

const lengthOf = ({ property }: Violation): number => property.trace?.steps.length ?? Infinity

/** The violations with a counterexample, shortest first. A witness that was not reached has none. */
const violationsIn = (outcomes: ReadonlyArray<TextOutcome>): ReadonlyArray<Violation> =>
  outcomes.filter(({ expected }) => expected.verdict === "holds").flatMap((outcome) =>
    outcome.report.properties.filter(({ trace, verdict }) => verdict === "violated" && trace !== undefined)
      .map((property) => ({ outcome, property }))
  ).toSorted((one, other) => lengthOf(one) - lengthOf(other))

/** Lists the violated properties, each with the configuration of its shortest counterexample. */
const namesOf = (violations: ReadonlyArray<Violation>, isQualified: boolean): string => {
  const byProperty = Map.groupBy(violations, ({ outcome, property }) => `${outcome.suite}/${property.name}`)
  const names = Array.from(
    byProperty.values(),
    ([{ outcome, property }]) => `${property.name} (${isQualified ? nameOf(outcome) : outcome.configuration})`,
  )
  return firstNames(names, isQualified ? MAX_QUALIFIED_NAMES : MAX_NAMES)
}

/** A counterexample in sentences, with its assumptions. A long one keeps its last steps, which lead to the violation. */
const counterexampleLines = ({ outcome, property }: Violation, width: number): ReadonlyArray<string> => {
  const fitted = (lines: ReadonlyArray<string>): ReadonlyArray<string> =>
    lines.flatMap((line) => wrappedLines(shortened(line, MAX_WRAPPED_LINES * width), width))
  const { fairness: _fairness, replay: _replay, ...brief } = property
  const told = brief.trace?.story === undefined ? brief : { ...brief, trace: { ...brief.trace, concise: [] } }
  const lines = propertyLines(told, outcome, plain, { concise: true, describes: true, width })
  const head = fitted([...indented(descriptionLines(outcome.description ?? {}), 2), ...lines.slice(0, HEAD_LINES)])
  const rest = fitted(lines.slice(HEAD_LINES))
  const conditions = fitted([...ruleLines(outcome.report), ...assumptionLines(outcome.report)])
  const room = Math.max(MIN_TAIL_LINES, MAX_LINES - head.length - conditions.length)
  const tail = rest.length <= room ? rest : ["    …", ...rest.slice(1 - room)]
  return ["", nameOf(outcome), ...head, ...tail, ...conditions, ""]
}

/** Why an outcome is unexpected, in one line. */
const differenceOf = (outcome: TextOutcome): string =>
  outcome.error === undefined
    ? differences(outcome.report, outcome.expected)[0]
    : unfinishedText(outcome).split("\n", 1)[0]

/**
 * Summarises the unexpected outcomes of a run: the violated guarantees with the shortest counterexample, the violated
 * lemmas and duties, any other verdicts and errors, and the number of changed counts.
 *
 * @param areMarked - whether the suites mark all their lemmas and duties, so that every other property is a guarantee.
 */
export const changeSummary = (outcomes: ReadonlyArray<TextOutcome>, areMarked: boolean, width: number): string => {
  const unexpected = outcomes.filter((outcome) => !isAsExpected(outcome) && !isInterrupted(outcome))
  const violations = violationsIn(unexpected)
  const marked = (mark: Mark | undefined) => violations.filter(({ property }) => markOf(property) === mark)
  const guarantees = marked(undefined)
  const recounted = unexpected.filter((one) => isAsExpected({ ...one, expected: withoutCounts(one.expected) }))
  // A search that went on after a lemma may have ended with an error or at a limit.
  const isExplained = (one: TextOutcome): boolean =>
    violations.some(({ outcome }) => outcome === one) && one.error === undefined &&
    (one.report.stopped === undefined || ["violation", "max-walks"].includes(one.report.stopped))
  const others = unexpected.filter((one) => !recounted.includes(one) && !isExplained(one))
  const cutShort = unexpected.filter(({ expected, report }) =>
    expected.verdict === "holds" && report.stopped === "violation" && violatedMarks(report).length > 0
  )
  const isQualified = new Set(unexpected.map(({ suite }) => suite)).size > 1
  const listed = (label: string, some: ReadonlyArray<Violation>): ReadonlyArray<string> =>
    some.length === 0 ? [] : [`${label}: ${namesOf(some, isQualified)}`]
  const example = (guarantees[0] ?? violations[0])?.outcome ?? others[0] ?? recounted[0]
  return [
    `Violated ${areMarked ? "guarantees" : "properties"}: ${namesOf(guarantees, isQualified) || "none found"}`,
    ...guarantees.length === 0 ? [] : counterexampleLines(guarantees[0], width),
    ...listed("Lemmas that the change departs from", marked("lemma")),
    ...listed("Duties that the change departs from", marked("duty")),
    ...others.length === 0 ? [] : [
      `Other unexpected results: ${firstNames(others.map((one) => nameOf(one)), 1)}`,
      shortened(`  ${differenceOf(others[0])}`, width),
    ],
    `Changed counts: ${counted(recounted.length, "configuration")}`,
    "",
    ...guarantees.length > 0 || cutShort.length === 0 ? [] : [
      `A safe change may violate a lemma or a duty, but that ended ${counted(cutShort.length, "check")} early.`,
      "Add --keep-going to check the guarantees there too.",
    ],
    `For a full report, add --verbose, or run: npx touchstone check ${nameOf(example)}`,
  ].join("\n")
}
