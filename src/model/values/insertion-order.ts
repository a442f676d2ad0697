/**
 * Compares and copies values with regard to the insertion order of their sets, maps and keys, which the canonical encoding
 * ignores.
 *
 * @module
 */
import { UnencodableValue } from "../errors.ts"
import { encode } from "./encoding.ts"
import { type InstanceConverter, knownInstances, plainOf } from "./instance.ts"
import { isPlain } from "./plain.ts"

/** Like `isSameValue`, but keys, set members and map entries must also be in the same order. */
export const isSameInOrder = (one: any, other: any): boolean => {
  if (one === other) return true
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) {
    return Object.is(one, other)
  }
  if (Array.isArray(one)) {
    if (!Array.isArray(other) || one.length !== other.length) return false
    for (let at = 0; at < one.length; at++) if (!isSameInOrder(one[at], other[at])) return false
    return true
  }
  if (isPlain(one)) {
    if (!isPlain(other)) return false
    const keys = Object.keys(other)
    let at = 0
    for (const key in one) if (key !== keys[at++] || !isSameInOrder(one[key], other[key])) return false
    return at === keys.length
  }
  if (Object.getPrototypeOf(one) !== Object.getPrototypeOf(other)) return false
  if (one instanceof Set || one instanceof Map) return isSameInOrder([...one], [...other])
  if (one instanceof Date) return Object.is(one.getTime(), other.getTime())
  const plain = plainOf(one)
  return plain !== undefined && isSameInOrder(plain, plainOf(other))
}

/** A text that distinguishes structurally equal values if and only if they differ in an insertion order. */
export const orderOf = (value: unknown): string => {
  if (typeof value !== "object" || value === null || value instanceof Date) return ""
  if (Array.isArray(value)) return value.map(orderOf).join("")
  if (isPlain(value)) return JSON.stringify(Object.keys(value)) + orderOf(Object.values(value))
  if (value instanceof Set || value instanceof Map) return encode([...value.keys()]) + orderOf([...value])
  return orderOf(plainOf(value))
}

/** Puts the entries of one container in some order. */
export type Arrangement = <Entry>(entries: ReadonlyArray<Entry>) => ReadonlyArray<Entry>

/** Keeps the insertion order. */
export const unchanged: Arrangement = (entries) => entries

/**
 * A deep copy with the entries of each set, map and object rearranged. It shares only the instances of unknown classes.
 *
 * @param copies - the copies so far, by their originals, so that two references to one part remain aliases.
 */
export const rearranged = (
  root: unknown,
  arrange: Arrangement,
  copies: Map<object, unknown>,
  instances: InstanceConverter = knownInstances,
): unknown => {
  const copy = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value
    let copied = copies.get(value)
    if (copied === undefined) copies.set(value, copied = rebuilt(value, arrange, copy, instances))
    return copied
  }
  return copy(root)
}

/** A container with copies of its parts. */
export const rebuilt = (
  value: object,
  arrange: Arrangement,
  copy: (part: unknown) => unknown,
  instances: InstanceConverter = knownInstances,
): unknown => {
  if (Array.isArray(value)) return value.map(copy)
  if (isPlain(value)) {
    // Without a prototype, `__proto__` is an ordinary key. `Object.fromEntries` would be several times slower.
    const record = Object.hasOwn(value, "__proto__") ? Object.create(null) : {}
    for (const key of arrange(Object.keys(value))) record[key] = copy(value[key])
    const prototype = Object.getPrototypeOf(value)
    return Object.getPrototypeOf(record) === prototype ? record : Object.setPrototypeOf(record, prototype)
  }
  if (value instanceof Set) return new Set(arrange([...value]).map(copy))
  if (value instanceof Map) return new Map(arrange([...value]).map(([key, item]) => [copy(key), copy(item)]))
  if (value instanceof Date) return new Date(value)
  try {
    const { plain, revive } = instances(value)
    return revive(copy(plain))
  } catch (error) {
    if (error instanceof UnencodableValue) return value
    throw error
  }
}
