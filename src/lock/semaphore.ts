/**
 * # Semaphore
 *
 * A counting semaphore: a lock that up to N clients can hold concurrently, each with a *permit*. Follows Dijkstra,
 * *Cooperating sequential processes* (1965). Permits are leases (Gray and Cheriton, *Leases*, SOSP 1989), so a crashed
 * client's permit is returned automatically.
 *
 * **Guarantees.** No more clients rely on a permit than there are permits. A waiting client is never overtaken: it
 * waits only for its predecessors, each of which holds a permit for one lease, or two if it repeats its request.
 *
 * **Assumes** known bounds on message delay, clock drift and jumps, and that a live client checks its clock in time.
 * The server's state survives crashes. After a restart it renews the current leases and resends their grants, which the
 * crash may have lost. With exact clocks, a grant must arrive in less than `lease - term` ticks.
 *
 * **After a lost message**, a client waits until it gets the input `acquire` again (`lost-message-1`; otherwise
 * `sabotage-asks-once`). It keeps its place in the queue, unless its lease has started and expired meanwhile. It can
 * repeat a request as often as it has `requests` left, so give a deployed client a large number.
 *
 * **Does not guarantee** the limit if a client is *paused*: when it resumes, it believes that it has a permit that was
 * reassigned. A partition that delays a grant has the same effect, because a client cannot distinguish that delay from
 * its time in the queue. Permits do not protect a resource against this; see {@link fencedLease}.
 *
 * **Costs** 2 messages to acquire a permit, and 1 to release it. The server forces a write for each change.
 *
 * | a lease must cover | because |
 * |---|---|
 * | the term for which a client relies on it | the server's clock can be faster, and the client's timer late |
 * | plus one message delay | the client counts from receiving the grant, since it may have queued for long |
 *
 * | the papers | result | shown by |
 * |---|---|---|
 * | no more clients pass than there are permits | no more *rely* on one, given a margin between term and lease | `two-of-three`, `uneven-clocks-2`; otherwise `lease-too-short`, `paused` |
 * | every waiting client eventually passes | confirmed, even if the others request repeatedly: the server has a queue | `nobody-starves-2`; otherwise `sabotage-last-first` |
 * | a crashed client's lease expires | confirmed | `stops-2`; otherwise `sabotage-endless-lease` |
 *
 * **Differences from the papers.** The server has a queue. The number of requests per client is bounded, to keep the
 * state space finite. A client that crashes while waiting is still granted its permit, for one lease.
 *
 * @module
 */
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Clock } from "../system/environment/clock.ts"
import { unordered } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import type { Ticks } from "../system/process/ticks.ts"
import { system } from "../system/system.ts"
import { type Lease, LEASE_KEYS } from "./lease.ts"
import { sharedLockClient } from "./semaphore/client.ts"
import { validateGrantedLease } from "./semaphore/lease.ts"
import { sharedLockServer } from "./semaphore/server.ts"

export { sharedLockClient } from "./semaphore/client.ts"
export { minLeaseGranted, validateGrantedLease } from "./semaphore/lease.ts"
export { SharedLockMessage, SharedLockMode } from "./semaphore/message.ts"
export { type Admission, sharedLockServer } from "./semaphore/server.ts"

/**
 * A system in which clients `c1`, `c2`, … acquire permits from a semaphore on a `server`.
 *
 * @throws LeaseTooShort when the lease can expire at the server while a client still relies on it, and
 *   InvalidDefinition when `permits`, `clients` or `requests` is not a positive integer.
 *
 * @category Shared locks
 * @example
 * ```ts
 * import { semaphore } from "touchstone/lock"
 *
 * const { definition } = semaphore({
 *   permits: 2,
 *   clients: 3,
 *   lease: { term: 1, lease: 3 },
 *   requests: 1,
 *   delay: { min: 0, max: 1 },
 *   clock: {},
 * })
 * definition.processes.map(({ name }) => name) // => ["server", "c1", "c2", "c3"]
 * ```
 */
export const semaphore = (definition: {
  /** The number of permits. */
  readonly permits: number
  /** The number of clients. */
  readonly clients: number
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
  const { clients, clock, delay, faults = {}, lease, permits, requests } = knownOptions(
    "semaphore",
    definition,
    ["permits", "clients", "lease", "requests", "delay", "clock", "faults"],
    { lease: LEASE_KEYS },
  )
  for (const [name, count] of Object.entries({ permits, clients, requests })) wholeNumber(name, count, 1)
  const { lease: granted, term } = validateGrantedLease(lease, clock, delay)
  const all = names("c", clients)
  return system({
    options: definition,
    name: "semaphore",
    processes: [
      named("server", sharedLockServer(all, (held) => held.length < permits, granted)),
      ...all.map((name) => named(name, sharedLockClient("server", "permit", term, requests))),
    ],
    network: unordered({ delay }),
    clock,
    faults,
    symmetric: [all],
  })
}
