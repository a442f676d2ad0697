/**
 * The self-contained HTML report: verdicts, coverage, and an interactive space-time diagram of each trace.
 *
 * @module
 */
import { ARROWS, playerMarkup, TRACE_SCRIPT, TRACE_STYLE } from "../diagram/space-time-drawing.ts"
import { type SpaceTime, spaceTimeOf } from "../diagram/space-time.ts"
import { isAsExpected } from "../outcome/judgement.ts"
import type { Renderer, TextOutcome, TextProperty } from "../outcome/rendered.ts"
import { nameOf, showConstants } from "../text/configuration.ts"
import { count, counted } from "../text/count.ts"
import { escaped } from "../text/markup.ts"
import { legible, legibleData } from "../text/string.ts"
import { fairnessLines } from "../trace/lasso-text.ts"
import { escapedText, failureSummary, type Reported } from "./junit.ts"
import { explanationLines, markedKind } from "./property-text.ts"
import { tallyText } from "./summary.ts"
import { coverageTable, introductionLines, resultText } from "./text.ts"

/** Extends a renderer so that each trace also has a space-time diagram. */
export const withDiagrams = <Values, Step>(renderer: Renderer<Values, Step>): Renderer<Values, Step> => ({
  ...renderer,
  trace: (model, trace) => ({ ...renderer.trace(model, trace), diagram: spaceTimeOf(model, trace) }),
})

const STYLE = `${TRACE_STYLE}
body { margin: 24px auto; padding: 0 16px; max-width: 1400px; font: 16px/1.5 system-ui, sans-serif; background: var(--ground); color: var(--ink) }
h1 { font-size: 22px } h2 { font-size: 17px; display: inline; overflow-wrap: anywhere } h3 { font-size: 15px; margin: 16px 0 4px; overflow-wrap: anywhere }
.coverage { border-collapse: collapse; font-variant-numeric: tabular-nums } .coverage td, .coverage th { padding: 2px 14px 2px 0; text-align: left }
.coverage .number { text-align: right }
details { border-top: 1px solid var(--line); padding: 8px 0 } summary { cursor: pointer }
.right { color: var(--good) } .wrong { color: var(--bad); font-weight: 600 }
pre { font: 13px/1.5 ui-monospace, "DejaVu Sans Mono", Menlo, Consolas, monospace; white-space: pre-wrap; overflow-wrap: anywhere }
details details { border: 0; padding: 0 0 12px }
.said { white-space: pre-wrap; overflow-wrap: anywhere; margin: 0 0 12px }`

const paragraph = (lines: ReadonlyArray<string>): string =>
  lines.length === 0 ? "" : `<p class="said">${escaped(lines.join("\n"))}</p>`

/** The fair actions of a lasso are folded, since there may be dozens, and they rarely explain the violation. */
const fairnessOf = ({ fairness = [] }: TextProperty): string =>
  fairness.length === 0
    ? ""
    : `<details><summary>Why this run is fair</summary>${paragraph(fairnessLines(fairness, Infinity))}</details>`

/** Renders a trace below its heading and the markup of its explanation. The last step of a violation stays marked. */
const drawnTrace = (heading: string, explanation: string, diagram: SpaceTime, isViolation = true): string =>
  [
    `<h3>${escaped(heading)}</h3>`,
    explanation,
    `<div${isViolation ? " class=\"violation\"" : ""}>${playerMarkup(diagram)}</div>`,
  ].join("\n")

/** A diagram with the lanes and sentences of its story. A page has room for the changes and the state as well. */
const narrated = (diagram: SpaceTime, story = diagram): SpaceTime => ({
  ...story,
  rows: story.rows.map((row, at) => ({ ...row, changes: diagram.rows[at].changes })),
  state: diagram.state,
})

const traceOf = (property: TextProperty, outcome: TextOutcome): string => {
  const { name, parameters = "", trace, verdict } = property
  if (trace?.diagram === undefined) return ""
  const of = parameters === "" ? "" : ` for ${parameters}`
  return drawnTrace(
    `${verdict} ${name} (${markedKind(property)}${of})`,
    paragraph(explanationLines(property, outcome)) + fairnessOf(property),
    narrated(trace.diagram, trace.story),
    verdict === "violated",
  )
}

const row = (cells: ReadonlyArray<string>, tag = "td"): string =>
  `<tr>${
    cells.map((cell, at) => `<${tag}${at === 0 ? "" : " class=\"number\""}>${escaped(cell)}</${tag}>`).join("")
  }</tr>`

const coverageOf = ({ report }: TextOutcome): string => {
  const rows = coverageTable(report).map((cells, at) => row(cells, at === 0 ? "th" : "td"))
  return rows.length === 0 ? "" : `<h3>coverage</h3><table class="coverage">${rows.join("")}</table>`
}

const section = (reported: Reported, isOpen: boolean): string => {
  const { outcome } = reported
  const { error, report } = outcome
  const isGood = isAsExpected(outcome)
  const errorDiagram = error?.trace?.diagram
  const tracesOf = (isViolated: boolean): ReadonlyArray<string> =>
    report.properties.filter(({ verdict }) => (verdict === "violated") === isViolated)
      .map((property) => traceOf(property, outcome))
  const verdict = isGood
    ? `<span class="right">${resultText(report)}, as expected</span>`
    : `<span class="wrong">${escaped(failureSummary(reported))}</span>`
  return [
    `<details${isOpen || !isGood ? " open" : ""}><summary><h2>${escaped(nameOf(outcome))}</h2> ${verdict} · ${
      report.walks === undefined ? `${count(report.distinct)} distinct, ` : ""
    }${count(report.generated)} generated, ${report.seconds.toFixed(2)} s · ${
      escaped(showConstants(outcome.constants))
    }</summary>`,
    paragraph(introductionLines(outcome)),
    // A counterexample comes before the statistics and the assumptions.
    ...tracesOf(true),
    `<pre>${escapedText(reported, { untraced: true }).trim()}</pre>`,
    ...errorDiagram === undefined ? [] : [drawnTrace("trace to the error", "", errorDiagram)],
    ...tracesOf(false),
    coverageOf(outcome),
    "</details>",
  ].join("\n")
}

/** The sections of the page: coverage gaps, unexpected outcomes, then expected ones. */
function* sections(
  reported: ReadonlyArray<Reported>,
  bad: ReadonlyArray<Reported>,
  untested: ReadonlyArray<string>,
): Generator<string> {
  for (const explanation of untested) yield `<p class="wrong">${escaped(explanation)}</p>\n`
  for (const one of [...bad, ...reported.filter(({ outcome }) => isAsExpected(outcome))]) {
    yield `${section(one, reported.length === 1)}\n`
  }
}

/** Wraps a body in a self-contained page, in chunks. */
function* framed(title: string, body: Iterable<string>): Generator<string> {
  yield `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(title)}</title>
<style>${STYLE}</style>
${ARROWS}
<main>
<h1>${escaped(title)}</h1>
`
  yield* body
  yield `</main>\n<script>${TRACE_SCRIPT}</script>\n</html>\n`
}

/**
 * Renders outcomes as an HTML page, in chunks. Unexpected outcomes come first and are expanded.
 *
 * @param untested - the coverage gaps of the suites.
 */
export const page = (reported: ReadonlyArray<Reported>, untested: ReadonlyArray<string>): Generator<string> => {
  const bad = reported.filter(({ outcome }) => !isAsExpected(outcome))
  const title = `${counted(reported.length, "configuration")}: ${tallyText(reported.map(({ outcome }) => outcome))}`
  return framed(title, sections(reported, bad, untested))
}

/**
 * Renders an HTML page with the diagram of one trace and its explanation.
 *
 * @param end - a description of the violation in the last state.
 * @param isNumbered - false if the rows are not the steps that the explanation counts.
 */
export const tracePage = (
  title: string,
  explanation: string,
  diagram: SpaceTime,
  end: string,
  isNumbered = true,
): string =>
  [
    ...framed(legible(title, true), [
      `<div class="violation${isNumbered ? "" : " unnumbered"}">`,
      playerMarkup(legibleData(diagram), legible(end, true)),
      "</div>",
      `<pre>${escaped(legible(explanation))}</pre>`,
    ]),
  ].join("")
