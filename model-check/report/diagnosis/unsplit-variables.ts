/**
 * Finds the variables that hold a collection as one value, and writes their declarations with `set`, `record`, `struct`
 * and `list`. A Schema names neither the keys of a Map nor the length of an array, so these come from the values so far.
 *
 * @module
 */
import { isPlain } from "../../../src/model/values/plain.ts"
import type { Variable, Variables } from "../../../src/model/variables/variable.ts"
import type { UnsplitVariable } from "../../engine/report.ts"
import type { Layout } from "../../engine/state/layout.ts"

type Values = ReadonlyArray<unknown>
type Fields = { readonly [key: string]: unknown }

/** Variables with fewer combinations of values are not the cause of many calls. */
const MIN_COMBINATIONS = 256
/** The most values of a variable that are examined, variables that are named, and keys that are listed. */
const [MAX_VALUES, MAX_VARIABLES, MAX_KEYS] = [2_000, 6, 12]

const isSet = (value: unknown): value is ReadonlySet<unknown> => value instanceof Set
const isMap = (value: unknown): value is ReadonlyMap<unknown, unknown> => value instanceof Map
const isKey = (value: unknown): boolean => typeof value === "string" || typeof value === "number"
const membersOf = (all: ReadonlyArray<Iterable<unknown>>): Values => all.flatMap((one) => [...one])
const keyText = (key: string): string => /^[a-z_]\w*$/i.test(key) ? key : JSON.stringify(key)

const recordText = (keys: Values, entry: string): string => {
  const listed = keys.slice(0, MAX_KEYS + 1).map((key, at) => at < MAX_KEYS ? JSON.stringify(key) : "…")
  return `record([${listed.join(", ")}], ${entry})`
}

/** The fields of records as an object literal, if all of them have the same keys. */
const fieldsOf = (all: ReadonlyArray<Fields>, domainOf: (values: Values) => string): string | undefined => {
  const keys = [...new Set(all.flatMap(Object.keys))]
  if (keys.length === 0 || all.some((one) => Object.keys(one).length < keys.length)) return undefined
  const field = (key: string): string => `${keyText(key)}: ${domainOf(all.map((one) => one[key]))}`
  return `{ ${keys.map(field).join(", ")} }`
}

const schemaOf = (all: Values): string => {
  if (all.length === 0) return "Schema.Unknown"
  if (all.includes(null)) return `Schema.NullOr(${schemaOf(all.filter((one) => one !== null))})`
  if (all.every(Number.isInteger)) return "Schema.Int"
  if (all.every((one) => typeof one === "string")) return "Schema.String"
  if (all.every((one) => typeof one === "boolean")) return "Schema.Boolean"
  if (all.every(Array.isArray)) return `Schema.Array(${schemaOf(membersOf(all))})`
  if (all.every(isSet)) return `Schema.ReadonlySet(${schemaOf(membersOf(all))})`
  const fields = all.every(isPlain) ? fieldsOf(all, schemaOf) : undefined
  return fields === undefined ? "Schema.Unknown" : `Schema.Struct(${fields})`
}

/** A record has every key, so `null` stands for an absent entry. */
const recordOf = (all: ReadonlyArray<ReadonlyMap<unknown, unknown>>): string | undefined => {
  const keys = [...new Set(membersOf(all.map((one) => one.keys())))]
  if (keys.length === 0 || !keys.every(isKey)) return undefined
  const absent = all.some(({ size }) => size < keys.length) ? [null] : []
  return recordText(keys, partOf([...membersOf(all.map((one) => one.values())), ...absent]))
}

/** An array whose rows keep their places and their identifiers is a table, and any other is a list. */
const arrayOf = (all: ReadonlyArray<Values>): string | undefined => {
  const longest = all.reduce((one, other) => other.length > one.length ? other : one)
  const column = (rows: Values, key: string): Values => rows.map((row) => Object(row)[key])
  const id = Object.keys(longest.length > 1 && isPlain(longest[0]) ? longest[0] : {}).find((key) => {
    const ids = column(longest, key)
    return new Set(ids).size === ids.length && all.every((rows) => column(rows, key).every((id, at) => id === ids[at]))
  })
  if (id !== undefined) return recordOf(all.map((rows) => new Map(rows.map((row) => [Object(row)[id], row]))))
  return longest.length === 0 ? undefined : `list(${schemaOf(membersOf(all))}, ${longest.length})`
}

const declarationOf = (all: Values): string | undefined => {
  if (all.every(isSet)) return `set(${schemaOf(membersOf(all))})`
  if (all.every(isMap)) return recordOf(all)
  if (all.every(Array.isArray)) return arrayOf(all)
  if (!all.every(isPlain)) return undefined
  const fields = fieldsOf(all, partOf)
  if (fields !== undefined) return `struct(${fields})`
  // The members of a tagged union differ in their keys too, but are no dictionary.
  return all.some((one) => "_tag" in one) ? undefined : recordOf(all.map((one) => new Map(Object.entries(one))))
}

const partOf = (all: Values): string => declarationOf(all) ?? schemaOf(all)

/** A declaration, and the number of value combinations in the slots that it splits. */
interface Split {
  readonly declaration: string
  readonly count: number
}

const combinations = (all: ReadonlyArray<{ readonly count: number }>): number =>
  all.reduce((product, { count }) => product * count, 1)

/** Splits the slots of one Schema. There are several inside a `record`, whose entries share their declaration. */
const splitSlots = (layout: Layout, slots: ReadonlyArray<number>): Split | undefined => {
  const fields = slots.map((slot) => ({ field: layout.valueField[slot], count: layout.discovered(slot) }))
  if (combinations(fields) < 2) return undefined
  const declaration = declarationOf(fields.flatMap(({ count, field }) => {
    const length = Math.min(count, Math.ceil(MAX_VALUES / slots.length))
    return Array.from({ length }, (_, at) => layout.value(field, Math.floor(at * count / length)))
  }))
  return declaration === undefined ? undefined : { declaration, count: combinations(fields) }
}

/** Splits those of the variables, or of a struct's fields, that can be split. Their names are at `depth` in the paths. */
const splitFields = (layout: Layout, fields: Variables, slots: ReadonlyArray<number>, depth: number) =>
  Object.entries(fields).flatMap(([name, variable]) => {
    const found = split(layout, variable, slots.filter((slot) => layout.slots[slot].path[depth] === name), depth + 1)
    return found === undefined ? [] : [{ name: keyText(name), ...found }]
  })

const split = (layout: Layout, variable: Variable, slots: ReadonlyArray<number>, depth: number): Split | undefined => {
  if (!("kind" in variable)) return splitSlots(layout, slots)
  if (variable.kind === "record") {
    const entry = split(layout, variable.of, slots, depth + 1)
    return entry && { ...entry, declaration: recordText(variable.keys, entry.declaration) }
  }
  if (variable.kind !== "struct") return undefined
  const fields = splitFields(layout, variable.fields, slots, depth)
  if (fields.length === 0) return undefined
  const texts = fields.map(({ declaration, name }) => `${name}: ${declaration}`)
  if (fields.length < Object.keys(variable.fields).length) texts.push("…")
  return { declaration: `struct({ ${texts.join(", ")} })`, count: combinations(fields) }
}

/** The variables that can be declared in parts, those with the most values so far first. */
export const unsplitVariables = (variables: Variables, layout: Layout): ReadonlyArray<UnsplitVariable> => {
  const found = splitFields(layout, variables, [...layout.slots.keys()], 0)
  if (combinations(found) < MIN_COMBINATIONS) return []
  return found.toSorted((one, other) => other.count - one.count).slice(0, MAX_VARIABLES)
}
