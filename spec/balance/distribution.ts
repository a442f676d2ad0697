/**
 * # Probability distributions
 *
 * The checker explores every possible random choice. Probabilities are checked state by state: these properties sum the
 * probabilities of the next request's outcomes, in exact arithmetic.
 *
 * @module
 */
import { Fraction } from "fraction.js"
import { type RoutingOutcome, sampleChoice } from "../../src/balance/index.ts"
import { type Always, range, type State } from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import type { BalancedSystem, LoadBalancingVariables } from "./load-balancing.ts"

type Observed = State<LoadBalancingVariables>

/** The total probability of these outcomes. */
const totalProbability = (outcomes: ReadonlyArray<RoutingOutcome<unknown>>): Fraction =>
  outcomes.reduce(
    (sum, { probability: { denominator, numerator } }) => sum.add(numerator, denominator),
    new Fraction(0),
  )

/**
 * The probabilities of the next request's outcomes sum to 1.
 *
 * @category Fairness
 */
export const probabilitiesSumToOne = ({ always, outcomes }: BalancedSystem): Always =>
  always((s) => totalProbability(outcomes(s)).equals(1))

/**
 * A healthy backend receives the next request with probability `w/W`, for its weight `w` and the total weight `W` of
 * the healthy backends.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `probabilityMatchesWeight` | each backend's probability matches its weight | `∀ b : P(b) = IF healthy(b) THEN w[b] / W ELSE 0` |
 *
 * @category Fairness
 */
export const probabilityMatchesWeight = ({ always, backends, outcomes }: BalancedSystem): Always =>
  always((s) => {
    const healthy = backends.filter(({ name }) => s.status[name] === "healthy")
    const total = healthy.reduce((sum, { weight }) => sum + weight, 0)
    const chosen = Map.groupBy(outcomes(s), ({ backend }) => backend)
    return backends.every(({ name, weight }) =>
      totalProbability(chosen.get(name) ?? []).equals(s.status[name] === "healthy" && total > 0 ? [weight, total] : 0)
    )
  })

/**
 * Sampling follows the distribution: each outcome is sampled for exactly its share of evenly spaced numbers in [0, 1).
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `samplingMatchesDistribution` | sampling follows the distribution | `∀ o ∈ outcomes : share of the samples(o) = P(o)` |
 *
 * @category Fairness
 */
export const samplingMatchesDistribution = ({ always, outcomes }: BalancedSystem): Always =>
  always((s) => {
    const possible = outcomes(s)
    const parts = possible.reduce((parts, { probability }) => parts.lcm(probability.denominator), new Fraction(1))
      .valueOf()
    const chances = possible.map(({ probability }, choice) => ({ choice, probability }))
    const samples = Array.from({ length: parts }, (_, part) => sampleChoice(chances, (part + 0.5) / parts))
    return possible.every(({ probability: { denominator, numerator } }, choice) =>
      samples.filter((one) => one === choice).length * denominator === numerator * parts
    )
  })

/**
 * For each `x`, the next request goes to a backend with at least `x` requests with probability `p²`, where `p` is the
 * fraction of healthy backends with that load.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `fullestAvoided` | the most loaded backends are selected with probability p² | `∀ x : P(load[chosen] ≥ x) = p(x)²` |
 *
 * @param maxLoad - the greatest `x`.
 * @category Fairness
 */
export const fullestAvoided = ({ always, backends, outcomes }: BalancedSystem, maxLoad: number): Always => {
  validateLimits({ maxLoad })
  const hasLoadAtLeast = (s: Observed, backend: string | null, x: number): boolean =>
    backend !== null && s.load[backend] >= x
  return always((s) => {
    const possible = outcomes(s)
    const healthy = backends.filter(({ name, weight }) => s.status[name] === "healthy" && weight > 0)
    return range(1, maxLoad).every((x) => {
      const full = healthy.filter(({ name }) => hasLoadAtLeast(s, name, x))
      const likely = totalProbability(possible.filter(({ backend }) => hasLoadAtLeast(s, backend, x)))
      return likely.equals(healthy.length === 0 ? 0 : [full.length ** 2, healthy.length ** 2])
    })
  })
}
