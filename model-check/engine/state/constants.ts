/**
 * The constants of a model: the objects that its code holds on to, such as `const IDLE = { _tag: "Idle" }`.
 *
 * A function receives a copy of such an object from the state, where plain JavaScript would give it the object itself.
 * The identity audit needs the originals to find out whether that matters. An object counts as a constant if it is in
 * an initial state or an argument, or if two runs of one call both write it.
 *
 * @module
 */
import { isImmutable } from "../../../src/model/values/immutable-cache.ts"
import { layerOf, objectsIn } from "./layer.ts"
import { encodingOf, type Location } from "./location.ts"
import { holdsInstance } from "./snapshot.ts"

type Arguments = { readonly [name: string]: unknown }

/** Maps the copied arguments of an instance to the originals that the model supplied. */
export const givenArguments = new WeakMap<Arguments, Arguments>()

/**
 * Each table of constants has at most this many entries. A model has few constants, but the objects in initial states
 * count as constants, and a caller may supply many initial states.
 */
const MAX_ENTRIES = 4_096

const isSnapshot = (value: object): boolean => isImmutable(value) || holdsInstance(value)

/** The constants that a search has seen so far. */
export class Constants {
  /** Which writes are observed: those of an `initial` state, those of a `call` in the audit's sample, or none. */
  watching: "initial" | "call" | undefined

  readonly #onLate: () => void
  /** Maps the encoding of a value, and then a location, to the constant with that encoding that was last seen there. */
  readonly #byLocation = new Map<string, Map<Location, object>>()
  /** Maps the encoding of a value to the constant with that encoding that was last seen at any location. */
  readonly #latest = new Map<string, object>()
  /** The encodings for which the audit has looked for a constant. */
  readonly #sought = new Set<string>()
  /** For each value that the first run of the watched call has written: the objects that it contains. */
  readonly #first: Array<ReadonlySet<object>> = []
  #runs = 0
  /** The number of objects that initial states have added. */
  #initial = 0

  /** @param onLate - called when a constant is found too late: calls on an equal value have already been audited. */
  constructor(onLate: () => void) {
    this.#onLate = onLate
  }

  /** Starts or stops watching. */
  watch(what: Constants["watching"]): void {
    this.watching = what
    this.#runs = 0
    this.#first.length = 0
  }

  /** Starts a run of the watched call. The first is the call itself, and the second a repetition or a trial. */
  beginRun(): void {
    this.#runs++
  }

  /** Observes a value that is written. */
  observe(value: object, at: Location): void {
    if (this.watching === "initial") {
      // Trace validation compiles each logged state like an initial one, and must leave room for real constants.
      if (this.#initial > MAX_ENTRIES / 2) return
      this.#initial += objectsIn([value], isSnapshot).size
      return this.#add(value, at, () => true)
    }
    if (this.#runs > 2 || isSnapshot(value)) return
    const objects = objectsIn([value], isSnapshot)
    if (this.#runs < 2) return void this.#first.push(objects)
    const recurs = (object: object) => this.#first.some((written) => written.has(object))
    if (objects.values().some(recurs)) this.#add(value, at, recurs)
  }

  /** Adds the objects in an argument, which any location may hold later. */
  addArgument(value: object, at: Location): void {
    this.#add(value, at, () => true)
  }

  /** Whether a known constant has this encoding. If such a constant is found only later, `onLate` is called. */
  has(key: string): boolean {
    if (this.#sought.size < MAX_ENTRIES) this.#sought.add(key)
    return this.#latest.has(key)
  }

  /** The constant from which a snapshot at this location was most likely copied. */
  find(snapshot: object, at: Location): object | undefined {
    const key = at.owner.encode(snapshot)
    const constant = this.#byLocation.get(key)?.get(at) ?? this.#latest.get(key)
    // A function may reuse an object that it has returned, with other contents.
    return constant !== undefined && encodingOf(constant, at) === key ? constant : undefined
  }

  #add(value: object, at: Location, isConstant: (object: object) => boolean): void {
    if (isSnapshot(value) || this.#latest.size >= MAX_ENTRIES) return
    if (isConstant(value)) {
      const key = at.owner.encode(value)
      const located = this.#byLocation.get(key) ?? new Map<Location, object>()
      const found = located.get(at) ?? this.#latest.get(key)
      if (found !== value && this.#sought.has(key) && this.watching === "call") this.#onLate()
      this.#byLocation.set(key, located.set(at, value))
      this.#latest.set(key, value)
    }
    const { locate, parts } = layerOf(value, at)
    parts.forEach((part, index) => {
      if (typeof part === "object" && part !== null) this.#add(part, locate(index), isConstant)
    })
  }
}
