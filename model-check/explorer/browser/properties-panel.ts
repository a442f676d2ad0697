/**
 * The panel with the status of each property in the current state.
 *
 * @module
 */
import type { PropertyStatus, Scene } from "../explorer.ts"
import { type Element, element, part } from "./dom.ts"

/** Shows the properties. A button calls `find` with the name of one whose violation or example is not yet reached. */
export const showProperties = ({ claims }: Scene, find: (property: string) => void): void => {
  const row = ({ kind, mark, meaning, name, verdict }: PropertyStatus): Element => {
    const isGoal = kind === "reachable"
    const word = verdict === "open" ? isGoal ? "not here" : "undecided" : verdict
    const look = { true: "good", false: "bad", open: "quiet" }[verdict]
    const label = mark === undefined ? name : `${name} (${mark})`
    const sought = isGoal ? "find example" : "find violation"
    return element(
      "li",
      {},
      element("span", { class: look }, word),
      element("span", {}, label, ...(meaning === undefined ? [] : [element("small", {}, meaning)])),
      ...(verdict === "false" || (isGoal && verdict === "true") ? [] : [
        element("button", { click: () => find(name), "aria-label": `${name}: ${sought}` }, sought),
      ]),
    )
  }
  part("properties").replaceChildren(...claims.map(row))
}
