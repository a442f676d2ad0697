/**
 * # A lock with a replica
 *
 * A lock on a Redis *primary* that replicates to a *replica*, which takes over when the primary fails. Follows the
 * Redis documentation, [*Distributed Locks with
 * Redis*](https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/), section *Why Failover-based
 * Implementations Are Not Enough*, and
 * [*Replication*](https://redis.io/docs/latest/operate/oss_and_stack/management/replication/).
 *
 * | the primary responds | result | shown by |
 * |---|---|---|
 * | `atOnce`: asynchronous replication, as in Redis | a failover loses unreplicated grants, so the replica grants the lock again | `lost-in-failover-2`, `only-slow-2` |
 * | `afterCopy`: synchronous replication | the replica knows the holder | `fails-over-2`, `wrongly-suspected-2`; otherwise `sabotage-late-copy` |
 *
 * **Guarantees**, with synchronous replication, that no two clients believe that they hold the lock, even if a slow
 * primary is wrongly suspected, and whichever processes crash.
 *
 * **Assumes** FIFO channels that deliver each message exactly once, and that a restarted replica or client knows that it
 * has run before. Progress also needs a replica that does not fail, and all processes to suspect a failed primary.
 *
 * **The servers keep the lock in memory,** so one that restarts no longer serves. A restarted replica no longer
 * acknowledges replication either (`replica-restarts-2`; otherwise `sabotage-copies-after-restart`). A primary that is
 * replaced by a blank one does serve, so the replica takes over when it sees a second grant (`primary-replaced-2`;
 * otherwise `sabotage-copies-second-grant`).
 *
 * **Does not guarantee** anything with asynchronous replication. In either mode, the lock stays taken if its holder
 * fails: there is no lease here, because the failure shown does not depend on time. A wrongly suspected primary may be
 * unable to grant the lock at all. The servers have no queue, so a client can starve, as with a
 * {@link pessimisticLock}.
 *
 * **Costs** 2 messages in 2 rounds to acquire the lock with asynchronous replication, plus one to the replica; 4
 * messages in 4 rounds with synchronous replication.
 *
 * **Differences from Redis.** `WAIT` makes a client wait for replication, but the write is already applied and visible
 * to others. The number of requests per client can be bounded, to keep the state space finite. A client detects the
 * primary's failure itself, and repeats its last request to the replica; in practice Sentinel notifies it, and a lease
 * frees an unreleased lock. A client that restarts releases the lock and makes no further request; in practice it would
 * use a new name, and the lease would expire.
 *
 * @module
 */
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Detector, DetectorKind } from "../system/environment/detector.ts"
import { fifo } from "../system/environment/network.ts"
import type { Budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { system } from "../system/system.ts"
import { replicatedLockClient } from "./replicated-lock/client.ts"
import { type ReplicatedLockAnswers, replicatedLockServer } from "./replicated-lock/server.ts"

export { replicatedLockClient } from "./replicated-lock/client.ts"
export { ReplicatedLockMessage } from "./replicated-lock/message.ts"
export { type ReplicatedLockAnswers, replicatedLockServer } from "./replicated-lock/server.ts"

/**
 * A system that uses a lock with a replica: `primary` and `replica`, and clients `c1`, `c2`, …. Channels are reliable
 * and FIFO.
 *
 * @category Replicated locks
 * @example
 * ```ts
 * import { replicatedLock } from "touchstone/lock"
 *
 * const { definition } = replicatedLock({
 *   clients: 2,
 *   answers: "afterCopy",
 *   requests: 1,
 *   detector: "perfect",
 *   faults: { crashStop: { total: 1, of: ["primary"] } },
 * })
 * definition.processes.map(({ name }) => name) // => ["primary", "replica", "c1", "c2"]
 * ```
 */
export const replicatedLock = (definition: {
  /** The number of clients. */
  readonly clients: number
  /** When the primary responds. */
  readonly answers: ReplicatedLockAnswers
  /** The maximum number of requests of each client. */
  readonly requests: Budget
  /** As for {@link replicatedLockServer}. */
  readonly retiresAfterRestart?: boolean
  /** The detector of the primary's failure. */
  readonly detector: DetectorKind | Detector
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { answers, clients, detector, faults = {}, requests, retiresAfterRestart } = knownOptions(
    "replicatedLock",
    definition,
    ["clients", "answers", "requests", "retiresAfterRestart", "detector", "faults"],
  )
  return system({
    options: definition,
    name: "a lock with a replica",
    processes: [
      named("primary", replicatedLockServer("primary", "replica", answers, { retiresAfterRestart })),
      named("replica", replicatedLockServer("replica", "primary", answers, { retiresAfterRestart })),
      ...names("c", clients).map((name) => named(name, replicatedLockClient("primary", "replica", requests))),
    ],
    network: fifo(),
    detector,
    faults,
    symmetric: [names("c", clients)],
  })
}
