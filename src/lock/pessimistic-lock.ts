/**
 * # Pessimistic lock
 *
 * A lock with a lease on a single server. It is acquired only if it is free, atomically with its expiry. Only the
 * client with the matching owner token can extend or release it. Follows the Redis documentation, [*Distributed Locks
 * with Redis*](https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/), section *Correct
 * Implementation with a Single Instance*, and Gray and Cheriton, *Leases* (SOSP 1989).
 *
 * **Guarantees** that no two clients believe that they hold the lock, that only the owner releases it, that an
 * extension either fails or extends the owner's own lease, and that a crashed owner's lock becomes free when the lease
 * expires. This holds under any message delay, loss and duplication, and crashes of clients and the server.
 *
 * **Liveness.** Every request eventually ends, granted or not, and so does its lease. `requests-end-7` checks that
 * exhaustively for seven clients with one request each and no extensions, with a crash and a lost message.
 *
 * **Assumes** known bounds on clock drift and jumps, that a live client checks its clock in time, and that the server's
 * state survives crashes.
 *
 * **Does not guarantee** mutual exclusion if a client is *paused while it holds the lock*: when it resumes, it still
 * believes that it is the holder. (A client that is paused earlier checks its clock when the response arrives.) Nor
 * does it protect the resource, since a client's request can arrive there after the lease has expired. A lease with a
 * fencing token solves both problems. A client can also starve, however often it retries.
 *
 * | `SET … NX EX` and two scripts | here |
 * |---|---|
 * | `SET lock token NX EX lease` | `Acquire` |
 * | if the value is the token, `EXPIRE lock lease` | `Extend` |
 * | if the value is the token, `DEL lock` | `Release` |
 *
 * | Redis documentation | result | shown by |
 * |---|---|---|
 * | the key is set only if it does not exist | confirmed | `slow-2`; otherwise `sabotage-given-twice` |
 * | only a client that knows its value deletes it | confirmed | `slow-2`; otherwise `sabotage-released-by-anybody` and `sabotage-released-by-name` |
 * | a client may use the lock for the key's whole validity time | it has less, because clock drift needs a margin | `clocks-run-apart-2`; otherwise `margin-too-small-2` |
 * | the time taken to acquire the lock counts (stated for *Redlock*) | confirmed, on the client's clock | `paused-before-check-2`; otherwise `sabotage-no-check` |
 * | a client may work for longer than that | another client then holds the lock too | `paused-2` |
 * | a rejected client retries | it can starve: the server has no queue, so others can always be first | `starves-2` |
 *
 * | operation | the client's term starts |
 * |---|---|
 * | acquiring the lock | when it sends `Acquire` |
 * | extending the lease | when it first sends `Extend`; until the response arrives, it relies on the previous lease |
 *
 * A holder should extend several times per term. While an extension is unconfirmed, `extend` retransmits it, so a lost
 * message does not cost the lock (`extension-lost-1`; otherwise `sabotage-extends-once`), provided that the holder
 * reaches the server within its term.
 *
 * **Costs** 2 messages in 2 rounds each to acquire, extend and release the lock. The server forces a write for each
 * change of owner.
 *
 * **Differences from the documentation.** There, the owner token is a random value; here it is the client's name and a
 * request number that the client persists. There, a client subtracts two timestamps; here it checks whether the timer
 * that it set with the request is due. Requests and extensions can be bounded, to keep the state space finite.
 *
 * @module
 */
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Clock } from "../system/environment/clock.ts"
import type { AnyNetwork } from "../system/environment/network.ts"
import { atMost, type Budget } from "../system/faults/budget.ts"
import { type Faults, plan } from "../system/faults/fault.ts"
import { system } from "../system/system.ts"
import { type Lease, LEASE_KEYS, validateLease } from "./lease.ts"
import { pessimisticLockClient } from "./pessimistic-lock/client.ts"
import { pessimisticLockServer } from "./pessimistic-lock/server.ts"

export { pessimisticLockClient } from "./pessimistic-lock/client.ts"
export { PessimisticLockMessage } from "./pessimistic-lock/message.ts"
export { pessimisticLockServer } from "./pessimistic-lock/server.ts"

/** The processes of `pessimisticLock`. Its proof uses the same function, with an unknown number of names. */
export const pessimisticLockProcesses = <N extends string>(
  clients: ReadonlyArray<N>,
  { lease, term }: Lease,
  limits: Parameters<typeof pessimisticLockClient>[2],
) =>
  [
    named("server", pessimisticLockServer(lease)),
    ...clients.map((name) => named(name, pessimisticLockClient("server", term, limits))),
  ] as const

/**
 * A system that uses the pessimistic lock: a `server`, and clients `c1`, `c2`, ….
 *
 * @throws LeaseTooShort when, with these clocks, the lease can expire at the server while a client still relies on it.
 *
 * @category Leases
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { minLease, pessimisticLock } from "touchstone/lock"
 *
 * const clock = { rate: { min: 9, max: 10 } }
 * const lock = pessimisticLock({
 *   clients: 2,
 *   lease: { term: 18, lease: minLease(18, clock) },
 *   requests: 2,
 *   extensions: 1,
 *   network: unordered({ loss: 1 }),
 *   clock,
 * })
 * lock.definition.processes.map(({ name }) => name) // => ["server", "c1", "c2"]
 * ```
 */
export const pessimisticLock = <N extends AnyNetwork>(
  definition: {
    /** The number of clients. */
    readonly clients: number
    /** The lease, with the `term` for which a client relies on it. */
    readonly lease: Lease
    /** The maximum number of requests of each client. */
    readonly requests: Budget
    /** The maximum number of extensions per request. */
    readonly extensions: Budget
    /**
     * Whether the input `extend` retransmits an unconfirmed extension. Defaults to true. With bounded `extensions` or a
     * horizon, a request has no more retransmissions than `extensions`, or than messages that the `network` and the
     * `faults` can lose.
     */
    readonly resendsExtend?: boolean
    /** The network between the processes. */
    readonly network: N
    /** The processes' clocks. */
    readonly clock: Clock
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
  },
) => {
  const { clients, clock, extensions, faults = {}, lease, network, requests, resendsExtend } = knownOptions(
    "pessimisticLock",
    definition,
    ["clients", "lease", "requests", "extensions", "resendsExtend", "network", "clock", "faults"],
    { lease: LEASE_KEYS },
  )
  const checked = validateLease(lease, clock)
  const all = names("c", clients)
  // Each retransmission multiplies the states of a bounded model, and more of them than losses achieve nothing.
  const restarts = plan(faults, ["server", ...all])
    .filter(({ kind, of }) => kind === "crashRecovery" && of.includes("server"))
  const losses = [network.loss, network.disconnects ?? 0, ...restarts.map(({ total }) => total)]
    .reduce<number>((sum, budget) => sum + atMost("losses", budget), 0)
  const isBounded = extensions !== "unbounded" || clock.horizon !== undefined
  const limit = isBounded ? Math.min(atMost("extensions", extensions), losses) : Infinity
  const retransmissions = limit === Infinity ? "unbounded" : limit
  return system({
    name: "pessimistic lock",
    processes: pessimisticLockProcesses(all, checked, { requests, extensions, retransmissions, resendsExtend }),
    network,
    clock,
    faults,
    symmetric: [all],
  })
}
