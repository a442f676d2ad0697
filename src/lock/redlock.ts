/**
 * # Redlock
 *
 * A distributed lock on several independent Redis servers. A client holds the lock if it sets the key on a majority of
 * them within the validity time. Follows the Redis documentation, [*Distributed Locks with
 * Redis*](https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/), section *The Redlock Algorithm*;
 * Kleppmann, [*How to do distributed
 * locking*](https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html) (2016); and Antirez, [*Is
 * Redlock safe?*](https://antirez.com/news/101) (2016).
 *
 * **Guarantees** that no two clients believe that they hold the lock, provided that its assumptions hold.
 *
 * **Assumes** that clock drift has a known bound and clocks *never jump*; that a client is *never paused while it holds
 * the lock*; and that a node either persists its key, or stays out for one lease after a crash.
 *
 * **Does not guarantee** anything else. It has no fencing token: its values are random, not increasing, so a resource
 * cannot distinguish an old holder from a new one.
 *
 * | source | claim | result | shown by |
 * |---|---|---|---|
 * | Redis | clients get the lock as long as a majority of the nodes is up | confirmed, repeatedly: a client skips a node after a short timeout | `one-down-3` |
 * | Redis | concurrent clients may split the vote, so each retries after a random delay | confirmed: with equal delays no client ever gets the lock, and with different delays one does | `split-for-ever-3`; `tried-again-at-different-times-3` |
 * | Redis | a client that fails to get a majority unlocks all nodes | confirmed, in the same step, including nodes that did not respond | `slow-3`; otherwise `sabotage-keeps-keys` |
 * | Redis | a majority counts only if the validity time has not yet elapsed | confirmed | `paused-before-check-3`; without the check, `sabotage-no-check` |
 * | Kleppmann | a client that is paused while the responses are in flight breaks it | refuted: the pause comes *before* the clock check | `paused-before-check-3` |
 * | Kleppmann | a client that is paused while it holds the lock breaks it | confirmed: the pause comes *after* the clock check | `paused-3` |
 * | Kleppmann | a clock jump on one node breaks it | confirmed, unless the lease is longer by the size of the jump | `clock-jumps-3` |
 * | Kleppmann | a delayed message breaks it | refuted for the lock itself; a request to a resource can still be delayed | `slow-3` |
 * | Antirez | the acquisition time is subtracted, so delays are harmless | confirmed | `slow-3` |
 * | Antirez | clocks need not agree, only run at about the same rate | confirmed, if the margin is large enough | `clocks-run-apart-3`; `margin-too-small-3` |
 * | Antirez | a node that has lost its key must stay out for one lease | confirmed | `delayed-restart-3`; otherwise `restarts-at-once-3`, `restart-unnoticed-3` |
 *
 * **Costs** `2q` messages in `2q` rounds to acquire a free lock with a quorum of `q` nodes, and `q` messages in 1 round
 * to release it. Nodes that persist the key force a write for each of the two. Each node that is down adds a message
 * and a timeout.
 *
 * **Differences from the documentation.** There, a client contacts all nodes; here it stops at a quorum. There, it
 * subtracts two timestamps; here it checks whether the timer that it set before the first request is due. Requests can
 * be bounded, to keep the state space finite. A retry after a random delay is modelled as an ordinary new request.
 *
 * @module
 */
import { Data } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import { maxLocalTicks } from "../system/environment/clock-rate.ts"
import { type Clock, clock as clockOf } from "../system/environment/clock.ts"
import type { AnyNetwork } from "../system/environment/network.ts"
import type { Budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { anyOf, withSafetyParameters } from "../system/process/safety-parameters.ts"
import { system } from "../system/system.ts"
import { type Lease, LEASE_KEYS, validateLease } from "./lease.ts"
import { redlockClient } from "./redlock/client.ts"
import { redlockNode, type RedlockPersistence } from "./redlock/node.ts"

export { redlockClient } from "./redlock/client.ts"
export { RedlockMessage } from "./redlock/message.ts"
export { redlockNode, type RedlockPersistence } from "./redlock/node.ts"

/**
 * The quorum is so small that two clients can each have one.
 *
 * @category Errors
 */
export class DisjointNodeQuorums extends Data.TaggedError("DisjointNodeQuorums")<{
  readonly nodes: number
  readonly quorum: number
}> {
  override get message(): string {
    return `two clients may each have ${this.quorum} of ${this.nodes} nodes; give a quorum of ${
      Math.floor(this.nodes / 2) + 1
    } or more, or set mayBeDisjoint to allow it`
  }
}

/**
 * A system that uses Redlock: nodes `n1`, `n2`, …, and clients `c1`, `c2`, ….
 *
 * @throws {@link DisjointNodeQuorums}; LeaseTooShort when, with these clocks, the lease can expire at a node while a
 *   client still relies on it.
 *
 * @category Replicated locks
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { redlock } from "touchstone/lock"
 *
 * const { definition } = redlock({
 *   nodes: 3,
 *   clients: 2,
 *   lease: { term: 1, lease: 2 },
 *   persistence: "delayedRestart",
 *   requests: 1,
 *   network: unordered(),
 *   clock: {},
 * })
 * definition.processes.map(({ name }) => name) // => ["n1", "n2", "n3", "c1", "c2"]
 * ```
 */
export const redlock = <N extends AnyNetwork, C extends Clock>(
  definition: {
    /** The number of nodes. */
    readonly nodes: number
    /** The number of clients. */
    readonly clients: number
    /** The number of nodes that a client must lock. Defaults to a majority. */
    readonly quorum?: number
    /** Permits a quorum that is too small. */
    readonly mayBeDisjoint?: boolean
    /** The lease, with the `term` for which a client relies on it. */
    readonly lease: Lease
    /** How a node handles crashes. */
    readonly persistence: RedlockPersistence
    /** The maximum number of requests of each client. */
    readonly requests: Budget
    /**
     * How long a client waits for a node, in ticks of its own clock. Defaults to the maximum round trip, or to the
     * default of {@link redlockClient} if the delay is unbounded.
     */
    readonly timeout?: number
    /** The network between the processes. */
    readonly network: N
    /** The processes' clocks. */
    readonly clock: C
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
  },
) => {
  const {
    clients,
    clock,
    faults = {},
    lease,
    mayBeDisjoint = false,
    network,
    nodes: count,
    persistence,
    quorum = Math.floor(count / 2) + 1,
    requests,
    timeout = network.delay && maxLocalTicks(2 * network.delay.max, clockOf(clock).rate),
  } = knownOptions(
    "redlock",
    definition,
    [
      "nodes",
      "clients",
      "quorum",
      "mayBeDisjoint",
      "lease",
      "persistence",
      "requests",
      "timeout",
      "network",
      "clock",
      "faults",
    ],
    { lease: LEASE_KEYS },
  )
  if (2 * quorum <= count && !mayBeDisjoint) throw new DisjointNodeQuorums({ nodes: count, quorum })
  const { lease: granted, term } = validateLease(lease, clock)
  const nodes = names("n", count)
  const parameters = () => ({ quorums: anyOf(quorum, nodes) })
  return system({
    options: definition,
    name: "Redlock",
    processes: [
      ...nodes.map((name) => named(name, withSafetyParameters(redlockNode(granted, persistence), parameters))),
      ...names("c", clients).map((name) => named(name, redlockClient(nodes, quorum, term, requests, timeout))),
    ],
    network,
    clock,
    faults,
    symmetric: [names("c", clients)],
  })
}
