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

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

const isContainer = (value: object): boolean => isPlain(value) || CONTAINERS.has(Object.getPrototypeOf(value))

/** The keys and values of a record, an array, a set or a map. */
const contentsOf = (value: object): ReadonlyArray<unknown> => {
  if (Array.isArray(value)) return value
  if (value instanceof Set) return [...value]
  return (value instanceof Map ? [...value] : Object.entries(value)).flat()
}

/** A copy of an object, with each part replaced. An instance of an unknown class is returned as it is. */
const copyOf = (value: object, replace: (part: unknown) => unknown): unknown => {
  if (value instanceof Uint8Array) return deepCopy(value)
  if (!isContainer(value)) {
    // A subclass of a container would be rebuilt without its class.
    return Array.isArray(value) || isBuiltIn(value) ? value : rebuilt(value, unchanged, replace)
  }
  const copy = rebuilt(value, unchanged, replace) as object
  if (isPlain(value) && hasOnlyEnumerableStrings(value)) return copy
  // Dropping a symbol key or an extra property would make different values equal.
  const keys = Reflect.ownKeys(value)
  for (const key of Array.isArray(value) ? keys.slice(keys.lastIndexOf("length") + 1) : keys) {
    if (!Object.hasOwn(copy, key)) Object.defineProperty(copy, key, Object.getOwnPropertyDescriptor(value, key)!)
  }
  return copy
}

/** A value, with a copy of its contents at some time. */
export class Snapshot<A = unknown> {
  /** A deep copy, or the original if it is not copied. */
  readonly copy: A
  readonly #original: A
  /** The snapshots of the objects that a container held, in order. */
  readonly #parts: ReadonlyArray<Snapshot> | undefined
  /** The last result of `value` for a mutated container. It is reused, so that it keeps its identity. */
  #restored: { readonly parts: ReadonlyArray<unknown>; readonly value: A } | undefined

  constructor(original: A, copy: A = original, parts?: ReadonlyArray<Snapshot>) {
    this.copy = copy
    this.#original = original
    this.#parts = parts
  }

  /**
   * The value as it was. Only the objects that have been mutated since are copies, because a sequential object may
   * compare the others with its own constants by `===`.
   */
  get value(): A {
    if (this.isIntact) return this.#original
    if (this.#parts === undefined) return this.copy
    const parts = this.#parts.map(({ value }) => value)
    if (this.#restored?.parts.every((part, at) => part === parts[at]) !== true) {
      let at = 0
      this.#restored = { parts, value: copyOf(this.copy as object, (part) => isObject(part) ? parts[at++] : part) as A }
    }
    return this.#restored.value
  }

  /** Whether the original still has the same contents, and holds the very same objects. */
  get isIntact(): boolean {
    try {
      return Object.is(this.copy, this.#original) || this.#matches(this.#original as object, this.copy as object)
    } catch {
      // The original can no longer be read, like a revoked proxy.
      return false
    }
  }

  #matches(original: object, copy: object): boolean {
    if (original instanceof Uint8Array) {
      const bytes = copy as Uint8Array
      return original.length === bytes.length && original.every((byte, at) => byte === bytes[at])
    }
    const parts = this.#parts
    if (parts === undefined) return isSameInOrder(copy, original)
    const [now, then] = [contentsOf(original), contentsOf(copy)]
    let next = 0
    return now.length === then.length && then.every((item, at) => {
      if (!isObject(item)) return Object.is(item, now[at])
      const part = parts[next++]
      return part.#original === now[at] && part.isIntact
    })
  }
}

/**
 * Takes the snapshots of one recording. It copies whatever can be encoded, and bytes. It shares functions, deeply frozen
 * values and the instances of other classes.
 *
 * An object that has not changed since its last snapshot gets the same one, because a sequential object may compare the
 * parts of two operations with `===`.
 */
export class Snapshots {
  readonly #latest = new WeakMap<object, Snapshot>()

  /** The snapshot of a value as it is now. */
  of<A>(value: A): Snapshot<A> {
    try {
      // A tagged operation or result only wraps its parts, and remembering millions of them would triple the time.
      const isWrapper = isPlain(value) && "_tag" in value && !Object.isFrozen(value)
      return (isWrapper ? this.#fresh(value) : this.#take(value)) as Snapshot<A>
    } catch (error) {
      // A stack overflow reveals a cycle. Such a value is kept as it is, for the encoding to reject it.
      if (error instanceof RangeError) return new Snapshot(value)
      throw error
    }
  }

  #take(value: unknown): Snapshot {
    if (!isObject(value) || isConstant(value)) return new Snapshot(value)
    const latest = this.#latest.get(value)
    if (latest?.isIntact === true) return latest
    const snapshot = this.#fresh(value)
    this.#latest.set(value, snapshot)
    return snapshot
  }

  #fresh(value: object): Snapshot {
    const parts: Array<Snapshot> = []
    const copy = copyOf(value, (part) => {
      if (!isObject(part)) return part
      const snapshot = this.#take(part)
      parts.push(snapshot)
      return snapshot.copy
    })
    // An instance of a class is compared and restored as a whole.
    return new Snapshot(value, copy, parts.length > 0 && isContainer(value) ? parts : undefined)
  }
}
