/**
 * The names that the explorer's tables show, as values that a search condition can read.
 *
 * @module
 */
import type { AnyState } from "../../src/model/actions/action.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { PlainState } from "../../src/model/trace.ts"
import { slots } from "../../src/model/variables/slot.ts"
import { pathInState } from "../engine/state/layout.ts"
import { cellText, type Narration } from "../report/diagram/space-time.ts"
import { variableLabel } from "../report/trace/trace.ts"
import type { Expressions } from "../suite-definition/expressions.ts"

/** A process or another party with a row in the summary. Its fields come from several tables. */
export interface ShownProcess {
  /** The names of its fields in a state. */
  readonly fields: (s: AnyState) => ReadonlyArray<string>
  /** The values that the tables show under a name, with the model's own first. There are none if the name is unknown. */
  readonly values: (s: AnyState, field: string) => ReadonlyArray<unknown>
}

/**
 * The names that the tables show for the state as a whole, and that mean more than a variable. Each has its values,
 * with the model's own first.
 */
export type ShownNames = ReadonlyMap<string, (s: AnyState) => ReadonlyArray<unknown>>

/** The form of a state that a page's functions expect. It reads a variable only on demand, so that calls are memoised. */
const lazyPlainState = (model: AnyModel): (s: AnyState) => PlainState => {
  const plain: { [key: string]: any } = {}
  let current: AnyState
  for (const slot of slots(model.variables).filter(({ place }) => typeof place !== "number")) {
    const path = pathInState(slot)
    const isCollection = slot.kind !== "value" || slot.place !== undefined
    const read = (): unknown => {
      const value = path.reduce<any>((part, key) => part[key], current)
      return isCollection ? Array.from(value) : value
    }
    const parent = path.slice(0, -1).reduce((part, key) => part[key] ??= {}, plain)
    Object.defineProperty(parent, path.at(-1)!, { get: read, enumerable: true })
  }
  return (s) => {
    current = s
    return plain
  }
}

/** The value in a cell. A page writes a number as text, perhaps with a remark, as in `2 (leader)`. */
const cellValue = (cell: string | ReadonlyArray<string>): unknown => {
  const number = typeof cell === "string" ? /^(-?\d+)(?: \([^()]*\))?$/.exec(cell)?.[1] : undefined
  return number === undefined ? cell : Number(number)
}

const cellValues = (cell: string | ReadonlyArray<string>): ReadonlyArray<unknown> => [cellValue(cell), cellText(cell)]

const isRecord = (value: unknown): value is PlainState =>
  typeof value === "object" && value !== null && !Array.isArray(value)

/** The processes and parties of a model by name, as its tables show them in the state `here`. */
export const shownProcesses = (
  model: AnyModel,
  { parties, state: summary = {} }: Narration,
  here: PlainState,
): ReadonlyMap<string, ShownProcess> => {
  const plainOf = lazyPlainState(model)
  const { processes = [] } = model
  const shown = (name: string): ShownProcess => {
    const isProcess = processes.includes(name)
    // These include `state`, and so give that name to a local state which is no record.
    const variables = Object.keys(here).filter((variable) => isRecord(here[variable]) && name in here[variable])
    const local = (s: AnyState): PlainState => isProcess && isRecord(s["state"][name]) ? s["state"][name] : {}
    return {
      fields: (s) => [...new Set([...Object.keys(summary), ...Object.keys(local(s)), ...variables])],
      values: (s, field) => {
        const own = field in local(s) ? [local(s)[field]] : []
        const cell = Object.hasOwn(summary, field) ? summary[field](plainOf(s), name) : undefined
        return [
          ...own,
          ...variables.includes(field) ? [s[field][name]] : [],
          ...cell === undefined ? [] : cellValues(cell),
        ]
      },
    }
  }
  return new Map([...processes, ...parties?.names(here) ?? []].map((name) => [name, shown(name)]))
}

/**
 * The variables that are shown under a label, and the columns of a summary that has no row per process.
 *
 * @param hasRows - whether the model has processes or parties, to which the columns then belong.
 */
export const shownNames = (
  model: AnyModel,
  show: Expressions,
  { state: summary = {} }: Narration,
  hasRows: boolean,
): ShownNames => {
  const plainOf = lazyPlainState(model)
  const names = new Map<string, (s: AnyState) => ReadonlyArray<unknown>>()
  for (const variable of Object.keys(model.variables)) {
    const label = variableLabel(model, variable)
    if (label !== variable) names.set(label, (s) => [s[variable]])
  }
  for (const [column, cellIn] of hasRows ? [] : Object.entries(summary)) {
    names.set(column, (s) => [
      ...Object.hasOwn(show, column) ? [show[column](s)] : [],
      ...Object.hasOwn(model.variables, column) ? [s[column]] : [],
      ...cellValues(cellIn(plainOf(s), "")),
    ])
  }
  return names
}
