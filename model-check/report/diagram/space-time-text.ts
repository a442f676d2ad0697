/**
 * Draws a space-time diagram as text: a lane per process, and a row with a sentence per step. A message is an arrow in
 * the row in which it arrives or is lost.
 *
 * @module
 */
import widthOf from "fast-string-width"
import type { Paint } from "../text/paint.ts"
import { wrappedLines } from "../text/wrap.ts"
import type { Message, SpaceTime } from "./space-time.ts"

/** The lanes are left out if the sentences would get fewer columns than this. */
const MIN_SENTENCE_WIDTH = 32

/** An arrow across wider lanes is hard to follow, however wide the output is. */
const MAX_LANES_WIDTH = 60

const GAP = "  "

/** The column of each lane, below the middle of its name. */
const columnsOf = (lanes: ReadonlyArray<string>): ReadonlyArray<number> =>
  lanes.map((name, lane) => widthOf([...lanes.slice(0, lane), ""].join(GAP)) + Math.floor((widthOf(name) - 1) / 2))

/** The lanes beside a step's first line, and beside its further lines. */
const lanesAt = (
  { lanes, rows }: SpaceTime,
  at: number,
  ending: ReadonlyArray<Message> = [],
): readonly [first: string, further: string] => {
  const { isFault, lanes: affected, looks } = rows[at]
  const columns = columnsOf(lanes)
  const cells = Array.from({ length: widthOf(lanes.join(GAP)) }, () => " ")
  columns.forEach((column, lane) => cells[column] = looks[lane] === "down" ? "┊" : "│")
  const further = cells.join("")
  // A crash or a partition may drop many messages, for which one row has no room.
  const lost = affected.length === 0 && ending.length === 1 ? ending[0] : undefined
  const message = ending.find(({ how }) => how === "arrives") ?? lost
  if (message !== undefined && message.from !== message.to) {
    const [from, to] = [columns[message.from], columns[message.to]]
    for (let column = Math.min(from, to) + 1; column < Math.max(from, to); column++) {
      cells[column] = columns.includes(column) ? "┼" : "─"
    }
    cells[to - Math.sign(to - from)] = message.how === "lost" ? "✗" : from < to ? "▶" : "◀"
  }
  for (const lane of affected) cells[columns[lane]] = isFault ? "✗" : "●"
  return [cells.join(""), further]
}

/** Formats a diagram within a width. If its lanes do not fit, only the sentences and the changes are shown. */
export const spaceTimeLines = (diagram: SpaceTime, width: number, paint: Paint): ReadonlyArray<string> => {
  const digits = String(diagram.rows.length - 1).length
  const margin = " ".repeat(digits) + GAP
  const head = margin + diagram.lanes.join(GAP)
  const hasLanes = diagram.lanes.length > 0 &&
    widthOf(head + GAP) <= Math.min(MAX_LANES_WIDTH, width - MIN_SENTENCE_WIDTH)
  const room = width - widthOf(hasLanes ? head + GAP : margin)
  const ending = Map.groupBy(diagram.messages, ({ endsAt }) => endsAt)
  const rows = diagram.rows.flatMap(({ changes, says }, at) => {
    const [first, further] = hasLanes ? lanesAt(diagram, at, ending.get(at)).map((lanes) => lanes + GAP) : ["", ""]
    const [line, ...rest] = [
      ...wrappedLines(says, room, 0),
      ...changes.flatMap((change) => wrappedLines(GAP + change, room)).map((part) => paint("dim", part)),
    ]
    return [String(at).padStart(digits) + GAP + first + line, ...rest.map((part) => margin + further + part)]
  })
  return hasLanes ? [head, ...rows] : rows
}
