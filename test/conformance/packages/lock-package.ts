/**
 * A common interface to the lock packages, so that one test can run against all of them.
 *
 * @module
 */
import { setTimeout } from "node:timers/promises"
import type { Client } from "../../../model-check/experiment/index.ts"

/** The address of a server on 127.0.0.1. */
export interface Address {
  readonly port: number
}

/** One client's handle on a lock. */
export interface Lock extends AsyncDisposable {
  /** Resolves when the package grants the lock, and rejects if it denies it. */
  readonly acquire: () => Promise<unknown>
  readonly release: () => Promise<unknown>
}

/** The options of a lock client. Times are in milliseconds. */
export interface LockOptions {
  /** The time after which the lock expires. */
  readonly lease: number
  /** Whether to retry while another client holds the lock; true by default. */
  readonly waits?: boolean
  /** The timeout of a server command; the package's own by default. */
  readonly commandTimeout?: number
}

/** Creates a client of a lock package, which connects and locks as the package's documentation shows. */
export type Locking = (servers: ReadonlyArray<Address>, options: LockOptions) => Promise<Lock>

/** The lease in experiments. */
export const LEASE = 1_000

/** A turn of a client in an experiment: locks, works for a moment, and unlocks. */
export const turnOf = (locking: Locking): (client: Client) => Promise<void> => {
  let lock: Promise<Lock> | undefined
  return async ({ call, random, servers }) => {
    lock ??= locking(Object.values(servers), { lease: LEASE })
    const { release, acquire } = await lock
    await call({ _tag: "Lock" }, async () => void await acquire())
    await setTimeout(5 * random())
    await call({ _tag: "Unlock" }, async () => void await release())
  }
}
