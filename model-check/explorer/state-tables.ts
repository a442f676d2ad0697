/**
 * A state as tables: one per process, and one for the remaining variables.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import type { PlainState } from "../../src/model/trace.ts"
import { showValue } from "../report/text/value.ts"
import { isHistory } from "../report/trace/history-text.ts"
import { at, shownSlots, stateEntries, variableLabel } from "../report/trace/trace.ts"

/** A value as text, and whether the last step changed it. */
export interface Cell {
  readonly text: string
  readonly isChanged: boolean
}

/** A variable, or a field of a process's local state. */
export interface Field extends Cell {
  readonly name: string
  /** The entries of a log or another list of records, or the members of a set of them. */
  readonly items?: ReadonlyArray<Cell>
}

/** The fields of one process, or the variables that belong to no process. */
export interface StateTable {
  readonly title: string
  readonly fields: ReadonlyArray<Field>
}

type Entry = Pick<Field, "name" | "text"> & {
  readonly process: string | undefined
  readonly items: ReadonlyArray<string> | undefined
  /** Whether the items are compared by position. */
  readonly isOrdered: boolean
}

const isRecord = (value: unknown): value is { readonly [field: string]: unknown } =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype

/** A record is split into a row per field once its text is longer than this. */
const MAX_RECORD_LENGTH = 40

const itemsOf = (name: string, value: unknown): ReadonlyArray<string> | undefined =>
  Array.isArray(value) && value.length > 0 && (/(^|\.)log$/.test(name) || value.some(isRecord))
    ? value.map((item) => showValue(item).replace(/^\{(.*)\}$/, "$1"))
    : undefined

const fieldEntries = (process: string, name: string, value: unknown): ReadonlyArray<Entry> => {
  const text = showValue(value)
  if (!isRecord(value) || (name !== "" && text.length <= MAX_RECORD_LENGTH)) {
    return [{ process, name: name || "state", text, items: itemsOf(name, value), isOrdered: true }]
  }
  const prefix = name === "" ? "" : `${name}.`
  // The row of a tag has the name of its record.
  return Object.entries(value).flatMap(([key, field]) =>
    fieldEntries(process, key === "_tag" ? name : prefix + key, field)
  )
}

const entriesOf = (model: AnyModel, state: PlainState): ReadonlyArray<Entry> => {
  const slots = new Map(shownSlots(model, state).map((slot) => [variableLabel(model, slot.name), slot]))
  return stateEntries(model, state).flatMap(([name, text]): ReadonlyArray<Entry> => {
    const { kind, path = [] } = slots.get(name) ?? {}
    const [variable, key] = path
    const value = at(state, path)
    const process = path.length === 2 ? model.processes?.find((process) => process === key) : undefined
    if (process !== undefined && variable === "state") return fieldEntries(process, "", value)
    const items = isHistory(value) ? undefined : itemsOf(name, value)
    return [{
      process,
      name: process === undefined ? name : String(variable),
      text,
      items,
      isOrdered: kind === "value",
    }]
  })
}

/** The tables of a state. Fields that differ from the state `before` are marked. */
export const stateTables = (model: AnyModel, state: PlainState, before?: PlainState): ReadonlyArray<StateTable> => {
  const keyOf = ({ name, process }: Entry): string => JSON.stringify([process, name])
  const earlier = new Map(entriesOf(model, before ?? state).map((entry) => [keyOf(entry), entry]))
  const fieldOf = (entry: Entry): Field => {
    const { isOrdered, items, name, text } = entry
    const { items: oldItems = [], text: oldText } = earlier.get(keyOf(entry)) ?? {}
    const isNew = (item: string, index: number): boolean =>
      isOrdered ? oldItems[index] !== item : !oldItems.includes(item)
    return {
      name,
      text,
      isChanged: text !== oldText,
      ...items !== undefined && { items: items.map((item, index) => ({ text: item, isChanged: isNew(item, index) })) },
    }
  }
  const byProcess = Map.groupBy(entriesOf(model, state), ({ process }) => process)
  const rest = model.processes === undefined ? "Variables" : "Network and environment"
  return [...model.processes ?? [], undefined].flatMap((process) => {
    const entries = byProcess.get(process)
    return entries === undefined ? [] : [{ title: process ?? rest, fields: entries.map(fieldOf) }]
  })
}
