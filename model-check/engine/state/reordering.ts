/**
 * Finds the containers (sets, maps and objects) in a value, and copies the value with their entries in other orders.
 *
 * @module
 */
import { cacheLocation, markImmutableCopy } from "../../../src/model/values/immutable-cache.ts"
import { isObject } from "../../../src/model/values/plain.ts"
import { type Layer, layerOf, permuted } from "./layer.ts"
import type { Location } from "./location.ts"

/** One occurrence of a set, map or object within a value. It has at least two entries that can be reordered. */
export interface Container {
  readonly location: Location
  readonly value: object
  /** The number of entries whose order can be changed. */
  readonly size: number
  /**
   * The `has`, `get` and `size` look-ups that a function made in this container, as recorded by a proxy. Undefined for
   * plain objects, and after more than `MAX_LOOK_UPS` look-ups.
   */
  lookUps: Array<LookUp> | undefined
}

/** An access to a `Set` or `Map` that does not reveal its order. */
export interface LookUp {
  readonly method: "has" | "get" | "size"
  readonly key: unknown
  readonly answer: unknown
}

/** Maps each container that is to be reordered to a permutation of its entries. */
export type Reordering = ReadonlyMap<Container, ReadonlyArray<number>>

/**
 * Copies a value, and reorders the containers that `reordering` lists. Unaffected parts are shared, not copied.
 *
 * @param iterated - collects the containers whose order a function observes. To detect that, each container that is not
 * in the set yet is wrapped in a proxy, called a *spy*.
 */
export type Reorder = (reordering: Reordering, iterated?: Set<Container>) => unknown

/** The keys of a container, in its own order or in another. */
export const keysOf = ({ value }: Container, permutation?: ReadonlyArray<number>): ReadonlyArray<unknown> =>
  permuted<unknown>(value instanceof Set || value instanceof Map ? [...value.keys()] : Object.keys(value), permutation)

/** Tells a proxy where to report. When a function iterates over the proxy, `container` is added to `iterated`. */
interface Watch {
  readonly container: Container
  readonly iterated: Set<Container>
}

/**
 * At most this many distinct look-ups (`has`, `get`, `size`) are recorded for a container. The order audit uses them to
 * recognise a call that it has already tested, and a call with more look-ups is unlikely to recur.
 */
const MAX_LOOK_UPS = 16

const INSPECT = Symbol.for("nodejs.util.inspect.custom")

const noteLookUp = ({ container }: Watch, method: LookUp["method"], key: unknown, answer: unknown): unknown => {
  const { lookUps } = container
  const isNew = lookUps?.every((known) => known.method !== method || known.key !== key) === true
  if (isNew && lookUps.push({ method, key, answer }) > MAX_LOOK_UPS) container.lookUps = undefined
  return answer
}

const noteIteration = ({ container, iterated }: Watch): void => void iterated.add(container)

/** A proxy for a `Set` or `Map` that reports look-ups, and any access that may reveal its order. */
const spyOnCollection = (collection: Set<unknown> | Map<unknown, unknown>, watch: () => Watch): object => {
  const lookUp = (method: "has" | "get") => (key: unknown) =>
    noteLookUp(watch(), method, key, (collection as Map<unknown, unknown>)[method](key))
  const [has, get] = [lookUp("has"), collection instanceof Map ? lookUp("get") : undefined]
  // Inspecting a collection reveals its order. `util.inspect` bypasses a proxy's traps, so detect it with a custom
  // inspect method on the proxy's target.
  Object.defineProperty(collection, INSPECT, {
    value: () => (noteIteration(watch()), collection instanceof Map ? new Map(collection) : new Set(collection)),
  })
  return new Proxy(collection, {
    get: (_, key) => {
      if (key === "has") return has
      if (key === "get") return get
      if (key === "size") return noteLookUp(watch(), key, undefined, collection.size)
      // Count any other access as iteration, so that later trials get the collection without a proxy. This includes a
      // check of the object's type: a deep comparison makes that check, and would wrongly find the proxy unequal.
      noteIteration(watch())
      const member: unknown = Reflect.get(collection, key)
      return typeof member === "function" && key !== "constructor" ? member.bind(collection) as unknown : member
    },
  })
}

/** A proxy that reports when the order of a container may have been seen. */
const spyOn = (container: object, watch: () => Watch): object =>
  container instanceof Set || container instanceof Map
    ? spyOnCollection(container, watch)
    : new Proxy(container, { ownKeys: (record) => (noteIteration(watch()), Reflect.ownKeys(record)) })

/** A `Reorderer` caches the reordered copies of at most this many containers. */
const MAX_CACHED = 2_048
/** For containers up to this size, all orders are cached. For larger ones, only the original and the reverse are. */
const SMALL = 3

/** Returns the index under which to cache a copy with this order. Undefined if the order is too rare to cache. */
const codeOf = (permutation: ReadonlyArray<number> = []): number | undefined => {
  const { length } = permutation
  if (length <= SMALL) return permutation.reduce((code, from) => SMALL * code + from, 0)
  return permutation.every((from, to) => from + to === length - 1) ? 1 : undefined
}

/** Caches the copies of one set, map or object in other insertion orders, so that the order audit can reuse them. */
class Copies {
  readonly at: Location
  readonly layer: Layer
  readonly #value: object
  readonly #plain: Array<object | undefined> = []
  readonly #spied: Array<object | undefined> = []
  /** Identifies the last trial that got a cached copy. If that trial asks again, it must get a fresh copy. */
  #reordering: Reordering | undefined
  #watch: Watch | undefined

  constructor(value: object, at: Location) {
    this.#value = value
    this.at = at
    this.layer = layerOf(value, at)
  }

  /**
   * Builds a copy of the container from these parts, in the order of `permutation`. With `watch`, the copy is wrapped
   * in a proxy that reports iteration.
   */
  make(parts: Layer["parts"], permutation: ReadonlyArray<number> | undefined, watch?: () => Watch): object {
    const built = this.layer.build(parts, permutation)
    const copy = watch === undefined ? built : spyOn(built, watch)
    // A function may write this copy back to the state. Give it the original's ID and location, so that the engine
    // recognises it without iterating over it.
    markImmutableCopy(copy, this.#value)
    cacheLocation(copy, this.at.id)
    return copy
  }

  /** Returns a reordered copy of the container with its original parts. Unlike {@link make}, it caches the copy. */
  reuse(reordering: Reordering, permutation: ReadonlyArray<number> | undefined, watch?: Watch): object {
    // Use the cache only once per trial. The value may occur twice in the state, and the cached proxy can report
    // iteration for only one occurrence.
    const code = reordering === this.#reordering ? undefined : codeOf(permutation)
    if (code === undefined) return this.make(this.layer.parts, permutation, watch && (() => watch))
    this.#reordering = reordering
    this.#watch = watch
    return watch === undefined
      ? this.#plain[code] ??= this.make(this.layer.parts, permutation)
      : this.#spied[code] ??= this.make(this.layer.parts, permutation, () => this.#watch!)
  }
}

/** Selects the containers that {@link Reorderer.reorderable} should reorder, and collects them in `found`. */
export interface Finder {
  /** Skip a location if its priority for the order audit is below this: see `RANKS`. */
  readonly minRank: number
  readonly isWanted: (container: Container) => boolean
  readonly found: Array<Container>
}

/** Copies interned values with their sets, maps and keys in other insertion orders. */
export class Reorderer {
  readonly #cache = new Map<object, Copies>()

  /**
   * Collects the sets, maps and objects in a value that `finder` selects, in `finder.found`. Returns a function that
   * copies the value with those containers reordered, or undefined if there are none.
   */
  reorderable(value: unknown, at: Location, finder: Finder): Reorder | undefined {
    if (!isObject(value) || value instanceof Date) return undefined
    if (at.rank < finder.minRank) return undefined
    const copies = this.#copiesOf(value, at)
    const { locate, location, parts, size } = copies.layer
    const before = finder.found.length
    const container: Container = {
      location,
      value,
      size,
      lookUps: value instanceof Set || value instanceof Map ? [] : undefined,
    }
    const isWanted = size > 1 && finder.isWanted(container)
    if (isWanted) finder.found.push(container)
    let inner: Array<Reorder | undefined> | undefined
    for (let index = 0; index < parts.length; index++) {
      if (!isObject(parts[index])) continue
      const reorder = this.reorderable(parts[index], locate(index), finder)
      if (reorder !== undefined) (inner ??= [])[index] = reorder
    }
    if (finder.found.length === before) return undefined
    return (reordering, iterated) => {
      const permutation = reordering.get(container)
      const watch = isWanted && iterated?.has(container) === false ? { container, iterated } : undefined
      const reordered = inner && parts.map((part, index) => inner[index]?.(reordering, iterated) ?? part)
      if (reordered?.some((part, index) => !Object.is(part, parts[index])) === true) {
        return copies.make(reordered, permutation, watch && (() => watch))
      }
      const isSame = permutation === undefined && watch === undefined
      return isSame ? value : copies.reuse(reordering, permutation, watch)
    }
  }

  #copiesOf(value: object, at: Location): Copies {
    let copies = this.#cache.get(value)
    if (copies?.at === at) return copies
    if (this.#cache.size === MAX_CACHED) this.#cache.clear()
    this.#cache.set(value, copies = new Copies(value, at))
    return copies
  }
}
