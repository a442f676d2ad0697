/**
 * # Least connections
 *
 * Sends each request to a backend with the fewest active requests relative to its weight. This is nginx's `least_conn`
 * and HAProxy's `leastconn`. Queueing theory calls it *join the shortest queue* (Haight, *Two queues in parallel*,
 * Biometrika 45, 1958).
 *
 * **Guarantees** that no candidate has fewer requests per unit of weight than the selected one, and that ties are
 * broken uniformly at random. A slow backend receives fewer requests, because its requests stay active for longer.
 *
 * **Assumes** that the caller reports every completion, that the balancer's count is the whole load, and that *few
 * requests* means *fast*.
 *
 * | nginx and HAProxy | result | shown by |
 * |---|---|---|
 * | a backend with the fewest connections for its weight is selected | confirmed | `stable-2-1`; otherwise `sabotage-unweighted`, `sabotage-fullest` |
 * |  | completed requests are subtracted, also when a backend dies | `anything-1-1-1`; otherwise `silent-death`, `sabotage-leak` |
 * | tied backends take turns | ties are broken at random, so the same backend can always win | `fair-dice-1-1-1`; `same-for-ever` |
 *
 * **Does not guarantee** anything without these assumptions. A backend that fails immediately has no active requests,
 * and so attracts all of them. Balancers that share a slightly stale view all select the same backend until the view
 * catches up.
 *
 * **Costs** one counter per backend, and a scan of the candidates per request.
 *
 * **Differences from nginx.** Ties are broken at random here; nginx uses round robin.
 *
 * @module
 */
import { type Backend, equallyLikely } from "./balancer.ts"
import { balancer } from "./built-in.ts"
import { CountingState, countJoin, countLeave, countRelease, countRequest, idle } from "./connections.ts"

/**
 * Least connections. The choice is the name of one of the least loaded candidates.
 *
 * @category Least load
 * @example
 * ```ts
 * import { backends, leastConnections } from "touchstone/balance"
 *
 * const request = { key: "k", candidates: backends({ a: 1, b: 1 }) }
 * const first = leastConnections.choose(leastConnections.start(request.candidates), request, "a")
 * first.state.connections // => { a: 1, b: 0 }
 * leastConnections.chances(first.state, request).map(({ choice }) => choice) // => ["b"]
 * leastConnections.release(first.state, "a").connections // => { a: 0, b: 0 }
 * ```
 */
export const leastConnections = balancer<CountingState, string>({
  name: "least connections",
  state: CountingState,
  start: idle,
  join: countJoin,
  leave: countLeave,
  release: countRelease,
  /** Draw uniformly from the candidates with the fewest `connections` per unit of weight. */
  chances: ({ connections }, { candidates }) => {
    const of = ({ name }: Backend): number => connections[name]
    /** Whether `one` has fewer requests per unit of weight. Cross-multiplied to avoid division. */
    const hasFewer = (one: Backend, other: Backend): boolean => of(one) * other.weight < of(other) * one.weight
    const leastLoaded = candidates.filter((one) => !candidates.some((other) => hasFewer(other, one)))
    return equallyLikely(leastLoaded.map(({ name }) => name))
  },
  /** Take the drawn backend, and increment its `connections`. */
  choose: (state, _, choice) => ({ state: countRequest(state, choice), backend: choice }),
})
