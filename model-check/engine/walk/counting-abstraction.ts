/**
 * Outlines: a counting abstraction of states. With five replicas almost every state is new, even if it only permutes
 * the replicas of an earlier state. An outline records how many variables have each *shape* (a value without its
 * details), but not which variables. It also records what kinds of elements the sets and channels hold. For example:
 * two replicas are in the protocol's second view, and messages about that view are in flight.
 *
 * @module
 */
import type { Layout } from "../state/layout.ts"
import { draw } from "./random.ts"
import { hashOf } from "./rendezvous.ts"

/**
 * A *shape* (a value without its details) keeps the value's contents down to this nesting depth. A deeper object is
 * reduced to its tag, or to its size if it has no tag.
 */
const DEPTH = 2

/** All hashes in `Outline.marks` are below this number. */
const MARKS = 2 ** 30

/** The shape of a value, which omits deep details and the digits in strings: `s1` and `s2` have the same shape. */
const shapeOf = (value: unknown, depth: number): string => {
  if (typeof value === "string") return value.replace(/\d+/g, "")
  if (typeof value !== "object" || value === null) return String(value)
  const entries = Object.entries(value)
  if (depth === 0) return "_tag" in value ? String(value._tag) : String(entries.length)
  const parts = entries.map(([key, part]) => `${shapeOf(key, 0)}:${shapeOf(part, depth - 1)}`)
  return `(${(Array.isArray(value) ? parts : parts.toSorted()).join()})`
}

/** The abstraction of one state. */
export interface Outline {
  /**
   * One hash, called a *mark*, for each shape (a value without its details) that occurs in the state. For the variables
   * in `singles`, the mark also covers how many of them have that shape.
   */
  readonly marks: ReadonlySet<number>
  /**
   * For each field that holds a *single value*, such as the state of a process: the hash of that value's shape (the
   * value without its details). Sets, bags, lists and channels are not single values.
   */
  readonly singles: ReadonlyMap<number, number>
}

/**
 * Returns the new combinations of abstract facts (marks) in a state. There is one hash for each pair of marks in the
 * second outline, except for pairs whose marks were both in `before`.
 */
export const newPairs = (before: Outline, { marks }: Outline): ReadonlyArray<number> => {
  const pairs: Array<number> = []
  for (const one of marks) if (!before.marks.has(one)) { for (const other of marks) pairs.push((one + other) % MARKS) }
  return pairs
}

/**
 * Describes how the variables in `singles` differ between two outlines. Returns one hash of the old and new shape (the
 * value without its details) for each variable whose shape has changed.
 */
export const changes = (before: Outline, now: Outline): ReadonlyArray<number> =>
  [...before.singles].flatMap(([field, was]) => {
    const is = now.singles.get(field) ?? was
    return is === was ? [] : [draw(was, is, MARKS)]
  })

/** The hash of a value without its details. `isSingle` is false if the value comes from a set, bag, list or channel. */
interface Shape {
  readonly hash: number
  readonly isSingle: boolean
}

/**
 * Computes the outlines of states. Marks and shapes do not depend on the layout, so outlines from different walkers of
 * one model are comparable.
 */
export class Outlines {
  readonly #layout: Layout
  /**
   * Caches the results of `#shape`, by field and value number. An entry is `null` if the outline ignores the value, as
   * it does for an empty channel or an absent element.
   */
  readonly #shapes: Array<Array<Shape | null>> = []

  constructor(layout: Layout) {
    this.#layout = layout
  }

  /** The outline of the state at `words[base]`. */
  of(words: Int32Array, base: number): Outline {
    const counts = new Map<number, number>()
    const singles = new Map<number, number>()
    for (let field = 0; field < this.#layout.fieldCount; field++) {
      // The field is constant, or has no bits in the layout yet.
      if (this.#layout.mask[field] === 0) continue
      const shape = this.#shapeAt(field, words, base)
      if (shape === null) continue
      counts.set(shape.hash, shape.isSingle ? (counts.get(shape.hash) ?? 0) + 1 : 1)
      if (shape.isSingle) singles.set(field, shape.hash)
    }
    return { marks: new Set(Array.from(counts, ([shape, count]) => draw(shape, count, MARKS))), singles }
  }

  /** A cheap hash of the shapes of all variables except sets and bags, regardless of which process has which shape. */
  summary(words: Int32Array, base: number): number {
    let sum = 0
    for (const field of this.#layout.valueField) {
      if (field >= 0) sum = (sum + (this.#shapeAt(field, words, base)?.hash ?? 0)) | 0
    }
    return sum
  }

  #shapeAt(field: number, words: Int32Array, base: number): Shape | null {
    const number = this.#layout.get(words, base, field)
    const known = this.#shapes[field] ??= []
    return known[number] === undefined ? known[number] = this.#shape(field, number) : known[number]
  }

  #shape(field: number, number: number): Shape | null {
    const layout = this.#layout
    const { kind, name, place } = layout.slots[layout.slotOf[field]]
    if (place === "length" || (kind !== "value" && number === 0)) return null
    const value = kind === "value" ? layout.value(field, number) : layout.elementOf(field)
    // An array is represented by its first item. For a channel, that is its first message. Each position of a list is
    // also stored as an array, which has one item or none.
    const isSingle = kind === "value" && !Array.isArray(value)
    const shown: ReadonlyArray<unknown> = kind === "value" && Array.isArray(value) ? value : [value]
    return shown.length === 0 ? null : { hash: hashOf(shapeOf(name, 0), shapeOf(shown[0], DEPTH)), isSingle }
  }
}
