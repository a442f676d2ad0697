/**
 * The polarity of symbols. A formula is monotone in a relation that does not occur negatively in it.
 *
 * @module
 */
import { type Formula, symbolsOf } from "./formula.ts"

/** Whether one of the relations occurs under an even (`isPositive`) or odd number of negations. In a term it is both. */
export const occursWithPolarity = (relations: ReadonlySet<string>, formula: Formula, isPositive: boolean): boolean => {
  const { operands, operator } = formula
  if (relations.has(operator)) return isPositive
  if (operator === "not") return occursWithPolarity(relations, operands[0], !isPositive)
  return ["and", "or", "exists"].includes(operator)
    ? operands.some((operand) => occursWithPolarity(relations, operand, isPositive))
    : symbolsOf(operands).values().some((symbol) => relations.has(symbol))
}
