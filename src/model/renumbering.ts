/**
 * Renumbers the counters in states and values, for views.
 *
 * @module
 */
import type { AnyState } from "./action.ts"
import { encode } from "./encoding.ts"
import { isPlain } from "./plain.ts"
import type { FiniteSet, Variable, Variables } from "./variable.ts"
import { isView, VIEW } from "./view.ts"

/**
 * The abstraction that a {@link view} applies to counters. Each name matches variables and fields at any depth.
 *
 * @category State-space reduction
 */
export interface Numbers {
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
}

/** The abstraction of one counter: see {@link Numbers}. */
export type Kind = "order" | "difference" | "nothing"

/** The abstraction for variables and fields of this name, if they are renumbered. */
export type KindOf = (name: string) => Kind | undefined

/**
 * A renumbering and its partial inverse. A number whose value does not matter is mapped differently at each `place`.
 */
export interface Renumbering {
  readonly to: (number: number, kind: Kind, place: number) => number
  readonly from: (number: number, kind: Kind, place: number) => number | undefined
}

/** A leaf of the state (anything but a record or a struct), with its path and the abstraction of its numbers. */
export interface Leaf {
  readonly path: ReadonlyArray<string>
  readonly kind: Kind | undefined
  readonly place: number
}

/** The place of a part: 20 bits, which other places hardly have. */
const below = (place: number, name: string): number => {
  let hash = place + 1
  for (let at = 0; at < name.length; at++) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193)
  return (hash ^ (hash >>> 15)) & 0xf_ffff
}

/** The leaves of these variables. */
export const leavesOf = (variables: Variables, kindOf: KindOf): ReadonlyArray<Leaf> => {
  const within = (variable: Variable, leaf: Leaf): ReadonlyArray<Leaf> => {
    const { fields, keys, kind, of } = variable as {
      readonly kind?: unknown
      readonly keys: ReadonlyArray<string | number>
      readonly of: Variable
      readonly fields: Variables
    }
    const parts = kind === "record" ? keys.map((key) => [String(key), of] as const) : Object.entries(fields ?? {})
    if (kind !== "record" && kind !== "struct") return [leaf]
    return parts.flatMap(([name, part]) =>
      within(part, {
        path: [...leaf.path, name],
        kind: leaf.kind ?? kindOf(name),
        place: below(leaf.place, name),
      })
    )
  }
  return within({ kind: "struct", fields: variables } as Variable, { path: [], kind: undefined, place: 0 })
}

/** The value of a leaf. For a set or a bag, an array of its members. */
export const contentOf = (s: AnyState, { path }: Leaf): unknown => {
  let value: unknown = s
  for (const name of path) value = (value as { readonly [name: string]: unknown })[name]
  return typeof value === "object" && value !== null && (isView(value) || Array.isArray(value))
    ? [...value as Iterable<unknown>]
    : value
}

/** Renumbers plain data. Parts that do not change keep their identity. */
export const renumbered = (
  value: unknown,
  to: Renumbering["to"],
  kindOf: KindOf,
  kind?: Kind,
  place = 0,
): unknown => {
  if (typeof value === "number") return kind === undefined ? value : to(value, kind, place)
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) {
    const items = value.map((item) => renumbered(item, to, kindOf, kind, place))
    return items.some((item, index) => item !== value[index]) ? items : value
  }
  if (!isPlain(value)) return value
  let isOther = false
  const parts = Object.entries(value).map(([name, part]) => {
    const other = renumbered(part, to, kindOf, kind ?? kindOf(name), below(place, name))
    isOther ||= other !== part
    return [name, other] as const
  })
  return isOther ? Object.fromEntries(parts) : value
}

/** Visits the abstracted numbers in plain data until `isWanted` returns true. */
export const someNumber = (
  value: unknown,
  isWanted: (number: number, kind: Kind) => boolean,
  kindOf: KindOf,
  kind?: Kind,
): boolean => {
  if (typeof value === "number") return kind !== undefined && isWanted(value, kind)
  if (typeof value !== "object" || value === null) return false
  if (Array.isArray(value)) return value.some((item) => someNumber(item, isWanted, kindOf, kind))
  return Object.entries(value).some(([name, part]) => someNumber(part, isWanted, kindOf, kind ?? kindOf(name)))
}

/** A number was sought that nobody has. */
class Nobody extends Error {}

const found = <A>(look: () => A, none: A): A => {
  try {
    return look()
  } catch (cause) {
    if (cause instanceof Nobody) return none
    throw cause
  }
}

/** Presents values and states under a renumbering. */
export interface Lens {
  readonly value: (value: unknown) => unknown
  /** A lazy view of a state: it reads only the parts that are accessed. */
  readonly state: (s: AnyState) => AnyState
}

/** Creates the lens for a renumbering. */
export const lens = (leaves: ReadonlyArray<Leaf>, { from, to }: Renumbering, kindOf: KindOf): Lens => {
  const back: Renumbering["to"] = (number, kind, place) => {
    const before = from(number, kind, place)
    if (before === undefined) throw new Nobody()
    return before
  }
  const members = (set: FiniteSet<unknown>, { kind, place }: Leaf) => {
    // Members are sorted by their encoding, which is another one now.
    const all = (of: Iterable<unknown>) =>
      Array.from(of, (element) => renumbered(element, to, kindOf, kind, place))
        .map((element) => [encode(element), element] as const)
        .toSorted(([one], [other]) => one < other ? -1 : 1).map(([, element]) => element)
    const sought = (element: unknown) => renumbered(element, back, kindOf, kind, place) as never
    return {
      has: (element: unknown) => found(() => set.has(sought(element)), false),
      count: (element: unknown) => found(() => set.count(sought(element)), 0),
      some: (pattern: unknown) => found(() => set.some(sought(pattern)), false),
      where: (pattern: unknown) => found(() => all(set.where(sought(pattern))), []),
      get size() {
        return set.size
      },
      [Symbol.iterator]: () => all(set)[Symbol.iterator](),
      toJSON: () => all(set),
      [VIEW]: true,
    }
  }
  /** Builds the function that shows one part of the state, given a function that reads that part. */
  const viewer = (below: ReadonlyArray<Leaf>, depth: number): (read: () => any) => unknown => {
    const [leaf] = below as readonly [Leaf]
    if (leaf.path.length === depth) {
      return (read) => {
        const value: unknown = read()
        if (typeof value === "object" && value !== null && isView(value)) {
          return members(value as FiniteSet<unknown>, leaf)
        }
        const plain = Array.isArray(value) ? [...value as ReadonlyArray<unknown>] : value
        return renumbered(plain, to, kindOf, leaf.kind, leaf.place)
      }
    }
    const parts = Array.from(
      Map.groupBy(below, ({ path }) => path[depth] as string),
      ([name, of]) => [name, viewer(of, depth + 1)] as const,
    )
    return (read) => {
      const shown = {}
      for (const [name, show] of parts) {
        Object.defineProperty(shown, name, { enumerable: true, get: () => show(() => read()[name]) })
      }
      return shown
    }
  }
  let show: ReturnType<typeof viewer> | undefined
  return {
    value: (value) => renumbered(value, to, kindOf),
    state: (s) => (show ??= viewer(leaves, 0))(() => s) as AnyState,
  }
}
