/**
 * # Weighted random
 *
 * Selects a backend at random, with a probability proportional to its weight. It is the stateless counterpart of
 * {@link smoothWeightedRoundRobin}, as {@link uniformRandom} is of {@link roundRobin}.
 *
 * **Guarantees** that for each request, a candidate with the weight `w` is selected with probability `w/W`, where `W`
 * is the candidates' total weight, independently of earlier requests.
 *
 * **Assumes** uniform, independent random numbers.
 *
 * | common claim | result | shown by |
 * |---|---|---|
 * | each backend's probability matches its weight | confirmed | `anything-2-1-1`; otherwise `sabotage-unweighted` |
 * | in the long run each receives its share | with probability 1, but without a bound: the same backend can be selected forever | `fair-dice-2-1-0`; `far-off`, `same-for-ever` |
 *
 * **Does not guarantee** any bound within a window: a backend's deviation from its share grows with the square root of
 * the number of requests.
 *
 * **Costs** no state, and one random choice per request.
 *
 * @module
 */
import type { Membership } from "./balancer.ts"
import { balancer } from "./built-in.ts"
import { MembersOnly } from "./uniform-random.ts"

/**
 * Weighted random. The choice is the name of a candidate.
 *
 * @category Random selection
 * @example
 * ```ts
 * import { backends, weightedRandom } from "touchstone/balance"
 *
 * const request = { key: "k", candidates: backends({ a: 2, b: 1 }) }
 * const state = weightedRandom.start(request.candidates)
 * weightedRandom.chances(state, request)[0] // => { choice: "a", probability: { numerator: 2, denominator: 3 } }
 * ```
 */
export const weightedRandom = balancer<Membership, string>({
  name: "weighted random",
  state: MembersOnly,
  /** Record the members. */
  start: (members) => ({ members }),
  /** Draw a candidate with a probability proportional to its weight. */
  chances: (_, { candidates }) => {
    const denominator = candidates.reduce((sum, { weight }) => sum + weight, 0)
    return candidates.map(({ name, weight }) => ({ choice: name, probability: { numerator: weight, denominator } }))
  },
  /** Take the drawn backend. */
  choose: (state, _, choice) => ({ state, backend: choice }),
})
