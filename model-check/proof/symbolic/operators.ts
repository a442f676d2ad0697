/**
 * JavaScript's binary operators, on concrete and on symbolic operands.
 *
 * @module
 */
import { apply } from "../logic/formula.ts"
import { INT } from "../logic/vocabulary.ts"
import { calculate, isNumeral } from "./arithmetic.ts"
import { isEqual, isLess } from "./comparison.ts"
import { compareCount, type Relation } from "./count.ts"
import { isSymbolic } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { integerOf, isPlainObject, type Quotient, resolved, symbolicOf, term } from "./value.ts"

const NATIVE: { readonly [operator: string]: (one: any, other: any) => unknown } = {
  "===": (one, other) => one === other,
  "!==": (one, other) => one !== other,
  "==": (one, other) => one == other,
  "!=": (one, other) => one != other,
  "<": (one, other) => one < other,
  "<=": (one, other) => one <= other,
  ">": (one, other) => one > other,
  ">=": (one, other) => one >= other,
  "+": (one, other) => one + other,
  "-": (one, other) => one - other,
  "*": (one, other) => one * other,
  "/": (one, other) => one / other,
  "%": (one, other) => one % other,
  "**": (one, other) => one ** other,
  "&": (one, other) => one & other,
  "|": (one, other) => one | other,
  "^": (one, other) => one ^ other,
  "<<": (one, other) => one << other,
  ">>": (one, other) => one >> other,
  ">>>": (one, other) => one >>> other,
  in: (one, other) => one in other,
  instanceof: (one, other) => one instanceof other,
}

export const isPrimitive = (value: unknown): boolean =>
  value === null || (typeof value !== "object" && typeof value !== "function")

const MIRRORED = { "===": "===", "<": ">", ">": "<" } as const

const compare = (one: unknown, relation: Relation, other: unknown): boolean => {
  const [first, second] = [symbolicOf(one), symbolicOf(other)]
  if (first?.kind === "count") return compareCount(first, relation, other) ?? compare(0, relation, other)
  if (second?.kind === "count") return compare(other, MIRRORED[relation], one)
  if (second?.kind === "quotient" && !second.isRoundedUp) return compareWithQuotient(one, relation, second)
  if (first?.kind === "quotient" && !first.isRoundedUp) return compareWithQuotient(other, MIRRORED[relation], first)
  if (relation === "===") return isEqual(one, other)
  return relation === "<" ? isLess(one, other) : isLess(other, one)
}

/** Multiplies both sides by the divisor, which is positive. */
const compareWithQuotient = (one: unknown, relation: Relation, { dividend, divisor }: Quotient): boolean => {
  const factor = integerOf(one)
  if (typeof one !== "number" && !isNumeral(divisor)) {
    refuse("comparing an unknown number with such a quotient", "divide by a constant")
  }
  return compare(term(INT, apply("*", factor, divisor)), relation, term(INT, dividend))
}

/** Applies a binary operator. */
export const operate = (operator: string, left: unknown, right: unknown): unknown => {
  const [one, other] = [resolved(left), resolved(right)]
  if (!isSymbolic() || (isPrimitive(one) && isPrimitive(other))) return NATIVE[operator]!(one, other)
  const isNullish = [one, other].some((value) => value === null || value === undefined)
  if (operator === "===" || (operator === "==" && isNullish)) return !isNullish && compare(one, "===", other)
  if (operator === "!==" || (operator === "!=" && isNullish)) return isNullish || !compare(one, "===", other)
  if (operator === "in" && typeof one === "string" && isPlainObject(other)) return one in other
  if (symbolicOf(one) === undefined && symbolicOf(other) === undefined) refuse(`the operator ${operator} on an object`)
  switch (operator) {
    case "<":
    case ">":
      return compare(one, operator, other)
    // Neither operand can be NaN here, so each of these negates a strict comparison.
    case "<=":
      return !compare(one, ">", other)
    case ">=":
      return !compare(one, "<", other)
    default:
      return calculate(operator, one, other)
  }
}
