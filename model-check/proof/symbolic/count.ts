/**
 * Counting. First-order logic cannot count, but it can express the three comparisons that protocols make: whether a list
 * is empty, has all names, or has a majority of them. A majority is a member of a sort whose only axiom is that any two
 * intersect. The list must have no duplicates, which becomes part of the proof.
 *
 * @module
 */
import { and, type Formula, not } from "../logic/formula.ts"
import { isNameSort, type NameSort } from "../logic/vocabulary.ts"
import { isEmpty } from "./list.ts"
import { type Contains, membersOfAll } from "./membership.ts"
import { bind, branch } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { type Count, symbolicOf } from "./value.ts"

export type Relation = "===" | "<" | ">"

const unsupported = (): never =>
  refuse(
    "this comparison of a list's length",
    "compare it with 0, with the number n of all names, or with a majority: 2 * length > n, length > n / 2 or " +
      "length >= Math.floor(n / 2) + 1",
  )

const hasAll = (sort: NameSort, contains: Contains): Formula => not(bind([sort], (name) => not(contains(name))))

const hasMajority = (sort: NameSort, contains: Contains): Formula =>
  bind(
    [sort.majorities],
    ([majority]) => not(bind([sort], ([name]) => and(sort.isInMajority(majority!, name!), not(contains([name!]))))),
  )

/** The text of the other operand, if it is a term or an exact quotient. */
const textOf = (value: unknown): string | undefined => {
  const symbolic = symbolicOf(value)
  if (symbolic?.kind === "term") return symbolic.formula.text
  const isExact = symbolic?.kind === "quotient" && !symbolic.isRoundedUp
  return isExact ? `(/ ${symbolic.dividend.text} ${symbolic.divisor.text})` : undefined
}

/**
 * Compares a length with another value.
 *
 * @returns nothing if the list is empty on every path: its length is then an ordinary 0.
 */
export const compareCount = ({ isDoubled, parts }: Count, relation: Relation, other: unknown): boolean | undefined => {
  if (other === 0) return relation !== "<" && isEmpty(parts) === (relation === "===")
  if (other === 1 && relation === "<") return isEmpty(parts)
  if (typeof other === "number") return unsupported()
  const [members, ...others] = membersOfAll(parts, true).values()
  if (members === undefined) return undefined
  const { contains, template } = members
  if (others.length > 0 || template.kind !== "hole" || !isNameSort(template.sort)) {
    return refuse("counting a list that holds anything but the names of one list")
  }
  const { sort } = template
  const n = sort.count.text
  switch (`${isDoubled ? "2k" : "k"} ${relation} ${textOf(other)}`) {
    case `k === ${n}`:
      return branch(hasAll(sort, contains))
    case `k < ${n}`:
      return !branch(hasAll(sort, contains))
    case `2k > ${n}`:
    case `k > (/ ${n} 2)`:
    case `k > (div ${n} 2)`:
      return branch(hasMajority(sort, contains))
    case `k < (+ (div ${n} 2) 1)`:
      return !branch(hasMajority(sort, contains))
    default:
      return unsupported()
  }
}
