/**
 * The panel that shows the current state, with the changes of the last step marked.
 *
 * @module
 */
import type { Scene } from "../explorer.ts"
import type { Cell, Field, StateTable } from "../state-tables.ts"
import { type Element, element, part } from "./dom.ts"

const changed = ({ isChanged }: Pick<Cell, "isChanged">): object => isChanged ? { class: "changed" } : {}

/** A name that may wrap after its dots. */
const breakable = (name: string): ReadonlyArray<Element | string> =>
  name.split(/(?<=\.)/).flatMap((piece) => [piece, element("wbr")])

/** The entries of a log, as a row of cells. */
const entries = (items: ReadonlyArray<Cell>): Element =>
  element("ol", { class: "entries" }, ...items.map((item) => element("li", changed(item), item.text)))

/** A field is one row. A list has a row for its name, and its entries below at full width. */
const fieldRows = ({ items, name, text, ...cell }: Field): ReadonlyArray<Element> => {
  const head = element("th", { scope: "row", colspan: items === undefined ? 1 : 2 }, ...breakable(name))
  if (items === undefined) return [element("tr", changed(cell), head, element("td", {}, text))]
  return [element("tr", changed(cell), head), element("tr", {}, element("td", { colspan: 2 }, entries(items)))]
}

const stateTable = ({ fields, title }: StateTable): Element =>
  element("table", {}, element("caption", {}, title), ...fields.flatMap(fieldRows))

/** A row per process, and a column per field. */
const summaryTable = (summary: ReadonlyArray<StateTable>): Element => {
  const cell = (field: Field): Element =>
    field.items === undefined ? element("td", changed(field), field.text) : element("td", {}, entries(field.items))
  const head = (text: string, scope: string): Element => text === "" ? element("td") : element("th", { scope }, text)
  return element(
    "table",
    {},
    element("tr", {}, element("td"), ...(summary[0]?.fields ?? []).map(({ name }) => head(name, "col"))),
    ...summary.map(({ fields, title }) => element("tr", {}, head(title, "row"), ...fields.map(cell))),
  )
}

/** Shows the state. All variables are unfolded if the protocol's page names no fields to summarise. */
export const showState = ({ summary, tables }: Scene): void => {
  part("summary").replaceChildren(...summary.length === 0 ? [] : [summaryTable(summary)])
  part("variables").open ||= summary.length === 0
  part("state").replaceChildren(...tables.map(stateTable))
}
