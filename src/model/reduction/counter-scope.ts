/**
 * Scopes: the abstraction that a view applies to the numbers in a part of a state, and the owner of those numbers.
 *
 * @module
 */

/**
 * Counters that each process increments on its own, and the rule that determines the owner of a number. The innermost
 * of these decides: a key that is an owner's name (`state.c1.id`), a channel with one owner among its ends (`c1 →
 * server`), or one of `fields` in an enclosing object (`{ caller: "c1", id: 3 }`).
 *
 * @category State-space reduction
 */
export interface CounterOwners {
  /** The processes that own counters. The numbers of each are renumbered independently of all others. */
  readonly owners: ReadonlyArray<string>
  /** Fields that name the owner of the numbers beside and below them. The first that holds an owner's name applies. */
  readonly fields?: ReadonlyArray<string>
  /** The counters that have owners. By default, all under `order` and `difference`. */
  readonly counters?: ReadonlyArray<string>
}

/**
 * The abstraction that a {@link view} applies to counters. Each name matches variables and fields at any depth.
 *
 * @category State-space reduction
 */
export interface CounterAbstraction {
  /** Counters of which only the relative order matters. Zero and negative numbers are not renumbered. */
  readonly order?: ReadonlyArray<string>
  /** Counters of which only the differences matter, so a new value may be an existing one plus 1. */
  readonly difference?: ReadonlyArray<string>
  /**
   * Also preserves the `difference` counters modulo this number, as when ballots are divided among that many proposers.
   * 1 by default.
   */
  readonly multiplesOf?: number
  /** Numbers whose values do not matter at all. */
  readonly nothing?: ReadonlyArray<string>
  /** Counters that are compared only among the numbers of one process, such as the request numbers of clients. */
  readonly per?: CounterOwners
}

/** The abstractions of counters: see {@link CounterAbstraction}. */
export const KINDS = ["order", "difference", "nothing"] as const
/** One of the {@link KINDS}. */
export type Kind = (typeof KINDS)[number]

/** Signals that a function distinguishes states that a view treats as equivalent. The caller adds the context. */
export class ViewMismatch extends Error {}

/** Signals a number that must have an owner, and has none. */
export class Unowned extends Error {}

/** The owner of a number that all processes share. Other owners are indices into {@link CounterOwners.owners}, plus 1. */
const SHARED = 0
/** The owner of a number that must have one, in a scope that names none. */
export const NO_OWNER = -1

/** The maximum number of child scopes that a scope caches: the keys of a record may be unbounded. */
const MAX_CACHED_SCOPES = 256

/** Extends the 20-bit hash of a path by one name. */
const extendPathHash = (place: number, name: string): number => {
  let hash = place + 1
  for (let at = 0; at < name.length; at++) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193)
  return (hash ^ (hash >>> 15)) & 0xf_ffff
}

/** The position of a part within a state, an update or the arguments of a function. Arrays add no level. */
export class Scope {
  readonly numbers: CounterAbstraction
  readonly path: ReadonlyArray<string>
  /** The abstraction of the numbers here: that of the outermost counter on the path. */
  readonly kind: Kind | undefined
  /** A hash of the path. A number whose value does not matter is changed differently at each place. */
  readonly place: number
  /** The owner of the numbers here: {@link SHARED}, {@link NO_OWNER}, or a process. */
  readonly owner: number

  readonly #counter: string | undefined
  /** The process that the innermost key or field names. */
  readonly #named: number
  readonly #children = new Map<string, Scope>()
  readonly #byOwner: Array<Scope | undefined> = []

  /** By default, the scope of a whole state. */
  constructor(numbers: CounterAbstraction, path: ReadonlyArray<string> = [], named = NO_OWNER) {
    const kindOf = (name: string) => KINDS.find((kind) => numbers[kind]?.includes(name))
    const counter = this.#counter = path.find(kindOf)
    const { per } = this.numbers = numbers
    this.path = path
    this.kind = counter === undefined ? undefined : kindOf(counter)
    this.place = path.reduce(extendPathHash, 0)
    this.#named = named
    const isOwned = counter !== undefined && per !== undefined && this.kind !== "nothing" &&
      per.counters?.includes(counter) !== false
    this.owner = isOwned ? named : SHARED
  }

  /** The scope of a variable, field or key. */
  below(name: string): Scope {
    const known = this.#children.get(name)
    if (known !== undefined) return known
    const owners = this.numbers.per?.owners ?? []
    const ends = new Set(owners.includes(name) ? [name] : name.split(" → ").filter((end) => owners.includes(end)))
    // A channel between two owners belongs to neither.
    const named = ends.size > 1 ? NO_OWNER : 1 + owners.findIndex((one) => ends.has(one))
    const scope = new Scope(this.numbers, [...this.path, name], ends.size === 0 ? this.#named : named)
    if (this.#children.size < MAX_CACHED_SCOPES) this.#children.set(name, scope)
    return scope
  }

  /** The scope of a path. */
  at(path: ReadonlyArray<string | number>): Scope {
    return path.reduce<Scope>((scope, name) => scope.below(String(name)), this)
  }

  /** The scope inside an object, whose fields may name an owner. */
  inside(object: object): Scope {
    const { per } = this.numbers
    if (per?.fields === undefined) return this
    for (const field of per.fields) {
      const named = 1 + per.owners.indexOf((object as { readonly [field: string]: string })[field])
      if (named > 0) return this.#byOwner[named] ??= new Scope(this.numbers, this.path, named)
    }
    return this
  }

  /** Whether the view may change a number here. */
  renumbers(number: number): boolean {
    return this.kind !== undefined && (this.kind !== "order" || number > 0)
  }

  /**
   * The owner of a number that is about to be renumbered.
   *
   * @throws {@link Unowned}
   */
  requireOwner(): number {
    if (this.owner !== NO_OWNER) return this.owner
    const owners = this.numbers.per?.owners.join(", ")
    throw new Unowned(
      `the view cannot tell which of ${owners} owns the number at ${this.path.join(".")}; ` +
        `list the field that names its owner under per.fields, or leave ${this.#counter} out of per.counters`,
    )
  }
}
