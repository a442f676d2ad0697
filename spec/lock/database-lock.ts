/**
 * # Updates under a database lock
 *
 * The properties of `src/lock/database-lock.ts` in addition to {@link mutualExclusion}: no update of the protected
 * number is lost.
 *
 * @module
 */
import type { Network, Properties } from "../../src/index.ts"
import type { databaseLock } from "../../src/lock/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { lockClientsOf } from "./mutual-exclusion.ts"

type DatabaseLocked = ReturnType<typeof databaseLock<Network<"connections">>>

/**
 * The properties of the updates in a database, each of which adds 1.
 *
 * | property | formula |
 * |---|---|
 * | `noUpdateLost` | `Σ c : committed[c] ≤ value ≤ Σ c : committed[c] + uncertain[c] + (phase[c] = releasing ? 1 : 0)` |
 * | `locksNoMore` | `∀ c : committed[c] + uncertain[c] ≤ acquisitions[c]` |
 * | `holdsWhoWaits` | `∀ c : phase′[c] = holding ⇒ phase[c] ∈ {waiting, holding}`: a client whose connection dropped while it waited is not granted the lock |
 * | `mayCommit` | `∀ c : committed[c] = entries` in some run |
 *
 * @param system - the clients and their database.
 * @param entries - the number of acquisitions per client.
 * @category Database locks
 */
export const databaseUpdates = (system: DatabaseLocked, entries: number): Properties => {
  validateLimits({ entries })
  const { always, reachable, step } = system
  const Client = lockClientsOf(system) as ReadonlyArray<`c${number}`>
  return {
    noUpdateLost: always((s) => {
      const sum = (of: (client: `c${number}`) => number) => Client.reduce((total, client) => total + of(client), 0)
      const committed = sum((client) => s.committed[client])
      const pending = sum((client) => s.uncertain[client] + (s.phase[client] === "releasing" ? 1 : 0))
      return committed <= s.value.database && s.value.database <= committed + pending
    }),
    locksNoMore: always(
      { c: Client },
      (s, { c }) => s.committed[c] + s.uncertain[c] + s.state[c].entries <= entries,
    ),
    holdsWhoWaits: step(
      { c: Client },
      (before, after, { c }) =>
        after.phase[c] !== "holding" || before.phase[c] === "holding" || before.phase[c] === "waiting",
    ),
    mayCommit: reachable((s) => Client.every((client) => s.committed[client] === entries)),
  }
}
