/**
 * Template strings around one unknown name or integer, such as `charge:${id}`. Such a text is the term of that value,
 * in a sort of its own for each prefix and suffix. Two texts of one sort are equal exactly if their values are.
 *
 * @module
 */
import { isNameSort, isTextSort, type Sort, type TextSort } from "../logic/vocabulary.ts"
import { refuse } from "./refusal.ts"
import { isPrimitive, orArbitrary, symbolicOf, term, termOf } from "./value.ts"

const sorts = new WeakMap<Sort, Map<string, TextSort>>()

const textSort = (base: Sort, before: string, after: string): TextSort => {
  const [known, key] = [sorts.get(base) ?? new Map<string, TextSort>(), JSON.stringify([before, after])]
  const sort = known.get(key) ?? { name: base.name, base, before, after }
  sorts.set(base, known.set(key, sort))
  return sort
}

const joined = (pieces: ReadonlyArray<any>): string => pieces.map((piece) => `${piece}`).join("")

/** Whether no text of a sort is a name of any list, or an integer. As keys, these have other representations. */
const isDistinctive = ({ after, base, before }: TextSort): boolean =>
  !/^(?:[A-Za-z]*|-)\d+$/.test(`${before}${isNameSort(base) ? base.prefix : ""}1${after}`)

/** The value of a template string, given its texts and its values in order. */
export const interpolate = (...pieces: ReadonlyArray<unknown>): unknown => {
  const at = pieces.findIndex((piece) => symbolicOf(piece) !== undefined)
  if (at < 0) return joined(pieces)
  // An arbitrary result would skip the object's `toString`.
  if (!pieces.every((piece) => isPrimitive(piece) || symbolicOf(piece))) refuse("an object in this template string")
  return orArbitrary(() => {
    // Converting any other symbolic value is refused.
    const [value, before, after] = [termOf(pieces[at]), joined(pieces.slice(0, at)), joined(pieces.slice(at + 1))]
    const sort = value && !isTextSort(value.sort) && textSort(value.sort, before, after)
    return sort && isDistinctive(sort) ? term(sort, value.formula) : joined(pieces)
  })
}

/** Throws if a text could equal a string, or a text of another sort. The formulas take them to differ. */
export const requireApart = (one: Sort | string, other: Sort | string): void => {
  if (typeof one === "string") return typeof other === "string" ? undefined : requireApart(other, one)
  if (!isTextSort(one) || one === other || (typeof other !== "string" && !isTextSort(other))) return
  const mayBeEqual = typeof other === "string"
    ? other.startsWith(one.before) && other.endsWith(one.after)
    : (one.before.startsWith(other.before) || other.before.startsWith(one.before)) &&
      (one.after.endsWith(other.after) || other.after.endsWith(one.after))
  if (mayBeEqual) refuse("a template string that may equal a string of another form", "give each its own prefix")
}
