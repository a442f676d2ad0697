/**
 * Draws a history as a timeline, with one lane per process.
 *
 * @module
 */
import { maximum } from "../../../src/model/values/extremes.ts"
import { THEME, withColours } from "../../report/diagram/theme.ts"
import { escaped } from "../../report/text/markup.ts"
import { type Annotation, annotationsAround } from "./annotation.ts"
import { explain } from "./explanation.ts"
import type { HistoryVerdict } from "./history-verdict.ts"
import { recordedText } from "./operation-text.ts"
import { completedAt, inInvocationOrder, type Operations, type RecordedOperation } from "./recorded-operation.ts"

/** The maximum number of operations to draw, besides the core. */
const MAX_OPERATIONS = 250
/** Longer labels are truncated; the tooltip has the full text. */
const MAX_LABEL_LENGTH = 36

const [CHARACTER, GAP, LANE, BAR, TOP] = [7.25, 16, 40, 26, 30]

const truncate = (text: string, maxLength: number): string =>
  text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`

/** The annotations of operations in the diagram. */
interface Marks {
  readonly core: ReadonlySet<RecordedOperation>
  readonly stuck: ReadonlySet<RecordedOperation>
  /** Each operation's position in the order that was found. */
  readonly order: ReadonlyMap<RecordedOperation, number>
}

const marksOf = (verdict: HistoryVerdict<any, any>): Marks => {
  const { core = [], longest = [], stuck = [] } = verdict.verdict === "inconsistent" ? verdict : {}
  const orders = verdict.verdict === "consistent" ? verdict.witnesses : [longest]
  return {
    // So long a core was not shrunk. The stuck operations show the place, or else its first one.
    core: new Set(
      core.length <= MAX_OPERATIONS
        ? core
        : stuck.length > 0
        ? stuck.map(({ recorded }) => recorded)
        : core.slice(0, 1),
    ),
    stuck: new Set(stuck.map(({ recorded }) => recorded)),
    order: new Map(orders.flatMap((order) => order.map((recorded, index) => [recorded, index + 1] as const))),
  }
}

/** Selects the operations to draw: the core, and a window around its last operation. */
const drawnOperations = (operations: Operations, verdict: HistoryVerdict<any, any>): Operations => {
  const { core } = marksOf(verdict)
  const inOrder = inInvocationOrder(verdict.verdict === "inconsistent" ? verdict.operations ?? operations : operations)
  const last = inOrder.findLastIndex((one) => core.has(one))
  const from = Math.max(0, Math.min(last + MAX_OPERATIONS / 5 - MAX_OPERATIONS, inOrder.length - MAX_OPERATIONS))
  return inOrder.filter((one, index) => (index >= from && index < from + MAX_OPERATIONS) || core.has(one))
}

const STYLE = withColours(`
  text { font: 12px ui-monospace, "DejaVu Sans Mono", Menlo, Consolas, monospace; fill: var(--ink) }
  .names rect { fill: var(--ground); fill-opacity: .92 }
  .names text { font-weight: 600 }
  .lane { stroke: var(--line) }
  .bar { fill: var(--stone); stroke: var(--lane) }
  .unknown .bar { stroke-dasharray: 4 3 }
  .failed .bar { stroke: var(--line) }
  .failed text { fill: var(--quiet); text-decoration: line-through }
  .core .bar { stroke: var(--bad); stroke-width: 3 }
  .core text { font-weight: 700 }
  .stuck .bar { stroke: var(--bad); stroke-width: 2; stroke-dasharray: 6 3 }
  .core.stuck .bar { stroke-width: 3; stroke-dasharray: none }
  text.place { fill: var(--quiet); font-size: 9px; font-weight: 400 }
  .annotation line { stroke: var(--quiet); stroke-dasharray: 2 3 }
  .annotation text { font-style: italic }
  .cross { stroke: var(--bad); stroke-width: 2.5; stroke-linecap: round }`)

const labelOf = (one: RecordedOperation): string => truncate(recordedText(one), MAX_LABEL_LENGTH)
const widthOf = (one: RecordedOperation): number => labelOf(one).length * CHARACTER + 14

/** An interval of time, and the width of its label. */
interface Span {
  readonly from: number
  readonly until: number
  readonly width: number
}

/** The position of each time, and the right edge. The axis is stretched to fit the labels. */
const timeAxis = (spans: ReadonlyArray<Span>, left: number) => {
  const times = new Set(spans.flatMap(({ from, until }) => [from, until]).filter((time) => time !== Infinity))
  const byEnd = Map.groupBy(spans, ({ until }) => until)
  const x = new Map<number, number>()
  const endOf = ({ from, width }: Span): number => x.get(from)! + width
  let at = left
  for (const time of [...times].toSorted((one, other) => one - other)) {
    const ending = byEnd.get(time) ?? []
    x.set(time, at = maximum([at, ...ending.filter(({ from }) => from < time).map(endOf)]))
    // Instantaneous operations get a width too, so that later ones lie to their right.
    at += GAP + maximum([0, ...ending.filter(({ from }) => from === time).map(({ width }) => width)])
  }
  return { x, right: maximum([at, ...spans.map(endOf)]) }
}

/** Draws an annotation as a labelled line across all lanes. */
const marker = (text: string, x: number, height: number): string =>
  `<g class="annotation"><line x1="${x}" x2="${x}" y1="4" y2="${height}"/><text x="${x + 5}" y="15">${
    escaped(text)
  }</text></g>`

/** Draws one operation. */
const bar = (one: RecordedOperation, marks: Marks, begin: number, end: number, y: number): string => {
  const { invoked, outcome, process } = one
  const [isCore, isStuck, place] = [marks.core.has(one), marks.stuck.has(one), marks.order.get(one)]
  const tooltip = [
    `${process}: ${recordedText(one)}`,
    `invoked at ${invoked}, ${outcome._tag === "Unknown" ? "no response" : `completed at ${completedAt(one)}`}`,
    ...(place === undefined ? [] : [`position ${place} in the order that was found`]),
    ...(isCore ? ["conflicts with the other red operations"] : []),
    ...(isStuck ? ["should come next, but cannot"] : []),
  ].join("\n")
  return [
    `<g class="op ${outcome._tag.toLowerCase()}${isCore ? " core" : ""}${isStuck ? " stuck" : ""}">`,
    `<title>${escaped(tooltip)}</title>`,
    `<rect class="bar" x="${begin}" y="${y}" width="${end - begin}" height="${BAR}" rx="4"/>`,
    `<text x="${begin + 7}" y="${y + 17}">${escaped(labelOf(one))}</text>`,
    ...(place === undefined ? [] : [`<text class="place" x="${begin + 2}" y="${y - 3}">${place}</text>`]),
    ...(isStuck ? [`<path class="cross" d="M${end - 5} ${y - 5}l10 10m0 -10l-10 10"/>`] : []),
    "</g>",
  ].join("")
}

/**
 * Draws a history as an SVG timeline, with one lane per process and one bar per operation, from invocation to response.
 *
 * Time runs left to right, stretched to fit the labels. Operations with conflicting results are red, those that cannot
 * come next are crossed, and a small number gives each operation's position in the order that was found. For a long
 * history, only the part around the violation is drawn.
 *
 * @param operations - the history that was checked.
 * @param annotations - faults and other events, which are drawn as vertical lines.
 *
 * @example
 * ```ts
 * import { judge, operationsOf, timeLine } from "touchstone/oracle"
 * import { register } from "touchstone"
 *
 * const operations = operationsOf([
 *   { process: "a", _tag: "Invoked", operation: { _tag: "Read" } },
 *   { process: "a", _tag: "Ok", result: { _tag: "ReadOk", value: 7 } },
 * ])
 * timeLine(operations, judge(register(0), operations)).startsWith("<svg") // => true
 * ```
 *
 * @category Explanations
 */
export const timeLine = <Operation, Result>(
  operations: ReadonlyArray<RecordedOperation<Operation, Result>>,
  verdict: HistoryVerdict<Operation, Result>,
  annotations: ReadonlyArray<Annotation> = [],
): string => {
  const marks = marksOf(verdict)
  const shown = drawnOperations(operations, verdict)
  const processes = [...new Set(shown.map(({ process }) => process))]
    .toSorted((one, other) => one.localeCompare(other, "en", { numeric: true }))
  const names = processes.map((process) => truncate(process, 24))
  const left = Math.ceil(maximum([0, ...names.map((name) => name.length)]) * CHARACTER) + 20

  const markers = [...Map.groupBy(annotationsAround(shown, annotations), ({ at }) => at)]
    .map(([at, simultaneous]) => ({ at, text: simultaneous.map(({ text }) => text).join("; ") }))
  const { right, x } = timeAxis([
    ...shown.map((one) => ({ from: one.invoked, until: completedAt(one), width: widthOf(one) })),
    ...markers.map(({ at, text }) => ({ from: at, until: at, width: text.length * CHARACTER })),
  ], left + 4)
  const bars = shown.map((one) => {
    const begin = x.get(one.invoked)!
    const end = one.outcome._tag === "Unknown" ? right : Math.max(begin + widthOf(one), x.get(completedAt(one))!)
    return bar(one, marks, begin, end, TOP + processes.indexOf(one.process) * LANE)
  })
  const height = TOP + processes.length * LANE
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${right + 12}" height="${height}" viewBox="0 0 ${
      right + 12
    } ${height}">`,
    `<style>${STYLE}</style>`,
    ...processes.map((_, lane) => {
      const y = TOP + lane * LANE + BAR / 2
      return `<line class="lane" x1="${left}" x2="${right}" y1="${y}" y2="${y}"/>`
    }),
    ...markers.map(({ at, text }) => marker(text, x.get(at)!, height)),
    ...bars,
    `<g class="names"><rect width="${left - 4}" height="${height}"/>`,
    ...names.map((name, lane) => `<text x="8" y="${TOP + lane * LANE + 17}">${escaped(name)}</text>`),
    "</g>",
    "</svg>",
  ].join("\n")
}

/**
 * Renders a history and its verdict as a self-contained HTML page, with the {@link timeLine} and the explanation.
 *
 * @param title - the title of the page.
 * @param reason - the explanation; by default, that of {@link explain}.
 * @param annotations - faults and other events, such as those of an experiment's run.
 *
 * @example
 * ```ts
 * import { judge, operationsOf, timeLinePage } from "touchstone/oracle"
 * import { register } from "touchstone"
 *
 * const operations = operationsOf([
 *   { process: "a", _tag: "Invoked", operation: { _tag: "Read" } },
 *   { process: "a", _tag: "Ok", result: { _tag: "ReadOk", value: 7 } },
 * ])
 * timeLinePage("My store", operations, judge(register(0), operations)).includes("<title>My store</title>") // => true
 * ```
 *
 * @category Explanations
 */
export const timeLinePage = <Operation, Result>(
  title: string,
  operations: ReadonlyArray<RecordedOperation<Operation, Result>>,
  verdict: HistoryVerdict<Operation, Result>,
  reason: string = explain(verdict),
  annotations: ReadonlyArray<Annotation> = [],
): string => {
  const isWrong = verdict.verdict === "inconsistent"
  const picture = timeLine(operations, verdict, annotations)
  const left = operations.length - drawnOperations(operations, verdict).length
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escaped(title)}</title>
<style>${THEME}
  :root { color-scheme: light dark }
  body { margin: 24px; font: 16px/1.5 system-ui, sans-serif; color: var(--ink); background: var(--ground) }
  h1 { font-size: 22px; margin: 0 0 4px; overflow-wrap: anywhere }
  .verdict { font-weight: 600 }
  .consistent { color: var(--good) }
  .inconsistent { color: var(--bad) }
  .picture { overflow-x: auto; border: 1px solid var(--line); border-radius: 6px; margin: 16px 0 }
  pre { font: 13px/1.6 ui-monospace, "DejaVu Sans Mono", Menlo, Consolas, monospace; white-space: pre-wrap; overflow-wrap: anywhere }
  .legend { color: var(--quiet); font-size: 14px }
  svg { display: block }
  @media print { .picture { overflow: visible; border: 0 } svg { max-width: 100%; height: auto } }
</style>
<main>
<h1>${escaped(title)}</h1>
<p class="verdict ${verdict.verdict}">${verdict.verdict}</p>
<div class="picture" role="region" aria-label="The history" tabindex="0">
${picture}
</div>
<p class="legend">One lane per process; time runs left to right.${
  isWrong ? " Red: these results conflict. ✕: one of these should come next, but none can." : ""
} Small numbers: the order that was found. Dashed and grey: unknown outcome. Struck out: failed.${
  left === 0 ? "" : ` ${left.toLocaleString("en-US")} other operations are not shown.`
}</p>
<pre>${escaped(reason)}</pre>
</main>
<script>
  const picture = document.querySelector(".picture"), names = picture.querySelector(".names")
  picture.addEventListener("scroll", () => names.setAttribute("transform", \`translate(\${picture.scrollLeft})\`))
  const wrong = [...picture.querySelectorAll(".core")].at(-1)
  if (wrong) picture.scrollLeft = wrong.getBBox().x + wrong.getBBox().width + 40 - picture.clientWidth
</script>
</html>
`
}
