/**
 * Snapshots of the values that a recorder is given, which their owner may mutate afterwards.
 *
 * @module
 */
import { deepCopy } from "./copy.ts"
import { isSameInOrder, rebuilt, unchanged } from "./insertion-order.ts"
import { hasOnlyEnumerableStrings, isPlain } from "./plain.ts"

const CONTAINERS = new Set<unknown>([Array.prototype, Set.prototype, Map.prototype, Date.prototype])

/** Whether a value can never change. Freezing stops neither a getter nor the methods of a set, a map or a date. */
const isConstant = (value: unknown): boolean =>
  typeof value !== "object" || value === null ||
  (Object.isFrozen(value) && !isBuiltIn(value) &&
    Object.values(Object.getOwnPropertyDescriptors(value)).every((part) => "value" in part && isConstant(part.value)))

const isBuiltIn = (value: object): boolean => value instanceof Set || value instanceof Map || value instanceof Date

/**
 * Takes the snapshots of one recording. It copies whatever can be encoded, and bytes. It shares functions, deeply frozen
 * values and the instances of other classes.
 *
 * An object that has not changed since its last snapshot gets the same one, because a sequential object may compare the
 * parts of two operations with `===`.
 */
export class Snapshots {
  readonly #latest = new WeakMap<object, unknown>()

  /** A value as it is now. */
  of<A>(value: A): A {
    try {
      // A tagged operation or result only wraps its parts, and remembering millions of them would triple the time.
      const isWrapper = isPlain(value) && "_tag" in value && !Object.isFrozen(value)
      return (isWrapper ? this.#copy(value) : this.#take(value)) as A
    } catch (error) {
      // A stack overflow reveals a cycle. Such a value is kept as it is, for the encoding to reject it.
      if (error instanceof RangeError) return value
      throw error
    }
  }

  readonly #take = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null || isConstant(value)) return value
    const latest = this.#latest.get(value)
    if (latest !== undefined && isSameInOrder(latest, value)) return latest
    const copy = this.#copy(value)
    this.#latest.set(value, copy)
    return copy
  }

  #copy(value: object): unknown {
    if (value instanceof Uint8Array) return deepCopy(value)
    const isRecord = isPlain(value)
    if (!isRecord && !CONTAINERS.has(Object.getPrototypeOf(value))) {
      // A subclass of a container would be rebuilt without its class.
      return Array.isArray(value) || isBuiltIn(value) ? value : rebuilt(value, unchanged, this.#take)
    }
    const copy = rebuilt(value, unchanged, this.#take) as object
    if (isRecord && hasOnlyEnumerableStrings(value)) return copy
    // Dropping a symbol key or an extra property would make different values equal.
    const keys = Reflect.ownKeys(value)
    for (const key of Array.isArray(value) ? keys.slice(keys.lastIndexOf("length") + 1) : keys) {
      if (!Object.hasOwn(copy, key)) Object.defineProperty(copy, key, Object.getOwnPropertyDescriptor(value, key)!)
    }
    return copy
  }
}
