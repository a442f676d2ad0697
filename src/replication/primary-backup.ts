/**
 * # Primary-backup replication
 *
 * A service that one server runs, the *primary*, while others, its *backups*, keep copies of its state and take over when it fails. After Alsberg and
 * Day, *A principle for resilient sharing of distributed resources* (ICSE 1976), and Budhiraja, Marzullo, Schneider and Toueg, *The primary-backup
 * approach* (1993), with a {@link viewService} that says who is the primary, as in the
 * [second exercise of MIT's course 6.824](https://pdos.csail.mit.edu/archive/6.824-2013/labs/lab-2.html) (2013).
 *
 * The primary numbers the requests, applies each, copies it to all backups, and answers when all have it. When the view service suspects the primary,
 * it makes a new *view*, in which the next member is the primary. That one gives its state to the backups that are left, and goes on. Each message
 * between servers carries the number of its view, and no server takes one of an earlier view than its own.
 *
 * So the old primary may go on for as long as it likes: its backup has a new view, confirms nothing any more, and nobody is answered. **That goes for reads
 * too.** A primary that waits for its backups before it confirms a write, and reads alone, still answers with old values when it has been replaced.
 *
 * **It promises** that clients cannot tell the servers from one object that takes operations one at a time (linearizability), that each view has one
 * primary, and that nothing that was acknowledged is lost: while one member that has the state does not fail, however slow messages are, in whatever order they
 * come, and whichever servers are taken for failed. A client that asks again in a new view has its request executed once.
 *
 * **In the end** everybody is answered if the detector is right in the end, and somebody who has the state stays up.
 *
 * | what is missing | what happens | shown by |
 * |---|---|---|
 * | the primary waits for its backups | an acknowledged write is lost | `sabotage-answers-early-stopped`, `sabotage-answers-early-slow` |
 * | it waits for them also when it reads | it reads what is lost, or what is old | `sabotage-reads-alone-stopped`, `sabotage-reads-alone-slow` |
 * | a backup takes requests in their order | a read is answered with what is not copied yet | `sabotage-gap-taken` |
 * | servers refuse earlier views | the old primary reads old values | `sabotage-not-fenced` |
 * | only who was given the state may come first | the service begins anew, with nothing | `sabotage-promoted-without-state` |
 * | a client asks again in a new view | who was asked is gone, and nobody answers | `sabotage-asks-once` |
 *
 * **It assumes** that the view service does not fail (in practice, consensus keeps its views), that messages arrive whose sender stays up, also at a server that
 * restarts in the meantime, that a server has the number of its view on its disk, and that a client has one request at a time. No clock is needed, and no
 * suspicion must be right.
 *
 * **It costs**, with *n* > 1 servers, if nothing fails:
 *
 * | | messages | delays | forced writes |
 * |---|---|---|---|
 * | a request, reads too | 2 *n* | 4 | 0 |
 * | another primary, until all have its state | 2 (*n* − 1) | 3 | *n* |
 *
 * A wrong suspicion costs as much as a right one: a new view, in which the old primary is missing until it has been given the state again.
 *
 * **It does not offer** a service that goes on when all who have the state have failed, not even when they restart: the state is in memory. Who needs that
 * writes it to a disk. Nor does it go on without one of its backups until that is suspected.
 *
 * **Not in the papers**, in which who has failed stays away: a server that was left out of a view drops what it had alone, which nobody was answered with,
 * and comes back as the last backup, also after a crash.
 *
 * @module
 */
import type { Recording } from "../history/history.ts"
import type { SequentialObject } from "../history/sequential-object.ts"
import { names } from "../model/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Detector, DetectorKind } from "../system/detector.ts"
import type { Faults } from "../system/fault.ts"
import type { Network } from "../system/network.ts"
import { system } from "../system/system.ts"
import { serviceClient, type ServiceRequests } from "./client.ts"
import { primaryBackupServer } from "./primary-backup/server.ts"
import type { SessionLimit } from "./sessions.ts"
import { firstView, viewService } from "./view-service.ts"

export { CopyMessage, PrimaryBackupMessage } from "./primary-backup/message.ts"
export { primaryBackupServer } from "./primary-backup/server.ts"

/**
 * A service that a primary and its backups keep running: `servers`, a view service `views`, and clients `c1`, `c2`, ….
 *
 * @param definition - the `object` that is replicated; the `servers`; those of them that have the state at first, in the order in which they become the
 *   primary: `members`, all unless given; the `clients`, each with what it does; the `network`; the `detector` by which the view service finds out who has
 *   failed; the `faults`, which are none unless given; what a history notes (`recording`), if there is one.
 * @throws InvalidReplicaSet when a server is named twice, a member is no server, or there is none.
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
 */
export const primaryBackup = <R extends Recording | undefined = undefined>(
  { clients, detector, faults = {}, maxSessions, members, network, object, recording, servers }: SessionLimit & {
    readonly object: SequentialObject<any, any, any>
    readonly servers: ReadonlyArray<string>
    readonly members?: ReadonlyArray<string>
    readonly clients: ReadonlyArray<ServiceRequests>
    readonly network: Network
    readonly detector: DetectorKind | Detector
    readonly faults?: Faults
    readonly recording?: R
  },
) => {
  const view = firstView(servers, members ?? servers)
  const clientNames = names("c", clients.length)
  return system({
    name: "primary-backup replication",
    processes: [
      named("views", viewService({ servers, view, hears: "first", told: clientNames })),
      ...servers.map((self) => named(self, primaryBackupServer({ self, views: "views", view, object, maxSessions }))),
      ...clientNames.map((name, index) =>
        named(name, serviceClient({ ...clients[index]!, view, maxSessions, serverFor: ([primary]) => primary }))
      ),
    ],
    network,
    detector,
    faults,
    ...(recording !== undefined && { recording }),
  })
}
