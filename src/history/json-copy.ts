/**
 * Copies of JSON values, for a user's callback that may change its argument in place.
 *
 * @module
 */

/** An array or a plain object. */
export type Container = { [key: string]: unknown }

/** Like `Schema.Json`, it accepts the plain objects of another realm, in which a test runner may run the callback. */
export const isContainer = (value: unknown): value is Container => {
  if (typeof value !== "object" || value === null) return false
  const prototype: object | null = Object.getPrototypeOf(value)
  return Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null
}

/** Adds a property. An assignment to `__proto__` would set the prototype. */
export const put = (container: Container, key: string | number, value: unknown): void => {
  if (key !== "__proto__") container[key] = value
  else Object.defineProperty(container, key, { value, enumerable: true, writable: true, configurable: true })
}

/**
 * Copies a JSON value of any depth. Unlike `deepCopy`, it copies a shared part once for each place: a replica that has
 * read the value from a snapshot has no shared parts either, and a change in place must have the same effect there.
 */
export const copyJson = <A>(root: A): A => {
  const unfinished: Array<readonly [original: Container, copy: Container]> = []
  const copyOf = (value: unknown): unknown => {
    if (!isContainer(value)) return value
    const copy = Array.isArray(value) ? [] : Object.getPrototypeOf(value) === null ? Object.create(null) : {}
    unfinished.push([value, copy])
    return copy
  }
  const result = copyOf(root)
  for (const [original, copy] of unfinished) {
    if (Array.isArray(original)) {
      for (let at = 0; at < original.length; at++) copy[at] = copyOf(original[at])
      continue
    }
    for (const key of Object.keys(original)) put(copy, key, copyOf(original[key]))
  }
  return result as A
}
