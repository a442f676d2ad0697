/**
 * The graph of the states within two steps of the current one.
 *
 * @module
 */
import type { ExplorerPath } from "../../report/trace/explorer-path.ts"
import type { Scene } from "../explorer.ts"
import type { Neighbourhood } from "../neighbourhood.ts"
import { type Element, element, part, svgElement } from "./dom.ts"

/**
 * The layout of the neighbourhood graph: row height, width, column positions, and label size in pixels and characters.
 */
const [HEIGHT, WIDTH, COLUMNS, LABEL_WIDTH, LABEL_LENGTH] = [22, 460, [14, 90, 446], 225, 38] as const

/** Draws the neighbourhood of the current state, with one column per step of distance. */
const picture = (
  { links, more, states }: Neighbourhood,
  says: (name: string) => string,
  go: (path: ExplorerPath) => void,
): Element => {
  const columns = COLUMNS.map((_, steps) => states.flatMap(({ way }, place) => way.length === steps ? [place] : []))
  const rowCount = Math.max(...columns.map(({ length }) => length))
  const at = new Map(
    columns.flatMap((places, column) =>
      places.map((place, row) =>
        [place, [COLUMNS[column], HEIGHT * (0.5 + (row + 0.5) * rowCount / places.length)]] as const
      )
    ),
  )
  const place = (state: number): readonly [x: number, y: number] => at.get(state) ?? [0, 0]
  const line = ({ from, isFault, to }: Neighbourhood["links"][number]): Element => {
    const [[x, y], [toX, toY]] = [place(from), place(to)]
    // Leave room for the step's label between its state and the successors.
    const start = x === COLUMNS[1] && toX > x ? x + LABEL_WIDTH : x
    const middle = x === toX ? x - 40 : (start + toX) / 2
    return svgElement("path", {
      class: isFault ? "fault" : "",
      d: `M${start} ${y}C${middle} ${y} ${middle} ${toY} ${toX} ${toY}`,
    })
  }
  const state = ({ isEnd, isWrong, way }: Neighbourhood["states"][number], index: number): Element => {
    const [x, y] = place(index)
    const words = way.map(says)
    const classes = [...(index === 0 ? ["here"] : []), ...(isWrong ? ["wrong"] : []), ...(isEnd ? ["last"] : [])]
    const title = [
      ...words,
      ...(isWrong ? ["violates a property"] : []),
      ...(isEnd ? ["terminal state"] : []),
    ]
    return svgElement(
      "g",
      { click: () => go(way) },
      svgElement("title", {}, title.join("\n")),
      svgElement("circle", { class: classes.join(" "), cx: x, cy: y, r: 6 }),
      ...(way.length === 1
        ? [svgElement("text", { x: x + 11, y: y + 4 }, (words[0] ?? "").slice(0, LABEL_LENGTH))]
        : []),
    )
  }
  return svgElement(
    "svg",
    {
      viewBox: `0 0 ${WIDTH} ${HEIGHT * (rowCount + 1)}`,
      role: "img",
      "aria-label": `${states.length + more - 1} states are reachable in two steps`,
    },
    ...links.map(line),
    ...states.map(state),
  )
}

/** Shows the graph. A click on a state calls `take` with the steps that lead there. */
export const showNeighbourhood = ({ near, next }: Scene, take: (steps: ExplorerPath) => void): void => {
  const says = new Map(next.map(({ name, says, sentence }) => [name, sentence ?? says]))
  part("neighbourhood").replaceChildren(
    ...(near.states.length < 2 ? [] : [
      element("h2", {}, "States within two steps"),
      picture(near, (name) => says.get(name) ?? name, take),
    ]),
    ...(near.more === 0 ? [] : [element("p", { class: "quiet" }, `and ${near.more} more states`)]),
  )
}
