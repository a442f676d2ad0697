/**
 * Hash consing of values: structurally equal values get the same integer ID, looked up by the IDs of their parts.
 *
 * Most written values are new arrays and objects of existing parts, whose IDs are cached on them. So a long queue that
 * loses one element is identified by a few look-ups, without encoding it. Other values are identified by their
 * canonical encoding.
 *
 * @module
 */
import { isView } from "./collection-view.ts"
import { cachedIdOf, cacheId, isImmutable } from "./immutable-cache.ts"
import { NumberLists, type NumberStore } from "./number-lists.ts"
import { hasOnlyEnumerableStrings, hasOwnData } from "./plain.ts"

/** The bytes per ID, excluding its key. */
const ID_BYTES = 20

/** The bytes of one part of a container, which is a pointer. */
const WORD_BYTES = 8
/** The same for a hash table, with its chains and its free slots. */
const HASHED_BYTES = 40

/** Up to this many members, insertion sort is faster than the built-in sort. */
const FEW_MEMBERS = 32

/** The mean length of the runs into which a long key is split. */
const RUN = 32

let internerCount = 0

/** Assigns IDs to values, starting at 1. */
export class HashConser {
  /** Measures the work so far: the parts of all containers that were read, and the words of long texts. */
  partsRead = 0
  /** The approximate bytes of the large containers and texts that were new, for a caller that keeps the values. */
  largeBytes = 0

  /** Identifies this interner, so that it recognises its own IDs among those cached on values. */
  readonly #internerId = ++internerCount
  readonly #memory: NumberStore
  readonly #primitives = new Map<unknown, number>()
  readonly #encodings = new Map<string, number>()
  #count = 0
  /** The IDs of arrays and records, by their parts: see `#partsOf`. */
  readonly #lists: NumberLists

  readonly #sharesRuns: boolean

  /** @param sharesRuns - whether long arrays that differ in a few elements share the rest of their keys. */
  constructor(memory: NumberStore, sharesRuns = false) {
    this.#sharesRuns = sharesRuns
    this.#memory = memory
    this.#lists = new NumberLists(memory)
  }

  /**
   * The ID of a value. Two values have the same ID if and only if they have the same encoding.
   *
   * @param encode - the canonical encoder for the value's domain.
   * @throws the error of `encode` if the value cannot be encoded.
   */
  name(value: unknown, encode: (value: unknown) => string): number {
    try {
      return this.#intern(value, encode)
    } catch (cause) {
      // Encode the whole value, so that the error describes it rather than one part.
      encode(value)
      throw cause
    }
  }

  #intern(value: unknown, encode: (value: unknown) => string): number {
    if (typeof value !== "object" || value === null) {
      // The map takes it for 0, but the encoder must count it.
      if (Object.is(value, -0)) encode(value)
      // `encode` throws for functions and symbols.
      const known = this.#primitives.get(value)
      if (known !== undefined) return known
      this.#measure(value, encode(value).length / WORD_BYTES, true)
      return this.#add(this.#primitives, value, 0)
    }
    const known = cachedIdOf(value, this.#internerId)
    if (known > 0) return known
    const parts = this.#partsOf(value, encode)
    const count = this.#count
    let id: number
    if (parts === undefined) {
      const encoded = encode(value)
      id = this.#encodings.get(encoded) ?? this.#add(this.#encodings, encoded, 2 * encoded.length)
      this.#measure(value, encoded.length / WORD_BYTES, id > count)
    } else {
      id = this.#idOfList(this.#sharesRuns && parts.length > RUN * RUN ? this.#runsOf(parts) : parts)
      this.#measure(value, parts.length, id > count)
    }
    cacheId(value, this.#internerId, id)
    return id
  }

  #idOfList(items: ReadonlyArray<number>): number {
    const id = this.#lists.number(items, items.length, this.#count + 1)
    if (id > this.#count) this.#count = id
    return id
  }

  /**
   * A shorter key: −4, then the IDs of the runs of a key. A run ends at an item with a certain hash, and not at a
   * certain position, so that removing the first item changes only the first run (content-defined chunking).
   */
  #runsOf(parts: ReadonlyArray<number>): ReadonlyArray<number> {
    const runs = [-4]
    for (let [start, end] = [0, 1]; end <= parts.length; end++) {
      const isLast = end === parts.length || (Math.imul(parts[end - 1], 0x9e3779b1) >>> 16) % RUN === 0
      if (!isLast) continue
      runs.push(this.#idOfList(parts.slice(start, end)))
      start = end
    }
    return runs
  }

  #measure(value: unknown, parts: number, isNew: boolean): void {
    this.partsRead += parts
    if (!isNew || parts <= FEW_MEMBERS) return
    this.largeBytes += parts * (value instanceof Map || value instanceof Set ? HASHED_BYTES : WORD_BYTES)
  }

  /**
   * The hash-consing key of a value. For an array: its length, then the IDs of its elements. For a record: −1, then
   * pairs of key ID and value ID, sorted by key ID. For a `Set`: −2, then the sorted IDs of its members. For a `Map`:
   * −3, then its sorted pairs. Undefined for other objects, and for those with extra properties.
   */
  #partsOf(value: object, encode: (value: unknown) => string): ReadonlyArray<number> | undefined {
    // A snapshot is known to have nothing but its contents, and listing an object's keys is slow.
    const isSnapshot = isImmutable(value)
    if (!isSnapshot && isView(value)) return undefined
    const prototype: unknown = Object.getPrototypeOf(value)
    if (prototype === Array.prototype && Array.isArray(value)) {
      if (!isSnapshot && Reflect.ownKeys(value).at(-1) !== "length") return undefined
      const parts: Array<number> = [value.length]
      for (let at = 0; at < value.length; at++) parts.push(this.#intern(value[at], encode))
      return parts
    }
    if (prototype === Set.prototype) {
      return isSnapshot || !hasOwnData(value) ? this.#membersOf(value as ReadonlySet<unknown>, encode) : undefined
    }
    if (prototype === Map.prototype) {
      const map = value as ReadonlyMap<unknown, unknown>
      // Equal maps have equal sizes, so both are identified in the same way.
      return map.size <= FEW_MEMBERS && (isSnapshot || !hasOwnData(map)) ? this.#entriesOf(map, encode) : undefined
    }
    if (prototype !== Object.prototype && prototype !== null) return undefined
    const keys = Object.keys(value)
    if (!isSnapshot && !hasOnlyEnumerableStrings(value, keys.length)) return undefined
    const parts = [-1]
    for (const key of keys) {
      const id = this.#intern(key, encode)
      const part = this.#intern((value as { readonly [key: string]: unknown })[key], encode)
      let at = parts.length
      for (; at > 1 && parts[at - 2] > id; at -= 2) {
        parts[at] = parts[at - 2]
        parts[at + 1] = parts[at - 1]
      }
      parts[at] = id
      parts[at + 1] = part
    }
    return parts
  }

  #membersOf(set: ReadonlySet<unknown>, encode: (value: unknown) => string): ReadonlyArray<number> {
    const parts = [-2]
    for (const member of set) parts.push(this.#intern(member, encode))
    if (parts.length > FEW_MEMBERS) return parts.toSorted((one, other) => one - other)
    for (let from = 2; from < parts.length; from++) {
      const id = parts[from]
      let to = from
      for (; parts[to - 1] > id; to--) parts[to] = parts[to - 1]
      parts[to] = id
    }
    return parts
  }

  #entriesOf(map: ReadonlyMap<unknown, unknown>, encode: (value: unknown) => string): ReadonlyArray<number> {
    const parts = [-3]
    for (const [key, item] of map) {
      const id = this.#intern(key, encode)
      const part = this.#intern(item, encode)
      let at = parts.length
      // Two keys may be distinct objects with equal contents, so ties are broken by the value.
      for (; at > 1 && (parts[at - 2] > id || (parts[at - 2] === id && parts[at - 1] > part)); at -= 2) {
        parts[at] = parts[at - 2]
        parts[at + 1] = parts[at - 1]
      }
      parts[at] = id
      parts[at + 1] = part
    }
    return parts
  }

  #add<Key>(names: Map<Key, number>, key: Key, bytes: number): number {
    this.#memory.entry(names, ID_BYTES + bytes)
    names.set(key, ++this.#count)
    return this.#count
  }
}
