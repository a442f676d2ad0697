/**
 * # Rendezvous hashing
 *
 * Each pair of a backend and a key has a score, and a key is served by the backend with the highest score. Follows
 * Thaler and Ravishankar, *Using name-based mappings to increase hit rates* (IEEE/ACM Transactions on Networking 6(1),
 * 1998; technical report 1996), who call it *highest random weight* (HRW).
 *
 * **Guarantees.** Balancers with the same candidates, in any order, select the same backend for a key, without state or
 * coordination. Removing a candidate moves only its keys, each to the backend with the next highest score, so they
 * spread over all the others. Adding one moves keys only to it. Each of *n* equal candidates owns 1/*n* of the keys on
 * average.
 *
 * | the paper | result | shown by |
 * |---|---|---|
 * | the highest score wins | confirmed | `anything-4`; otherwise `sabotage-lowest` |
 * | only the keys of an added or removed backend move | confirmed | `anything-4`; otherwise `sabotage-remainder`, `sabotage-by-place` |
 * |  | a backend that owns keys receives requests infinitely often, if all keys are requested | `all-keys-asked` |
 *
 * **Assumes** a hash function that behaves like a random one.
 *
 * **Does not guarantee** anything about load: each hot key is served by a single backend.
 *
 * **Costs** no state, and one hash per candidate and request. Jump hash and Maglev are faster with many backends.
 *
 * **Differences from the paper.** The hash function is ours. Non-zero weights are ignored.
 *
 * @module
 */
import type { Membership } from "./balancer.ts"
import { balancer } from "./built-in.ts"
import { fmix32, hashOf } from "./hash.ts"
import { MembersOnly } from "./uniform-random.ts"

/** The score of a backend with a key. */
const score = (key: number, backend: string): number => fmix32(key ^ hashOf(backend))

/**
 * Rendezvous hashing.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { backends, rendezvous } from "touchstone/balance"
 *
 * const three = backends({ a: 1, b: 1, c: 1 })
 * const state = rendezvous.start(three)
 * const home = (...without: ReadonlyArray<string>) =>
 *   rendezvous.choose(state, { key: "k1", candidates: three.filter(({ name }) => !without.includes(name)) }, null).backend
 * home() // => "a"
 * home("b") // => "a"
 * home("a") // => "c"
 * ```
 */
export const rendezvous = balancer<Membership>({
  name: "rendezvous hashing",
  ignoresWeights: true,
  state: MembersOnly,
  /** Record the members. */
  start: (members) => ({ members }),
  /** Score each candidate by a hash of its name and the key, and take the highest. */
  choose: (state, { candidates, key }) => {
    const hash = hashOf(key)
    // Ties are broken by name, so the order of the candidates does not affect the choice.
    const backend = candidates.map(({ name }) => name).toSorted()
      .reduce((highest, name) => score(hash, name) > score(hash, highest) ? name : highest)
    return { state, backend }
  },
})
