/**
 * # Smooth weighted round robin
 *
 * Weighted round robin without bursts: the weights 5, 1, 1 give a a b a c a a instead of a a a a a b c. Follows nginx
 * (Maxim Dounin, *Upstream: smooth weighted round-robin balancing*, 2012), where it is the default.
 *
 * Each candidate has a *current weight*, which grows by its weight on every request. The candidate with the highest is
 * selected, and its current weight is reduced by the total weight. A current weight is thus a backend's credit, in
 * requests multiplied by the total weight.
 *
 * **Guarantees.** While the `n` candidates and their weights, with the total `W`, are stable:
 *
 * - in every window of `W` consecutive requests from the start, each candidate is selected exactly as many times as its
 *   weight;
 * - of the first `k` requests, a candidate with the weight `w` receives fewer than `k·w/W + 1`, and at least
 *   `k·w/W − (H(n) − 1)`, where `H(n) = 1 + 1/2 + … + 1/n`. In *every* window it is therefore less than `H(n)` requests
 *   from its share.
 *
 * The second bound is due to Adler, Berenbrink, Friedetzky, Goldberg, Goldberg and Paterson (*A proportionate fair
 * scheduling rule with good worst-case performance*, SPAA 2003), who study the same rule for processors. It follows by
 * induction from the invariant that any `k` current weights sum to at most `k·(H(n) − H(k))·W`.
 *
 * | nginx | result | shown by |
 * |---|---|---|
 * | each backend gets its share in every round | confirmed, while the candidates are stable | `stable-5-1-1`; otherwise `sabotage-unweighted`; not after a change, `after-recovery-2-1-1` |
 * | there are no bursts | confirmed | `stable-5-1-1`; otherwise `sabotage-bursts` |
 * |  | each backend receives requests infinitely often, even if others leave and rejoin, because its credit grows | `others-rejoin-1-1-1`; otherwise `sabotage-owed-nothing` |
 *
 * **Does not guarantee** either bound across a change of candidates. As in nginx, an unavailable backend keeps its
 * current weight, and collects that credit when it returns.
 *
 * **Costs** one number per member, and a scan of the candidates per request.
 *
 * **Differences from nginx.** A joining backend starts at 0 and the others are unaffected, whereas nginx resets all on
 * a new configuration. nginx also temporarily lowers the weight of a failing backend; here the caller does that, since
 * it supplies the candidates.
 *
 * @module
 */
import { Schema } from "effect"
import { balancer } from "./built-in.ts"

/**
 * The members, and the current weight of each.
 *
 * @category Round robin
 */
export const SmoothWeightedState = Schema.Struct({
  /** The backends. */
  members: Schema.Array(Schema.String),
  /** The current weight of each backend. */
  current: Schema.Record(Schema.String, Schema.Int),
})

type State = typeof SmoothWeightedState.Type

/**
 * Smooth weighted round robin.
 *
 * @category Round robin
 * @example
 * ```ts
 * import { backends, smoothWeightedRoundRobin as smooth } from "touchstone/balance"
 *
 * const request = { key: "k", candidates: backends({ a: 2, b: 1 }) }
 * const first = smooth.choose(smooth.start(request.candidates), request, null)
 * first // => { state: { members: ["a", "b"], current: { a: -1, b: 1 } }, backend: "a" }
 * smooth.choose(first.state, request, null).backend // => "b"
 * ```
 */
export const smoothWeightedRoundRobin = balancer<State>({
  name: "smooth weighted round robin",
  state: SmoothWeightedState,
  /** Set every `current` weight to 0. */
  start: (members) => ({ members, current: Object.fromEntries(members.map((member) => [member, 0])) }),
  /** Add the backend with a `current` weight of 0. */
  join: ({ current, members }, backend) => ({ members: [...members, backend], current: { ...current, [backend]: 0 } }),
  /** Remove the backend and its `current` weight. */
  leave: ({ current, members }, backend) => {
    const { [backend]: _, ...others } = current
    return { members: members.filter((member) => member !== backend), current: others }
  },
  /**
   * Add each candidate's weight to its `current` weight. Take the greatest, or the first on a tie, and subtract the
   * candidates' total weight from it.
   */
  choose: ({ current, members }, { candidates }) => {
    const raised = candidates.map(({ name, weight }) => ({ name, owed: current[name] + weight }))
    // Ties go to the first backend.
    const greatest = raised.reduce((best, one) => one.owed > best.owed ? one : best)
    const total = candidates.reduce((sum, { weight }) => sum + weight, 0)
    const next = Object.fromEntries(raised.map(({ name, owed }) => [name, owed]))
    return {
      state: { members, current: { ...current, ...next, [greatest.name]: greatest.owed - total } },
      backend: greatest.name,
    }
  },
})
