/**
 * The form that searches for the nearest state in which an expression is true.
 *
 * @module
 */
import type { Scene } from "../explorer.ts"
import { part } from "./dom.ts"

/** Shows an example in the empty field. */
export const showExample = ({ example }: Scene): void => {
  part("condition").placeholder = example
}

/** Calls `find` with each submitted expression. An empty field submits the example. */
export const onSearch = (find: (expression: string) => void): void =>
  part("find").addEventListener("submit", (event: any) => {
    event.preventDefault()
    const expression = part("condition").value || part("condition").placeholder
    if (expression !== "") find(expression)
  })
