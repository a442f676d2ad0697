/**
 * Snapshots of the values that a recorder is given, which their owner may mutate afterwards.
 *
 * Data is copied. An instance of an unknown class is not, since JavaScript cannot tell whether a copy would be complete.
 * Its snapshot lists it, so that a verdict can name it.
 *
 * @module
 */
import { isSameInOrder, rebuilt, unchanged } from "./insertion-order.ts"
import { hasOnlyEnumerableStrings, INSPECT, isPlain } from "./plain.ts"

const CONTAINERS = new Set<unknown>([Array.prototype, Set.prototype, Map.prototype, Date.prototype])

const isReference = (value: unknown): value is object =>
  (typeof value === "object" && value !== null) || typeof value === "function"

const isContainer = (value: object): boolean => isPlain(value) || CONTAINERS.has(Object.getPrototypeOf(value))

const isTypedArray = (value: object): value is Uint8Array => ArrayBuffer.isView(value) && !(value instanceof DataView)

const hasInternalContents = (value: object): boolean =>
  value instanceof Set || value instanceof Map || value instanceof Date

/** A read of a `#private` member, also as TypeScript, esbuild, Babel and SWC compile it for older targets. */
const PRIVATE_READ = /\.#|private(_?field)?_?get/i
const privateMembers = new WeakMap<object, boolean>()

/** Whether a class or one of its ancestors uses a `#private` member. Only its source text reveals that. */
const hasPrivateMembers = (prototype: object | null): boolean =>
  prototype !== null &&
  privateMembers.getOrInsertComputed(
    prototype,
    () => PRIVATE_READ.test(String(prototype.constructor)) || hasPrivateMembers(Object.getPrototypeOf(prototype)),
  )

/** Whether a value can never change. Freezing stops neither a getter nor a method that changes hidden contents. */
const isConstant = (value: unknown): boolean =>
  !isReference(value) ||
  (Object.isFrozen(value) && isContainer(value) && !hasInternalContents(value) &&
    Reflect.ownKeys(value).every((key) => holdsConstant(value, key)))

/** Whether a field holds a constant, or only a method that prints its container or makes a collection read-only. */
const holdsConstant = (container: object, key: PropertyKey): boolean => {
  const field = Object.getOwnPropertyDescriptor(container, key)!
  if (typeof field.value !== "function") return "value" in field && isConstant(field.value)
  return key === INSPECT || (hasInternalContents(container) && key in Object.getPrototypeOf(container))
}

/** The keys of a container's *hidden fields*: symbol-keyed, non-enumerable, or beside the contents of a collection. */
const hiddenKeysOf = (container: object): ReadonlyArray<PropertyKey> => {
  const isRecord = isPlain(container)
  if (isRecord && hasOnlyEnumerableStrings(container)) return []
  const keys = Reflect.ownKeys(container)
  if (Array.isArray(container)) return keys.slice(keys.lastIndexOf("length") + 1)
  if (!isRecord) return keys
  return keys.filter((key) => typeof key === "symbol" || !Object.prototype.propertyIsEnumerable.call(container, key))
}

/** The hidden keys of the few copies that have any, since listing the keys of every copy would be slow. */
const copiedHiddenKeys = new WeakMap<object, ReadonlyArray<PropertyKey>>()

/**
 * Whether a hidden field of a container holds a mutable object, or is a getter. A copy shares these, because such a field
 * often leads to a whole library's internals.
 */
export const hidesMutableValue = (value: object): boolean =>
  isContainer(value) && !hiddenKeysOf(value).every((key) => holdsConstant(value, key))

const hasSameHiddenFields = (original: object, copy: object): boolean => {
  const [now, then] = [hiddenKeysOf(original), copiedHiddenKeys.get(copy) ?? []]
  const valueIn = (container: object, key: PropertyKey): unknown =>
    Object.getOwnPropertyDescriptor(container, key)!.value
  return now.length === then.length &&
    then.every((key, at) => key === now[at] && Object.is(valueIn(original, key), valueIn(copy, key)))
}

/** The keys and values of a record, an array, a set or a map, in the order in which {@link copyOf} visits them. */
const contentsOf = (value: object): ReadonlyArray<unknown> => {
  if (Array.isArray(value)) return value
  if (value instanceof Set) return [...value]
  return value instanceof Map ? [...value].flat() : [...Object.keys(value), ...Object.values(value)]
}

/** A copy of an object, with each part replaced. A function or an instance of an unknown class is returned as it is. */
export const copyOf = (value: object, replace: (part: unknown) => unknown): unknown => {
  // The `slice` of a Buffer would share its memory. This one serves every typed array.
  if (isTypedArray(value)) return Uint8Array.prototype.slice.call(value)
  if (!isContainer(value)) {
    // A subclass of a container would be rebuilt without its class.
    const isUnknown = typeof value === "function" || Array.isArray(value) || hasInternalContents(value)
    return isUnknown ? value : rebuilt(value, unchanged, replace)
  }
  const copy = rebuilt(value, unchanged, replace) as object
  // Dropping a symbol key or an extra property would make different values equal.
  const hidden = hiddenKeysOf(value)
  for (const key of hidden) Object.defineProperty(copy, key, Object.getOwnPropertyDescriptor(value, key)!)
  if (hidden.length > 0) copiedHiddenKeys.set(copy, hidden)
  return copy
}

/** The mutated objects, by the copies that stand in for them. Undefined until there is one, which is rare. */
let originals: WeakMap<object, object> | undefined

/** Whether any copy has had to stand in for a mutated object. */
export const hasStandIns = (): boolean => originals !== undefined

/** The mutated object for which a value stands in, if any. */
export const originalOf = (value: unknown): object | undefined => originals?.get(value as object)

/** Records that a copy stands in for a mutated object. */
export const markStandIn = <A>(copy: A, original: object): A => {
  originals ??= new WeakMap()
  originals.set(copy as object, original)
  return copy
}

/** Identifies the current call of {@link withoutMutations}; 0 outside one. */
let span = 0
let spans = 0

/** Runs synchronous code that mutates no recorded value, so that each snapshot is compared with its original only once. */
export const withoutMutations = <A>(run: () => A): A => {
  const outer = span
  span = ++spans
  try {
    return run()
  } finally {
    span = outer
  }
}

/** A value, with a copy of its contents at some time. */
export class Snapshot<A = unknown> {
  readonly original: A
  /** A deep copy, or the original if it is not copied. */
  readonly copy: A
  /** The objects within the value that could not be copied completely; undefined if there are none. */
  readonly uncopied: ReadonlyArray<object> | undefined
  /** The snapshots of the objects that a container held, in order, or of an instance's plain data. */
  readonly #parts: ReadonlyArray<Snapshot> | undefined
  /** The last result of `value` for a mutated container. It is reused, so that it keeps its identity. */
  #restored: { readonly parts: ReadonlyArray<unknown>; readonly value: A } | undefined
  /** The last span in which the original was intact. */
  #intactIn = -1

  constructor(original: A, copy: A = original, parts?: ReadonlyArray<Snapshot>, uncopied?: ReadonlyArray<object>) {
    this.original = original
    this.copy = copy
    this.#parts = parts
    this.uncopied = uncopied
  }

  /** Whether the value can never change. */
  get isConstant(): boolean {
    return Object.is(this.copy, this.original) && this.uncopied === undefined
  }

  /**
   * The value as it was. Only the objects that have been mutated since are copies, because a sequential object may
   * compare the others with its own constants by `===`.
   */
  get value(): A {
    if (this.isIntact) return this.original
    if (this.#parts === undefined || !isContainer(this.copy as object)) {
      return markStandIn(this.copy, this.original as object)
    }
    const parts = this.#parts.map(({ value }) => value)
    if (this.#restored?.parts.every((part, at) => part === parts[at]) !== true) {
      let at = 0
      this.#restored = {
        parts,
        value: copyOf(this.copy as object, (part) => isReference(part) ? parts[at++] : part) as A,
      }
    }
    return markStandIn(this.#restored.value, this.original as object)
  }

  /** Whether the original still has the same contents, and holds the very same objects. It ignores the uncopied ones. */
  get isIntact(): boolean {
    if (this.#intactIn === span || Object.is(this.copy, this.original)) return true
    try {
      const isIntact = this.#matches(this.original as object, this.copy as object)
      if (isIntact && span > 0) this.#intactIn = span
      return isIntact
    } catch {
      // The original can no longer be read, like a revoked proxy.
      return false
    }
  }

  #matches(original: object, copy: object): boolean {
    if (isTypedArray(original)) {
      const items = copy as Uint8Array
      return original.length === items.length && original.every((item, at) => Object.is(item, items[at]))
    }
    const parts = this.#parts
    // `isSameInOrder` ignores the hidden fields within an instance, but the snapshots of its parts compare them.
    if (!isContainer(copy)) return isSameInOrder(copy, original) && (parts ?? []).every(({ isIntact }) => isIntact)
    if (!hasSameHiddenFields(original, copy)) return false
    if (parts === undefined) return isSameInOrder(copy, original)
    const now = contentsOf(original)
    const then = contentsOf(copy)
    let next = 0
    return now.length === then.length && then.every((item, at) => {
      if (!isReference(item)) return Object.is(item, now[at])
      const part = parts[next++]
      return part.original === now[at] && part.isIntact
    })
  }
}

/** A copy of an object literal whose fields are all primitives, as in most operations; otherwise undefined. */
const flatCopyOf = (value: { readonly [name: string]: unknown }): object | undefined => {
  const copy = { ...value }
  let fields = 0
  for (const key in copy) {
    if (isReference(copy[key])) return undefined
    fields++
  }
  // Hidden fields and a null prototype need `copyOf`.
  return value instanceof Object && hasOnlyEnumerableStrings(value, fields) ? copy : undefined
}

/**
 * Takes the snapshots of one recording. It copies whatever can be encoded, and typed arrays. It shares deeply frozen
 * data, and whatever it cannot copy.
 *
 * An object that has not changed since its last snapshot gets the same one, because a sequential object may compare the
 * parts of two operations with `===`.
 */
export class Snapshots {
  readonly #latest = new WeakMap<object, Snapshot>()
  readonly #copyInstance: ((instance: object) => object | undefined) | undefined

  /** @param copyInstance - returns a plain container in place of an instance, or the instance if nothing mutates it. */
  constructor(copyInstance?: (instance: object) => object | undefined) {
    this.#copyInstance = copyInstance
  }

  /** The snapshot of a value as it is now. */
  of<A>(value: A): Snapshot<A> {
    try {
      // A tagged operation or result only wraps its parts, and remembering millions of them would triple the time.
      if (!isPlain(value) || !("_tag" in value) || Object.isFrozen(value)) return this.#take(value) as Snapshot<A>
      const copy = flatCopyOf(value)
      return (copy === undefined ? this.#fresh(value) : new Snapshot(value, copy)) as Snapshot<A>
    } catch {
      // A cycle overflows the stack, and a getter may throw. The check need not read either.
      return new Snapshot(value, value, undefined, [value as object])
    }
  }

  #take(value: unknown): Snapshot {
    if (!isReference(value) || isConstant(value)) return new Snapshot(value)
    const substitute = isContainer(value) ? undefined : this.#copyInstance?.(value)
    if (substitute !== undefined) return substitute === value ? new Snapshot(value) : this.#fresh(substitute)
    const latest = this.#latest.get(value)
    if (latest?.isIntact === true) return latest
    const snapshot = this.#fresh(value)
    this.#latest.set(value, snapshot)
    return snapshot
  }

  #fresh(value: object): Snapshot {
    const parts: Array<Snapshot> = []
    let uncopied: Array<object> | undefined
    const copy = copyOf(value, (part) => {
      if (!isReference(part)) return part
      const snapshot = this.#take(part)
      parts.push(snapshot)
      for (const inner of snapshot.uncopied ?? []) (uncopied ??= []).push(inner)
      return snapshot.copy
    })
    // An instance is compared and restored as a whole, through its Schema, which knows nothing of private fields.
    const isIncomplete = isContainer(value)
      ? copiedHiddenKeys.has(copy as object) && hidesMutableValue(value)
      : copy === value || hasPrivateMembers(Object.getPrototypeOf(value))
    if (isIncomplete) uncopied = [value, ...uncopied ?? []]
    return new Snapshot(value, copy, parts.length > 0 ? parts : undefined, uncopied)
  }
}
