/**
 * Renumbers the counters in states and values, for views.
 *
 * @module
 */
import { encode } from "../values/encoding.ts"
import { isPlain } from "../values/plain.ts"
import type { Variable, Variables } from "../variables/variable.ts"
import { Scope } from "./counter-scope.ts"

/** A renumbering and its partial inverse, on the numbers that a scope {@link Scope.renumbers | renumbers}. */
export interface Renumbering {
  readonly to: (number: number, scope: Scope) => number
  readonly from: (number: number, scope: Scope) => number | undefined
}

/** A leaf of the state: anything but a record or a struct. */
export interface Leaf {
  readonly scope: Scope
  /** Whether it is read as one interned value, which never changes. */
  readonly isValue: boolean
}

/** The properties of record and struct domains, for inspecting a variable of unknown kind. */
interface Composite {
  readonly kind?: unknown
  readonly keys: ReadonlyArray<string | number>
  readonly of: Variable
  readonly fields: Variables
}

/** The leaves of these variables. */
export const leavesOf = (variables: Variables, root: Scope): ReadonlyArray<Leaf> => {
  const within = (variable: Variable, scope: Scope): ReadonlyArray<Leaf> => {
    const { fields, keys, kind, of } = variable as Composite
    if (kind !== "record" && kind !== "struct") return [{ scope, isValue: kind === undefined }]
    const parts = kind === "record" ? keys.map((key) => [String(key), of] as const) : Object.entries(fields)
    return parts.flatMap(([name, part]) => within(part, scope.below(name)))
  }
  return within({ kind: "struct", fields: variables } as Variable, root)
}

/** Renumbers plain data. Parts that do not change keep their identity. */
export const renumbered = (value: unknown, to: Renumbering["to"], scope: Scope): unknown => {
  if (typeof value === "number") return scope.renumbers(value) ? to(value, scope) : value
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) {
    const items = value.map((item) => renumbered(item, to, scope))
    return items.some((item, index) => item !== value[index]) ? items : value
  }
  if (!isPlain(value)) return value
  const inside = scope.inside(value)
  let copy: { [name: string]: unknown } | undefined
  for (const name of Object.keys(value)) {
    const part = value[name]
    const other = typeof part === "string" ? part : renumbered(part, to, inside.below(name))
    if (other !== part) (copy ??= { ...value })[name] = other
  }
  return copy ?? value
}

/** Whether `other` is certainly the renumbering of `value`. It copies nothing, and compares instances by identity. */
export const isRenumbered = (value: unknown, other: unknown, to: Renumbering["to"], scope: Scope): boolean => {
  if (typeof value === "number") return other === (scope.renumbers(value) ? to(value, scope) : value)
  if (typeof value !== "object" || value === null || typeof other !== "object" || other === null) return value === other
  if (Array.isArray(value)) {
    return Array.isArray(other) && value.length === other.length &&
      value.every((item, index) => isRenumbered(item, other[index], to, scope))
  }
  if (!isPlain(value) || !isPlain(other)) return value === other
  const [inside, names] = [scope.inside(value), Object.keys(value)]
  return names.length === Object.keys(other).length &&
    names.every((name) =>
      Object.hasOwn(other, name) &&
      isRenumbered(value[name], other[name], to, inside.below(name))
    )
}

/** Visits the abstracted numbers in plain data until `isWanted` returns true. */
export const someNumber = (
  value: unknown,
  isWanted: (number: number, scope: Scope) => boolean,
  scope: Scope,
): boolean => {
  if (typeof value === "number") return scope.kind !== undefined && isWanted(value, scope)
  if (typeof value !== "object" || value === null) return false
  if (Array.isArray(value)) return value.some((item) => someNumber(item, isWanted, scope))
  const inside = scope.inside(value)
  return Object.entries(value).some(([name, part]) => someNumber(part, isWanted, inside.below(name)))
}

/** An update with the elements for each set and bag sorted. Their order means nothing, and a renumbering changes it. */
export const inElementOrder = (update: unknown, variables: Variables): unknown => {
  const mapParts = (whole: unknown, map: (part: unknown, name: string) => unknown): unknown =>
    typeof whole === "object" && whole !== null && isPlain(whole)
      ? Object.fromEntries(Object.entries(whole).map(([name, part]) => [name, map(part, name)]))
      : whole
  const sorted = (elements: unknown): unknown => Array.isArray(elements) ? elements.map(encode).toSorted() : elements
  const within = (part: unknown, variable: unknown): unknown => {
    const { fields, kind, of } = (variable ?? {}) as Partial<Composite>
    if (kind === "set" || kind === "bag") return Array.isArray(part) ? sorted(part) : mapParts(part, sorted)
    if (kind !== "record" && kind !== "struct") return part
    // An array is a sequence of updates.
    if (Array.isArray(part)) return part.map((one) => within(one, variable))
    return mapParts(part, (below, name) => within(below, kind === "record" ? of : fields?.[name]))
  }
  return within(update, { kind: "struct", fields: variables })
}

const EVERY_NUMBER = new Scope({ nothing: ["all"] }).below("all")

/** Plain data with 0 in place of every number. */
export const withoutNumbers = (value: unknown): unknown => renumbered(value, () => 0, EVERY_NUMBER)
