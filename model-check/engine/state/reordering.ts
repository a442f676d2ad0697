/**
 * Finds the containers in a snapshot, and copies it with their entries in other orders.
 *
 * @module
 */
import { cacheLocation, markImmutableCopy } from "../../../src/model/values/immutable-cache.ts"
import { type PlainForm, plainOf, registerPlainData } from "../../../src/model/values/instance.ts"
import { isPlain } from "../../../src/model/values/plain.ts"
import { ITEM, type Location } from "./location.ts"
import { put } from "./snapshot.ts"

/** One occurrence of a container that has several orders. */
export interface Container {
  readonly location: Location
  readonly value: object
  /** The number of entries that can move. */
  readonly size: number
}

/** A permutation of the entries for each of some containers. */
export type Reordering = ReadonlyMap<Container, ReadonlyArray<number>>

/**
 * Copies a value under a reordering. The parts that it does not affect keep their identity.
 *
 * @param iterated - if given, every container that is not in this set adds itself when it reveals its order.
 */
export type Reorder = (reordering: Reordering, iterated?: Set<Container>) => unknown

/** JavaScript lists such keys first and in ascending order, whenever they were inserted. */
const isIndex = (key: string): boolean => key.charCodeAt(0) <= 57 && String(Number(key) >>> 0) === key

/** Permutes the last entries. */
const permuted = <A>(entries: ReadonlyArray<A>, permutation: ReadonlyArray<number> = []): ReadonlyArray<A> => {
  const fixed = entries.length - permutation.length
  return entries.map((entry, at) => at < fixed ? entry : entries[fixed + permutation[at - fixed]])
}

/** The keys of a container, in its own order or in another. */
export const keysOf = ({ value }: Container, permutation?: ReadonlyArray<number>): ReadonlyArray<unknown> =>
  permuted<unknown>(value instanceof Set || value instanceof Map ? [...value.keys()] : Object.keys(value), permutation)

/** The top level of a value. */
interface Layer {
  readonly location: Location
  readonly size: number
  readonly parts: ReadonlyArray<unknown>
  readonly locate: (part: number) => Location
  readonly build: (parts: ReadonlyArray<unknown>, permutation: ReadonlyArray<number> | undefined) => object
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

const layerOf = (value: object, location: Location): Layer => {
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
  let plainForm: PlainForm | undefined
  const build: Layer["build"] = ([plain]) => {
    const instance = (plainForm ??= location.owner.instances(value)).revive(plain)
    registerPlainData(instance, plain)
    return instance
  }
  return { location, size: 0, parts: [plainOf(value)], locate: () => location, build }
}

/** The methods of a `Set` or `Map` that do not reveal its order. */
const LOOK_UPS: ReadonlySet<unknown> = new Set(["has", "get"])

/** A proxy that reports when the order of a container may have been seen. */
const spyOn = (container: object, onIteration: () => void): object =>
  new Proxy(
    container,
    isPlain(container) ? { ownKeys: (record) => (onIteration(), Reflect.ownKeys(record)) } : {
      get: (collection, key) => {
        const member: unknown = Reflect.get(collection, key)
        if (typeof member !== "function" || key === "constructor") return member
        if (!LOOK_UPS.has(key)) onIteration()
        return member.bind(collection) as unknown
      },
    },
  )

/** Selects and collects containers. */
export interface Finder {
  /** Locations of a lower rank are skipped. */
  readonly minRank: number
  readonly isWanted: (container: Container) => boolean
  readonly found: Array<Container>
}

/** Collects the wanted containers of a snapshot. Returns undefined if it has none. */
export const reorderable = (value: unknown, at: Location, finder: Finder): Reorder | undefined => {
  if (typeof value !== "object" || value === null || value instanceof Date) return undefined
  if (at.rank < finder.minRank) return undefined
  const { build, locate, location, parts, size } = layerOf(value, at)
  const before = finder.found.length
  const container: Container = { location, value, size }
  const isWanted = size > 1 && finder.isWanted(container)
  if (isWanted) finder.found.push(container)
  const inner = parts.map((part, index) =>
    typeof part === "object" && part !== null ? reorderable(part, locate(index), finder) : undefined
  )
  if (finder.found.length === before) return undefined
  return (reordering, iterated) => {
    const permutation = reordering.get(container)
    const isSpied = isWanted && iterated?.has(container) === false
    const copies = parts.map((part, index) => inner[index]?.(reordering, iterated) ?? part)
    const isSame = permutation === undefined && copies.every((copy, index) => Object.is(copy, parts[index]))
    if (isSame && !isSpied) return value
    const built = build(copies, permutation)
    const copy = isSpied ? spyOn(built, () => iterated.add(container)) : built
    // With the original's ID and location, the engine need not iterate a copy that is written back as it is.
    markImmutableCopy(copy, value)
    cacheLocation(copy, at.id)
    return copy
  }
}
