/**
 * An example of a search condition, which shows the syntax with the names of the model at hand.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import type { PlainState } from "../../src/model/trace.ts"
import { isPlain } from "../../src/model/values/plain.ts"
import { at, shownSlots } from "../report/trace/trace.ts"
import type { Expressions } from "../suite-definition/expressions.ts"
import { isIdentifier } from "./condition.ts"

/** A part of the state, and the keys that lead to it. */
interface Part {
  readonly path: ReadonlyArray<string | number>
  readonly value: unknown
}

/** The fields of a record, recursively. A tagged record is a whole, since a condition compares it with its tag. */
const partsOf = ({ path, value }: Part): ReadonlyArray<Part> => {
  if (!isPlain(value)) return [{ path, value }]
  if (typeof value["_tag"] === "string") return [{ path, value: value["_tag"] }]
  return Object.entries(value).flatMap(([key, field]) => partsOf({ path: [...path, key], value: field }))
}

const isLiteral = (value: unknown): boolean =>
  value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)

const accessorOf = (key: string | number): string =>
  isIdentifier(String(key)) ? `.${key}` : `[${/^(?:0|[1-9]\d{0,8})$/.test(String(key)) ? key : JSON.stringify(key)}]`

/** The shortest code for a path that no other name hides. */
const codeOf = ({ processes = [], variables }: AnyModel, show: Expressions, path: Part["path"]): string => {
  const [variable, process] = path.map(String)
  const isLocal = variable === "state" && processes.includes(process) && !Object.hasOwn(variables, process)
  const [name, ...keys] = isLocal ? path.slice(1) : path
  const isInScope = isIdentifier(String(name)) && !Object.hasOwn(show, name)
  return isInScope ? name + keys.map(accessorOf).join("") : `s${path.map(accessorOf).join("")}`
}

/** A condition that is true in a state: about its first simple value, or else about the size of a collection. */
export const conditionExample = (model: AnyModel, show: Expressions, state: PlainState): string => {
  const slots = shownSlots(model, state).filter(({ kind, values }) => kind !== "value" || values?.length !== 1)
  const parts = slots.flatMap(({ path }) => partsOf({ path, value: at(state, path) }))
  const simple = parts.find(({ value }) => isLiteral(value))
  if (simple !== undefined) return `${codeOf(model, show, simple.path)} === ${JSON.stringify(simple.value)}`
  const collection = parts.find(({ value }) => Array.isArray(value))
  if (collection === undefined) return ""
  const isSet = slots.some(({ kind, path }) => path === collection.path && kind !== "value")
  const { length } = collection.value as ReadonlyArray<unknown>
  return `${codeOf(model, show, collection.path)}.${isSet ? "size" : "length"} === ${length}`
}
