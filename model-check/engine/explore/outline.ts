/**
 * Outlines: states as they look from afar. Among five processes that do the same, nearly every state is new, if only in who has done what. An outline says how many
 * variables there are of each rough shape, and not which: two replicas are in the second view, and eight messages are on their way that say so.
 *
 * @module
 */
import type { Slot } from "../../../src/model/slot.ts"
import type { Layout } from "../state/layout.ts"
import { draw } from "./draw.ts"
import { hashOf } from "./walk.ts"

/** So deep within a value it matters what is there. Further down only its tag does, or its size. */
const DEPTH = 2

/** The marks of an outline are below this. */
export const MARKS = 2 ** 30

/** A value without its details, and without the digits in its strings: `s1` and `s2` look the same. */
const shapeOf = (value: unknown, depth: number): string => {
  if (typeof value === "string") return value.replace(/\d+/g, "")
  if (typeof value !== "object" || value === null) return String(value)
  const entries = Object.entries(value)
  if (depth === 0) return "_tag" in value ? String(value._tag) : String(entries.length)
  const parts = entries.map(([key, part]) => `${shapeOf(key, 0)}:${shapeOf(part, depth - 1)}`)
  return `(${(Array.isArray(value) ? parts : parts.toSorted()).join()})`
}

/** Makes the outlines of states. Two of one model agree on them. */
export class Outlines {
  readonly #layout: Layout
  /** Per field and number in it: the hash of its shape; `null` where there is nothing. */
  readonly #shapes: Array<Array<number | null>> = []

  constructor(layout: Layout) {
    this.#layout = layout
  }

  /** The outline of the state at `words[base]`: a *mark* for each shape that it has, which also says how often. */
  of(words: Int32Array, base: number): ReadonlyArray<number> {
    const counts = new Map<number, number>()
    for (let field = 0; field < this.#layout.fieldCount; field++) {
      // It has no place yet, or never changes.
      if (this.#layout.mask[field] === 0) continue
      const number = this.#layout.get(words, base, field)
      const known = this.#shapes[field] ??= []
      const shape = known[number] === undefined ? known[number] = this.#shape(field, number) : known[number]
      if (shape !== null) counts.set(shape, (counts.get(shape) ?? 0) + 1)
    }
    return Array.from(counts, ([shape, count]) => draw(shape, count, MARKS))
  }

  #shape(field: number, number: number): number | null {
    const layout = this.#layout
    const { kind, name, place } = layout.slots[layout.slotOf[field] as number] as Slot
    if (place === "length" || (kind !== "value" && number === 0)) return null
    const value = kind === "value" ? layout.value(field, number) : layout.elementOf(field)
    const isBehindEnd = place !== undefined && (value as ReadonlyArray<unknown>).length === 0
    return isBehindEnd ? null : hashOf(shapeOf(name, 0), shapeOf(value, DEPTH))
  }
}
