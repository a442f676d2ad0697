/**
 * # Sessions of an advisory lock behind a pool
 *
 * The properties of `src/lock/pooled-lock.ts` in addition to {@link mutualExclusion}: a holder's session owns the lock,
 * and the lock becomes free.
 *
 * @module
 */
import { type DeadlockFree, implies, type Network, type Properties, type Step } from "../../src/index.ts"
import type { pooledLock } from "../../src/lock/index.ts"
import { lockClientsOf } from "./mutual-exclusion.ts"

type PooledLock = ReturnType<typeof pooledLock<Network<"unordered">>>

/**
 * The properties of the session that owns the lock.
 *
 * | property | formula |
 * |---|---|
 * | `heldBySession` | `∀ c : phase[c] = holding ⇒ ∃ s : kept(c) = s ∧ owner = s` |
 * | `mayWaitInQueue` | `queue ≠ ∅` in some run |
 *
 * @category Database locks
 */
export const sessionOfLock = (system: PooledLock): Properties => {
  const { always, reachable } = system
  const Client = lockClientsOf(system)
  return {
    heldBySession: always(
      { c: Client as ReadonlyArray<`c${number}`> },
      implies(
        (s, { c }) => s.phase[c] === "holding",
        (s, { c }) => s.state.database.kept.some(({ client, session }) => client === c && session === s.owner.database),
      ),
    ),
    mayWaitInQueue: reachable((s) => s.state.database.queue.length > 0),
  }
}

/**
 * A lock that a session has acquired n times is free after n unlocks, and not before.
 *
 * @category Database locks
 */
export const freedByAsManyUnlocks = ({ step }: PooledLock): Step =>
  step((before, after) => {
    const { database: owner } = before.owner
    return owner === null || after.owner.database === owner || before.state.database.holds === 1
  })

/**
 * Nothing leaks: in every terminal state, no session owns the lock, waits for it, or is kept by a client.
 *
 * @category Database locks
 */
export const poolIsFree = ({ deadlockFree }: PooledLock): DeadlockFree =>
  deadlockFree((s) =>
    s.owner.database === null && s.state.database.queue.length === 0 && s.state.database.kept.length === 0
  )
