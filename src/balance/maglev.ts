/**
 * # Maglev hashing
 *
 * A lookup table from key hashes to backends, filled so that all backends own equally many slots and few slots change
 * owner when backends change. Follows Eisenbud et al., *Maglev: A fast and reliable software network load balancer*
 * (NSDI 2016), section 3.4.
 *
 * Each backend has a preference order over the slots, derived from two hashes of its name. The backends take turns,
 * each claiming its most preferred free slot, until the table is full. The table size is prime, so that every
 * preference order covers all slots.
 *
 * **Guarantees.** The slot counts of two candidates differ by at most 1. Balancers with the same candidates build the
 * same table, in whatever order they learned of them.
 *
 * | the paper | result | shown by |
 * |---|---|---|
 * | all backends own almost equally many slots | the counts differ by at most 1 | `anything-3`; otherwise `sabotage-greedy` |
 * | few slots change owner | confirmed: besides those of the removed backend, 1 of 31 and 4 of 53 in these tables | `anything-3`, `sick-4`; `others-move`, `fewer-moves` |
 * |  | a backend that owns keys receives requests infinitely often, if all keys are requested | `all-keys-asked` |
 *
 * **Assumes** a table much larger than the number of backends. The paper uses 65,537 slots, and recommends a hundred
 * per backend, so that shares differ by at most 1 %.
 *
 * **Does not guarantee** that only the removed backend's keys move. A few others do, because the remaining backends
 * claim slots in turn; a larger table moves fewer. Maglev therefore also keeps a connection table, so that open
 * connections stay on their backend.
 *
 * **Measured**, removing each of ten backends in turn: with 65,537 slots, at most 0.41 % of the slots change owner
 * besides the removed backend's own with 10 backends, and 0.60 % with 100. With 1,009 slots and 10 backends, the figure
 * is 3.8 %.
 *
 * **Costs** a table, which is rebuilt when the candidates change, and one hash and one lookup per request.
 *
 * **Differences from the paper.** The hash function is ours. To use another, call {@link filledMaglevTable}, which
 * reproduces the paper's table 1. Non-zero weights are ignored.
 *
 * @module
 */
import { Schema } from "effect"
import { InvalidDefinition } from "../model/errors.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { type Balancer, InvalidBackends } from "./balancer.ts"
import { balancer } from "./built-in.ts"
import { hashOf } from "./hash.ts"

/**
 * The members, the sorted candidates for which the table was built, and the table with each slot's owner.
 *
 * @category Hashing
 */
export const MaglevState = Schema.Struct({
  /** The backends. */
  members: Schema.Array(Schema.String),
  /** The candidates for which `table` was built, sorted. */
  candidates: Schema.Array(Schema.String),
  /** The owner of each slot. */
  table: Schema.Array(Schema.String),
})

type State = typeof MaglevState.Type

const isPrime = (number: number): boolean => {
  if (!Number.isInteger(number) || number < 2) return false
  for (let divisor = 2; divisor * divisor <= number; divisor++) if (number % divisor === 0) return false
  return true
}

/**
 * A backend's preference order over the slots of a Maglev table: starting at `offset`, in steps of `skip`.
 *
 * @category Hashing
 */
export interface MaglevPreference {
  readonly name: string
  /** At least 0, and less than the table size. */
  readonly offset: number
  /** At least 1, and less than the table size. */
  readonly skip: number
  /** Its relative share of the slots: a positive integer. Default: 1. */
  readonly weight?: number
}

/**
 * Fills a Maglev table from preferences computed with any hash functions. The backends take turns in the given order.
 * Those with the highest weight claim a slot in every round, and the others in proportionally fewer rounds. With
 * Envoy's hash function, this gives Envoy's tables.
 *
 * @param size - the number of slots: a prime.
 * @throws {@link InvalidBackends} when there are no backends or more backends than slots, a weight is not a positive
 *   integer, or a backend never reaches a free slot because the size is not prime.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { filledMaglevTable } from "touchstone/balance"
 *
 * // Table 1 of the paper.
 * const b0 = { name: "B0", offset: 3, skip: 4 }
 * const b1 = { name: "B1", offset: 0, skip: 2 }
 * const b2 = { name: "B2", offset: 3, skip: 1 }
 * filledMaglevTable([b0, b1, b2], 7) // => ["B1", "B0", "B1", "B0", "B2", "B2", "B0"]
 * filledMaglevTable([b0, b2], 7) // => ["B0", "B0", "B0", "B0", "B2", "B2", "B2"]
 * ```
 */
export const filledMaglevTable = (
  preferences: ReadonlyArray<MaglevPreference>,
  size: number,
): ReadonlyArray<string> => {
  if (preferences.length === 0 || preferences.length > size) {
    throw new InvalidBackends({
      reason:
        `a table of ${size} slots cannot serve ${preferences.length} backends; give at least one backend, and a slot for each`,
    })
  }
  for (const { name, weight = 1 } of preferences) {
    wholeNumber(`the weight of ${name}`, weight, 1, { error: (reason) => new InvalidBackends({ reason }) })
  }
  const maxWeight = Math.max(...preferences.map(({ weight = 1 }) => weight))
  const turns = preferences.map(({ name, offset, skip, weight = 1 }) => ({
    name,
    place: offset,
    skip,
    weight,
    taken: 0,
  }))
  const table = Array.from<string | undefined>({ length: size })
  for (let filled = 0, round = 1; filled < size; round++) {
    const takers = turns.filter(({ taken, weight }) => taken * maxWeight <= round * weight).slice(0, size - filled)
    for (const turn of takers) {
      for (let steps = 0; table[turn.place] !== undefined; steps++) {
        if (steps === size) {
          throw new InvalidBackends({
            reason: `${turn.name} reaches no free slot in a table of ${size}; give a prime number of slots`,
          })
        }
        turn.place = (turn.place + turn.skip) % size
      }
      table[turn.place] = turn.name
      turn.taken++
      filled++
    }
  }
  return table as ReadonlyArray<string>
}

/**
 * Builds the Maglev table for these backends, with this package's hash functions.
 *
 * @param names - the backends, in any order.
 * @param size - the number of slots: a prime.
 * @throws {@link InvalidBackends} when there are no backends, or more backends than slots.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { maglevTable } from "touchstone/balance"
 *
 * maglevTable(["a", "b"], 5) // => ["a", "b", "a", "a", "b"]
 * maglevTable(["b", "a"], 5) // => ["a", "b", "a", "a", "b"]
 * ```
 */
export const maglevTable = (names: ReadonlyArray<string>, size: number): ReadonlyArray<string> =>
  filledMaglevTable(
    names.toSorted().map((name) => ({
      name,
      offset: hashOf(name) % size,
      skip: hashOf(name, 1) % (size - 1) + 1,
    })),
    size,
  )

/**
 * Maglev hashing.
 *
 * @param size - the number of slots: a prime. Default: 65,537.
 * @throws InvalidDefinition when the size is not prime.
 *
 * @category Hashing
 * @example
 * ```ts
 * import { backends, maglev } from "touchstone/balance"
 *
 * const balancer = maglev(5)
 * const candidates = backends({ a: 1, b: 1 })
 * const { backend, state } = balancer.choose(balancer.start(candidates), { key: "k1", candidates }, null)
 * backend // => "b"
 * state.table // => ["a", "b", "a", "a", "b"]
 * ```
 */
export const maglev = (size = 65_537): Balancer<State, null> => {
  if (!isPrime(size)) {
    throw new InvalidDefinition({ reason: `a Maglev table of ${size} slots; give a prime number` })
  }
  return balancer<State>({
    name: "Maglev hashing",
    ignoresWeights: true,
    state: MaglevState,
    /** Fill `table`: the members take turns, each claiming the next free slot in its own permutation of the slots. */
    start: (members) => ({ members, candidates: members.toSorted(), table: maglevTable(members, size) }),
    /** Rebuild `table` if the candidates have changed. Take the owner of the slot at the key's hash, modulo `size`. */
    choose: (state, request) => {
      const candidates = request.candidates.map(({ name }) => name).toSorted()
      const isSame = candidates.length === state.candidates.length &&
        candidates.every((name, index) => name === state.candidates[index])
      const table = isSame ? state.table : maglevTable(candidates, size)
      return {
        state: { members: state.members, candidates, table },
        backend: table[hashOf(request.key) % size],
      }
    },
  })
}
