/**
 * Renders space-time diagrams as HTML and SVG. Each row has the text of a step beside its own slice of the lanes and
 * arrows, so rows can grow with their text on any screen, and screen readers get the same list of steps.
 *
 * @module
 */
import { maximum } from "../../../src/model/values/extremes.ts"
import { escaped } from "../text/markup.ts"
import type { CellValue, Message, SpaceTime } from "./space-time.ts"
import { THEME, withColours } from "./theme.ts"

/** A position: horizontally in per cent, vertically in rows. */
type Point = readonly [x: number, row: number]

const short = (number: number): string => String(Number(number.toFixed(2)))

const middle = (row: number): number => row + 0.5

/** The middle of a lane, in per cent. */
const across = ({ lanes }: SpaceTime, lane: number): number => (lane + 0.5) / lanes.length * 100

const between = ([x, row]: Point, [toX, toRow]: Point, part: number): Point => [
  x + (toX - x) * part,
  row + (toRow - row) * part,
]

/**
 * The polyline of a message. An undelivered message ends between lanes, and a self-addressed one bends beside its lane.
 */
const polylineOf = (diagram: SpaceTime, { endsAt, from, how, sentAt, to }: Message): ReadonlyArray<Point> => {
  const start: Point = [across(diagram, from), middle(sentAt)]
  const end = middle(endsAt ?? Math.min(sentAt + 0.9, diagram.rows.length - 0.55))
  if (from === to) {
    const aside = start[0] + 30 / diagram.lanes.length
    return [start, [aside, (start[1] + end) / 2], ...how === "arrives" ? [[start[0], end] as const] : []]
  }
  if (how === "arrives") return [start, [across(diagram, to), end]]
  const part = (endsAt === undefined ? 0.6 : 0.5) / Math.sqrt(Math.abs(from - to))
  return [start, [start[0] + (across(diagram, to) - start[0]) * part, end]]
}

/** Clips a line to a row. */
const within = (row: number, from: Point, to: Point): readonly [Point, Point] | undefined => {
  const [first, last] = [Math.max(row, from[1]), Math.min(row + 1, to[1])]
  if (first >= last) return undefined
  const at = (down: number): Point => between(from, to, (down - from[1]) / (to[1] - from[1]))
  return [at(first), at(last)]
}

const line = (kind: string, row: number, [x1, y1]: Point, [x2, y2]: Point): string => {
  // Most lines start at the top of their row, which is the default.
  const top = y1 === row ? "" : ` y1="${short((y1 - row) * 100)}%"`
  return `<line class="${kind}" x1="${short(x1)}%"${top} x2="${short(x2)}%" y2="${short((y2 - row) * 100)}%"/>`
}

const messageIn = (diagram: SpaceTime, row: number) => (message: Message): string => {
  const points = polylineOf(diagram, message)
  return points.slice(1).map((to, index) => {
    const part = within(row, points[index], to)
    if (part === undefined) return ""
    const ends = index === points.length - 2 && to[1] <= row + 1 ? " ends" : ""
    return line(`message ${message.how}${ends}`, row, ...part)
  }).join("")
}

/** The name of a message, and where its centre is. */
interface Label {
  readonly text: string
  readonly at: Point
}

/** In pixels: the narrowest rail on which labels are shown, the lowest row, and the width and height of a character. */
const [LABELLED_RAIL, LOWEST_ROW, LABEL_CHARACTER, LABEL_HEIGHT] = [210, 44, 7, 14]

/** In pixels: the margin beside a label, for its halo and for wide letters. */
const LABEL_MARGIN = 5

/** The candidate positions of a label along its arrow, best first. */
const LABEL_PLACES = [0.5, 0.7, 0.3, 0.85, 1]

/**
 * Places the labels greedily so that none overlaps another at the narrowest width. Delivered messages go first, and a
 * broadcast is labelled once per side. A label avoids the dots of events if it can; one that fits nowhere is left
 * out.
 */
const labelsOf = (diagram: SpaceTime): ReadonlyArray<Label> => {
  const rail = Math.min(LABELLED_RAIL, diagram.lanes.length * 112)
  const halfWidth = (text: string): number => ([...text].length * LABEL_CHARACTER / 2 + LABEL_MARGIN) / rail * 100
  const overlaps = (one: Label, other: Label): boolean =>
    Math.abs(one.at[0] - other.at[0]) < halfWidth(one.text) + halfWidth(other.text) &&
    Math.abs(one.at[1] - other.at[1]) * LOWEST_ROW < LABEL_HEIGHT
  const coversEvent = (label: Label): boolean => {
    const row = Math.floor(label.at[1])
    return (diagram.rows[row]?.lanes ?? []).some((lane) =>
      overlaps(label, { text: "", at: [across(diagram, lane), middle(row)] })
    )
  }
  const labels: Array<Label> = []
  const labelled = new Set<string>()
  const rank = ({ how }: Message): number => ["arrives", "lost", "underway"].indexOf(how)
  for (const message of diagram.messages.toSorted((one, other) => rank(one) - rank(other))) {
    const { from, label, sentAt, to } = message
    const side = JSON.stringify([from, sentAt, label, Math.sign(to - from)])
    if (labelled.has(side)) continue
    const [start, end] = polylineOf(diagram, message) as [Point, Point]
    const text = truncate(label, 24)
    const near = labels.filter(({ at }) => at[1] > start[1] - 1 && at[1] < end[1] + 1)
    // The middle of an arrow that spans an even number of lanes lies on another lane.
    const places = from !== to && (to - from) % 2 === 0 ? [0.3, ...LABEL_PLACES] : LABEL_PLACES
    const candidates = places.map((part): Label => ({ text, at: between(start, end, part) }))
      .filter((candidate) => !near.some((other) => overlaps(candidate, other)))
    const free = candidates.find((candidate) => !coversEvent(candidate)) ?? candidates[0]
    if (free === undefined) continue
    labelled.add(side)
    labels.push(free)
  }
  return labels
}

const labelsIn = (labels: ReadonlyArray<Label>, row: number): string =>
  labels.filter(({ at }) => Math.floor(at[1]) === row).map(({ at: [x, y], text }) =>
    `<text class="what" x="${short(x)}%" y="${short((y - row) * 100)}%" dy="-.1em">${escaped(text)}</text>`
  ).join("")

/** Truncates text to a maximum number of characters. */
const truncate = (text: string, maxLength: number): string => {
  const characters = [...text]
  return characters.length <= maxLength ? text : `${characters.slice(0, maxLength - 1).join("")}…`
}

/** The SVG elements of a row. */
const marksIn = (diagram: SpaceTime, labels: ReadonlyArray<Label>, row: number): string => {
  const { lanes, messages, rows } = diagram
  const { isFault, lanes: concerned, looks } = rows[row]
  const passing = messages.filter((message) => {
    const [start, end] = [middle(message.sentAt), polylineOf(diagram, message).at(-1)?.[1] ?? 0]
    return start < row + 1 && end > row
  })
  return [
    ...lanes.flatMap((_, lane) => {
      const [x, before, look] = [across(diagram, lane), rows[row - 1]?.looks[lane], looks[lane] as string]
      if (before === look) return [line(look, row, [x, row], [x, row + 1])]
      return [
        ...before === undefined ? [] : [line(before, row, [x, row], [x, middle(row)])],
        line(look, row, [x, middle(row)], [x, row + 1]),
      ]
    }),
    ...passing.map(messageIn(diagram, row)),
    ...concerned.map((lane) =>
      `<circle${isFault ? " class=\"fault\"" : ""} cx="${short(across(diagram, lane))}%" cy="50%" r="5"/>`
    ),
    labelsIn(labels, row),
  ].join("")
}

/** In em: the width of all lanes on a phone, the least width of one, and the space around a name. */
const [NARROW_RAIL, NARROW_LANE, NAME_MARGIN] = [12, 2.5, 0.2]

const MAX_NAME_LENGTH = 30

/** The width of a name in em, estimated for the widest of the common system fonts. */
const widthOf = (name: string): number =>
  [...name].reduce(
    (width, letter) => width + (/[fijlrt. -]/.test(letter) ? 0.45 : /[mwMW]/.test(letter) ? 1.05 : 0.7),
    0,
  )

/**
 * The lane names, each on the first line on which it overlaps no other.
 *
 * @param rail - the least width of all lanes together, in em.
 */
const namesOf = (diagram: SpaceTime, rail: number): { readonly height: number; readonly marks: string } => {
  /** For each line, the right edge of its last name. */
  const edges: Array<number> = []
  const marks = diagram.lanes.map((name, lane) => {
    const shown = truncate(name, MAX_NAME_LENGTH)
    const [centre, half] = [across(diagram, lane) / 100 * rail, widthOf(shown) / 2 + NAME_MARGIN]
    // A name that would overflow the picture on the left moves to the right.
    const shift = Math.max(0, half - centre)
    const level = [...edges, 0].findIndex((edge) => edge <= Math.max(0, centre - half))
    edges[level] = centre + shift + half
    const place = `x="${short(across(diagram, lane))}%"${shift === 0 ? "" : ` dx="${short(shift)}em"`}`
    return `<text ${place} y="${short(level * 1.2 + 1.2)}em">${escaped(shown)}<title>${escaped(name)}</title></text>`
  })
  return { height: Math.max(1, edges.length) * 1.2 + 0.6, marks: marks.join("") }
}

/** The arrowhead markers, which a page with diagrams includes once. */
export const ARROWS =
  `<svg class="arrows" width="0" height="0" aria-hidden="true"><defs><marker id="arrives" viewBox="0 0 8 8" refX="12" refY="4" markerWidth="8" markerHeight="8" markerUnits="userSpaceOnUse" orient="auto"><path d="M0 0L8 4L0 8z"/></marker><marker id="lost" viewBox="0 0 10 10" refX="5" refY="5" markerWidth="10" markerHeight="10" markerUnits="userSpaceOnUse"><path d="M1 1L9 9M1 9L9 1"/></marker></defs></svg>`

/** Gold is the current step; teal is done; red is undone, lost, or a fault. Each has a pattern too. */
const MARKS = `
.trace svg text { fill: var(--ink); font-size: .75rem; font-weight: 600; text-anchor: middle }
.trace svg .what { font-weight: 400; paint-order: stroke; stroke: var(--stone); stroke-width: 4px; stroke-linejoin: round }
.trace svg line { stroke: var(--lane); stroke-width: 2 }
.trace svg .down { stroke-dasharray: 1 6 }
.trace svg .waits { stroke: var(--ink); stroke-width: 8; stroke-dasharray: 2 3 }
.trace svg .done { stroke: var(--good); stroke-width: 7 }
.trace svg .undone { stroke: var(--bad); stroke-width: 7; stroke-dasharray: 12 3 }
.trace svg .message { stroke: var(--ink); stroke-width: 1.5 }
.trace svg .underway { stroke-dasharray: 4 3 }
.trace svg .lost { stroke: var(--bad); stroke-dasharray: 4 3 }
.trace svg .arrives.ends { marker-end: url(#arrives) } .trace svg .lost.ends { marker-end: url(#lost) }
.trace svg circle { fill: var(--ink); stroke: var(--stone); stroke-width: 2 } .trace svg .fault { fill: var(--bad) }
#arrives path { fill: var(--ink) } #lost path { stroke: var(--bad); stroke-width: 2 }`

/** The CSS for diagrams. */
export const TRACE_STYLE = `${THEME}
:root { color-scheme: light dark }
.arrows { position: absolute }${MARKS}
.trace { container-type: inline-size; isolation: isolate; background: var(--stone); border-radius: 6px; padding: .25rem 0 .5rem; overflow: hidden; --rail: max(min(8.5rem, 38cqi), calc(var(--lanes) * 1.9rem), min(44cqi, calc(var(--lanes) * 7rem))) }
.trace[style="--lanes:0"] { --rail: .5rem }
.trace svg { display: block; width: var(--rail); overflow: visible; pointer-events: none }
.trace ol { list-style: none; margin: 0; padding: 0; counter-reset: step }
.trace li + li { counter-increment: step }
.trace li + li .says::before { content: counter(step); margin-right: .5em; font-size: .85rem; color: var(--quiet) }
.unnumbered .trace li .says::before { content: none }
.trace li { position: relative; min-height: 2.75rem; box-sizing: border-box; padding: .2rem .75rem .2rem calc(var(--rail) + .25rem); display: flex; flex-direction: column; justify-content: center; font-size: .95rem; line-height: 1.25; overflow-wrap: anywhere }
.trace li > svg { position: absolute; left: 0; top: 0; height: 100% }
.trace li small { font-size: .85rem; color: var(--quiet); white-space: pre-wrap }
.trace li button { all: unset; cursor: pointer; min-height: 2.35rem; display: flex; align-items: center }
.trace li button:focus-visible { outline: 3px solid var(--link); outline-offset: -1px }
.trace .now::before { content: ""; position: absolute; inset: 0; z-index: -1; background: var(--now) }
.trace .later > svg { opacity: .2 }
.trace .again { box-shadow: inset -4px 0 var(--lane) }
.trace .violates, .violation .trace li:last-child:not(.again) { box-shadow: inset 4px 0 var(--bad) }
.player .trace li { scroll-margin-block: 4.5rem }
@container (max-width: 30rem) { .trace svg .what { display: none } }
.state table { border-collapse: collapse; width: 100%; font-size: .9rem; line-height: 1.35 }
.state th, .state td { text-align: left; vertical-align: top; padding: .25rem .35rem .25rem 0; border-bottom: 1px solid var(--line) }
.state .cells { overflow-x: auto } .state table:not(:has(thead)) td { overflow-wrap: anywhere }
.state th { font-weight: 400 } .state thead th { color: var(--quiet); font-weight: 600; min-width: 2rem }
.state tbody th { min-width: 4.5rem } .state table:not(:has(thead)) tbody th { min-width: 8.5rem } .state td:has(> .changed:not([hidden])) { background: var(--now) }
.state tbody tr:not(:has(td > :not([hidden], :empty))) { display: none }
.trace [hidden], .state [hidden] { display: none }
.end { font-weight: 650; line-height: 1.35; min-height: 2.7em; margin: 0 0 .4rem } .over { color: var(--bad) }
.steps { display: flex; flex-wrap: wrap; align-items: center; gap: .5rem; margin-bottom: .75rem }
.steps button { font: inherit; font-weight: 600; min-height: 2.75rem; padding: 0 1rem; border: 1px solid var(--quiet); border-radius: 6px; background: var(--ground); color: var(--ink); cursor: pointer }
.steps button:last-of-type { background: var(--ink); color: var(--ground); min-width: 8.5rem }
.steps button:disabled { opacity: .5; cursor: default }
.player { display: grid; grid-template-columns: minmax(0, 1fr); gap: 1rem }
@media (min-width: 60rem) { .player { grid-template-columns: minmax(0, 1fr) 23rem; gap: 2rem; align-items: start } .state { position: sticky; top: 1rem } }
@media (max-width: 59.99rem) { .state { display: contents } .steps { position: sticky; bottom: 0; z-index: 1; margin: 0; padding-block: .5rem; background: var(--ground) } }
@media print {
  :root { --ground: #fff; --stone: #fff; --ink: #000; --quiet: #333; --line: #999; --now: #fff }
  .steps { display: none } .trace li { break-inside: avoid } .trace .later > svg { opacity: 1 }
}`

/**
 * The script that steps through diagrams by button, click or arrow key; `play` sets up one player. Pages are readable
 * without it.
 */
export const TRACE_SCRIPT = `
const play = (player) => {
  const items = [...player.querySelectorAll(".trace li")], last = items.length - 1
  const cells = [...player.querySelectorAll(".state [data-from]")]
  const said = player.querySelector(".end"), end = said.textContent
  // A lasso that only stutters has no steps to repeat. One with a single step returns to the state before it.
  const loop = Number(player.dataset.loop ?? last), isCycle = loop < last
  const again = isCycle ? Math.min(loop + 1, last - 1) : 0
  const steps = document.createElement("div")
  steps.className = "steps"
  steps.innerHTML = "<button type=button>Back</button><button type=button></button><span></span>"
  const [back, next] = steps.querySelectorAll("button")
  const buttons = items.map((item, at) => {
    const button = document.createElement("button")
    button.type = "button"
    const words = item.querySelector(".says")
    words.replaceWith(button)
    button.append(words)
    item.addEventListener("click", () => show(at))
    return button
  })
  let now = last
  const show = (to) => {
    now = Math.max(0, Math.min(last, to))
    for (const cell of cells) {
      cell.hidden = now < Number(cell.dataset.from) || now > Number(cell.dataset.to)
      cell.classList.toggle("changed", now > 0 && now === Number(cell.dataset.from))
    }
    items.forEach((item, at) => {
      item.classList.toggle("now", at === now)
      item.classList.toggle("later", at > now)
      buttons[at].tabIndex = at === now ? 0 : -1
      buttons[at].setAttribute("aria-current", at === now ? "step" : "false")
    })
    said.textContent = now === last && end !== "" ? end : buttons[now].textContent
    said.classList.toggle("over", now === last && end !== "")
    back.disabled = now === 0
    next.textContent = now < last ? "Next step" : isCycle ? "Repeat the loop" : "Restart"
    steps.lastChild.textContent = now + " of " + last
  }
  const move = (to) => {
    show(to)
    items[now].scrollIntoView({ block: "nearest" })
  }
  const onward = () => move(now < last ? now + 1 : again)
  back.onclick = () => move(now - 1)
  next.onclick = onward
  player.addEventListener("keydown", (event) => {
    if (event.altKey || event.ctrlKey || event.metaKey) return
    const isStep = event.target.closest(".trace") !== null
    const go = { ArrowRight: () => now < last || isCycle ? onward() : undefined, ArrowLeft: () => move(now - 1),
      ...isStep && { ArrowDown: () => now < last || isCycle ? onward() : undefined, ArrowUp: () => move(now - 1), Home: () => move(0), End: () => move(last) } }[event.key]
    if (go === undefined) return
    event.preventDefault()
    go()
    if (isStep) buttons[now].focus()
  })
  said.before(steps)
  show(last)
}
for (const player of document.querySelectorAll(".player")) play(player)`

/** A diagram as HTML, which needs {@link ARROWS} and {@link TRACE_STYLE} on its page. */
export const traceMarkup = (diagram: SpaceTime): string => {
  const { lanes, loop = Infinity, rows } = diagram
  const drawn = (marks: string, style = ""): string =>
    lanes.length === 0 ? "" : `<svg aria-hidden="true"${style}>${marks}</svg>`
  const names = namesOf(diagram, Math.max(NARROW_RAIL, lanes.length * NARROW_LANE))
  const labels = labelsOf(diagram)
  return [
    `<div class="trace" style="--lanes:${lanes.length}">${
      drawn(names.marks, ` style="height:${short(names.height * 0.75)}rem"`)
    }`,
    "<ol role=\"list\">",
    ...rows.map(({ changes, says }, row) =>
      `<li${row > loop ? " class=\"again\"" : ""}>${drawn(marksIn(diagram, labels, row))}<span class="says">${
        escaped(says)
      }</span>${changes.length === 0 ? "" : `<small>${escaped(changes.join("\n"))}</small>`}</li>`
    ),
    "</ol></div>",
  ].join("\n")
}

/** The successive values of a cell. Only the last is visible until the user steps through the trace. */
const cellOf = (values: ReadonlyArray<CellValue>, last: number): string =>
  `<td>${
    values.map(({ row, value }, index) => {
      const to = (values[index + 1]?.row ?? last + 1) - 1
      return `<span data-from="${row}" data-to="${to}"${to < last ? " hidden" : ""}>${escaped(value)}</span>`
    }).join("")
  }</td>`

/**
 * Renders a diagram with its state table; {@link TRACE_SCRIPT} makes it interactive.
 *
 * @param end - a remark on the last state, if any.
 * @param below - markup to place below the state table.
 */
export const playerMarkup = (diagram: SpaceTime, end = "", below = ""): string => {
  const { loop, rows, state } = diagram
  const cell = (values: ReadonlyArray<CellValue> = []): string => cellOf(values, rows.length - 1)
  // Many or long process names do not fit side by side, so each process then gets a row.
  const isTransposed = state.columns.length > 4 || state.columns.join("").length > 20
  const columns = isTransposed ? state.rows.map(({ name }) => name) : state.columns
  const table = isTransposed
    ? state.columns.map((name, column) => ({ name, cells: state.rows.map(({ cells }) => cell(cells[column])) }))
    : state.rows.map(({ cells, name }) => ({ name, cells: cells.map((values) => cell(values)) }))
  const heads = columns.some((name) => name !== "")
    ? `<thead><tr><td></td>${columns.map((name) => `<th scope="col">${escaped(name)}</th>`).join("")}</tr></thead>`
    : ""
  return [
    `<div class="player"${loop === undefined ? "" : ` data-loop="${loop}"`}>`,
    traceMarkup(diagram),
    `<div class="state">\n<p class="end${end === "" ? "" : " over"}" role="status">${escaped(end)}</p>`,
    `<div class="cells" role="group" aria-label="State" tabindex="0"><table>${heads}<tbody>`,
    ...table.map(({ cells, name }) => `<tr><th scope="row">${escaped(name)}</th>${cells.join("")}</tr>`),
    `</tbody></table></div>${below}\n</div>\n</div>`,
  ].join("\n")
}

/** For a standalone SVG: row height, lane width and character width in pixels, and the maximum sentence length. */
const [ROW, LANE, CHARACTER_WIDTH, MAX_SENTENCE_LENGTH] = [44, 120, 7.6, 100]

/** The additional CSS of a standalone SVG. */
const STANDALONE_STYLE = `
.says { text-anchor: start; font-size: 15px; font-weight: 400 }
.paper { fill: var(--stone) } .again { fill: var(--lane) }`

/** Renders a diagram as a standalone SVG file with light and dark themes. */
export const traceSvg = (diagram: SpaceTime): string => {
  const { lanes, loop = Infinity, rows } = diagram
  const says = rows.map((row) => truncate(row.says, MAX_SENTENCE_LENGTH))
  const rail = lanes.length * LANE
  const width = Math.ceil(rail + 24 + maximum(says.map((words) => words.length)) * CHARACTER_WIDTH)
  const [names, labels] = [namesOf(diagram, rail / 12), labelsOf(diagram)]
  const top = Math.ceil(names.height * 12)
  const height = top + rows.length * ROW + 8
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" class="trace" font-family="system-ui, sans-serif">`,
    `<style>${withColours(`${MARKS.replaceAll(".trace svg ", "")}${STANDALONE_STYLE}`)}</style>`,
    ARROWS,
    `<rect class="paper" width="100%" height="100%"/>`,
    `<svg width="${rail}" height="${top}" overflow="visible">${names.marks}</svg>`,
    ...rows.map((row, at) =>
      [
        `<svg y="${top + at * ROW}" width="${rail}" height="${ROW}" overflow="visible">${
          marksIn(diagram, labels, at)
        }</svg>`,
        `<text class="says" x="${rail + 12}" y="${top + at * ROW + ROW / 2 + 5}">${escaped(says[at])}${
          says[at] === row.says ? "" : `<title>${escaped(row.says)}</title>`
        }</text>`,
        ...at > loop
          ? [`<rect class="again" x="${width - 4}" y="${top + at * ROW}" width="4" height="${ROW}"/>`]
          : [],
      ].join("")
    ),
    "</svg>\n",
  ].join("\n")
}
