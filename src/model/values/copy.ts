/**
 * Deep copies, for values that pass between a process and code that might mutate them.
 *
 * @module
 */
import { isPlain } from "./plain.ts"

const emptyLike = (plain: object): object => Object.getPrototypeOf(plain) === null ? Object.create(null) : {}

/** A copy of a container that still shares its contents, or `undefined` for an object of another class. */
const shallowCopy = (value: object): object | undefined => {
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype === Array.prototype) return (value as ReadonlyArray<unknown>).slice()
  if (prototype === Map.prototype) return new Map(value as ReadonlyMap<unknown, unknown>)
  if (prototype === Set.prototype) return new Set(value as ReadonlySet<unknown>)
  if (prototype === Date.prototype) return new Date(value as Date)
  // The `slice` of a Buffer would share its memory.
  return value instanceof Uint8Array ? Uint8Array.prototype.slice.call(value) : undefined
}

/**
 * Copies plain objects, arrays, maps, sets, dates and bytes, at any depth. Other class instances are shared, and so are
 * set members and map keys, which are looked up by identity. Unlike `structuredClone`, it keeps prototypes and getters.
 *
 * @param copies - earlier copies to reuse, by their originals, which must not have changed since.
 */
export const deepCopy = <A>(root: A, copies: WeakMap<object, object> = new Map()): A => {
  /** A work list in place of recursion, since the state of a process may be nested deeper than the stack allows. */
  const unfinished: Array<readonly [original: object, copy: any]> = []
  const copyOf = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value
    const known = copies.get(value)
    if (known !== undefined) return known
    const copy = isPlain(value) ? emptyLike(value) : shallowCopy(value)
    if (copy === undefined) return value
    copies.set(value, copy)
    unfinished.push([value, copy])
    return copy
  }
  const result = copyOf(root)
  for (const [original, copy] of unfinished) {
    if (Array.isArray(copy)) copy.forEach((element, index) => copy[index] = copyOf(element))
    else if (copy instanceof Map) copy.forEach((value, key) => copy.set(key, copyOf(value)))
    else if (isPlain(original)) {
      for (const key of Object.keys(original)) {
        const { get, value } = Object.getOwnPropertyDescriptor(original, key)!
        // A derived field may be expensive, so it stays lazy.
        if (get !== undefined) {
          Object.defineProperty(copy, key, { enumerable: true, get: () => deepCopy(original[key], copies) })
        } else if (key === "__proto__") {
          // An assignment would set the prototype.
          const property = { value: copyOf(value), enumerable: true, writable: true, configurable: true }
          Object.defineProperty(copy, key, property)
        } else copy[key] = copyOf(value)
      }
    }
  }
  return result as A
}
