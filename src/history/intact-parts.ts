/**
 * Finds the parts of a value that a function has not changed in a deep copy.
 *
 * @module
 */
import { isSameInOrder } from "../model/values/insertion-order.ts"
import { isPlain } from "../model/values/plain.ts"
import { aliasingOf } from "./aliasing.ts"

/**
 * Compares copies with their originals. Replacing a part by an equal one is a change too, since it may add an alias.
 *
 * @param copies - the copies by their originals, with each container after its parts.
 * @returns each intact original, mapped to itself; or `undefined` if all are intact.
 */
export const intactParts = (copies: ReadonlyMap<object, unknown>): ReadonlyMap<object, object> | undefined => {
  const changed = new Set<object>()
  const isSamePart = (part: unknown, copy: unknown): boolean =>
    typeof part === "object" && part !== null ? copies.get(part) === copy && !changed.has(part) : Object.is(part, copy)
  const areSameParts = (parts: ReadonlyArray<unknown>, copy: ReadonlyArray<unknown>): boolean => {
    for (let at = 0; at < parts.length; at++) if (!isSamePart(parts[at], copy[at])) return false
    return parts.length === copy.length
  }
  const isIntact = (original: object, copy: any): boolean => {
    if (Array.isArray(original)) return areSameParts(original, copy)
    if (isPlain(original)) {
      const keys = Object.keys(original)
      let at = 0
      for (const key in copy) if (key !== keys[at++] || !isSamePart(original[key], copy[key])) return false
      return at === keys.length
    }
    if (original instanceof Set || original instanceof Map) {
      return areSameParts([...original.keys(), ...original.values()], [...copy.keys(), ...copy.values()])
    }
    return original === copy || (isSameInOrder(original, copy) && aliasingOf(original) === aliasingOf(copy))
  }
  copies.forEach((copy, original) => {
    if (!isIntact(original, copy)) changed.add(original)
  })
  if (changed.size === 0) return undefined
  return new Map(copies.keys().filter((part) => !changed.has(part)).map((part) => [part, part]))
}
