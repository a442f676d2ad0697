/**
 * # Viewstamped Replication
 *
 * A service that 2 *f* + 1 replicas keep running while *f* of them fail, after Liskov and Cowling, *Viewstamped Replication Revisited* (MIT, 2012); first by Oki and
 * Liskov (PODC 1988). One replica is the *primary* of the *view*. It gives each request a place in the log, and answers when *f* backups have it. A replica that hears nothing of the
 * primary begins the next view, whose primary is the next replica. The comments of {@link viewstampedReplica} name the sections and steps of the paper.
 *
 * What makes it different from Paxos and Raft is that no replica writes to a disk: a replica that has crashed asks the others for the state, and takes part again when *f* + 1 of
 * them have answered. **As published, this is not right.** Before it crashed, a replica may have told others to leave the view. It forgets that, and goes on in the old view,
 * while its message is still on its way. Michael, Ports, Sharma and Szekeres, *Recovering Shared Objects Without Stable Storage* (DISC 2017), have found it. One such crash
 * does no harm, so who tests with one crash sees nothing. `recovery` says what is done about it: see {@link ViewstampedRecovery}.
 *
 * **It promises** that each view has one log, that nothing that was acknowledged is lost, and that clients cannot tell the replicas from one object that takes operations one at a
 * time (linearizability): while at most *f* replicas have failed at a time, those included that still recover, however slow messages are, in whatever order they
 * come, and whichever replicas are taken for failed. A request that a client repeats is executed once.
 *
 * **In the end** everybody is answered if at most *f* replicas fail, the detector is right in the end, and messages arrive.
 *
 * | what is missing | what happens | shown by |
 * |---|---|---|
 * | something of the last view survives a crash | two replicas crash, one after the other, and an acknowledged write is lost | `two-crashes` |
 * | who gives away its log knows that *f* others have left the view, too | the same, with one crash | `sabotage-no-round` |
 * | *f* + 1 replicas answer who recovers | the same, with one crash | `sabotage-one-answer` |
 * | replicas refuse earlier views | the old primary acknowledges what the new one does not have | `sabotage-not-fenced` |
 * | the log of the last view is taken | the new primary takes that of a replica that was not in it | `sabotage-missed-view` |
 * | backups wait for a heartbeat long enough ({@link leastTimeout}) | a primary that is up is replaced, and nothing is lost | `too-short` |
 * | clients hear of the new view | who was asked is gone, and nobody answers | `sabotage-clients-not-told` |
 *
 * **It assumes** that a replica counts its recoveries on its disk (the paper also allows a clock that never goes back), that messages between processes that stay up arrive,
 * in any order, and that a client has one request at a time.
 *
 * **It costs**, with *n* replicas, if nothing fails:
 *
 * | | messages | delays | forced writes |
 * |---|---|---|---|
 * | a request, reads too | 2 *n* | 4 | 0 |
 * | a recovery | 2 (*n* − 1) | 2 | 1 |
 *
 * With `viewOnDisk`, each replica also forces the number of each new view. If nobody asks for a while, *n* − 1 messages tell the backups what is committed.
 *
 * **It does not offer** what the paper has besides: state transfer to a replica that has missed messages (here they wait until it can take them), checkpoints, other replicas, and reads that cost less than a
 * write. A replica that recovers asks once: where the view changes while it is being answered, it may wait for ever.
 *
 * **Not in the paper**, whose clients ask all replicas if they are not answered: a new primary tells the clients of its view, and who waits asks again there. A replica that
 * is asked for the state by the primary of its own view waits with the answer until another one leads.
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
import type { Ticks } from "../system/ticks.ts"
import { serviceClient, type ServiceRequests } from "./client.ts"
import { type HeartbeatClock, type HeartbeatTiming, heartbeatTiming } from "./heartbeat.ts"
import type { SessionLimit } from "./sessions.ts"
import { refuseWithoutMajority, viewstampedView } from "./viewstamped-replication/configuration.ts"
import { type ViewstampedRecovery, viewstampedReplica } from "./viewstamped-replication/replica.ts"

export { viewstampedView } from "./viewstamped-replication/configuration.ts"
export { ViewstampedMessage, ViewstampedReplicationMessage } from "./viewstamped-replication/message.ts"
export { type ViewstampedRecovery, viewstampedReplica } from "./viewstamped-replication/replica.ts"

/** What is replicated, by whom, and for whom. */
interface Service extends SessionLimit {
  readonly object: SequentialObject<any, any, any>
  readonly replicas: ReadonlyArray<string>
  readonly clients: ReadonlyArray<ServiceRequests>
  readonly recovery: ViewstampedRecovery
}

const processesOf = ({ clients, maxSessions, object, recovery, replicas }: Service, heartbeats?: HeartbeatTiming) => {
  refuseWithoutMajority(replicas)
  const view = viewstampedView(replicas, 1)
  const clientNames = names("c", clients.length)
  const replica = { replicas, clients: clientNames, object, recovery, maxSessions, ...heartbeats && { heartbeats } }
  return [
    ...replicas.map((self) => named(self, viewstampedReplica({ ...replica, self }))),
    ...clientNames.map((name, index) =>
      named(name, serviceClient({ ...clients[index]!, view, maxSessions, serverFor: ([primary]) => primary }))
    ),
  ]
}

/**
 * A service that Viewstamped Replication keeps running: the `replicas`, and clients `c1`, `c2`, ….
 *
 * @param definition - the `object` that is replicated; the `replicas`, 2 f + 1 of them, in the order in which they become the primary; the `clients`, each with what it does; what
 *   is left of a replica after a crash: `recovery`; the `network`, in which messages overtake each other; the `detector` by which backups find out that the primary has failed; the `faults`,
 *   which are none unless given; what a history notes (`recording`), if there is one.
 * @throws InvalidReplicaSet when one failure leaves no majority, a replica is named twice, or they are an even number.
 *
 * @example
 * ```ts
 * import { register, unordered } from "touchstone"
 * import { viewstampedReplication } from "touchstone/replication"
 *
 * const { definition } = viewstampedReplication({
 *   object: register(0),
 *   replicas: ["r1", "r2", "r3"],
 *   clients: [{ operations: [{ _tag: "Write", value: 1 }, { _tag: "Read" }], requests: 2 }],
 *   recovery: "viewOnDisk",
 *   network: unordered(),
 *   detector: { kind: "eventuallyPerfect", wrongSuspicions: 1 },
 *   faults: { crashStop: 1 },
 * })
 * definition.processes.map(({ name }) => name) // => ["r1", "r2", "r3", "c1"]
 * ```
 */
export const viewstampedReplication = <R extends Recording | undefined = undefined>(
  { detector, faults = {}, network, recording, ...service }: Service & {
    readonly network: Network<"unordered">
    readonly detector: DetectorKind | Detector
    readonly faults?: Faults
    readonly recording?: R
  },
) =>
  system({
    name: "Viewstamped Replication",
    processes: processesOf(service),
    network,
    detector,
    faults,
    ...(recording !== undefined && { recording }),
  })

/**
 * The same service where time passes: the primary speaks every `period` at least, and a backup that hears nothing of it for its `timeout` begins the next view.
 *
 * @param definition - as of {@link viewstampedReplication}, with these times and a `clock` in the place of the detector, and a `network` whose delay is known; `mayBeWrong`
 *   permits a time-out that is too short.
 * @throws {@link TimeoutTooShort} when a primary that is up may be suspected; InvalidReplicaSet as before.
 *
 * @example
 * ```ts
 * import { register, unordered } from "touchstone"
 * import { viewstampedReplicationByHeartbeats } from "touchstone/replication"
 *
 * const { definition } = viewstampedReplicationByHeartbeats({
 *   object: register(0),
 *   replicas: ["r1", "r2", "r3"],
 *   clients: [],
 *   recovery: "viewOnDisk",
 *   period: 2,
 *   timeout: 4,
 *   network: unordered({ delay: { min: 0, max: 1 } }),
 *   clock: {},
 * })
 * definition.processes.map(({ name }) => name) // => ["r1", "r2", "r3"]
 * ```
 */
export const viewstampedReplicationByHeartbeats = <R extends Recording | undefined = undefined>(
  { clock, faults = {}, mayBeWrong = false, network, period, recording, timeout, ...service }:
    & Service
    & HeartbeatTiming
    & {
      readonly network: Network<"unordered", Ticks>
      readonly clock: HeartbeatClock
      readonly mayBeWrong?: boolean
      readonly faults?: Faults
      readonly recording?: R
    },
) => {
  return system({
    name: "Viewstamped Replication by heartbeats",
    processes: processesOf(service, heartbeatTiming({ period, timeout, mayBeWrong }, clock, network.delay)),
    network,
    clock,
    faults,
    ...(recording !== undefined && { recording }),
  })
}
