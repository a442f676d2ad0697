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
import { hashOf } from "./walk.ts"

/** The nesting depth up to which a shape includes a value's contents. Below it, a shape has only tags and sizes. */
const DEPTH = 2

/** The exclusive upper bound of an outline's marks. */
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
   * One hash, called a *mark*, for each shape in the state. If the shape belongs to single values (see `singles`), the
   * hash also includes how many of them have that shape.
   */
  readonly marks: ReadonlySet<number>
  /**
   * By field: the shape of each *single value*, such as the state of a process. Sets, bags, lists and channels are left
   * out.
   */
  readonly singles: ReadonlyMap<number, number>
}

/** Returns a hash for each pair of marks in the second outline of which at least one is absent from `before`. */
export const newPairs = (before: Outline, { marks }: Outline): ReadonlyArray<number> => {
  const pairs: Array<number> = []
  for (const one of marks) if (!before.marks.has(one)) { for (const other of marks) pairs.push((one + other) % MARKS) }
  return pairs
}

/** A hash of the old and new shape of each single value whose shape has changed. */
export const changes = (before: Outline, now: Outline): ReadonlyArray<number> =>
  [...before.singles].flatMap(([field, was]) => {
    const is = now.singles.get(field) ?? was
    return is === was ? [] : [draw(was, is, MARKS)]
  })

/** The hash of a shape, and whether the shape belongs to a single value. */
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
  /** A cache by field and value number; `null` if the value has no shape. */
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
    // Only the first message of a channel counts. The slot of a list item is an array too, with one item or none.
    const isSingle = kind === "value" && !Array.isArray(value)
    const shown: ReadonlyArray<unknown> = kind === "value" && Array.isArray(value) ? value : [value]
    return shown.length === 0 ? null : { hash: hashOf(shapeOf(name, 0), shapeOf(shown[0], DEPTH)), isSingle }
  }
}
