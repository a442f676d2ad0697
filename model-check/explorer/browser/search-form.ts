/**
 * The form that searches for the nearest state in which an expression is true.
 *
 * @module
 */
import type { Scene } from "../explorer.ts"
import { part } from "./dom.ts"

/** Matches a state line with a simple value: a variable, or the first field of a process's local state. */
const SIMPLE = /^(?:state\.(?=\w+ = ))?([\w.]+) = (?:\{(\w+): )?(\w+)(?:$|[,}])/

/** An example expression that is true in the current state, to demonstrate the syntax. */
const example = (state: ReadonlyArray<string>): string => {
  for (const line of state) {
    const [, variable, field, value] = SIMPLE.exec(line) ?? []
    const name = field === undefined ? variable : `${variable}.${field}`
    if (value !== undefined) return `${name} === ${/^(\d+|true|false|null)$/.test(value) ? value : `"${value}"`}`
  }
  return ""
}

/** Shows an example in the empty field. */
export const showExample = ({ state }: Scene): void => {
  part("condition").placeholder = example(state)
}

/** Calls `find` with each submitted expression. An empty field submits the example. */
export const onSearch = (find: (expression: string) => void): void =>
  part("find").addEventListener("submit", (event: any) => {
    event.preventDefault()
    const expression = part("condition").value || part("condition").placeholder
    if (expression !== "") find(expression)
  })
