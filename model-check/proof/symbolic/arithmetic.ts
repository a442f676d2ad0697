/**
 * Arithmetic on symbolic integers. Linear arithmetic and products are exact. A remainder by an unknown number, and
 * rounding up to a multiple of one, are uninterpreted functions with some facts.
 *
 * @module
 */
import {
  and,
  apply,
  equal,
  type Formula,
  ifThenElse,
  implies,
  less,
  not,
  numeral,
  or,
  plus,
  within,
} from "../logic/formula.ts"
import { INT, isNameCount } from "../logic/vocabulary.ts"
import { currentTracking } from "./nondeterminism.ts"
import { branch, noteFact } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { integer, integerOf, isInteger, lengthsIn, opaque, operandOf, symbolicOf, term, termOf } from "./value.ts"

const ZERO = numeral(0)

const negated = (value: Formula): Formula => apply("-", value)

/** Whether a term is a natural number, written out. */
export const isNumeral = ({ text }: Formula): boolean => /^\d+$/.test(text)

const lowerBoundOf = (value: unknown): number | undefined => typeof value === "number" ? value : termOf(value)?.min

/** A divisor of 0 would give NaN, which no integer can stand for. */
const divisorOf = (value: unknown): Formula =>
  (lowerBoundOf(value) ?? 0) > 0
    ? integerOf(value)
    : refuse("dividing by a number that may not be positive", "divide by a constant, or by any.integer(name, 1)")

/**
 * Notes a fact that needs a positive divisor. A fact is assumed on every path of its handler, and a divisor such as
 * `index + 1` is positive only on the paths that compute it. Without the premise, the other paths would become
 * impossible.
 */
const noteIfPositive = (divisor: Formula, fact: Formula): void =>
  noteFact(isNameCount(divisor) ? fact : implies(less(ZERO, divisor), fact))

const add = (one: unknown, other: unknown): object => {
  const [left, right] = [operandOf(one), operandOf(other)]
  // All lengths have the same text, so a sum with one must not be simplified.
  const sum = [left, right].flatMap(lengthsIn).length > 0 ? apply("+", left, right) : plus(left, right)
  // A ballot is a multiple of n plus its owner's number, which the remainder gives back.
  for (const [offset, multiple] of [[left, right], [right, left]] as const) {
    if (multiple.operator !== "roundUp" || lengthsIn(offset).length > 0) continue
    const divisor = multiple.operands[1]
    const isResidue = and(within(offset, ZERO, divisor), not(less(sum, ZERO)))
    noteFact(implies(isResidue, equal(apply("remainder", sum, divisor), offset)))
  }
  const [first, second] = [lowerBoundOf(one), lowerBoundOf(other)]
  return integer(sum, first === undefined || second === undefined ? undefined : first + second)
}

const multiply = (one: unknown, other: unknown): object => {
  for (const [value, factor] of [[one, other], [other, one]]) {
    const symbolic = symbolicOf(value)
    if ((symbolic?.kind === "term" || symbolic?.kind === "count") && typeof factor === "number") {
      return integer(apply("*", integerOf(factor), operandOf(value)))
    }
    if (symbolic?.kind === "quotient" && symbolic.isRoundedUp && integerOf(factor).text === symbolic.divisor.text) {
      // `Math.ceil(x / n) * n`.
      const [dividend, { divisor }] = [integerOf(integer(symbolic.dividend)), symbolic]
      const multiple = apply("roundUp", dividend, divisor)
      noteIfPositive(divisor, within(multiple, dividend, apply("+", dividend, divisor)))
      return term(INT, multiple)
    }
  }
  return isInteger(one) && isInteger(other)
    ? term(INT, apply("*", operandOf(one), operandOf(other)))
    : refuse("this product of unknown values", "multiply integers, and a list's length only by a constant")
}

/** The remainder by an unknown divisor, with the linear facts that a step around a ring needs. */
const uninterpretedRemainder = (dividend: Formula, divisor: Formula): Formula => {
  const result = apply("remainder", dividend, divisor)
  noteIfPositive(divisor, or(less(dividend, ZERO), within(result, ZERO, divisor)))
  for (const candidate of [dividend, apply("-", dividend, divisor)]) {
    noteFact(implies(within(candidate, ZERO, divisor), equal(result, candidate)))
  }
  return result
}

/** The absolute value of the right operand of `%`; nothing if it is 0. Forks the run if its sign is unknown. */
const modulusOf = (value: unknown): Formula | undefined => {
  if (typeof value === "number") return value === 0 ? undefined : integerOf(Math.abs(value))
  // With a focus the result may be arbitrary instead, and the list then stays free to be filtered and sorted.
  if (symbolicOf(value)?.kind === "count" && currentTracking() !== undefined) return divisorOf(value)
  const divisor = integerOf(value)
  const least = lowerBoundOf(value) ?? -Infinity
  if (least > 0 || branch(less(ZERO, divisor))) return divisor
  return least < 0 && branch(less(divisor, ZERO)) ? negated(divisor) : undefined
}

/** JavaScript's remainder has the sign of the dividend, whatever the divisor's; `mod` of SMT-LIB is never negative. */
const remainder = (one: unknown, other: unknown): unknown => {
  const [dividend, divisor] = [integerOf(one), modulusOf(other)]
  if (divisor === undefined) return NaN
  if (!isNumeral(divisor)) return term(INT, uninterpretedRemainder(dividend, divisor))
  const ofNegative = negated(apply("mod", negated(dividend), divisor))
  return term(INT, ifThenElse(less(dividend, ZERO), ofNegative, apply("mod", dividend, divisor)))
}

/** An arithmetic operator, of whose operands at least one is symbolic. */
export const calculate = (operator: string, one: unknown, other: unknown): unknown => {
  const left = symbolicOf(one)
  // Halves are exact in floating point, unlike thirds.
  if (left?.kind === "quotient" && left.divisor.text === "2" && (operator === "+" || operator === "-")) {
    return opaque({ ...left, dividend: apply(operator, left.dividend, apply("*", left.divisor, operandOf(other))) })
  }
  // A shift truncates to 32 bits, which only the number of names is known to fit.
  if (operator === ">>" && other === 1 && left?.kind === "term" && isNameCount(left.formula)) {
    return round("floor", calculate("/", one, 2))
  }
  switch (operator) {
    case "+":
      return add(one, other)
    case "-":
      return integer(apply("-", operandOf(one), operandOf(other)))
    case "*":
      return multiply(one, other)
    case "%":
      return remainder(one, other)
    case "/":
      return opaque({ kind: "quotient", dividend: operandOf(one), divisor: divisorOf(other), isRoundedUp: false })
    default:
      return refuse(`the operator ${operator} on an unknown value`, "use ===, <, +, -, *, / or %")
  }
}

/** `Math.floor` or `Math.ceil` of a symbolic value. */
export const round = (direction: "floor" | "ceil", value: unknown): object => {
  const quotient = symbolicOf(value)
  if (quotient?.kind !== "quotient" || quotient.isRoundedUp) return integer(operandOf(value))
  const { dividend, divisor } = quotient
  if (isNumeral(divisor)) {
    // For a positive divisor, `div` of SMT-LIB rounds down.
    const down = (value: Formula): Formula => apply("div", value, divisor)
    return integer(direction === "floor" ? down(dividend) : negated(down(negated(dividend))))
  }
  return direction === "ceil"
    ? opaque({ ...quotient, isRoundedUp: true })
    : refuse("Math.floor with an unknown divisor", "divide by a constant")
}
