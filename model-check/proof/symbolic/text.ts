/**
 * Template strings around one unknown name or integer, such as `charge:${id}`, or around two names. Such a text is the
 * term of that value or pair, in a sort of its own for each set of constant parts. Two texts of one sort are equal
 * exactly if their values are.
 *
 * That is true of two names whatever stands between them, because an unknown name is a fixed prefix of letters and then
 * digits, so the second name starts at the last letters. It is false of integers: `${1}${23}` equals `${12}${3}`.
 *
 * @module
 */
import type { Value } from "../logic/structure.ts"
import {
  isNameSort,
  isPairSort,
  isTextSort,
  namesOfPair,
  pairOf,
  type Sort,
  type TextSort,
} from "../logic/vocabulary.ts"
import { refuse } from "./refusal.ts"
import { isPrimitive, orArbitrary, symbolicOf, term, termOf } from "./value.ts"

const sorts = new WeakMap<Sort, Map<string, TextSort>>()

const textSort = (base: Sort, before: string, between: string, after: string): TextSort =>
  sorts.getOrInsertComputed(base, () => new Map())
    .getOrInsert(JSON.stringify([before, between, after]), { name: base.name, base, before, between, after })

const joined = (pieces: ReadonlyArray<any>): string => pieces.map((piece) => `${piece}`).join("")

/** Whether no text of a sort is a name of any list, or an integer. As keys, these have other representations. */
const isDistinctive = ({ after, base, before }: TextSort): boolean =>
  !/^(?:[A-Za-z]*|-)\d+$/.test(`${before}${isNameSort(base) ? base.prefix : ""}1${after}`)

/** The term of a template string whose symbolic values are at these positions, if it has one. */
const textTerm = (pieces: ReadonlyArray<unknown>, at: number, lastAt: number): object | undefined => {
  const [first, last] = [termOf(pieces[at]), termOf(pieces[lastAt])]
  const [before, after] = [joined(pieces.slice(0, at)), joined(pieces.slice(lastAt + 1))]
  if (first === undefined || last === undefined || isTextSort(first.sort)) return undefined
  if (at === lastAt) {
    const sort = textSort(first.sort, before, "", after)
    return isDistinctive(sort) ? term(sort, first.formula) : undefined
  }
  if (!isNameSort(first.sort) || !isNameSort(last.sort)) return undefined
  const between = joined(pieces.slice(at + 1, lastAt))
  const pairs = first.sort.pairsWith(last.sort)
  return term(textSort(pairs, before, between, after), pairs.pair(first.formula, last.formula))
}

/** The value of a template string, given its texts and its values in order. */
export const interpolate = (...pieces: ReadonlyArray<unknown>): unknown => {
  const isSymbolic = pieces.map((piece) => symbolicOf(piece) !== undefined)
  if (!isSymbolic.includes(true)) return joined(pieces)
  // An arbitrary result would skip the object's `toString`.
  if (!pieces.every((piece) => isPrimitive(piece) || symbolicOf(piece))) refuse("an object in this template string")
  // `joined` refuses to convert a symbolic value.
  return orArbitrary(() => textTerm(pieces, isSymbolic.indexOf(true), isSymbolic.lastIndexOf(true)) ?? joined(pieces))
}

/** The text of a sort around a value of a finite instance. */
export const textOf = ({ after, base, before, between }: TextSort, value: Value): string =>
  `${before}${isPairSort(base) ? namesOfPair(value).join(between) : value}${after}`

/** The pair in a string, if the string is a text of this sort in some instance. */
export const pairIn = ({ after, base, before, between }: TextSort, text: string): string | undefined => {
  if (!isPairSort(base)) return undefined
  const [first, second] = [base.first, base.second].map(({ prefix }) => `(${prefix}\\d+)`)
  const pattern = `^${RegExp.escape(before)}${first}${RegExp.escape(between)}${second}${RegExp.escape(after)}$`
  const names = new RegExp(pattern).exec(text)
  return names === null ? undefined : pairOf(names[1], names[2])
}

/** A start that all texts of a sort share. */
const startOf = ({ base, before }: TextSort): string => isPairSort(base) ? before + base.first.prefix : before

const mayBeEqual = (one: TextSort, other: TextSort | string): boolean => {
  if (typeof other === "string") {
    return isPairSort(one.base)
      ? pairIn(one, other) !== undefined
      : other.startsWith(one.before) && other.endsWith(one.after)
  }
  const [start, otherStart] = [startOf(one), startOf(other)]
  return (start.startsWith(otherStart) || otherStart.startsWith(start)) &&
    (one.after.endsWith(other.after) || other.after.endsWith(one.after))
}

/** Throws if a text could equal a string, or a text of another sort. The formulas take them to differ. */
export const requireApart = (one: Sort | string, other: Sort | string): void => {
  if (typeof one === "string") return typeof other === "string" ? undefined : requireApart(other, one)
  if (!isTextSort(one) || one === other || (typeof other !== "string" && !isTextSort(other))) return
  if (mayBeEqual(one, other)) {
    refuse("a template string that may equal a string of another form", "give each its own prefix")
  }
}
