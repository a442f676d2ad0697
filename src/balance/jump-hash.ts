/**
 * # Jump hash
 *
 * Jump consistent hash maps a key to one of *n* numbered buckets, and moves as few keys as possible when *n* changes.
 * Follows Lamping and Veach, *A fast, minimal memory, consistent hash algorithm* (2014).
 *
 * Suppose that buckets are added one at a time. Each time, a key either stays or jumps to the new bucket. The algorithm
 * computes each jump directly from the previous one: with a random number *r* from a generator seeded with the key, a
 * key in bucket *b* next jumps to ⌊(*b* + 1) / *r*⌋.
 *
 * **Guarantees.** Each bucket owns very nearly 1/*n* of the keys. Appending a bucket moves 1/(*n* + 1) of the keys, all
 * to that bucket. Removing the last bucket moves only its keys.
 *
 * | the paper | result | shown by |
 * |---|---|---|
 * | only the last bucket is added or removed, and only its keys move | confirmed | `anything-3`; `from-the-middle` |
 * |  | a bucket that is not a candidate keeps its number, and only its keys move | `sick-4`; otherwise `sabotage-healthy-only` |
 * |  | a backend that owns keys receives requests infinitely often, if all keys are requested | `all-keys-asked` |
 *
 * **Assumes** that buckets are numbered 0 to *n* − 1, and that only the last is added or removed. It was designed for
 * data shards, which never disappear.
 *
 * **Does not guarantee** anything if a bucket is removed from the middle: the later buckets are renumbered, and many
 * unrelated keys move. Keep such a backend as a member, and leave it out of the candidates.
 *
 * **Costs** no state except the order of the members, and about ln *n* steps per request. If only one in *k* members is
 * a candidate, it takes *k* times as many steps on average.
 *
 * **Differences from the paper.** The keys of a bucket that is not a candidate are rehashed until they reach a
 * candidate, so only they move, and they spread evenly. Non-zero weights are ignored.
 *
 * @module
 */
import { wholeNumber } from "../model/validation/whole-number.ts"
import { InvalidBackends, type Membership } from "./balancer.ts"
import { balancer } from "./built-in.ts"
import { hashOf } from "./hash.ts"
import { MembersOnly } from "./uniform-random.ts"

/** The multiplier of the paper's 64-bit linear congruential generator. */
const MULTIPLIER = 2862933555777941757n

/**
 * The bucket of a key.
 *
 * @param key - an unsigned 64-bit integer.
 * @param buckets - the number of buckets; at least one.
 * @returns an integer from 0 to `buckets - 1`.
 * @throws {@link InvalidBackends} when there is no bucket.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { jumpHash } from "touchstone/balance"
 *
 * jumpHash(256n, 1024) // => 520
 * ```
 */
export const jumpHash = (key: bigint, buckets: number): number => {
  wholeNumber("buckets", buckets, 1, { error: (reason) => new InvalidBackends({ reason }) })
  let random = key
  let bucket: number
  let next = 0
  do {
    bucket = next
    random = BigInt.asUintN(64, random * MULTIPLIER + 1n)
    next = Math.floor((bucket + 1) * (2 ** 31 / (Number(random >> 33n) + 1)))
  } while (next < buckets)
  return bucket
}

/**
 * Jump hash among the members, in the order in which they joined.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { backends, jumpHashing } from "touchstone/balance"
 *
 * const three = backends({ a: 1, b: 1, c: 1 })
 * jumpHashing.choose(jumpHashing.start(three), { key: "k1", candidates: three }, null).backend // => "b"
 * ```
 */
export const jumpHashing = balancer<Membership>({
  name: "jump hash",
  ignoresWeights: true,
  state: MembersOnly,
  /** Number the members in the given order. */
  start: (members) => ({ members }),
  /** Take the member at the jump hash of the key. If it is not a candidate, repeat with the next hash seed. */
  choose: (state, { candidates, key }) => {
    const isCandidate = (member: string): boolean => candidates.some(({ name }) => name === member)
    // Each attempt rehashes the key with a new seed, so one eventually reaches a candidate.
    for (let attempt = 0;; attempt++) {
      const bucket = state.members[jumpHash(BigInt(hashOf(key, attempt)), state.members.length)]
      if (isCandidate(bucket)) return { state, backend: bucket }
    }
  },
})
