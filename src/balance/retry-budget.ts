/**
 * # Retry budget
 *
 * When a backend is slow, requests time out, and each retry adds to its load, because the first attempt is still
 * running. The load thus doubles just when it should fall. A retry budget admits only a few retries, however many
 * requests fail. Follows Envoy's *retry budget*, whose defaults are 20 % and a minimum of 3; see also *Site Reliability
 * Engineering* (Beyer et al., 2016), chapter 22.
 *
 * **Guarantees** that when a retry starts, the active retries are at most the greater of `minimum` and `percent` of the
 * active requests. Retries count as requests, so the load is then at most 1 / (1 − `percent`/100) times the load
 * without retries, or `minimum` more: 1.25 times at 20 %, and twice at 50 %.
 *
 * **Does not guarantee** any bound at 100 %, or at other moments: when requests complete, the retries of others remain.
 *
 * | product | a retry is counted against | result | shown by |
 * |---|---|---|---|
 * | Envoy | a percentage of the active requests, with a minimum | confirmed | `retrying/budget`, `retrying/budget-half` |
 * | | the belief that this adds only that percentage to the load | refuted: retries make room for more retries | `retrying/budget-is-no-sum` |
 * | Finagle | a token bucket into which requests deposit over time, and from which retries withdraw | not implemented here | |
 *
 * **Does not guarantee** that a request is retried: if many fail, most are not.
 *
 * @module
 */
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"

/**
 * Creates a function that decides whether a request may be retried.
 *
 * @returns a function of the numbers of active `requests` and `retries`, excluding this one.
 * @throws InvalidDefinition when a number is not a non-negative integer.
 *
 * @category Retries
 * @example
 * ```ts
 * import { retryBudget } from "touchstone/balance"
 *
 * const mayRetry = retryBudget({ percent: 20, minimum: 1 })
 * mayRetry({ requests: 2, retries: 0 }) // => true
 * mayRetry({ requests: 2, retries: 1 }) // => false
 * mayRetry({ requests: 10, retries: 1 }) // => true
 * ```
 */
export const retryBudget = (
  budget: {
    /** The maximum percentage of active requests that are retries. */
    readonly percent: number
    /** The number of retries that is always allowed. */
    readonly minimum: number
  },
): (active: { readonly requests: number; readonly retries: number }) => boolean => {
  knownOptions("retryBudget", budget, ["percent", "minimum"])
  for (const [name, number] of Object.entries(budget)) wholeNumber(`the ${name} of a retry budget`, number)
  return ({ requests, retries }) =>
    retries + 1 <= Math.max(budget.minimum, Math.floor((requests * budget.percent) / 100))
}
