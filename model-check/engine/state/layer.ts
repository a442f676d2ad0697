/**
 * Takes values apart one level at a time, and rebuilds them with other parts or in another order.
 *
 * @module
 */
import { type PlainForm, plainOf, registerPlainData } from "../../../src/model/values/instance.ts"
import { isObject, isPlain } from "../../../src/model/values/plain.ts"
import { encodingOf, ITEM, type Location } from "./location.ts"
import { holdsInstance, put } from "./snapshot.ts"

/** Whether a key is an array index. JavaScript lists these first and in ascending order, regardless of insertion. */
const isIndex = (key: string): boolean => key.charCodeAt(0) <= 57 && String(Number(key) >>> 0) === key

/** Permutes the last `permutation.length` entries. */
export const permuted = <A>(entries: ReadonlyArray<A>, permutation: ReadonlyArray<number> = []): ReadonlyArray<A> => {
  const fixed = entries.length - permutation.length
  return entries.map((entry, at) => at < fixed ? entry : entries[fixed + permutation[at - fixed]])
}

/** One level of a nested value: its direct children (`parts`), and a function that rebuilds the value from them. */
export interface Layer {
  readonly location: Location
  /** The number of entries whose order can be changed. Array items and integer keys have a fixed order. */
  readonly size: number
  readonly parts: ReadonlyArray<unknown>
  readonly locate: (part: number) => Location
  readonly build: (parts: ReadonlyArray<unknown>, permutation?: ReadonlyArray<number>) => object
}

const recordLayer = (record: { readonly [key: string]: unknown }, location: Location): Layer => {
  const keys = Object.keys(record)
  return {
    location,
    size: keys.length - 1 - keys.findLastIndex(isIndex),
    parts: Object.values(record),
    locate: (part) => location.child(keys[part]),
    build: (parts, permutation) => {
      const copy = {}
      for (const at of permuted(keys.map((_, at) => at), permutation)) put(copy, keys[at], parts[at])
      return copy
    },
  }
}

/** Splits a value into its direct children, its *parts*. A class instance has exactly one part: its plain data. */
export const layerOf = (value: object, location: Location): Layer => {
  if (isPlain(value)) return recordLayer(value, location.variant(value))
  const locate = () => location.child(ITEM)
  if (Array.isArray(value)) return { location, size: 0, parts: value, locate, build: (parts) => parts }
  if (value instanceof Set) {
    const build: Layer["build"] = (parts, permutation) => new Set(permuted(parts, permutation))
    return { location, size: value.size, parts: [...value], locate, build }
  }
  if (value instanceof Map) {
    const { size } = value
    const build: Layer["build"] = (parts, permutation) =>
      new Map(permuted(parts.slice(0, size).map((key, at) => [key, parts[size + at]] as const), permutation))
    return { location, size, parts: [...value.keys(), ...value.values()], locate, build }
  }
  if (value instanceof Date) return { location, size: 0, parts: [], locate, build: () => new Date(value) }
  let plainForm: PlainForm | undefined
  const build: Layer["build"] = ([plain]) => {
    const instance = (plainForm ??= location.owner.instances(value)).revive(plain)
    registerPlainData(instance, plain)
    return instance
  }
  // An interned copy already has its plain data cached. Convert any other instance with its slot's Schema.
  const plain = holdsInstance(value) ? plainOf(value) : (plainForm = location.owner.instances(value)).plain
  return { location, size: 0, parts: [plain], locate: () => location, build }
}

/** Whether an object is an instance of a class, as opposed to plain data. */
export const isInstance = (value: object): boolean =>
  !(isPlain(value) || Array.isArray(value) || value instanceof Set || value instanceof Map || value instanceof Date)

/**
 * Splits a class instance into one part per entry of its plain data. ({@link layerOf} returns that data as one part.)
 *
 * The parts keep their object identity. Where the plain data holds a copy of an instance's field, the original field is
 * used as the part. Rebuilding an instance makes copies too, so `build` overwrites them with the given parts.
 */
const fieldLayer = (instance: object, at: Location): Layer => {
  const layer = layerOf(instance, at)
  const [plain] = layer.parts
  if (!isPlain(plain)) return layer
  const shared = Object.keys(plain).filter((key) => {
    const field: unknown = Object.getOwnPropertyDescriptor(instance, key)?.value
    return typeof field === "object" && encodingOf(field, at) === at.owner.encode(plain[key])
  })
  const fields = (of: object) => Object.fromEntries(shared.map((key) => [key, Reflect.get(of, key)]))
  const inner = recordLayer({ ...plain, ...fields(instance) }, at.variant(plain))
  const build: Layer["build"] = (parts) => {
    const data = inner.build(parts)
    const copy = layer.build([data])
    for (const [key, field] of Object.entries(fields(data))) Reflect.set(copy, key, field)
    return copy
  }
  return { ...inner, build }
}

/**
 * Calls `replace` on each direct child of `value` that is an object, and rebuilds the value from the results. If no
 * child changes, it returns `value` itself.
 *
 * @param options - with `zeros`, parts that are zero are replaced too. With `copies`, the value is copied even if no
 * part changes.
 */
export const mapParts = (
  value: object,
  at: Location,
  replace: (part: unknown, at: Location) => unknown,
  { copies = false, zeros = false } = {},
): object => {
  const { build, locate, parts } = isInstance(value) ? fieldLayer(value, at) : layerOf(value, at)
  const replaced = parts.map((part, index) =>
    isObject(part) || (zeros && part === 0) ? replace(part, locate(index)) : part
  )
  return copies || replaced.some((part, index) => !Object.is(part, parts[index])) ? build(replaced) : value
}

/** All strings in plain data, at any depth. Object keys are not included. */
export const stringsIn = (value: unknown): ReadonlyArray<string> => {
  if (typeof value === "string") return [value]
  return isObject(value) ? Object.values(value).flatMap(stringsIn) : []
}

/** Collects all objects in the values, at any depth. It leaves out skipped objects, and does not look inside them. */
export const objectsIn = (values: Iterable<unknown>, isSkipped?: (object: object) => boolean): ReadonlySet<object> => {
  const found = new Set<object>()
  const add = (parts: Iterable<unknown>): void => {
    for (const part of parts) {
      if (isObject(part) && isSkipped?.(part) !== true) found.add(part)
    }
  }
  add(values)
  // `found` is also the work list: iterating a `Set` visits the objects that are added during the loop.
  for (const object of found) {
    if (object instanceof Map) add(object.keys())
    add(object instanceof Set || object instanceof Map ? object.values() : Object.values(object))
  }
  return found
}
