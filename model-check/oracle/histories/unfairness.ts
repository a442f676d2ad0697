/**
 * Measures how unevenly a load balancer spreads requests.
 *
 * @module
 */
import { InvalidDefinition } from "../../../src/model/errors.ts"
import { show } from "../../../src/model/values/show.ts"

/**
 * The window of requests in which a backend deviated most from its fair share.
 *
 * @category Load balancers
 */
export interface Unfairness {
  readonly backend: string
  /** The number of requests that it got beyond its share; negative if it got too few. */
  readonly excess: number
  /** The index of the window's first request. `to` is exclusive. */
  readonly from: number
  readonly to: number
}

/**
 * Measures the worst load imbalance in a balancer's log: the window in which a backend deviated most from its fair
 * share. Of `k` requests, the share of a backend with the weight `w` is `k·w/W`, where `W` is the sum of all weights.
 *
 * In every window, the deviation is below 1 for round robin with equal weights, and below `1 + 1/2 + … + 1/n` for
 * nginx's smooth weighted round robin with `n` backends. Random choice has no bound.
 *
 * @param choices - the chosen backends in order, during a period in which the same backends were healthy.
 * @param weights - the weights of those backends.
 * @returns the window. Its excess is 0 if there were no requests.
 * @throws InvalidDefinition if a weight is negative or not finite.
 *
 * @example
 * ```ts
 * import { unfairness } from "touchstone/oracle"
 *
 * unfairness(["a", "b", "a", "b"], { a: 1, b: 1 }).excess // => 0.5
 * unfairness(["a", "b", "b", "b", "a"], { a: 1, b: 1 }) // => { backend: "a", excess: -1.5, from: 1, to: 4 }
 * ```
 *
 * @category Load balancers
 */
export const unfairness = (
  choices: ReadonlyArray<string>,
  weights: { readonly [backend: string]: number },
): Unfairness => {
  for (const [backend, weight] of Object.entries(weights)) {
    if (Number.isFinite(weight) && weight >= 0) continue
    throw new InvalidDefinition({
      reason: `the weight of ${backend} is ${show(weight)}; expected a non-negative number`,
    })
  }
  const sum = Object.values(weights).reduce((sum, weight) => sum + weight, 0)
  // Scale by the sum of the weights to avoid rounding.
  const total = sum === 0 ? 1 : sum
  let worst: Unfairness = { backend: Object.keys(weights)[0] ?? "", excess: 0, from: 0, to: 0 }
  for (const backend of new Set([...Object.keys(weights), ...choices])) {
    const weight = Object.hasOwn(weights, backend) ? weights[backend] : 0
    // The cumulative excess. The excess in a window is the difference between its ends.
    let excess = 0
    let [highest, lowest] = [{ excess: 0, at: 0 }, { excess: 0, at: 0 }]
    choices.forEach((choice, at) => {
      excess += (choice === backend ? total : 0) - weight
      if (excess > highest.excess) highest = { excess, at: at + 1 }
      if (excess < lowest.excess) lowest = { excess, at: at + 1 }
    })
    if (highest.excess - lowest.excess <= Math.abs(worst.excess) * total) continue
    const [from, to] = highest.at < lowest.at ? [highest, lowest] : [lowest, highest]
    worst = { backend, excess: (to.excess - from.excess) / total, from: from.at, to: to.at }
  }
  return worst
}
