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
import { key as keyOf } from "./fingerprint.ts"
import { layerOf, objectsIn } from "./layer.ts"
import { encodingOf, type Location } from "./location.ts"
import { holdsInstance } from "./snapshot.ts"

type Arguments = { readonly [name: string]: unknown }

/**
 * Maps the arguments of an action or property instance, which are copies, to the original objects that the model
 * supplied.
 */
export const givenArguments = new WeakMap<Arguments, Arguments>()

/**
 * Each table of constants has at most this many entries. A model has few constants, but the objects in initial states
 * count as constants, and a caller may supply many initial states.
 */
const MAX_ENTRIES = 4_096

const isSnapshot = (value: object): boolean => isImmutable(value) || holdsInstance(value)

const hashOf = (encoding: string): number => keyOf(0, [], encoding)[0]

/**
 * An object's identity cannot be sent to another thread or stored, so each part of a search finds the constants itself.
 * These are the hashes of the constants that a part has `found`, and of the values for which it has `lacked` one.
 */
export interface PortableConstants {
  readonly found: ReadonlySet<number>
  readonly lacked: ReadonlySet<number>
}

/** The constants that a search has seen so far. */
export class Constants {
  /**
   * Selects the writes in which to look for constants: those of an `initial` state, those of a `call` that the identity
   * audit has sampled, or none.
   */
  watching: "initial" | "call" | undefined
  /** Whether the watched call has revealed a constant too late: see the constructor. */
  isLate = false

  readonly #onLate: () => void
  /**
   * The constant that was last seen with each encoding at each location, keyed first by encoding and then by location.
   */
  readonly #byLocation = new Map<string, Map<Location, object>>()
  /** Maps the encoding of a value to the constant with that encoding that was last seen at any location. */
  readonly #latest = new Map<string, object>()
  /**
   * The encodings that the identity audit has looked up. A constant that is found later with one of these encodings
   * came too late for that audit, which `#onLate` reports.
   */
  readonly #sought = new Set<string>()
  /**
   * The objects in each value that the first run of the watched call has written. If the second run writes one of these
   * objects again, that object is a constant.
   */
  readonly #first: Array<ReadonlySet<object>> = []
  #merged: PortableConstants | undefined
  #runs = 0
  /** The number of objects that initial states have added. */
  #initial = 0

  /** @param onLate - called when a constant is found too late: calls on an equal value have already been audited. */
  constructor(onLate: () => void) {
    this.#onLate = onLate
  }

  /** The constants by their encodings, in the order of discovery. */
  get known(): ReadonlyMap<string, object> {
    return this.#latest
  }

  /** Starts looking for constants in the writes of an initial state or a call. `undefined` stops looking. */
  watch(what: Constants["watching"]): void {
    this.watching = what
    this.isLate = false
    this.#runs = 0
    this.#first.length = 0
  }

  /** Records that calls on a value were audited without the constant that it equals. */
  markLate(): void {
    this.isLate = true
    this.#onLate()
  }

  /** Starts a run of the watched call. The first is the call itself, and the second a repetition or a trial. */
  beginRun(): void {
    this.#runs++
  }

  /** Looks for constants among the objects in a written value. */
  observe(value: object, at: Location): void {
    if (this.watching === "initial") {
      // Initial states may fill only half of the table, to leave room for real constants. Trace validation would
      // otherwise fill it, because it compiles each logged state as an initial state.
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

  /** Registers the objects in an argument as constants. A step may later write them to any location. */
  addArgument(value: object, at: Location): void {
    this.#add(value, at, () => true)
  }

  /** Whether a known constant has this encoding. If such a constant is found only later, `onLate` is called. */
  has(key: string): boolean {
    const isKnown = this.#latest.has(key)
    if (this.#sought.size < MAX_ENTRIES && !this.#sought.has(key)) {
      this.#sought.add(key)
      if (!isKnown && this.#merged?.found.has(hashOf(key))) this.markLate()
    }
    return isKnown
  }

  /** The constants of this search, and of those that were merged into it. */
  portable(): PortableConstants {
    const lacked = this.#sought.difference(this.#latest)
    return {
      found: new Set([...this.#merged?.found ?? [], ...this.#latest.keys().map(hashOf)]),
      lacked: new Set([...this.#merged?.lacked ?? [], ...lacked.keys().map(hashOf)]),
    }
  }

  /** Adds the constants of another part of the search. Returns whether one part has lacked a constant of another. */
  merge(other: PortableConstants): boolean {
    const { found, lacked } = this.portable()
    this.#merged = {
      found: other.found.union(this.#merged?.found ?? new Set()),
      lacked: other.lacked.union(this.#merged?.lacked ?? new Set()),
    }
    return !found.isDisjointFrom(other.lacked) || !lacked.isDisjointFrom(other.found)
  }

  /** The constant from which a snapshot at this location was most likely copied. */
  find(snapshot: object, at: Location): object | undefined {
    const key = at.owner.encode(snapshot)
    const constant = this.#byLocation.get(key)?.get(at) ?? this.#latest.get(key)
    // Check the encoding again, because a function may have mutated the object since it was recorded.
    return constant !== undefined && encodingOf(constant, at) === key ? constant : undefined
  }

  #add(value: object, at: Location, isConstant: (object: object) => boolean): void {
    if (isSnapshot(value) || this.#latest.size >= MAX_ENTRIES) return
    if (isConstant(value)) {
      const key = at.owner.encode(value)
      const located = this.#byLocation.get(key) ?? new Map<Location, object>()
      const found = located.get(at) ?? this.#latest.get(key)
      // A full table no longer says which encodings were sought.
      const wasSought = this.#sought.has(key) || this.#sought.size === MAX_ENTRIES ||
        this.#merged?.lacked.has(hashOf(key)) === true
      if (found !== value && wasSought && this.watching === "call") this.markLate()
      this.#byLocation.set(key, located.set(at, value))
      this.#latest.set(key, value)
    }
    const { locate, parts } = layerOf(value, at)
    parts.forEach((part, index) => {
      if (typeof part === "object" && part !== null) this.#add(part, locate(index), isConstant)
    })
  }
}
