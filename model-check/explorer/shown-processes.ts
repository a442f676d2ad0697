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

/** A process or another party with a row in the summary. Its fields come from several tables. */
export interface ShownProcess {
  /** The names of its fields in a state. */
  readonly fields: (s: AnyState) => ReadonlyArray<string>
  /** The values that the tables show under a name, with the model's own first. There are none if the name is unknown. */
  readonly values: (s: AnyState, field: string) => ReadonlyArray<unknown>
}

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

/** The value in a cell, without a remark as in `2 (leader)`. A page writes numbers as text, but a condition needs them. */
const cellValue = (cell: string | ReadonlyArray<string>): unknown => {
  if (typeof cell !== "string") return cell
  const value = cell.replace(/ \(.*\)$/, "")
  return /^-?\d+$/.test(value) ? Number(value) : value
}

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
          ...cell === undefined ? [] : [cellValue(cell), cellText(cell)],
        ]
      },
    }
  }
  return new Map([...processes, ...parties?.names(here) ?? []].map((name) => [name, shown(name)]))
}
