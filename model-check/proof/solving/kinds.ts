/**
 * Sort inference. Slots, ballots and addresses are all integers, but no formula compares one with another, so a
 * quantifier over slots need not be instantiated with a ballot. Kinds only guide the solver, and are not trusted.
 *
 * @module
 */
import type { Formula } from "../logic/formula.ts"

/** The operators whose result has the kind of their operands. */
export const ARITHMETIC: ReadonlySet<string> = new Set(["+", "-", "*", "div", "mod", "ite"])

/** The kind of each symbol's value. All bound variables must have different names. */
export const inferKinds = (formulas: ReadonlyArray<Formula>): (symbol: string) => string => {
  const parents = new Map<string, string>()
  const root = (place: string): string => {
    if (!parents.has(place)) return place
    const found = root(parents.get(place)!)
    parents.set(place, found)
    return found
  }
  const unite = (places: ReadonlyArray<string | undefined>): string | undefined => {
    const [first, ...others] = new Set(places.filter((place) => place !== undefined).map(root))
    for (const other of others) parents.set(other, first)
    return first
  }
  /** The kind of a term; nothing for a numeral, which has every kind. */
  const visit = ({ operands, operator }: Formula): string | undefined => {
    const kinds = operands.map(visit)
    if (operator === "ite") return unite(kinds.slice(1))
    if (ARITHMETIC.has(operator) || operator === "=" || operator === "<") return unite(kinds)
    if (/^(?:\d+|and|or|not|exists)$/.test(operator)) return undefined
    kinds.forEach((kind, index) => unite([`${operator}/${index}`, kind]))
    return operator
  }
  formulas.forEach(visit)
  return root
}
