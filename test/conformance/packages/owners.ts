/**
 * Records the clients to which a package grants a lock.
 *
 * @module
 */
import { type HistoryVerdict, judge, mutex, type MutexOperation, recorded } from "../../../model-check/oracle/index.ts"

/** The recorded acquisitions of a lock. */
export interface Owners<Owner extends string> {
  /** Resolves when the package grants the lock to this client, and rejects if it denies it. */
  readonly acquire: (owner: Owner) => Promise<unknown>
  /** Whether the acquisitions are linearizable for a mutex. */
  readonly verdict: () => HistoryVerdict<unknown, unknown>["verdict"]
}

/**
 * Records acquisitions of a lock. Clients never release it, and a test ends before a valid lease expires, so at most
 * one may succeed.
 *
 * @param locks - each client's function to acquire the lock.
 */
export const ownersOf = <Owner extends string>(
  locks: Readonly<Record<Owner, () => Promise<unknown>>>,
): Owners<Owner> => {
  const history = recorded(mutex(), {
    Lock: async ({ owner }: MutexOperation) => {
      await locks[owner as Owner]()
      return { _tag: "LockOk" }
    },
  })
  return {
    acquire: (owner) => history.call(owner, { _tag: "Lock", owner }),
    verdict: () => judge(history.object, history.operations).verdict,
  }
}
