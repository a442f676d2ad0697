/**
 * Fault budgets: limits on how often a fault may occur. They keep state spaces finite.
 *
 * @module
 */
import { InvalidBudget } from "../../model/errors.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"

/**
 * The maximum number of times that a fault may occur, or `unbounded`.
 *
 * @category Faults
 */
export type Budget = number | "unbounded"

/**
 * Validates a fault budget, and returns it.
 *
 * @param of - the fault that it limits, for the error message.
 * @throws {@link InvalidBudget} unless it is a non-negative integer or `unbounded`.
 *
 * @example
 * ```ts
 * import { budget } from "touchstone"
 *
 * budget("loss", 2) // => 2
 * ```
 *
 * @category Faults
 */
export const budget = (of: string, value: Budget): Budget =>
  value === "unbounded" ? value : wholeNumber(of, value, 0, { error: () => new InvalidBudget({ of, value }) })

/** Validates a budget, and returns it as a number: `Infinity` if it is `unbounded`. */
export const atMost = (of: string, value: Budget): number => {
  const limit = budget(of, value)
  return limit === "unbounded" ? Infinity : limit
}
