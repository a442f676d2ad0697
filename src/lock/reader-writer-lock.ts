/**
 * # Reader–writer lock
 *
 * A lock that any number of readers can share, or one writer can hold exclusively. Follows Courtois, Heymans and
 * Parnas, *Concurrent control with "readers" and "writers"* (CACM 14(10), 1971). It uses leases (Gray and Cheriton,
 * *Leases*, SOSP 1989), so a crashed client's lock is released automatically.
 *
 * **Guarantees.** While a writer relies on the lock, no other client does. Readers and writers are admitted in FIFO
 * order, so neither starves: a reader that arrives after a waiting writer also waits.
 *
 * **Assumes** the same of delays, clocks and the server as a {@link semaphore}.
 *
 * **Does not guarantee** exclusion if a client is *paused* or a partition delays its grant, just like a semaphore. The
 * paper has two solutions: one prefers readers and can starve writers, and the other does the opposite.
 * This implementation is neither.
 *
 * It uses the server and clients of a {@link semaphore}, with a different admission rule.
 *
 * **Costs** 2 messages to acquire the lock, and 1 to release it. The server forces a write for each change.
 *
 * | the papers | result | shown by |
 * |---|---|---|
 * | a writer excludes all other clients, and a reader only writers | confirmed | `two-readers`, `two-writers`; otherwise `sabotage-reader-beside-writer` |
 * | if readers have priority, writers may starve | confirmed; here a reader queues behind a waiting writer, so they do not | `writers-starve`; `nobody-starves` |
 * | a crashed client's lease expires | confirmed | `stops` |
 *
 * **Differences from the papers.** The server has a queue. The number of requests per client is bounded, to keep the
 * state space finite.
 *
 * @module
 */
import { InvalidDefinition } from "../model/errors.ts"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { named } from "../system/blueprint.ts"
import type { Clock } from "../system/environment/clock.ts"
import { unordered } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import type { Ticks } from "../system/process/ticks.ts"
import { system } from "../system/system.ts"
import { type Lease, LEASE_KEYS } from "./lease.ts"
import { sharedLockClient } from "./semaphore/client.ts"
import { validateGrantedLease } from "./semaphore/lease.ts"
import { type Admission, sharedLockServer } from "./semaphore/server.ts"

/**
 * The admission rule of a reader–writer lock: readers share the lock, and a writer holds it alone.
 *
 * @category Shared locks
 * @example
 * ```ts
 * import { admitsReadersOrWriter } from "touchstone/lock"
 *
 * admitsReadersOrWriter(["read", "read"], "read") // => true
 * admitsReadersOrWriter(["read"], "write") // => false
 * ```
 */
export const admitsReadersOrWriter: Admission = (held, mode) =>
  mode === "write" ? held.length === 0 : !held.includes("write")

/**
 * A system in which readers `r1`, `r2`, … and writers `w1`, `w2`, … use a lock on a `server`.
 *
 * @throws LeaseTooShort when the lease can expire at the server while a client still relies on it, and
 *   InvalidDefinition when there is no client or `requests` is not a positive integer.
 *
 * @category Shared locks
 * @example
 * ```ts
 * import { readerWriterLock } from "touchstone/lock"
 *
 * const { definition } = readerWriterLock({
 *   readers: 2,
 *   writers: 1,
 *   lease: { term: 1, lease: 3 },
 *   requests: 1,
 *   delay: { min: 0, max: 1 },
 *   clock: {},
 * })
 * definition.processes.map(({ name }) => name) // => ["server", "r1", "r2", "w1"]
 * ```
 */
export const readerWriterLock = (definition: {
  /** The number of readers. */
  readonly readers: number
  /** The number of writers. */
  readonly writers: number
  /** The lease, with the `term` for which a client relies on it. */
  readonly lease: Lease
  /** The maximum number of requests of each client. */
  readonly requests: number
  /** The delay of a message, in ticks of the global clock. */
  readonly delay: Ticks
  /** The processes' clocks. */
  readonly clock: Clock
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { clock, delay, faults = {}, lease, readers, requests, writers } = knownOptions(
    "readerWriterLock",
    definition,
    ["readers", "writers", "lease", "requests", "delay", "clock", "faults"],
    { lease: LEASE_KEYS },
  )
  wholeNumber("readers", readers)
  wholeNumber("writers", writers)
  wholeNumber("requests", requests, 1)
  if (readers + writers === 0) {
    throw new InvalidDefinition({ reason: "a reader–writer lock without readers and writers has no client" })
  }
  const { lease: granted, term } = validateGrantedLease(lease, clock, delay)
  const numbered = <P extends string>(prefix: P, count: number) =>
    Array.from({ length: count }, (_, index) => `${prefix}${index + 1}` as const)
  const reading = numbered("r", readers)
  const writing = numbered("w", writers)
  return system({
    options: definition,
    name: "reader–writer lock",
    processes: [
      named("server", sharedLockServer([...reading, ...writing], admitsReadersOrWriter, granted)),
      ...reading.map((name) => named(name, sharedLockClient("server", "read", term, requests))),
      ...writing.map((name) => named(name, sharedLockClient("server", "write", term, requests))),
    ],
    network: unordered({ delay }),
    clock,
    faults,
    symmetric: [reading, writing],
  })
}
