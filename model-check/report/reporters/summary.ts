/**
 * The summary table of a run: one row per configuration, or per suite in a large run.
 *
 * @module
 */
import type { Report } from "../../engine/report.ts"
import { isAsExpected, type Judged, type Outcome } from "../outcome/judgement.ts"
import { columns, count, shortened, showConstants, verdictText } from "./text.ts"

/** Above this number of configurations, the table has one row per suite. */
const MAX_LISTED = 50

/** The maximum width of the constants column. A configuration's own report shows them in full. */
const CONSTANTS_WIDTH = 40

/**
 * The fields of an outcome that the summary table needs.
 *
 * @category Reports
 */
export type SummaryOutcome =
  & Pick<Outcome, "suite" | "configuration" | "constants" | "expected">
  & { readonly report: Judged & Pick<Report, "seconds" | "outside">; readonly error?: unknown }

/** A column: its head, and a cell per row. */
type Column = readonly [head: string, ...cells: ReadonlyArray<string>]

const sum = (outcomes: ReadonlyArray<SummaryOutcome>, of: (report: SummaryOutcome["report"]) => number): number =>
  outcomes.reduce((total, { report }) => total + of(report), 0)

/** Formats columns within a width, dropping those that do not fit from the right. */
const fitted = (given: ReadonlyArray<Column>, width: number): ReadonlyArray<string> => {
  const ends = given.map((_, index) =>
    given.slice(0, index + 1).reduce((end, column) => end + 2 + Math.max(...column.map((cell) => cell.length)), -2)
  )
  const shown = given.filter((_, index) => index === 0 || (ends[index] as number) <= width)
  const [head = [], ...rows] = (given[0] as Column).map((_, row) => shown.map((column) => column[row] as string))
  return columns(head, rows).split("\n")
}

/** One row per configuration, grouped under suite names. */
const configurationLines = (outcomes: ReadonlyArray<SummaryOutcome>, width: number): ReadonlyArray<string> => {
  const cells = (of: (outcome: SummaryOutcome) => string) => outcomes.map(of)
  const [head = "", ...rows] = fitted([
    ["configuration", ...cells(({ configuration }) => `  ${configuration}`)],
    ["verdict", ...cells((outcome) => `${verdictText(outcome.report)}${isAsExpected(outcome) ? "" : " ✗"}`)],
    ["distinct", ...cells(({ report }) => count(report.distinct))],
    ["generated", ...cells(({ report }) => count(report.generated))],
    ["seconds", ...cells(({ report }) => report.seconds.toFixed(2))],
    ["depth", ...cells(({ report }) => count(report.depth))],
    ["constants", ...cells(({ constants }) => shortened(showConstants(constants), CONSTANTS_WIDTH))],
  ], width)
  return [
    head,
    ...rows.flatMap((row, index) => {
      const { suite } = outcomes[index] as SummaryOutcome
      return suite === outcomes[index - 1]?.suite ? [row] : [suite, row]
    }),
  ]
}

/** One row of totals per suite, followed by the slowest configuration. */
const suiteLines = (outcomes: ReadonlyArray<SummaryOutcome>, width: number): ReadonlyArray<string> => {
  const suites = [...Map.groupBy(outcomes, ({ suite }) => suite).entries(), ["total", outcomes] as const]
  const cells = (of: (outcomes: ReadonlyArray<SummaryOutcome>) => string) => suites.map(([, outcomes]) => of(outcomes))
  const bad = (outcomes: ReadonlyArray<SummaryOutcome>) => outcomes.filter((outcome) => !isAsExpected(outcome)).length
  const [longest] = outcomes.toSorted((one, other) => other.report.seconds - one.report.seconds)
  return [
    ...fitted([
      ["suite", ...suites.map(([name]) => name)],
      ["checked", ...cells(({ length }) => count(length))],
      ...(bad(outcomes) === 0 ? [] : [["✗", ...cells((outcomes) => count(bad(outcomes)))] as const]),
      ["distinct", ...cells((outcomes) => count(sum(outcomes, ({ distinct }) => distinct)))],
      ["generated", ...cells((outcomes) => count(sum(outcomes, ({ generated }) => generated)))],
      ["seconds", ...cells((outcomes) => sum(outcomes, ({ seconds }) => seconds).toFixed(2))],
    ], width),
    ...(longest === undefined
      ? []
      : ["", `slowest: ${longest.suite}/${longest.configuration}, ${longest.report.seconds.toFixed(2)} s`]),
  ]
}

/**
 * Formats a table with one row per configuration, grouped by suite, followed by the number of expected and unexpected
 * results. With more than fifty configurations from several suites, the table has one row per suite. Unexpected results
 * are marked ✗.
 *
 * @param width - the maximum line length; columns that do not fit are omitted.
 *
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { summaryText } from "touchstone/model-check"
 * import { Consensus } from "touchstone/spec/tla"
 * import { Effect } from "effect"
 *
 * const model = Consensus({ values: 3 })
 * const report = Effect.runSync(check(model))
 * const about = { suite: "consensus", configuration: "3-values", constants: { values: 3 } }
 *
 * const outcome = { ...about, model, expected: { verdict: "holds" as const }, report }
 * const lines = summaryText([outcome, outcome], 80).split("\n")
 * lines.at(-1) // => "2 configurations: 2 as expected, 0 not"
 * ```
 *
 * @category Reports
 */
export const summaryText = (outcomes: ReadonlyArray<SummaryOutcome>, width = Infinity): string => {
  const good = outcomes.filter(isAsExpected).length
  const isLong = outcomes.length > MAX_LISTED && new Set(outcomes.map(({ suite }) => suite)).size > 1
  return [
    ...(isLong ? suiteLines : configurationLines)(outcomes, width),
    "",
    `${outcomes.length} configurations: ${good} as expected, ${outcomes.length - good} not`,
  ].join("\n")
}
