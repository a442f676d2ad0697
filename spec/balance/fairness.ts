/**
 * # Correctness and fairness of balancers
 *
 * Whatever happens to the backends, a balancer selects only healthy ones, and selects one whenever it can. Further
 * properties bound how unevenly it distributes requests.
 *
 * @module
 */
import { type Always, implies, type Liveness, type Properties, range, type State } from "../../src/index.ts"
import { probabilitiesSumToOne } from "./distribution.ts"
import type { BalancedSystem, LoadBalancingVariables } from "./load-balancing.ts"

type Observed = State<LoadBalancingVariables>

const isHealthy = (s: Observed, backend: string): boolean => s.status[backend] === "healthy"

/**
 * The properties of every balancer.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `onlyHealthy` | a backend receives a request only while it is healthy | `∀ b : load′[b] > load[b] ⇒ status[b] = healthy` |
 * | `served` | a request is rejected only if no healthy backend has a positive weight | `refused ⇒ ∀ b : weight[b] = 0 ∨ status[b] ≠ healthy` |
 * | `somethingHappens` | the probabilities of a request's outcomes sum to 1 | `Σ o ∈ outcomes : probability(o) = 1` |
 * | `mayServe v` | in some run, the backend `v` receives a request; one property per backend with a positive weight | |
 *
 * @category Fairness
 */
export const balancerProperties = (balanced: BalancedSystem): Properties => {
  const { always, backends, reachable, step } = balanced
  return {
    onlyHealthy: step(
      { backend: backends.map(({ name }) => name) },
      implies(
        (before, after, { backend }) => after.load[backend] > before.load[backend],
        (before, _, { backend }) => isHealthy(before, backend),
      ),
    ),
    served: always((s) => !s.refused || backends.every(({ name, weight }) => weight === 0 || !isHealthy(s, name))),
    somethingHappens: probabilitiesSumToOne(balanced),
    ...Object.fromEntries(
      backends.filter(({ weight }) => weight > 0).map(({ name }) => [
        `mayServe ${name}`,
        reachable((s) => s.load[name] > 0),
      ]),
    ),
  }
}

/**
 * No backend starves: one with a positive weight that stays healthy receives requests infinitely often, provided that
 * every key is requested infinitely often.
 *
 * @category Fairness
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { backends, roundRobin, uniformRandom } from "touchstone/balance"
 * import { loadBalancing, noBackendStarves } from "touchstone/spec/balance"
 * import { Effect } from "effect"
 *
 * const all = backends({ a: 1, b: 1 })
 * const inTurn = loadBalancing({ balancer: roundRobin, backends: all, inFlight: 1 })
 * Effect.runSync(check(inTurn.model({ noBackendStarves: noBackendStarves(inTurn) }))).verdict // => "holds"
 * const byChance = loadBalancing({ balancer: uniformRandom, backends: all, inFlight: 1 })
 * Effect.runSync(check(byChance.model({ noBackendStarves: noBackendStarves(byChance) }))).verdict // => "violated"
 * ```
 */
export const noBackendStarves = ({ backends, infinitelyOften }: BalancedSystem): Liveness =>
  infinitelyOften(
    { backend: backends.filter(({ weight }) => weight > 0).map(({ name }) => name) },
    (s, { backend }) => !isHealthy(s, backend) || s.load[backend] > 0,
  )

/**
 * In every window, the request counts of two backends that were candidates throughout differ by at most 1.
 *
 * @category Fairness
 */
export const evenly = ({ always, backends }: BalancedSystem): Always => {
  const names = backends.map(({ name }) => name)
  return always(
    { one: names, other: names },
    implies(
      (s, { one, other }) => s.served[one] !== null && s.served[other] !== null,
      (s, { one, other }) => (s.served[one] as number) - (s.served[other] as number) <= 1,
    ),
  )
}

/**
 * In every window of `k` requests, each candidate's count is less than `H(n) = 1 + 1/2 + … + 1/n` from its share
 * `k·w/W`, for `n` candidates with the total weight `W`. Both sides are multiplied by `W` and `n!` to stay in integers.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `proportionally` | every backend stays close to its share | `∀ b : abs(served[b] − k · w[b] / W) < H(n)` |
 *
 * @category Fairness
 */
export const proportionally = ({ always, backends }: BalancedSystem): Always =>
  always(
    { backend: backends },
    implies(
      (s, { backend: { name } }) => s.served[name] !== null,
      (s, { backend: { name, weight } }) => {
        const watched = backends.filter((one) => s.served[one.name] !== null && one.weight > 0)
        const total = watched.reduce((sum, one) => sum + one.weight, 0)
        const requests = watched.reduce((sum, one) => sum + (s.served[one.name] as number), 0)
        const deviation = Math.abs((s.served[name] as number) * total - requests * weight)
        const factorial = range(1, watched.length).reduce((product, n) => product * n, 1)
        const harmonic = range(1, watched.length).reduce((sum, n) => sum + factorial / n, 0)
        return deviation * factorial < harmonic * total || deviation === 0
      },
    ),
  )
