/**
 * Arithmetic on symbolic integers: linear arithmetic exactly, and the two non-linear forms that number ballots.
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
  within,
} from "../logic/formula.ts"
import { INT } from "../logic/vocabulary.ts"
import { noteFact } from "./paths.ts"
import { refuse } from "./refusal.ts"
import { integerOf, opaque, symbolicOf, term, termOf } from "./value.ts"

const ZERO = numeral(0)

const negated = (value: Formula): Formula => apply("-", value)

/** Whether a term is a natural number, written out. */
export const isNumeral = ({ text }: Formula): boolean => /^\d+$/.test(text)

const leastOf = (value: unknown): number | undefined => typeof value === "number" ? value : termOf(value)?.least

/** A divisor of 0 would give NaN, which no integer can stand for. */
const divisorOf = (value: unknown): Formula => {
  const least = leastOf(value)
  return least !== undefined && least > 0 ? integerOf(value) : refuse("dividing by a number that may not be positive")
}

const add = (one: unknown, other: unknown): object => {
  const [left, right] = [integerOf(one), integerOf(other)]
  const sum = apply("+", left, right)
  for (const [offset, multiple] of [[left, right], [right, left]] as const) {
    if (multiple.operator !== "roundUp") continue
    const divisor = multiple.operands[1]!
    const isResidue = and(within(offset, ZERO, divisor), not(less(sum, ZERO)))
    noteFact(implies(isResidue, equal(apply("remainder", sum, divisor), offset)))
  }
  const [first, second] = [leastOf(one), leastOf(other)]
  return term(INT, sum, first === undefined || second === undefined ? undefined : first + second)
}

const multiply = (one: unknown, other: unknown): object => {
  for (const [value, factor] of [[one, other], [other, one]]) {
    const symbolic = symbolicOf(value)
    if (symbolic?.kind === "count" && !symbolic.isDoubled && factor === 2) {
      return opaque({ ...symbolic, isDoubled: true })
    }
    if (symbolic?.kind === "term" && typeof factor === "number") {
      return term(INT, apply("*", integerOf(factor), integerOf(value)))
    }
    if (symbolic?.kind === "quotient" && symbolic.isRoundedUp && integerOf(factor).text === symbolic.divisor.text) {
      const { dividend, divisor } = symbolic
      const multiple = apply("roundUp", dividend, divisor)
      noteFact(within(multiple, dividend, apply("+", dividend, divisor)))
      return term(INT, multiple)
    }
  }
  return refuse("a product of unknown numbers")
}

/** The remainder by an unknown divisor, with the linear facts that a step around a ring needs. */
const uninterpretedRemainder = (dividend: Formula, divisor: Formula): Formula => {
  const result = apply("remainder", dividend, divisor)
  noteFact(or(less(dividend, ZERO), within(result, ZERO, divisor)))
  for (const candidate of [dividend, apply("-", dividend, divisor)]) {
    noteFact(implies(within(candidate, ZERO, divisor), equal(result, candidate)))
  }
  return result
}

/** JavaScript's remainder has the sign of the dividend; `mod` of SMT-LIB is never negative. */
const remainder = (one: unknown, other: unknown): object => {
  const [dividend, divisor] = [integerOf(one), divisorOf(other)]
  if (!isNumeral(divisor)) return term(INT, uninterpretedRemainder(dividend, divisor))
  const ofNegative = negated(apply("mod", negated(dividend), divisor))
  return term(INT, ifThenElse(less(dividend, ZERO), ofNegative, apply("mod", dividend, divisor)))
}

/** An arithmetic operator, of whose operands at least one is symbolic. */
export const calculate = (operator: string, one: unknown, other: unknown): object => {
  switch (operator) {
    case "+":
      return add(one, other)
    case "-":
      return term(INT, apply("-", integerOf(one), integerOf(other)))
    case "*":
      return multiply(one, other)
    case "%":
      return remainder(one, other)
    case "/":
      return opaque({ kind: "quotient", dividend: integerOf(one), divisor: divisorOf(other), isRoundedUp: false })
    default:
      return refuse(`the operator ${operator} on an unknown value`)
  }
}

/** `Math.floor` or `Math.ceil` of a symbolic value. */
export const round = (direction: "floor" | "ceil", value: unknown): object => {
  const quotient = symbolicOf(value)
  if (quotient?.kind !== "quotient" || quotient.isRoundedUp) return term(INT, integerOf(value))
  const { dividend, divisor } = quotient
  if (isNumeral(divisor)) {
    const down = (value: Formula): Formula => apply("div", value, divisor)
    return term(INT, direction === "floor" ? down(dividend) : negated(down(negated(dividend))))
  }
  return direction === "ceil"
    ? opaque({ ...quotient, isRoundedUp: true })
    : refuse("Math.floor with an unknown divisor")
}
