/**
 * A *location* is a path into a slot's values, such as `network[].message.votes`. It records the insertion orders that
 * were seen at that path.
 *
 * A *container* is a `Set`, a `Map` or a plain object. All items of an array, `Set` or `Map` share one location, and
 * each variant of a tagged union has its own.
 *
 * @module
 */
import { UnencodableValue } from "../../../src/model/errors.ts"
import { encoder } from "../../../src/model/values/encoding.ts"
import type { InstanceConverter } from "../../../src/model/values/instance.ts"
import type { Memory } from "../memory.ts"

/**
 * The kinds of containers, from the least to the most likely to be iterated:
 *
 * - `struct`: a tagged object, or one with values of several types;
 * - `table`: any other object that always has the same keys;
 * - `collection`: a `Set`, a `Map`, or a table whose keys change.
 */
export type ContainerKind = "struct" | "table" | "collection"

/**
 * Gives each kind of container a priority for the order audit, called its *rank*. A location whose insertion order is
 * found to vary gets the highest rank, whatever kind it holds.
 */
export const RANKS: { readonly [kind in ContainerKind]: number } = { struct: 1, table: 2, collection: 3 }

/** The path segment for all items of an array, `Set` or `Map`, as in `network[].message`. */
export const ITEM = "[]"
/** The prefix of a path segment that names a variant of a tagged union. The variant's `_tag` follows it. */
const VARIANT = "#"

/**
 * Limits the number of locations in a large value. Up to this many keys of an object get their own child location. All
 * further keys share one.
 */
const MAX_CHILDREN = 64
/**
 * The maximum length of a location's path. Deeper parts share the location at this depth, which bounds the number of
 * locations in recursive values.
 */
const MAX_DEPTH = 12

/** The size of a location, in bytes. */
const LOCATION = 400

let locations = 0

/** The context shared by the locations of one slot. */
export interface Owner {
  readonly memory: Memory
  readonly instances: InstanceConverter
  readonly encode: (value: unknown) => string
}

/** Formats a location's path for messages, such as `network[].message.votes`. */
export const nameOfPath = (path: ReadonlyArray<string>): string =>
  path.filter((key) => !key.startsWith(VARIANT)).join(".").replaceAll(`.${ITEM}`, ITEM)

/** A path into the values of a slot or a parameter, with the insertion orders that were seen there. */
export class Location {
  /** An ID that is unique within this thread. */
  readonly id = ++locations
  /** The path that identifies this location. Unlike `id`, it is the same in every thread. */
  readonly path: ReadonlyArray<string>
  readonly parent: Location | undefined
  readonly owner: Owner
  /** The kind of container that is stored here. Undefined until a container with several keys has been seen here. */
  kind: ContainerKind | undefined
  /** Whether the same keys can occur here in different orders. */
  varies = false
  /** Counts the calls that the order audit has repeated for this location since its order was found to vary. */
  trials = 0
  /** The highest priority for the order audit (see `RANKS`) among this location and its descendants. */
  rank = 0
  /** Whether a container with several keys has been seen at some location below this one. */
  hasNested = false
  /** The keys of the last container that was seen here. */
  lastKeys: ReadonlyArray<string> | undefined
  /** Whether containers with different numbers of keys have been seen here. */
  keysChange = false
  /**
   * Maps each set of keys to the insertion order in which it was first seen here. Seeing the same keys in another order
   * sets `varies`, and clears the map.
   */
  readonly orders = new Map<string, string>()
  readonly children = new Map<string, Location>()
  #variants: Map<string, Location> | undefined

  constructor(path: ReadonlyArray<string>, owner: Owner, parent?: Location) {
    owner.memory.take(LOCATION)
    this.path = path
    this.owner = owner
    this.parent = parent
  }

  /** The path as error messages show it, such as `network[].message.votes`. */
  get name(): string {
    return nameOfPath(this.path)
  }

  child(key: string): Location {
    const known = this.children.get(key)
    if (known !== undefined) return known
    if (this.path.length >= MAX_DEPTH) return this
    if (this.children.size >= MAX_CHILDREN && key !== ITEM) return this.child(ITEM)
    const child = new Location([...this.path, key], this.owner, this)
    this.children.set(key, child)
    return child
  }

  /**
   * The location for a plain object that is stored here. Each variant of a tagged union has a child location of its
   * own; an object without a `_tag` uses this location.
   */
  variant(value: object): Location {
    // Test with `in` first: the value may be a proxy of the state, which throws when an undeclared key is read.
    const _tag = "_tag" in value ? value._tag : undefined
    if (typeof _tag !== "string") return this
    const variants = this.#variants ??= new Map<string, Location>()
    let variant = variants.get(_tag)
    if (variant === undefined) variants.set(_tag, variant = this.child(VARIANT + _tag))
    return variant
  }

  /** This location and all below it. */
  *all(): Iterable<Location> {
    yield this
    for (const child of this.children.values()) yield* child.all()
  }
}

/** Creates the context that the locations of one slot share. `instances` converts the slot's class instances. */
export const ownerOf = (memory: Memory, instances: InstanceConverter): Owner => ({
  memory,
  instances,
  encode: encoder(instances),
})

/** The encoding of a value at a location, or undefined if it has none. */
export const encodingOf = (value: unknown, { owner }: Location): string | undefined => {
  try {
    return owner.encode(value)
  } catch (error) {
    if (error instanceof UnencodableValue) return undefined
    throw error
  }
}
