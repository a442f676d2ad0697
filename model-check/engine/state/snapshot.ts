/**
 * Snapshots: immutable copies of values that come from a user's function or constant.
 *
 * The engine needs its own copy for three reasons. The original may be a proxy that later shows another state. The
 * user's code may mutate the original. And a function that receives the value must not be able to change it.
 *
 * Plain data is frozen. `Object.freeze` does not protect the contents of a `Set`, `Map` or `Date`, so their mutating
 * methods are made to throw.
 *
 * A class instance is rebuilt from its encoded form. It is not frozen, because it may cache computed values. Its
 * mutation is detected instead of prevented.
 *
 * @module
 */
import { objectsIn } from "../../../src/model/values/contents.ts"
import { encoder } from "../../../src/model/values/encoding.ts"
import { isImmutable, markImmutable } from "../../../src/model/values/immutable-cache.ts"
import { type InstanceConverter, knownInstances, registerPlainData } from "../../../src/model/values/instance.ts"

/** Throws on an attempt to mutate a state. */
export const rejectMutation = (): never => {
  throw new TypeError("Cannot add to, delete from or set a value of the state")
}

const forbid = (value: object, methods: ReadonlyArray<string>): void => {
  for (const method of methods) Object.defineProperty(value, method, { value: rejectMutation })
}

const MAP_MUTATORS = ["set", "delete", "clear", "getOrInsert", "getOrInsertComputed"]

/** Freezes a new Map in place, and makes its mutating methods throw. */
export const frozenMap = (entries: Map<unknown, unknown>): ReadonlyMap<unknown, unknown> => {
  forbid(entries, MAP_MUTATORS)
  return Object.freeze(entries)
}

const DATE_SETTERS = Object.getOwnPropertyNames(Date.prototype).filter((name) => name.startsWith("set"))

/** Maps each snapshot that holds a class instance to a function that detects mutation. Instances are not frozen. */
const unchanged = new WeakMap<object, () => boolean>()

/** The objects in the snapshots of instances. They are not snapshots themselves, since a Schema has copied them. */
const decoded = new WeakSet<object>()

/** Whether an object is part of the snapshot of a class instance. */
export const isDecoded = (value: object): boolean => decoded.has(value)

/** Defines an own property under any key, including `__proto__`. */
export const define = (object: object, key: string | number, value: unknown): void => {
  Object.defineProperty(object, key, { value, configurable: true, enumerable: true, writable: true })
}

/** A faster {@link define} for plain objects. */
export const put = (record: { [key: string]: unknown }, key: string, value: unknown): void => {
  if (key in Object.prototype) define(record, key, value)
  else record[key] = value
}

/** Whether a snapshot is or contains a class instance, and so is mutable. */
export const holdsInstance = (value: unknown): boolean =>
  typeof value === "object" && value !== null && !isImmutable(value) && unchanged.has(value)

/** Whether a snapshot has not been mutated since it was taken. */
export const isUnchanged = (value: unknown): boolean =>
  typeof value !== "object" || value === null || (unchanged.get(value)?.() ?? true)

/** Copies one level of plain data, and calls `part` to copy each child. */
const copy = (value: object, part: (value: unknown) => unknown): object => {
  // Spreading turns the holes of a sparse array into `undefined`, which `map` would otherwise skip. It is much faster
  // than `Array.from` with a mapping function.
  if (Array.isArray(value)) return [...value].map(part)
  if (value instanceof Set) {
    const members = new Set()
    for (const member of value) members.add(part(member))
    forbid(members, ["add", "delete", "clear"])
    return members
  }
  if (value instanceof Map) {
    const entries = new Map()
    for (const [key, item] of value) entries.set(part(key), part(item))
    forbid(entries, MAP_MUTATORS)
    return entries
  }
  if (value instanceof Date) {
    const date = new Date(value)
    forbid(date, DATE_SETTERS)
    return date
  }
  const record = {}
  for (const key of Object.keys(value)) put(record, key, part((value as { readonly [key: string]: unknown })[key]))
  return record
}

/** Whether a value is a plain object, an array, a set, a map or a date, as opposed to an instance of another class. */
const isBuiltIn = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === Array.prototype || prototype === null ||
    prototype === Set.prototype || prototype === Map.prototype || prototype === Date.prototype
}

/**
 * A deeply frozen copy of plain data, with class instances rebuilt. As in the encoding, `-0` becomes `0`.
 *
 * @param instances - converts class instances to and from plain data.
 * @throws UnencodableValue for an instance that it cannot convert.
 */
export const snapshot = <A>(value: A, instances: InstanceConverter = knownInstances): A => {
  if (value === 0) return 0 as A
  // Return an existing snapshot as it is. Most values are built from parts of older ones, which need no new copy.
  if (typeof value !== "object" || value === null || isImmutable(value) || unchanged.has(value)) return value
  if (!isBuiltIn(value)) {
    const { plain, revive } = instances(value)
    const frozen = snapshot(plain, instances)
    const copied = revive(frozen)
    registerPlainData(copied, frozen)
    for (const part of objectsIn([copied], isImmutable)) decoded.add(part)
    const encode = encoder(instances)
    const before = encode(copied)
    unchanged.set(copied, () => {
      try {
        return encode(copied) === before
      } catch {
        return false
      }
    })
    return copied as A
  }
  const parts: Array<object> = []
  const copied = copy(value, (part) => {
    const frozen = snapshot(part, instances)
    if (holdsInstance(frozen)) parts.push(frozen as object)
    return frozen
  })
  if (parts.length > 0) unchanged.set(copied, () => parts.every(isUnchanged))
  else markImmutable(copied)
  return Object.freeze(copied) as A
}

/** Turns a new, unshared plain object into a snapshot. It is frozen in place if all its values are immutable. */
export const seal = <A extends { readonly [key: string]: unknown }>(record: A): A => {
  for (const key in record) {
    const value = record[key]
    if (typeof value === "object" && value !== null && !isImmutable(value)) return snapshot(record)
  }
  markImmutable(record)
  return Object.freeze(record)
}

/** Whether {@link snapshot} may reuse a value, or an object within it, instead of copying it. */
export const holdsSnapshot = (value: unknown): boolean => {
  if (typeof value !== "object" || value === null) return false
  if (isImmutable(value) || unchanged.has(value) || !isBuiltIn(value)) return true
  const isListed = Array.isArray(value) || value instanceof Set || value instanceof Map
  return (isListed ? [...value] : Object.values(value)).some(holdsSnapshot)
}
