/**
 * JUnit XML for CI systems: one test suite per suite, one test case per configuration.
 *
 * @module
 */
import { countNotes, differences, incomplete, isAsExpected } from "../outcome/judgement.ts"
import type { TextOutcome } from "../outcome/rendered.ts"
import { escaped } from "../text/markup.ts"
import { plain } from "../text/paint.ts"
import type { TextOptions } from "./property-text.ts"
import { renderedText, unfinishedText } from "./text.ts"

/** An outcome, with the error text if its check did not finish. */
export interface Reported {
  readonly outcome: TextOutcome
  readonly error?: string
}

/** Summarises an unexpected outcome in one line, without the name of the configuration. */
export const failureSummary = ({ error, outcome }: Reported): string =>
  error === undefined
    ? differences(outcome.report, outcome.expected).join("; ")
    : unfinishedText(outcome).split("\n")[0]

/** The text report of an outcome and its error, escaped for XML or HTML. */
export const escapedText = ({ error, outcome }: Reported, options?: TextOptions): string =>
  escaped(`${renderedText(outcome, plain, options)}${error === undefined ? "" : `\n${error}`}`)

/**
 * Converts a suite name to a JUnit class name. Dots separate packages there, so `models/lock.ts` would otherwise be
 * read as the class `ts` in `models/lock`.
 */
const classOf = (suite: string): string =>
  suite.replace(/\.[cm]?[jt]sx?$/, "").replace(/^(?:\.\.?\/)+/, "").replaceAll(".", "_")

const element = (name: string, attributes: { readonly [name: string]: string | number }, inside: string): string => {
  const shown = Object.entries(attributes).map(([name, value]) => ` ${name}="${escaped(String(value))}"`).join("")
  return inside === "" ? `<${name}${shown}/>` : `<${name}${shown}>${inside}</${name}>`
}

const testCase = (reported: Reported): string => {
  const { error, outcome } = reported
  const { configuration, report, suite } = outcome
  const undecided = report.stopped === undefined ? incomplete(report) : []
  const lines = [...undecided.length === 0 ? [] : [`undecided: ${undecided.join(", ")}`], ...countNotes(outcome)]
  const note = lines.length === 0 ? "" : element("system-out", {}, escaped(lines.join("\n")))
  const inside = isAsExpected(outcome)
    ? note
    : element(error === undefined ? "failure" : "error", { message: failureSummary(reported) }, escapedText(reported))
  return `    ${
    element("testcase", { classname: classOf(suite), name: configuration, time: report.seconds.toFixed(3) }, inside)
  }\n`
}

const counts = (reported: ReadonlyArray<Reported>, untested: number) => {
  const unexpected = reported.filter(({ outcome }) => !isAsExpected(outcome))
  const errors = unexpected.filter(({ error }) => error !== undefined).length
  return {
    tests: reported.length + untested,
    failures: unexpected.length - errors + untested,
    errors,
    time: reported.reduce((time, { outcome }) => time + outcome.report.seconds, 0).toFixed(3),
  }
}

/**
 * Renders outcomes as JUnit XML.
 *
 * @param untested - the coverage gaps of the suites; each is reported as a failure.
 */
export const junit = (reported: ReadonlyArray<Reported>, untested: ReadonlyArray<string>): string => {
  const suites = Array.from(
    Map.groupBy(reported, ({ outcome }) => outcome.suite),
    ([name, of]) => `  ${element("testsuite", { name, ...counts(of, 0) }, `\n${of.map(testCase).join("")}  `)}\n`,
  )
  const left = untested.map((message) =>
    `    ${element("testcase", { classname: "untested", name: message }, element("failure", { message }, ""))}\n`
  )
  const last = left.length === 0
    ? []
    : [`  ${element("testsuite", { name: "untested", ...counts([], left.length) }, `\n${left.join("")}  `)}\n`]
  const all = element(
    "testsuites",
    { name: "touchstone", ...counts(reported, left.length) },
    `\n${[...suites, ...last].join("")}`,
  )
  return `<?xml version="1.0" encoding="UTF-8"?>\n${all}\n`
}
