/**
 * Lenses: lazy views of states under a renumbering, on which the calls of a model's functions are repeated.
 *
 * @module
 */
import type { AnyState } from "../actions/action.ts"
import { isView, VIEW } from "../values/collection-view.ts"
import { encode } from "../values/encoding.ts"
import { isPlain } from "../values/plain.ts"
import type { FiniteSet } from "../variables/variable.ts"
import type { Scope } from "./counter-scope.ts"
import { type Leaf, renumbered, type Renumbering, someNumber } from "./renumbering.ts"

type Fields = { readonly [name: string]: unknown }

const isCollection = (value: unknown): value is FiniteSet<unknown> =>
  typeof value === "object" && value !== null && isView(value)

/** One leaf of the state that a function was given. All lenses share it, so it is read once per call. */
class Cell {
  readonly leaf: Leaf
  readonly #source: Source
  #value: unknown
  #members: ReadonlyArray<unknown> | undefined
  #readIn = -1

  constructor(source: Source, leaf: Leaf) {
    this.#source = source
    this.leaf = leaf
  }

  /** Its value: an array for a list, and a view for a set or a bag. */
  get value(): unknown {
    if (this.#readIn === this.#source.loads) return this.#value
    let value: unknown = this.#source.state
    for (const name of this.leaf.scope.path) value = (value as Fields)[name]
    this.#value = !this.leaf.isValue && Array.isArray(value) ? [...value as ReadonlyArray<unknown>] : value
    this.#members = undefined
    this.#readIn = this.#source.loads
    return this.#value
  }

  /** Like `value`, but an array of the members for a set or a bag. */
  get content(): unknown {
    const { value } = this
    return isCollection(value) ? this.#members ??= [...value] : value
  }
}

/** The state at one position among the arguments of the current call. */
export class Source {
  readonly cells: ReadonlyArray<Cell>
  state: AnyState | undefined
  loads = 0

  constructor(leaves: ReadonlyArray<Leaf>) {
    this.cells = leaves.map((leaf) => new Cell(this, leaf))
  }

  load(state: AnyState): void {
    this.state = state
    this.loads++
  }
}

/** Signals a lookup of a number that has no preimage under the renumbering. */
class NoPreimage extends Error {}

const lookupOr = <A>(lookup: () => A, fallback: A): A => {
  try {
    return lookup()
  } catch (cause) {
    if (cause instanceof NoPreimage) return fallback
    throw cause
  }
}

/** The image of an interned value. */
interface Image {
  readonly value: unknown
  /** Whether it has a number that the lens renumbers. */
  readonly isUsed: boolean
  encoded?: string
}

/** Presents values and states under a renumbering. */
export class Lens {
  /** How often a number was renumbered. A call during which this stays the same involves no such number. */
  uses = 0
  readonly to: Renumbering["to"]

  readonly #inverse: Renumbering["to"]
  readonly #root: Scope
  readonly #states = new Map<Source, AnyState>()

  constructor({ from, to }: Renumbering, root: Scope) {
    this.#root = root
    this.to = (number, scope) => {
      this.uses++
      return to(number, scope)
    }
    this.#inverse = (number, scope) => {
      this.uses++
      const before = from(number, scope)
      if (before === undefined) throw new NoPreimage()
      return before
    }
  }

  /** Renumbers an update, or the arguments of a function. */
  value(value: unknown): unknown {
    return renumbered(value, this.to, this.#root)
  }

  /** A lazy view of whichever state a source has loaded: it reads only the parts that are accessed. */
  state(source: Source): AnyState {
    const known = this.#states.get(source) ?? this.#record(source.cells, 0)
    this.#states.set(source, known)
    return known
  }

  /** The view of a record or a struct with these cells. */
  #record(cells: ReadonlyArray<Cell>, depth: number): AnyState {
    const shown = {}
    for (const [name, below] of Map.groupBy(cells, ({ leaf }) => leaf.scope.path[depth])) {
      const [cell] = below as [Cell]
      const part = cell.leaf.scope.path.length > depth + 1 ? this.#record(below, depth + 1) : undefined
      Object.defineProperty(shown, name, {
        enumerable: true,
        get: part === undefined ? this.#getter(cell) : () => part,
      })
    }
    return shown
  }

  #getter(cell: Cell): () => unknown {
    const { isValue, scope } = cell.leaf
    const imageOf = this.#images(scope)
    let members: object | undefined
    return () => {
      const { value } = cell
      if (isValue) return imageOf(value).value
      return isCollection(value) ? members ??= this.#members(cell, imageOf) : renumbered(value, this.to, scope)
    }
  }

  /** Renumbers the values or elements of one leaf. Those that are frozen, as interned ones are, are memoised. */
  #images(scope: Scope): (value: unknown) => Image {
    const known = new WeakMap<object, Image>()
    return (value) => {
      const isObject = typeof value === "object" && value !== null
      const cached = isObject ? known.get(value) : undefined
      if (cached?.isUsed === true) this.uses++
      if (cached !== undefined) return cached
      const before = this.uses
      const image = { value: renumbered(value, this.to, scope), isUsed: this.uses > before }
      if (isObject && Object.isFrozen(value)) known.set(value, image)
      return image
    }
  }

  #members(cell: Cell, imageOf: (value: unknown) => Image): object {
    const { scope } = cell.leaf
    const set = () => cell.value as FiniteSet<unknown>
    const members = () => cell.content as ReadonlyArray<unknown>
    // Members are sorted by their encoding, which renumbering changes.
    const all = (of: ReadonlyArray<unknown>) =>
      of.map(imageOf)
        .toSorted((one, other) =>
          (one.encoded ??= encode(one.value)) < (other.encoded ??= encode(other.value)) ? -1 : 1
        )
        .map(({ value }) => value)
    const preimage = (element: unknown) => renumbered(element, this.#inverse, scope) as never
    // A pattern may have a number without the field that names its owner, so it cannot be translated back.
    const isPartial = (pattern: unknown): pattern is Fields =>
      scope.numbers.per?.fields !== undefined && typeof pattern === "object" && pattern !== null && isPlain(pattern) &&
      someNumber(pattern, () => true, scope)
    const where = (pattern: unknown): ReadonlyArray<unknown> => {
      if (!isPartial(pattern)) return lookupOr(() => all(set().where(preimage(pattern))), [])
      const wanted = Object.entries(pattern).map(([name, part]) => [name, encode(part)] as const)
      return all(members()).filter((one) =>
        wanted.every(([name, part]) => encode((one as Fields | null)?.[name]) === part)
      )
    }
    return {
      has: (element: unknown) => lookupOr(() => set().has(preimage(element)), false),
      count: (element: unknown) => lookupOr(() => set().count(preimage(element)), 0),
      some: (pattern: unknown) =>
        isPartial(pattern) ? where(pattern).length > 0 : lookupOr(() => set().some(preimage(pattern)), false),
      where,
      get size() {
        return members().length
      },
      [Symbol.iterator]: () => all(members())[Symbol.iterator](),
      toJSON: () => all(members()),
      [VIEW]: true,
    }
  }
}
