/**
 * The panel that draws the path so far as a sequence diagram.
 *
 * @module
 */
import type { Scene } from "../explorer.ts"
import { element, part } from "./dom.ts"

/** Shows the trace. A click on a step calls `rewind` with the length of the path up to that step. */
export const showTrace = ({ reached, steps, trace }: Scene, rewind: (length: number) => void): void => {
  // This is the only markup that is inserted, and the explorer has escaped it.
  part("way").innerHTML = trace
  // A path has an extra leading entry if it does not start in the first initial state.
  const first = reached.length - steps
  for (const [at, item] of [...part("way").querySelectorAll("li")].entries()) {
    const words = item.querySelector(".says")
    const button = element("button", { type: "button", click: () => rewind(first + at) })
    words.replaceWith(button)
    button.append(words)
    item.classList.toggle("now", at === steps)
  }
  part("way").scrollTop = part("way").scrollHeight
}
