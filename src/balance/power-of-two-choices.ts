/**
 * # The power of two choices
 *
 * Picks two backends at random, and sends the request to the less loaded one. Follows Azar, Broder, Karlin and Upfal,
 * *Balanced allocations* (SIAM Journal on Computing 29(1), 1999), and Mitzenmacher, *The power of two choices in
 * randomized load balancing* (IEEE Transactions on Parallel and Distributed Systems 12(10), 2001).
 *
 * **Guarantees** that if a fraction `p` of the candidates has at least `x` requests, one of them is selected with
 * probability `p²`, since both samples must fall among them. The most loaded backends are thus avoided without a
 * search. With *n* requests and *n* backends, the maximum load is about ln ln *n* / ln 2, compared with ln *n* / ln ln
 * *n* for a single random choice.
 *
 * **Assumes** uniform, independent random choices, and that the caller reports every completion.
 *
 * | the papers | result | shown by |
 * |---|---|---|
 * | the most loaded backend is selected only if both samples hit it | confirmed | `anything-3`; otherwise `sabotage-first-of-two` |
 * |  | the least loaded backend need not be selected | `not-the-least` |
 * |  | each backend receives requests infinitely often, unless the random choice never varies | `fair-dice-3`; `same-for-ever` |
 *
 * **Does not guarantee** that the least loaded backend is selected, or any worst-case bound on the load.
 *
 * **Costs** one counter per backend, and two random samples and one comparison per request. Stale load information does
 * less harm than with {@link leastConnections}, because balancers do not all select the same backend (Mitzenmacher,
 * *How useful is old information?*, 2000). Non-zero weights are ignored.
 *
 * As in the papers, both samples can be the same backend. A tie goes to the first.
 *
 * @module
 */
import { equallyLikely } from "./balancer.ts"
import { balancer } from "./built-in.ts"
import { CountingState, countJoin, countLeave, countRelease, countRequest, idle } from "./connections.ts"

/**
 * The power of two choices. The choice is the pair of sampled backends.
 *
 * @category Least load
 * @example
 * ```ts
 * import { backends, powerOfTwoChoices as two } from "touchstone/balance"
 *
 * const request = { key: "k", candidates: backends({ a: 1, b: 1, c: 1 }) }
 * const first = two.choose(two.start(request.candidates), request, ["a", "b"])
 * first.backend // => "a"
 * two.choose(first.state, request, ["a", "b"]).backend // => "b"
 * two.choose(first.state, request, ["a", "a"]).backend // => "a"
 * ```
 */
export const powerOfTwoChoices = balancer<CountingState, readonly [string, string]>({
  name: "the power of two choices",
  ignoresWeights: true,
  state: CountingState,
  start: idle,
  join: countJoin,
  leave: countLeave,
  release: countRelease,
  /** Draw two candidates uniformly and independently. They may be the same. */
  chances: (_, { candidates }) =>
    equallyLikely(candidates.flatMap(({ name: one }) => candidates.map(({ name: other }) => [one, other] as const))),
  /** Take the one with fewer `connections`, or the first on a tie, and increment its count. */
  choose: (state, _, [one, other]) => {
    const backend = state.connections[other] < state.connections[one] ? other : one
    return { state: countRequest(state, backend), backend }
  },
})
