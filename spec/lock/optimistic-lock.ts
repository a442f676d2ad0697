/**
 * # Updates under an optimistic lock
 *
 * The properties of `src/lock/optimistic-lock.ts`: no update is lost, and no write is rejected without a conflict.
 *
 * @module
 */
import type { DeadlockFree, Properties } from "../../src/index.ts"
import { implies } from "../../src/index.ts"
import type { optimisticLock } from "../../src/lock/index.ts"

type OptimisticLock = ReturnType<typeof optimisticLock>

/** A state of the model. */
type Observed = Parameters<NonNullable<Parameters<OptimisticLock["model"]>[1]>>[0]

/** The number that each client adds. */
type Updates = ReadonlyArray<number>

const clientsOf = (updates: Updates) => updates.map((update, index) => ({ name: `c${index + 1}` as const, update }))

/** All subset sums of these numbers. */
const sums = ([first, ...rest]: ReadonlyArray<number>): ReadonlyArray<number> =>
  first === undefined ? [0] : sums(rest).flatMap((sum) => [sum, sum + first])

/**
 * The properties of an optimistic lock.
 *
 * | property | formula |
 * |---|---|
 * | `noLostUpdate` | `∃ U ⊆ Pending : value = Σ u ∈ Updated ∪ U : update[u]` |
 * | `refusedForCause` | `∀ c : refusals[c] ≤ version` |
 * | `oneSucceeds` | `∀ c : phase[c] = givenUp ⇒ ∃ d ≠ c : d ∈ Updated ∪ Pending` |
 * | `mayUpdate` | `∀ c : phase[c] = updated` in some run |
 *
 * `Updated` is the set of clients whose update was acknowledged (`phase = updated`). `Pending` is the set whose update
 * may or may not have been applied: those that are `writing`, have crashed, or are `unknown`. The version counts the
 * applied writes, so `refusedForCause` says that each rejection needs another write.
 *
 * @param updates - the number that each client adds, as passed to the system.
 * @category Database locks
 */
export const optimisticUpdates = ({ always, reachable }: OptimisticLock, updates: Updates): Properties => {
  const clients = clientsOf(updates)
  const names = clients.map(({ name }) => name)
  const isPending = ({ phase, status }: Observed, name: (typeof names)[number]) =>
    phase[name] === "writing" || phase[name] === "unknown" || status[name] !== "up"
  return {
    noLostUpdate: always((s) => {
      const updated = clients.filter(({ name }) => s.phase[name] === "updated")
      const pending = clients.filter(({ name }) => isPending(s, name))
      const acknowledged = updated.reduce((sum, { update }) => sum + update, 0)
      return sums(pending.map(({ update }) => update)).some((sum) => s.state.store.value === acknowledged + sum)
    }),
    refusedForCause: always({ c: names }, (s, { c }) => s.refusals[c] <= s.state.store.version),
    oneSucceeds: always(
      { c: names },
      implies(
        (s, { c }) => s.phase[c] === "givenUp",
        (s, { c }) => names.some((name) => name !== c && (s.phase[name] === "updated" || isPending(s, name))),
      ),
    ),
    mayUpdate: reachable((s) => names.every((name) => s.phase[name] === "updated")),
  }
}

/**
 * Witnesses of conflicts, for systems with enough clients.
 *
 * | property | meaning |
 * |---|---|
 * | `maySucceedLater` | in some run, a client updates the record after a rejection |
 * | `mayStarve` | in some run, one client gives up while all others update the record |
 *
 * @param updates - the number that each client adds, as passed to the system.
 * @category Database locks
 */
export const conflicts = ({ reachable }: OptimisticLock, updates: Updates): Properties => {
  const names = clientsOf(updates).map(({ name }) => name)
  return {
    maySucceedLater: reachable({ c: names }, (s, { c }) => s.phase[c] === "updated" && s.refusals[c] > 0),
    mayStarve: reachable(
      { c: names },
      (s, { c }) => names.every((name) => name === c ? s.phase[name] === "givenUp" : s.phase[name] === "updated"),
    ),
  }
}

/**
 * In every terminal state, each client has updated the record or given up, unless it crashed. This does not hold if
 * messages are lost.
 *
 * @param updates - the number that each client adds, as passed to the system.
 * @category Database locks
 */
export const updatesEnd = ({ deadlockFree }: OptimisticLock, updates: Updates): DeadlockFree =>
  deadlockFree((s) =>
    clientsOf(updates).every(({ name }) => s.phase[name] !== "reading" && s.phase[name] !== "writing")
  )
