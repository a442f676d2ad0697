/**
 * # Lease with a fencing token
 *
 * A lease that gives each holder a monotonically increasing number, the *fencing token*. The holder sends the token
 * with every request to the protected resource, which rejects any token lower than the highest that it has seen. Safety
 * therefore does not depend on a client noticing in time that its lease has expired. Follows Kleppmann, [*How to do
 * distributed locking*](https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html) (2016), section
 * *Making the lock safe with fencing*, and Burrows, *The Chubby lock service for loosely-coupled distributed systems*
 * (OSDI 2006), section 2.4.
 *
 * **Guarantees** that the resource never interleaves the operations of different holders, so no update is lost. This
 * holds under any message delay, process pause, crash or clock error. The lease only ensures that the lock becomes free
 * again. The resource notifies a client whose request it rejects.
 *
 * **Assumes** that the server never issues a token twice, even after a crash; that the resource never forgets a token;
 * and that it checks *every* request, including reads. Progress needs the resource to recover from its crashes.
 *
 * **Does not guarantee** that only one client believes that it holds the lock, which would need timing bounds and no
 * pauses. It does not protect a resource that checks no tokens. The server has no queue, so a client can starve, as
 * with a {@link pessimisticLock}.
 *
 * | the resource checks the tokens of | result | shown by |
 * |---|---|---|
 * | all requests | holders use it sequentially | `paused-2`, `slow-2`, `crashes-2` |
 * | writes only | a paused client can write until the next holder does, which then overwrites that update | `reads-unfenced-2` |
 * | none | any client can use it at any time | `stale-write-2`, `lost-update-2` |
 *
 * **Costs** 2 messages in 2 rounds to acquire the lock, and the same to release it. The token adds no message at the
 * resource. The server forces a write for each change of owner, and the resource for each new token.
 *
 * **Differences from the article.** Its diagrams show only writes. Reads must carry the token too, because the holder's
 * write depends on what it read. The number of requests per client can be bounded, to keep the state space finite.
 *
 * @module
 */
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Clock } from "../system/environment/clock.ts"
import type { AnyNetwork } from "../system/environment/network.ts"
import type { Budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { system } from "../system/system.ts"
import { fencedLeaseClient } from "./fenced-lease/client.ts"
import { fencedLeaseServer } from "./fenced-lease/server.ts"
import { type Lease, LEASE_KEYS, validateLease } from "./lease.ts"
import { type Fencing, resource } from "./resource.ts"

export { fencedLeaseClient } from "./fenced-lease/client.ts"
export { FencedLeaseMessage } from "./fenced-lease/message.ts"
export { fencedLeaseServer } from "./fenced-lease/server.ts"

/** The processes of `fencedLease`. Its proof uses the same function, with an unknown number of names. */
export const fencedLeaseProcesses = <N extends string>(
  clients: ReadonlyArray<N>,
  { lease, term }: Lease,
  fencing: Fencing,
  requests: Budget,
) =>
  [
    named("server", fencedLeaseServer(lease)),
    named("resource", resource(fencing)),
    ...clients.map((name) =>
      named(name, fencedLeaseClient({ server: "server", resource: "resource" }, term, requests))
    ),
  ] as const

/**
 * A system that uses a lease with a fencing token: a `server`, a `resource`, and clients `c1`, `c2`, ….
 *
 * @throws LeaseTooShort when, with these clocks, the lease can expire at the server while a client still relies on it.
 *
 * @category Leases
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { fencedLease } from "touchstone/lock"
 *
 * const { definition } = fencedLease({
 *   clients: 2,
 *   lease: { term: 1, lease: 2 },
 *   fencing: "all",
 *   requests: 1,
 *   network: unordered(),
 *   clock: {},
 *   faults: { pause: 1 },
 * })
 * definition.processes.map(({ name }) => name) // => ["server", "resource", "c1", "c2"]
 * ```
 */
export const fencedLease = <N extends AnyNetwork>(
  definition: {
    /** The number of clients. */
    readonly clients: number
    /** The lease, with the `term` for which a client relies on it. */
    readonly lease: Lease
    /** The requests whose tokens the resource checks. */
    readonly fencing: Fencing
    /** The maximum number of requests of each client. */
    readonly requests: Budget
    /** The network between the processes. */
    readonly network: N
    /** The processes' clocks. */
    readonly clock: Clock
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
  },
) => {
  const { clients, clock, faults = {}, fencing, lease, network, requests } = knownOptions(
    "fencedLease",
    definition,
    ["clients", "lease", "fencing", "requests", "network", "clock", "faults"],
    { lease: LEASE_KEYS },
  )
  const checked = validateLease(lease, clock)
  return system({
    options: definition,
    name: "lease with a fencing token",
    processes: fencedLeaseProcesses(names("c", clients), checked, fencing, requests),
    network,
    clock,
    faults,
    symmetric: [names("c", clients)],
  })
}
