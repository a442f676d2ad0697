/**
 * The fields of a state that a specification page names, as one table with a row per process.
 *
 * @module
 */
import type { PlainState } from "../../src/model/trace.ts"
import type { Narration } from "../report/diagram/space-time.ts"
import type { Field, StateTable } from "./state-tables.ts"

/** A page's `log` and `queue` list their entries with commas, or say that there are none. */
const entriesOf = (name: string, text: string): ReadonlyArray<string> =>
  ["log", "queue"].includes(name) && !["", "–", "empty", "none"].includes(text) ? text.split(", ") : []

/** The page's fields for each lane. Those that differ from the state `before` are marked. Empty if it names none. */
export const stateSummary = (
  fields: Narration["state"],
  lanes: ReadonlyArray<string>,
  state: PlainState,
  before: PlainState = state,
): ReadonlyArray<StateTable> =>
  fields === undefined ? [] : (lanes.length === 0 ? [""] : lanes).map((title) => ({
    title,
    fields: Object.entries(fields).map(([name, valueIn]): Field => {
      const [text, oldText] = [valueIn(state, title), valueIn(before, title)]
      const oldEntries = entriesOf(name, oldText)
      const items = entriesOf(name, text).map((entry, at) => ({ text: entry, isChanged: entry !== oldEntries[at] }))
      return { name, text, isChanged: text !== oldText, ...items.length > 0 && { items } }
    }),
  }))
