/**
 * # Primary-backup replication
 *
 * One server, the *primary*, runs the service. Its *backups* hold copies of the state and take over when it fails.
 * Follows Alsberg and Day, *A Principle for Resilient Sharing of Distributed Resources* (ICSE 1976), and Budhiraja,
 * Marzullo, Schneider and Toueg, *The Primary-Backup Approach* (1993). A {@link viewService} appoints the primary, as
 * in [lab 2 of MIT 6.824](https://pdos.csail.mit.edu/archive/6.824-2013/labs/lab-2.html) (2013).
 *
 * The primary numbers each request, applies it, replicates it to all backups, and responds once they have all confirmed
 * it. When the view service suspects the primary, it creates a new *view* led by the next member, which transfers its
 * state to the remaining backups. Every message between servers carries a view number, and servers reject messages from
 * earlier views.
 *
 * A deposed primary is therefore harmless: its backups stop confirming, so it completes no request. **This must include
 * reads.** A primary that replicates writes but serves reads locally returns stale values after it has been replaced.
 *
 * **Guarantees.** The service is linearizable, each view has one primary, and no acknowledged write is lost as long as
 * one member of the latest view that has the state stays up. This holds under any message delay, reordering or wrong
 * suspicion. A request is executed at most once, even if its client retries or restarts.
 *
 * **Liveness.** Every request completes if the failure detector is eventually accurate and such a member stays up.
 *
 * | rule | what happens without it | shown by |
 * |---|---|---|
 * | the primary waits for its backups | an acknowledged write is lost | `sabotage-answers-early-stopped`, `sabotage-answers-early-slow` |
 * | it also waits for them on reads | a read returns a value that is later lost, or a stale one | `sabotage-reads-alone-stopped`, `sabotage-reads-alone-slow` |
 * | a backup applies requests in order | a read returns a value that is not replicated yet | `sabotage-gap-taken` |
 * | servers reject earlier views | the deposed primary serves stale reads | `sabotage-not-fenced` |
 * | the primary counts only confirmations from its current view | a backup is believed to have a state that it lacks | `sabotage-confirmations-kept` |
 * | only a server that has the state is promoted | the service restarts empty | `sabotage-promoted-without-state` |
 * | a client retries in a new view, and remembers the view across a crash | its request never completes | `sabotage-asks-once`, `sabotage-view-forgotten` |
 * | servers deduplicate requests, also those of expired sessions | a counter is incremented twice | `sabotage-no-deduplication`, `sabotage-expired-executed-again` |
 * | a client never reuses a sequence number | after a restart it receives an old result | `sabotage-numbers-reused` |
 * | a restarted view service announces the view again | no backup takes over | `sabotage-view-announced-once` |
 * | the view service keeps a restarted primary's `Join`, and asks the backups for their state | no backup is ever promoted | `sabotage-join-dropped`, `sabotage-complete-lost` |
 *
 * **Assumes** that the view service restarts after a crash, with its disk; that a message arrives if
 * its sender stays up, even if the receiver restarts in between; that servers and clients keep their disks, which hold
 * the view and the client's sequence numbers; and that a client has one outstanding request. Safety needs neither
 * clocks nor an accurate failure detector.
 *
 * **Costs**, for *n* > 1 servers and no further failures:
 *
 * | | messages | delays | forced writes |
 * |---|---|---|---|
 * | a request, including a read | 2 *n* | 4 | 0 |
 * | a change of primary, until all have its state | 2 (*n* − 1) | 3 | *n* |
 *
 * Each client also forces every new view to its disk. A wrong suspicion costs as much as a real failure: a new view,
 * from which the old primary is absent until it has received the state again.
 *
 * **Not guaranteed.** The state is in memory, so it is lost if every server that has it fails, even if they restart. A
 * failed backup blocks all requests until it is suspected. **A wrong suspicion counts as a failure** until the
 * suspected server has received the state again: the others acknowledge writes without it, so its copy is stale. Two
 * servers therefore do not survive a wrong suspicion together with a crash (`slow-and-restarts`), but three do
 * (`slow-and-stops-3`).
 *
 * **To replace a disk**, stop the server, and wait until a view excludes it and earlier requests have completed. Then
 * start it empty with `acceptDataLoss`, and it rejoins. Started earlier, it takes the initial state for the current
 * one, and may block the service or lose acknowledged writes.
 *
 * **Differences from the papers**, in which a failed server stays down: a server that was removed or has restarted
 * discards its unacknowledged updates and rejoins as the last backup.
 *
 * @module
 */
import type { Recording } from "../history/history.ts"
import type { SequentialObject } from "../history/sequential-object.ts"
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Detector, DetectorKind } from "../system/environment/detector.ts"
import type { Network } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import { system } from "../system/system.ts"
import { serviceClient, type ServiceRequests } from "./client.ts"
import { primaryBackupServer } from "./primary-backup/server.ts"
import { REPLICA_RULE_KEYS, type ReplicaRules } from "./replica-rules.ts"
import type { SessionLimit } from "./sessions.ts"
import { firstView, viewService } from "./view-service.ts"

export { CopyMessage, PrimaryBackupMessage } from "./primary-backup/message.ts"
export { primaryBackupServer } from "./primary-backup/server.ts"

/**
 * A primary-backup system: the `servers`, a view service `views`, and clients `c1`, `c2`, ….
 *
 * @throws InvalidReplicaSet when a server is listed twice, a member is not a server, or there are no members.
 *
 * @example
 * ```ts
 * import { fifo, register } from "touchstone"
 * import { primaryBackup } from "touchstone/replication"
 *
 * const { definition } = primaryBackup({
 *   object: register(0),
 *   servers: ["s1", "s2"],
 *   clients: [{ operations: [{ _tag: "Write", value: 1 }, { _tag: "Read" }], requests: 2 }],
 *   network: fifo(),
 *   detector: { kind: "eventuallyPerfect", wrongSuspicions: 1 },
 *   faults: { crashStop: { total: 1, of: ["s1", "s2"] } },
 * })
 * definition.processes.map(({ name }) => name) // => ["views", "s1", "s2", "c1"]
 * ```
 *
 * @category Primary-backup
 */
export const primaryBackup = <R extends Recording | undefined = undefined>(
  definition: SessionLimit & ReplicaRules & {
    /** The replicated object. */
    readonly object: SequentialObject<any, any, any>
    /** The names of all servers. */
    readonly servers: ReadonlyArray<string>
    /** The initial members, in order of succession. Defaults to all servers. */
    readonly members?: ReadonlyArray<string>
    /** The workload of each client. */
    readonly clients: ReadonlyArray<ServiceRequests>
    /** The network between the processes. */
    readonly network: Network
    /** The view service's failure detector. */
    readonly detector: DetectorKind | Detector
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
    /** The events that the history records. Without it, there is no history. */
    readonly recording?: R
  },
) => {
  const { clients, detector, faults = {}, maxSessions, members, network, object, recording, servers, ...rules } =
    knownOptions(
      "primaryBackup",
      definition,
      [
        "maxSessions",
        ...REPLICA_RULE_KEYS,
        "object",
        "servers",
        "members",
        "clients",
        "network",
        "detector",
        "faults",
        "recording",
      ],
    )
  const view = firstView(servers, members ?? servers)
  const clientNames = names("c", clients.length)
  return system({
    options: definition,
    name: "primary-backup replication",
    processes: [
      named("views", viewService({ servers, view, notifies: "first", subscribers: clientNames })),
      ...servers.map((self) =>
        named(self, primaryBackupServer({ ...rules, self, views: "views", view, object, maxSessions }))
      ),
      ...clientNames.map((name, index) =>
        named(
          name,
          serviceClient({ ...clients[index], view, views: "views", maxSessions, serverFor: ([primary]) => primary }),
        )
      ),
    ],
    network,
    detector,
    faults,
    ...(recording !== undefined && { recording }),
  })
}
