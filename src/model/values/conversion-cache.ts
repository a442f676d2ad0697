/**
 * Caches the conversions of class instances by their contents.
 *
 * A conversion takes a round trip through a Schema, which is many times slower than encoding plain data. A search
 * converts equal instances repeatedly: it encodes each written value, and it tests after each call that the instances
 * which the call received are unchanged.
 *
 * Each look-up reads the current contents, so a mutated instance finds another entry. That is sound only if the contents
 * decide the conversion, and a codec may read state that we cannot see. So an instance, and each instance within it,
 * must meet three conditions:
 *
 * 1. It is a `Schema.Class` or one of Effect's data types.
 * 2. Only standard codecs can convert it.
 * 3. The first conversion of these contents returned nothing else. Even a standard codec reads inherited getters.
 *
 * @module
 */
import { BigDecimal, Chunk, DateTime, Duration, Equal, HashMap, HashSet, Option, Result, Schema } from "effect"
import { isView } from "./collection-view.ts"
import type { PlainForm } from "./plain-form.ts"
import { hasExtraProperties, hasOnlyEnumerableStrings, hasOwnData, isObject, isPlain } from "./plain.ts"

/** All caches share one trie, which is dropped when its estimated size exceeds this many bytes. */
const MAX_BYTES = 2 ** 23
const NODE_BYTES = 150

/** Instances with deeper contents are not cached. This also ends the look-up of a circular value. */
const MAX_DEPTH = 16

/** What all instances with the same contents have in common. */
interface Conversion extends Pick<PlainForm, "of" | "revive"> {
  /** Whether the contents are the plain data, even in their order. */
  readonly isVerbatim: boolean
}

/** A node of the trie. The path to it spells a class, and then the contents of an instance in their insertion order. */
class Node {
  /** Most nodes have only one child, and comparing its key is much faster than a look-up in a map. */
  #firstKey: unknown
  #first: Node | undefined
  #others: Map<unknown, Node> | undefined
  /** Undefined until the contents have been converted, and null if they do not decide the conversion. */
  conversion: Conversion | null | undefined
  encoding: string | undefined

  child(key: unknown): Node {
    if (this.#first !== undefined && this.#firstKey === key) return this.#first
    return this.#others?.get(key) ?? this.#add(key)
  }

  #add(key: unknown): Node {
    const child = new Node()
    bytes += NODE_BYTES + (typeof key === "string" ? key.length : 0)
    // `NaN` differs from itself, except as the key of a map.
    if (this.#first !== undefined || Number.isNaN(key)) (this.#others ??= new Map()).set(key, child)
    else {
      this.#firstKey = key
      this.#first = child
    }
    return child
  }
}

let root = new Node()
let bytes = 0

/** Ends the parts of a container on a path. */
const END = Symbol("end")

type Entries = Iterable<readonly [key: unknown, item: unknown]>

/** How to read the instances of one class. It also identifies the class and the cache on a path. */
interface Reader {
  /** The contents in the shape of the plain data. Those of a `Schema.Class` are its own properties. */
  readonly read: (instance: any) => object
  /** Whether the contents are the public fields of a number or a time, whose plain data has another shape. */
  readonly isScalar?: true
}

const fieldsOf = (instance: object): object => ({ ...instance })
const entriesOf = (map: Entries): object => new Map(map)

/** The reader for the class of an instance, or undefined if its instances may hide state. */
const readerOf = (instance: object): Reader | undefined => {
  if (Schema.isSchema(instance.constructor)) {
    // An `Equal` method decides the round trip, and may compare private fields.
    return Equal.isEqual(instance) ? undefined : { read: fieldsOf }
  }
  if (HashMap.isHashMap(instance)) return { read: entriesOf }
  if (HashSet.isHashSet(instance)) return { read: (members) => new Set(members) }
  if (Chunk.isChunk(instance)) return { read: (items) => [...items] }
  if (Option.isOption(instance)) return { read: ({ _tag, value }) => _tag === "Some" ? { _tag, value } : { _tag } }
  if (Result.isResult(instance)) {
    return { read: ({ _tag, failure, success }) => _tag === "Success" ? { _tag, success } : { _tag, failure } }
  }
  if (Duration.isDuration(instance)) return { read: ({ value }) => [value], isScalar: true }
  if (BigDecimal.isBigDecimal(instance)) return { read: ({ scale, value }) => [value, scale], isScalar: true }
  const isUtc = DateTime.isDateTime(instance) && DateTime.isUtc(instance)
  return isUtc ? { read: ({ epochMilliseconds }) => [epochMilliseconds], isScalar: true } : undefined
}

/** The conversions of one converter. */
export class ConversionCache {
  readonly #convert: (instance: object) => PlainForm
  readonly #hasStandardCodecs: (instance: object) => boolean
  /** The readers by prototype, or null for a class that is not cached. */
  readonly #readers = new WeakMap<object, Reader | null>()

  /** @param hasStandardCodecs - whether all codecs that `convert` tries on the class of an instance are Effect's own. */
  constructor(convert: (instance: object) => PlainForm, hasStandardCodecs: (instance: object) => boolean) {
    this.#convert = convert
    this.#hasStandardCodecs = hasStandardCodecs
  }

  /** Converts an instance. The plain data may hold the instance's own objects, where a Schema would copy them. */
  convert(instance: object): PlainForm {
    const node = this.#find(instance)
    return node === undefined ? this.#convert(instance) : this.#formAt(node, instance)
  }

  /** The encoding of an instance, or undefined if it has contents that are not cached, or cannot be converted. */
  encode(instance: object, encodeForm: (form: PlainForm) => string): string | undefined {
    const node = this.#find(instance)
    if (node === undefined || node.encoding !== undefined) return node?.encoding
    const form = this.#tryFormAt(node, instance)
    if (form === undefined) return undefined
    const encoding = encodeForm(form)
    if (node.conversion) {
      bytes += encoding.length
      node.encoding = encoding
    }
    return encoding
  }

  #formAt(node: Node, instance: object): PlainForm {
    if (node.conversion === null) return this.#convert(instance)
    const reader = this.#readerOf(instance)!
    if (node.conversion === undefined) {
      const form = this.#convert(instance)
      // Effect caches hashes, so a round trip may fail only because this object was mutated after it was hashed.
      if (form.isFallback === true) return form
      const isVerbatim = !reader.isScalar && this.#follow(root.child(reader), form.plain, 0) === node
      const isDecisive = isVerbatim || reader.isScalar || this.#isCopy(form.plain, reader.read(instance))
      node.conversion = isDecisive ? { of: form.of, revive: form.revive, isVerbatim } : null
      if (!isVerbatim) return form
    }
    const { isVerbatim, of, revive } = node.conversion!
    return { of, plain: isVerbatim ? reader.read(instance) : this.#convert(instance).plain, revive }
  }

  /** Undefined if the conversion fails. The caller then repeats it without the cache, which reports the error. */
  #tryFormAt(node: Node, instance: object): PlainForm | undefined {
    return Result.getOrUndefined(Result.try(() => this.#formAt(node, instance)))
  }

  #readerOf(instance: object): Reader | null {
    const prototype: object = Object.getPrototypeOf(instance)
    const known = this.#readers.get(prototype)
    if (known !== undefined) return known
    return this.#readers.getOrInsertComputed(
      prototype,
      () => this.#hasStandardCodecs(instance) && readerOf(instance) || null,
    )
  }

  #find(instance: object): Node | undefined {
    if (bytes > MAX_BYTES) {
      root = new Node()
      bytes = 0
    }
    return this.#nodeOf(instance, 0)
  }

  #nodeOf(instance: object, depth: number): Node | undefined {
    const reader = this.#readerOf(instance)
    if (reader === null) return undefined
    const from = root.child(reader)
    // Copying the contents of these would take longer than the rest of the look-up.
    if (reader.read === fieldsOf) return this.#followFields(from, instance, depth)
    if (reader.read === entriesOf) return this.#followEntries(from, instance as Entries, depth)
    const contents = reader.read(instance)
    return Symbol.iterator in contents
      ? this.#followItems(from, contents as Iterable<unknown>, depth)
      : this.#followKeys(from, contents, Object.keys(contents), depth)
  }

  /** Follows a value through the trie. Undefined if it cannot be cached. */
  #follow(from: Node, value: unknown, depth: number): Node | undefined {
    // A key of -0 would find the entry for 0, but the encoder must count each -0.
    if (!isObject(value)) return Object.is(value, -0) ? undefined : from.child(value)
    if (depth > MAX_DEPTH || isView(value)) return undefined
    switch (Object.getPrototypeOf(value)) {
      case Object.prototype:
      case null:
        return this.#followFields(from, value, depth)
      case Array.prototype:
        return Array.isArray(value) && !hasExtraProperties(value) ? this.#followItems(from, value, depth) : undefined
      case Set.prototype:
        return hasOwnData(value) ? undefined : this.#followItems(from, value as Set<unknown>, depth)
      case Map.prototype:
        return hasOwnData(value) ? undefined : this.#followEntries(from, value as Entries, depth)
      case Date.prototype:
        return hasOwnData(value) ? undefined : from.child(Date.prototype).child((value as Date).getTime())
      default: {
        const inner = this.#nodeOf(value, depth)
        if (inner === undefined) return undefined
        if (inner.conversion === undefined) this.#tryFormAt(inner, value)
        return inner.conversion ? from.child(inner) : undefined
      }
    }
  }

  #followFields(from: Node, record: object, depth: number): Node | undefined {
    const keys = Object.keys(record)
    return hasOnlyEnumerableStrings(record, keys.length) ? this.#followKeys(from, record, keys, depth) : undefined
  }

  #followKeys(from: Node, record: object, keys: ReadonlyArray<string>, depth: number): Node | undefined {
    const values = Object.values(record)
    let node: Node | undefined = from.child(Object.prototype)
    for (let at = 0; at < keys.length && node !== undefined; at++) {
      node = this.#follow(node.child(keys[at]), values[at], depth + 1)
    }
    return node?.child(END)
  }

  #followItems(from: Node, items: Iterable<unknown>, depth: number): Node | undefined {
    let node: Node | undefined = from.child(Object.getPrototypeOf(items))
    for (const item of items) {
      node = this.#follow(node, item, depth + 1)
      if (node === undefined) return undefined
    }
    return node.child(END)
  }

  #followEntries(from: Node, entries: Entries, depth: number): Node | undefined {
    let node: Node | undefined = from.child(Map.prototype)
    for (const entry of entries) {
      node = this.#follow(node, entry[0], depth + 1)
      node &&= this.#follow(node, entry[1], depth + 1)
      if (node === undefined) return undefined
    }
    return node.child(END)
  }

  /** Whether plain data differs from cacheable contents at most in the order of keys, which a Schema rearranges. */
  #isCopy(plain: unknown, contents: unknown): boolean {
    if (plain === contents || !isObject(plain) || !isObject(contents)) return Object.is(plain, contents)
    if (isPlain(plain) && isPlain(contents)) {
      const keys = Object.keys(plain)
      return keys.length === Object.keys(contents).length &&
        keys.every((key) => Object.hasOwn(contents, key) && this.#isCopy(plain[key], contents[key]))
    }
    if (Object.getPrototypeOf(plain) !== Object.getPrototypeOf(contents)) return false
    if (Array.isArray(plain) || plain instanceof Set || plain instanceof Map) {
      const [items, others] = [[...plain], [...contents as Iterable<unknown>]]
      return items.length === others.length && items.every((item, at) => this.#isCopy(item, others[at]))
    }
    const read = this.#readerOf(contents)?.read
    return read !== undefined && this.#isCopy(read(plain), read(contents))
  }
}
