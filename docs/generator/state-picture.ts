/**
 * Draws the state that a page's argument is about, over one run: a row for the initial state, and one for each step
 * that changes it.
 *
 * @module
 */
import { stateDiagramText } from "../../model-check/report/diagram/mermaid-text.ts"
import type { SpaceTime } from "../../model-check/report/diagram/space-time.ts"
import { escaped } from "../../model-check/report/text/markup.ts"
import { columns } from "../../model-check/report/text/table.ts"
import { wrappedLines } from "../../model-check/report/text/wrap.ts"
import type { StatePicture } from "../../model-check/suite-definition/protocol-page.ts"
import type { Trace } from "../../src/index.ts"
import { fenced } from "./markdown.ts"

/** The state of one column after a step. */
interface Cell {
  readonly boxes: ReadonlyArray<string>
  readonly words: string
}

/** A {@link StatePicture} of a run. */
export interface Picture {
  readonly caption: string
  readonly isStateMachine: boolean
  readonly head: ReadonlyArray<string>
  readonly rows: ReadonlyArray<{ readonly step: number; readonly says: string; readonly cells: ReadonlyArray<Cell> }>
}

const cellText = ({ boxes, words }: Cell): string => `${boxes.map((box) => `[${box}]`).join("")} ${words}`.trim()

/** The picture of a trace with this diagram, unless no step changes it. A process's column shows its crash or pause. */
export const pictureOf = (
  { caption, cells, isStateMachine = false }: StatePicture,
  { steps }: Trace,
  diagram: SpaceTime,
): Picture | undefined => {
  const all = steps.map(({ state }, step) => {
    const { looks, says } = diagram.rows[step]
    const status = state["status"] as { readonly [process: string]: unknown } | undefined
    const cellOf = ([column, value]: readonly [string, string | ReadonlyArray<string>]): Cell => {
      const [boxes, words] = typeof value === "string" ? [[], value] : [value, ""]
      if (looks[diagram.lanes.indexOf(column)] === "down") return { boxes, words: "down" }
      return { boxes, words: status?.[column] === "paused" ? `${words} (paused)`.trim() : words }
    }
    return { step, says, cells: Object.entries(cells(state)).map(cellOf) }
  })
  const texts = all.map(({ cells }) => cells.map(cellText).join("\n"))
  const rows = all.filter(({ step }) => texts[step] !== texts[step - 1])
  return rows.length === 1 ? undefined : { caption, isStateMachine, head: Object.keys(cells(steps[0].state)), rows }
}

/** In characters: the width at which a git host starts to scroll a block, and the least that a sentence gets. */
const [WIDTH, MIN_SENTENCE_WIDTH] = [104, 36]

/** The states that a run visits, and an arrow for each of its transitions, with the steps and their sentence. */
const stateDiagram = ({ head, rows }: Picture): string => {
  const states = rows.map(({ cells }) => `s${cells.findIndex((cell) => cellText(cell) !== "")}`)
  const moves = rows.slice(1).map((row, at) => ({ ...row, arrow: `${states[at]} --> ${states[at + 1]}` }))
  const arrows = Array.from(Map.groupBy(moves, ({ arrow, says }) => arrow + says).values(), (same) => {
    const [{ arrow, says }] = same
    return `${arrow}: ${stateDiagramText([same.map(({ step }) => `step ${step}`).join(", "), says])}`
  })
  const names = head.flatMap((name, at) => states.includes(`s${at}`) ? `s${at}: ${stateDiagramText([name])}` : [])
  const lines = ["direction LR", ...names, `[*] --> ${states[0]}`, ...arrows]
  return fenced("mermaid", ["stateDiagram-v2", ...lines.map((line) => `  ${line}`)].join("\n"))
}

/** A picture as a block of Markdown, or "" if there is none. */
export const markdownPicture = (picture: Picture | undefined): string => {
  if (picture === undefined) return ""
  if (picture.isStateMachine) return stateDiagram(picture)
  const { caption, head, rows } = picture
  const [title, ...states] = columns(
    ["step", ...head],
    rows.map(({ cells, step }) => [`${step}`, ...cells.map(cellText)]),
  )
    .split("\n")
  const indent = Math.max(title.length, ...states.map(({ length }) => length)) + 3
  const lines = rows.flatMap(({ says }, row) =>
    wrappedLines(says, Math.max(MIN_SENTENCE_WIDTH, WIDTH - indent), 0)
      .map((words, line) => (line === 0 ? states[row] : "").padEnd(indent) + words)
  )
  return fenced("text", [caption, "", title, ...lines].join("\n"))
}

const cellMarkup = (cell: Cell, before: Cell = cell): string =>
  `<td${["", cellText(before)].includes(cellText(cell)) ? "" : ` class="changed"`}>${
    [...cell.boxes.map((box) => `<span>${escaped(box)}</span>`), escaped(cell.words)].join(" ").trim()
  }</td>`

/** A picture as HTML, or "" if there is none. The cells that a step fills or changes are highlighted. */
export const pictureMarkup = (picture: Picture | undefined): string => {
  if (picture === undefined) return ""
  const { caption, head, rows } = picture
  const body = rows.map(({ cells, says }, row) =>
    `<tr>${cells.map((cell, at) => cellMarkup(cell, rows[row - 1]?.cells[at])).join("")}<th scope="row">${
      escaped(says)
    }</th></tr>`
  )
  return `<div class="wide picture" role="group" aria-label="State" tabindex="0"><table style="--columns:${head.length}">
<caption>${escaped(caption)}</caption>
<thead><tr>${[...head, "step"].map((title) => `<th scope="col">${escaped(title)}</th>`).join("")}</tr></thead>
<tbody>${body.join("\n")}</tbody></table></div>`
}
