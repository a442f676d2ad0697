/**
 * Renumbering: states and values of a model in which some numbers are others.
 *
 * @module
 */
import type { AnyState } from "./action.ts"
import { encode } from "./encoding.ts"
import { isPlain } from "./plain.ts"
import type { FiniteSet, Variable, Variables } from "./variable.ts"
import { isView, VIEW } from "./view.ts"

/** What matters of the numbers in some variables and fields, which are called by their names, wherever they are. */
export interface Numbers {
  /** Which of them is higher. New ones are higher than some, and lower than others. Numbers up to 0 stay what they are. */
  readonly order?: ReadonlyArray<string>
  /** By how much they differ. A new one may be higher by 1 than one that is known. */
  readonly difference?: ReadonlyArray<string>
  /** Where numbers that differ by less than this are told apart all the same: ballots that are dealt out to so many. 1 unless given. */
  readonly multiplesOf?: number
  /** Nothing. */
  readonly nothing?: ReadonlyArray<string>
}

/** What matters of a number: see {@link Numbers}. */
export type Kind = "order" | "difference" | "nothing"

/** What matters of the numbers in variables and fields of this name, if these may be others. */
export type KindOf = (name: string) => Kind | undefined

/** A way to give numbers out anew; and back, where the number is one that was given out. What does not matter gets another number at each `place`. */
export interface Renumbering {
  readonly to: (number: number, kind: Kind, place: number) => number
  readonly from: (number: number, kind: Kind, place: number) => number | undefined
}

/** A part of the state that is no record: how to get there, and what matters of its numbers. */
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

/** The parts of the state that are no records, of these variables. */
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

/** What a part of the state holds, of a set or a bag the members. */
export const contentOf = (s: AnyState, { path }: Leaf): unknown => {
  let value: unknown = s
  for (const name of path) value = (value as { readonly [name: string]: unknown })[name]
  return typeof value === "object" && value !== null && (isView(value) || Array.isArray(value))
    ? [...value as Iterable<unknown>]
    : value
}

/** Plain data with other numbers; what has none is left as it is. */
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

/** Tells all numbers of which something matters in plain data, until this returns true. */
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

/** Shows values and states with other numbers. */
export interface Lens {
  readonly value: (value: unknown) => unknown
  /** A state as actions see it. Only what is looked at is read. */
  readonly state: (s: AnyState) => AnyState
}

/** A lens that gives numbers out anew. */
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
