/**
 * Counting. First-order logic cannot count, but it can express the comparisons that protocols make: of a length with
 * a small constant, or with a number near that of all names or of a majority of them.
 *
 * A majority is a member of a sort whose only axiom is that any two intersect. That is sound because the real
 * majorities are one interpretation of the sort. The list must have no duplicates, which becomes part of the proof.
 *
 * @module
 */
import { range } from "../../../src/model/variables/domain.ts"
import { and, apply, FALSE, type Formula, less, not, numeral, or, TRUE, truth } from "../logic/formula.ts"
import { isNameCount, type NameCount, type NameSort } from "../logic/vocabulary.ts"
import { isNumeral } from "./arithmetic.ts"
import { countedNames } from "./counted-names.ts"
import { allEqual, someIn, subset } from "./list.ts"
import type { Contains } from "./membership.ts"
import { bind, branch } from "./paths.ts"
import { isLength, lengthsIn, mapLengths, type Part, repeatsIn, unknownLength } from "./value.ts"

export type Relation = "===" | "<" | ">"

/** Each unit of distance from 0, from a majority or from all names costs a quantifier. */
const MAX_DISTANCE = 5

/** The formula "the parts have at least `count` elements", if each value of their variables occurs once. */
const hasAtLeast = ([part, ...others]: ReadonlyArray<Part>, count: number): Formula => {
  if (count <= 0 || part === undefined) return truth(count <= 0)
  const distinct = (wanted: number, taken: ReadonlyArray<ReadonlyArray<Formula>>): Formula =>
    taken.length === wanted ?
      TRUE :
      someIn(part, (_, variables) =>
        and(
          ...taken.map((other) => not(allEqual(other, variables))),
          distinct(wanted, [...taken, variables]),
        ))
  return or(...range(0, count).toReversed().map((own) => and(distinct(own, []), hasAtLeast(others, count - own))))
}

const hasMajority = (sort: NameSort, contains: Contains): Formula =>
  bind(
    [sort.majorities],
    ([majority]) => not(bind([sort], ([name]) => and(sort.isInMajority(majority, name), not(contains([name]))))),
  )

/** The formula "the set has at least `surplus` more names than the smallest majority". */
const exceedsMajority = (sort: NameSort, contains: Contains, surplus: number): Formula => {
  if (surplus === 0) return hasMajority(sort, contains)
  // The universal form lets the solver add the name that the protocol means: usually the process itself.
  return surplus < 0
    ? not(
      bind([sort], (added) =>
        and(
          not(contains(added)),
          not(exceedsMajority(sort, (name) => or(contains(name), allEqual(name, added)), surplus + 1)),
        )),
    )
    : bind(
      [sort],
      (removed) =>
        and(
          contains(removed),
          exceedsMajority(sort, (name) => and(contains(name), not(allEqual(name, removed))), surplus - 1),
        ),
    )
}

/** The formula "the set has at least slope · ⌊n / 2⌋ + (n is even ? even : odd) names", if there is one. */
const reachesShare = (
  sort: NameSort,
  contains: Contains,
  slope: number,
  even: number,
  odd: number,
): Formula | undefined => {
  const lacks: Contains = (name) => not(contains(name))
  // The bound is n + even, so at most -even names may be missing.
  if (slope === 2 && odd === even + 1) return not(hasAtLeast([subset(sort, (name) => lacks([name]))], 1 - even))
  // The smallest majority has ⌊n / 2⌋ + 1 names.
  if (slope === 1 && odd === even) return exceedsMajority(sort, contains, even - 1)
  // The bound is ⌈n / 2⌉ + even, so at most ⌊n / 2⌋ - even names may be missing.
  return slope === 1 && odd === even + 1 ? not(exceedsMajority(sort, lacks, -even)) : undefined
}

/** The coefficients of the length, of ⌊n / 2⌋ and of 1. They are NaN if a term is not linear in these. */
type Linear = readonly [length: number, half: number, constant: number]

const linear = (formula: Formula, parity: number): Linear => {
  if (isLength(formula)) return [1, 0, 0]
  if (isNameCount(formula)) return [0, 2, parity]
  if (isNumeral(formula)) return [0, 0, Number(formula.text)]
  const operands = formula.operands.map((operand) => linear(operand, parity))
  // The left operand of a negation is 0.
  const [[a, b, c], [d, e, f]] = [operands.at(-2) ?? [0, 0, 0], operands.at(-1) ?? [0, 0, 0]]
  const { operator } = formula
  if (operator === "+") return [a + d, b + e, c + f]
  if (operator === "-") return [a - d, b - e, c - f]
  if (operator === "*" && a === 0 && b === 0) return [c * d, c * e, c * f]
  if (operator === "*" && d === 0 && e === 0) return [a * f, b * f, c * f]
  if (operator === "div" && a % f === 0 && b % f === 0) return [a / f, b / f, Math.floor(c / f)]
  return [NaN, NaN, NaN]
}

const nameCountsIn = (formula: Formula): ReadonlyArray<NameCount> =>
  isNameCount(formula) ? [formula] : formula.operands.flatMap(nameCountsIn)

/** The formula `value > 0`, for a term with one length; nothing if it is not a comparison that can be expressed. */
const isPositive = (value: Formula): Formula | undefined => {
  const { exact, parts } = lengthsIn(value)[0]
  const [[factor, half, whenEven], [, halfWhenOdd, whenOdd]] = [linear(value, 0), linear(value, 1)]
  // A product with the parity of n is linear for each parity, but with two slopes.
  if (half !== halfWhenOdd) return undefined
  if (factor < 0) {
    // For integers, `value > 0` is the negation of `1 - value > 0`.
    const opposite = isPositive(apply("-", numeral(1), value))
    return opposite && not(opposite)
  }
  // The comparison is: length ≥ slope · ⌊n / 2⌋ + (n is even ? even : odd).
  const [slope, even, odd] = [-half / factor, Math.floor(-whenEven / factor) + 1, Math.floor(-whenOdd / factor) + 1]
  // Written so that NaN, from a term that is not linear, is rejected too.
  if (!(Math.abs(even) <= MAX_DISTANCE)) return undefined
  const [size, ...others] = nameCountsIn(value)
  // Duplicates do not change whether a list is empty.
  if (size === undefined && even <= 1) return hasAtLeast(parts, even)
  const byRepeats = repeatsIn(parts)?.suffice(value) ?? FALSE
  if (size === undefined) {
    parts.forEach(({ requireDistinct }) => requireDistinct?.())
    return or(hasAtLeast(parts, even), byRepeats)
  }
  // A list that is always empty has no element from which a name could be taken.
  if (hasAtLeast(parts, 1).text === FALSE.text) return less(numeral(0), mapLengths(value, () => numeral(0)))
  const sort = size.counts
  // The sizes of different lists of names can only be compared as integers.
  if (others.some(({ counts }) => counts !== sort) || (parts[0].sorts[0] !== sort && exact())) return undefined
  const byNames = reachesShare(sort, countedNames(parts, sort), slope, even, odd)
  return byNames && or(byNames, byRepeats)
}

/** Compares two terms that contain lengths; nothing if that cannot be expressed by counting. */
export const compareCounts = (one: Formula, relation: Relation, other: Formula): boolean | undefined => {
  const given = relation === "<" ? apply("-", other, one) : apply("-", one, other)
  const difference = lengthsIn(given).length === 1 ? given : mapLengths(given, (length) => length.exact() ?? length)
  if (lengthsIn(difference).length !== 1) return undefined
  const [above, below] = [isPositive(difference), relation === "===" ? isPositive(apply("-", difference)) : FALSE]
  // Positions would make this length an integer, but the solver could not relate that to a set of names.
  const [{ exact, parts }] = lengthsIn(difference)
  if (above === undefined && nameCountsIn(given).length > 0 && !exact()) unknownLength(parts)
  // Two integers are equal if neither is above the other.
  return above && below && (branch(above) || branch(below)) !== (relation === "===")
}
