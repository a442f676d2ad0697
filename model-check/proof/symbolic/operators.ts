/**
 * JavaScript's binary operators, on concrete and on symbolic operands.
 *
 * @module
 */
import { apply } from "../logic/formula.ts"
import { INT } from "../logic/vocabulary.ts"
import { calculate, isNumeral } from "./arithmetic.ts"
import { isEqual, isLess } from "./comparison.ts"
import { compareCounts, type Relation } from "./count.ts"
import { hasKey, isRecord } from "./object.ts"
import { isSymbolic } from "./paths.ts"
import { refuse } from "./refusal.ts"
import {
  guessFor,
  integer,
  integerOf,
  isArbitrary,
  isInteger,
  isPrimitive,
  operandOf,
  orArbitrary,
  type Quotient,
  resolved,
  symbolicOf,
  term,
} from "./value.ts"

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

const MIRRORED = { "===": "===", "<": ">", ">": "<" } as const

const compare = (one: unknown, relation: Relation, other: unknown): boolean => {
  const [first, second] = [symbolicOf(one), symbolicOf(other)]
  if (second?.kind === "quotient" && !second.isRoundedUp) return compareWithQuotient(one, relation, second)
  if (first?.kind === "quotient" && !first.isRoundedUp) return compareWithQuotient(other, MIRRORED[relation], first)
  if (first?.kind === "count" || second?.kind === "count") {
    // A length has no term in general, but it equals itself, and it is finite.
    if (one === other) return relation === "==="
    const [left, right] = [one, other].map((value) => symbolicOf(value) === undefined ? value : 0)
    if ([left, right].some((value) => value === Infinity || value === -Infinity)) {
      return NATIVE[relation](left, right) as boolean
    }
    return compareCounts(operandOf(one), relation, operandOf(other)) ??
      compare(term(INT, integerOf(one)), relation, term(INT, integerOf(other)))
  }
  if (relation === "===") return isEqual(one, other)
  return relation === "<" ? isLess(one, other) : isLess(other, one)
}

/** Multiplies both sides by the divisor, which is positive. */
const compareWithQuotient = (one: unknown, relation: Relation, { dividend, divisor }: Quotient): boolean => {
  const factor = operandOf(one)
  if (typeof one !== "number" && !isNumeral(divisor)) {
    refuse("comparing an unknown number with such a quotient", "divide by a constant")
  }
  return compare(integer(apply("*", factor, divisor)), relation, integer(dividend))
}

/** Applies a binary operator. */
export const operate = (operator: string, left: unknown, right: unknown): unknown => {
  const [one, other] = [resolved(left), resolved(right)]
  if (!isSymbolic() || (isPrimitive(one) && isPrimitive(other))) return NATIVE[operator](one, other)
  if (isArbitrary(one) || isArbitrary(other)) {
    // Booleans are never symbolic, so a test must be guessed. Any other result is arbitrary.
    return /^(?:[<>]=?|[=!]==?|in|instanceof)$/.test(operator) ? guessFor(one, other) : [one, other].find(isArbitrary)
  }
  const isNullish = [one, other].some((value) => value === null || value === undefined)
  const equals = (): boolean => isNullish ? isEqual(one, other) : compare(one, "===", other)
  // `null == undefined` was decided above, so `== null` is strict here. Any other `==` may convert its operands.
  if (operator === "===" || (operator === "==" && isNullish)) return equals()
  if (operator === "!==" || (operator === "!=" && isNullish)) return !equals()
  if (operator === "in" && isRecord(other)) return hasKey(other, one) || (typeof one === "string" && one in {})
  return operateOnScalars(operator, one, other)
}

/** An order or an arithmetic operator. One operand is symbolic, and neither is arbitrary. */
const operateOnScalars = (operator: string, one: unknown, other: unknown): unknown => {
  // JavaScript would convert the object, perhaps to a string.
  if ([one, other].some((value) => !isPrimitive(value) && symbolicOf(value) === undefined)) {
    refuse(`the operator ${operator} on an object`, "compare its fields")
  }
  // A missing key gives undefined, and then the result is the same for every number.
  const isNaN = [one, other].some((value) => value === undefined || Number.isNaN(value))
  if (isNaN && [one, other].some(isInteger) && /^(?:[<>]=?|[-+*/%])$/.test(operator)) return NATIVE[operator](NaN, 0)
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
      return orArbitrary(() => calculate(operator, one, other))
  }
}
