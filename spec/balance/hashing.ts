/**
 * # Properties of hashing balancers
 *
 * The *home* of a key is the backend that currently serves it. It is a function of the state, so all requests with that
 * key share it. These properties describe how it changes when the backends change.
 *
 * @module
 */
import {
  capacity,
  type ConsistentHashingState,
  fmix32,
  hashOf,
  type MaglevState,
  maglevTable,
} from "../../src/balance/index.ts"
import { type Always, implies, type State, type Step } from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import type { BalancedSystem, LoadBalancingVariables } from "./load-balancing.ts"

type Observed = State<LoadBalancingVariables>

const isHealthy = (s: Observed, backend: string): boolean => s.status[backend] === "healthy"

/**
 * Minimal disruption: a key moves only if its old backend was removed or its new backend was added.
 *
 * @category Hashing
 */
export const minimalDisruption = ({ backends, keys, outcomes, step }: BalancedSystem): Step => {
  const isChange = (before: Observed, after: Observed): boolean =>
    backends.some(({ name }) => isHealthy(before, name) !== isHealthy(after, name))
  return step(
    { key: keys },
    implies(
      (before, after) => isChange(before, after),
      (before, after, { key }) => {
        const from = outcomes(before, key)[0]?.backend ?? null
        const to = outcomes(after, key)[0]?.backend ?? null
        return from === to || from === null || to === null || !isHealthy(after, from) || !isHealthy(before, to)
      },
    ),
  )
}

/**
 * Every healthy backend is the home of at least one key. This covers only the model's few keys; the distribution of
 * many keys is left to a statistical test.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `everyBackendHasKeys` | every healthy backend owns a key | `∀ b : healthy(b) ⇒ ∃ k : home(k) = b` |
 *
 * @category Hashing
 */
export const everyBackendHasKeys = ({ always, backends, keys, outcomes }: BalancedSystem): Always =>
  always((s) => {
    const homes = new Set(keys.map((key) => outcomes(s, key)[0]?.backend))
    return backends.every(({ name }) => !isHealthy(s, name) || homes.has(name))
  })

/**
 * The definition of consistent hashing: a key's home is the healthy backend with the first point clockwise from the
 * key. This applies only without a load bound.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `firstClockwise` | a key belongs to the next healthy backend clockwise | `∀ k, p ∈ points : healthy(p.backend) ⇒ distance(k, point(k)) ≤ distance(k, p)` |
 *
 * @category Hashing
 */
export const firstClockwise = ({ always, keys, outcomes }: BalancedSystem): Always =>
  always({ key: keys }, (s, { key }) => {
    const { circle } = s.balancer as typeof ConsistentHashingState.Type
    const distance = (at: number): number => (at - hashOf(key) + 2 ** 32) % 2 ** 32
    const [first] = circle.filter(({ backend }) => isHealthy(s, backend))
      .toSorted((one, other) => distance(one.at) - distance(other.at))
    return outcomes(s, key)[0]?.backend === (first?.backend ?? null)
  })

/**
 * Each key is served by the healthy backend with the highest score, which mixes the hashes of the key and the backend.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `highestScore` | the highest score wins | `∀ k, b : healthy(b) ⇒ score(k, b) ≤ score(k, home(k))` |
 *
 * @category Hashing
 */
export const highestScore = ({ always, backends, keys, outcomes }: BalancedSystem): Always =>
  always({ key: keys }, (s, { key }) => {
    const score = (name: string): number => fmix32(hashOf(key) ^ hashOf(name))
    const chosen = outcomes(s, key)[0]?.backend ?? null
    return backends.every(({ name }) => !isHealthy(s, name) || (chosen !== null && score(name) <= score(chosen)))
  })

/** The table for the healthy backends, which is empty if there are none. */
const tableIn = (s: Observed, backends: BalancedSystem["backends"], size: number): ReadonlyArray<string> => {
  const healthy = backends.map(({ name }) => name).filter((name) => isHealthy(s, name))
  return healthy.length === 0 ? [] : maglevTable(healthy, size)
}

/**
 * On a change, at most `maxMoved` slots of a Maglev table move between two backends that are not part of the change.
 *
 * @category Hashing
 */
export const fewSlotsMove = ({ backends, step }: BalancedSystem, size: number, maxMoved: number): Step => {
  validateLimits({ size, maxMoved })
  return step((before, after) => {
    const to = tableIn(after, backends, size)
    const moved = tableIn(before, backends, size).filter((owner, slot) => {
      const next = to[slot]
      return next !== undefined && next !== owner && isHealthy(after, owner) && isHealthy(before, next)
    })
    return moved.length <= maxMoved
  })
}

/**
 * The slot counts in the balancer's Maglev table differ by at most 1 among the backends for which it was built.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `evenTable` | all backends own about equally many slots | `∀ a, b : slots(a) − slots(b) ≤ 1` |
 *
 * @category Hashing
 */
export const evenTable = ({ always }: BalancedSystem): Always =>
  always((s) => {
    const { candidates, table } = s.balancer as typeof MaglevState.Type
    const slotCounts = candidates.map((name) => table.filter((owner) => owner === name).length)
    return Math.max(...slotCounts) - Math.min(...slotCounts) <= 1
  })

/**
 * The balancer's Maglev table follows section 3.4 of the paper: the backends take turns, and each claims the first free
 * slot in its preference list.
 *
 * @category Hashing
 */
export const slotsClaimedInTurn = ({ always }: BalancedSystem): Always =>
  always((s) => {
    const { candidates, table } = s.balancer as typeof MaglevState.Type
    const size = table.length
    const lists = candidates.map((name) => {
      const [offset, skip] = [hashOf(name) % size, hashOf(name, 1) % (size - 1) + 1]
      return table.map((_, turn) => (offset + turn * skip) % size)
    })
    // Reconstruct when each slot was claimed: a backend claims one slot per round, in preference order.
    const takenAt = new Map(lists.flatMap((list, index) =>
      list.filter((slot) => table[slot] === candidates[index])
        .map((slot, round) => [slot, round * candidates.length + index])
    ))
    // Every slot that a backend skipped was already taken when it took its next one. The list is read backwards, since
    // the backend took nothing after its last slot.
    return lists.every((list, index) => {
      let next = Infinity
      return list.toReversed().every((slot) => {
        const at = takenAt.get(slot) as number
        const isOwn = table[slot] === candidates[index]
        if (isOwn) next = at
        return isOwn || at < next
      })
    })
  })

const requestsOf = (s: Observed, backends: BalancedSystem["backends"]): ReadonlyArray<number> =>
  backends.filter(({ name }) => isHealthy(s, name)).map(({ name }) => s.load[name])

/**
 * After receiving a request, a backend has at most ⌈`percent`/100 · `m`/`n`⌉, where the `n` healthy backends have `m`
 * in total.
 *
 * @category Hashing
 */
export const assignedWithinBound = ({ backends, step }: BalancedSystem, percent: number): Step =>
  step(
    { backend: backends.map(({ name }) => name) },
    implies(
      (before, after, { backend }) => after.load[backend] > before.load[backend],
      (_, after, { backend }) => {
        const loads = requestsOf(after, backends)
        const requests = loads.reduce((sum, load) => sum + load, 0)
        return after.load[backend] <= capacity(percent, requests, loads.length)
      },
    ),
  )

/**
 * The paper's stronger bound: no healthy backend ever has more than ⌈`percent`/100 · `m`/`n`⌉ requests, even after
 * others have completed.
 *
 * @category Hashing
 */
export const alwaysWithinBound = ({ always, backends }: BalancedSystem, percent: number): Always =>
  always((s) => {
    const loads = requestsOf(s, backends)
    const requests = loads.reduce((sum, load) => sum + load, 0)
    return loads.every((load) => load <= capacity(percent, requests, loads.length))
  })
