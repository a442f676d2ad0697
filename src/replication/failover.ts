/**
 * # Failover
 *
 * How products keep a service running when a server fails: the others notice, one of them takes over, and the failed one comes back as a replica. After Lin, Yang, Zhang
 * and Zhou, *PacificA: Replication in Log-Based Distributed Storage Systems* (Microsoft Research, 2008).
 *
 * Servers copy and serve as in {@link primaryBackup}. Beyond that they watch each other: the primary its replicas, and each replica the primary. A server that suspects another one asks
 * the *manager* for the lead of the next view, without it. The first who asks gets it. All others are refused, since they name a view that is not the last one any more, and are told of that.
 *
 * The operator can move the lead too. The primary then stops, and hands over.
 *
 * **It promises** that clients cannot tell the servers from one object that takes operations one at a time (linearizability), and that nothing that was acknowledged is lost:
 * while one member that has the state does not fail, whichever servers are taken for failed, and whenever the lead moves.
 *
 * **In the end** everybody is answered if the detector is right in the end, and somebody who has the state stays up.
 *
 * It keeps all safeguards unless told otherwise. Products have lost data, or stood still, where one was missing:
 *
 * | what is missing | what happens | shown by | reported of |
 * |---|---|---|---|
 * | `waitsForCopies` and `handsOver` | the operator moves the lead, and the old primary goes on to answer for what is lost | `moved-behind-its-back`; one of the two helps: `handed-over`, `moved-after-copy` | Redis with Sentinel, [redis/redis#6062](https://github.com/redis/redis/issues/6062) |
 * | `comparesViews` | the old primary gets the lead back, with an old state | `stale-primary-wins`, `stale-primary-refused` | Patroni, [patroni/patroni#2787](https://github.com/patroni/patroni/pull/2787) |
 * | `waitsForManager` | a primary that reaches nobody answers alone | `isolated-primary-answers`, `isolated-primary-waits` | Elasticsearch, [elastic/elasticsearch#14252](https://github.com/elastic/elasticsearch/issues/14252) |
 * | `leadsWithState` | the lead moves to a server that has nothing yet, and the others copy that | `moved-to-empty`, `moved-when-complete` | RabbitMQ, [rabbitmq/rabbitmq-server#2749](https://github.com/rabbitmq/rabbitmq-server/issues/2749) |
 * | `tellsRefused` | a replica that has not heard of the last view is refused for ever | `never-elected`, `elected-when-told` | Valkey, [valkey-io/valkey#2169](https://github.com/valkey-io/valkey/issues/2169) |
 * | the time-out is as long as {@link leastTimeout} | the lead moves although nobody has failed; nothing is lost | `heartbeats-too-rare` | |
 * | `fences` | a replica that leads already confirms what the old primary copies to it | `not-fenced` | |
 *
 * These products differ from this machine in much else. It has what it takes to make the same mistake.
 *
 * **It assumes** that the manager does not fail (in practice, consensus keeps its views); that messages between two processes arrive in their order while the sender stays up, also at
 * a server that restarts in the meantime; that a server has the number of its view on its disk; and that a client has one request at a time. No suspicion must be right.
 *
 * **It costs**, with *n* > 1 servers:
 *
 * | | messages | delays |
 * |---|---|---|
 * | a request, reads too | 2 *n* | 4 |
 * | another primary, until all have its state | 2 *n* − 1 | 4 |
 *
 * To these come one message to each client that tells of the new primary, and the heartbeats: *n* (*n* − 1) in each `period`. A wrong suspicion costs as much as a right one, and
 * the old primary is missing until it has been given the state again.
 *
 * **It does not offer** a service that goes on when all who have the state have failed, not even when they restart: the state is in memory.
 *
 * **Not in the paper**, in which the primary reads alone while it has a lease: here it asks its replicas for reads too, and needs no clock.
 *
 * @module
 */
import { Schema } from "effect"
import type { Recording } from "../history/history.ts"
import type { SequentialObject } from "../history/sequential-object.ts"
import { names } from "../model/domain.ts"
import { named } from "../system/blueprint.ts"
import { type Budget, budget } from "../system/budget.ts"
import type { Detector, DetectorKind } from "../system/detector.ts"
import type { Faults } from "../system/fault.ts"
import { machine } from "../system/machine.ts"
import type { Network } from "../system/network.ts"
import { ignore } from "../system/process.ts"
import { system } from "../system/system.ts"
import type { Ticks } from "../system/ticks.ts"
import { serviceClient, type ServiceRequests } from "./client.ts"
import { failoverManager } from "./failover/manager.ts"
import { FailoverMessage } from "./failover/message.ts"
import type { Safeguards } from "./failover/safeguards.ts"
import { failoverServer } from "./failover/server.ts"
import { type HeartbeatClock, type HeartbeatTiming, heartbeatTiming } from "./heartbeat.ts"
import type { SessionLimit } from "./sessions.ts"
import { firstView } from "./view-service.ts"

export { failoverManager } from "./failover/manager.ts"
export { FailoverMessage, LeadMessage } from "./failover/message.ts"
export type { Safeguards } from "./failover/safeguards.ts"
export { failoverServer } from "./failover/server.ts"

/** A service that fails over. */
export interface Failover<R extends Recording | undefined = undefined> extends SessionLimit {
  /** What is replicated. */
  readonly object: SequentialObject<any, any, any>
  readonly servers: ReadonlyArray<string>
  /** Those of the servers that have the state at first, the primary first; all unless given. */
  readonly members?: ReadonlyArray<string>
  readonly clients: ReadonlyArray<ServiceRequests>
  /** How often the operator may ask for another primary; never unless given. */
  readonly promotions?: Budget
  /** The safeguards that are left out are `false`. */
  readonly safeguards?: Partial<Safeguards>
  /** None unless given. */
  readonly faults?: Faults
  /** What a history notes, if there is one. */
  readonly recording?: R
}

/** The operator, who asks for another primary when its environment wants to (input `promote`). */
const operator = (servers: ReadonlyArray<string>, promotions: Budget) => {
  const limit = budget("promotions", promotions)
  const most = limit === "unbounded" ? Infinity : limit
  const { input, next, process, send } = machine({ volatile: { asked: Schema.Int }, messages: FailoverMessage })
  return process({
    initial: { asked: 0 },
    inputs: {
      promote: input(
        { server: servers },
        ({ asked }, { server }) =>
          asked >= most ? ignore : next({ asked: asked + 1 }, send("manager", { _tag: "Promote", server })),
      ),
    },
  })
}

const processesOf = (
  { clients, maxSessions, members, object, promotions = 0, safeguards = {}, servers }: Failover<any>,
  heartbeat?: HeartbeatTiming,
) => {
  const view = firstView(servers, members ?? servers)
  const clientNames = names("c", clients.length)
  return [
    named("manager", failoverManager({ servers, view, told: clientNames, safeguards })),
    ...servers.map((self) =>
      named(
        self,
        failoverServer({
          self,
          servers,
          manager: "manager",
          view,
          object,
          safeguards,
          maxSessions,
          ...heartbeat && { heartbeat },
        }),
      )
    ),
    ...clientNames.map((name, index) =>
      named(name, serviceClient({ ...clients[index]!, view, maxSessions, serverFor: ([primary]) => primary }))
    ),
    ...(promotions === 0 ? [] : [named("operator", operator(servers, promotions))]),
  ]
}

/**
 * A service that fails over: `servers`, a `manager`, clients `c1`, `c2`, …, and an `operator`, if there are promotions.
 *
 * @param definition - the {@link Failover}; the `network`; the `detector` by which servers find out who has failed.
 * @throws InvalidReplicaSet when a server is named twice, a member is no server, or there is none; InvalidBudget.
 *
 * @example
 * ```ts
 * import { fifo, register } from "touchstone"
 * import { failover } from "touchstone/replication"
 *
 * const { definition } = failover({
 *   object: register(0),
 *   servers: ["s1", "s2"],
 *   clients: [{ operations: [{ _tag: "Write", value: 1 }], requests: 1 }],
 *   promotions: 1,
 *   safeguards: { waitsForCopies: false },
 *   network: fifo(),
 *   detector: "perfect",
 *   faults: { crashStop: { total: 1, of: ["s1", "s2"] } },
 * })
 * definition.processes.map(({ name }) => name) // => ["manager", "s1", "s2", "c1", "operator"]
 * ```
 */
export const failover = <R extends Recording | undefined = undefined>(
  { detector, network, ...service }: Failover<R> & {
    readonly network: Network<"fifo">
    readonly detector: DetectorKind | Detector
  },
) =>
  system({
    name: "failover",
    processes: processesOf(service),
    network,
    detector,
    faults: service.faults ?? {},
    ...(service.recording !== undefined && { recording: service.recording }),
  })

/**
 * The same, where servers find out by heartbeats: whoever is not heard of for the `timeout` is suspected.
 *
 * @param definition - the {@link Failover}; the `period` of the heartbeats, and the `timeout`; `mayBeWrong`, which permits one that is too short; the `network`, whose delay must be
 *   known; the `clock`.
 * @throws TimeoutTooShort when a server may be suspected that is up; else as {@link failover}.
 *
 * @example
 * ```ts
 * import { fifo, register } from "touchstone"
 * import { failoverByHeartbeats, leastTimeout } from "touchstone/replication"
 *
 * const delay = { min: 0, max: 1 }
 * const { definition } = failoverByHeartbeats({
 *   object: register(0),
 *   servers: ["s1", "s2"],
 *   clients: [],
 *   period: 2,
 *   timeout: leastTimeout(2, {}, delay),
 *   network: fifo({ delay }),
 *   clock: {},
 * })
 * definition.processes.length // => 3
 * ```
 */
export const failoverByHeartbeats = <R extends Recording | undefined = undefined>(
  { clock, mayBeWrong = false, network, period, timeout, ...service }: Failover<R> & HeartbeatTiming & {
    readonly mayBeWrong?: boolean
    readonly network: Network<"fifo", Ticks>
    readonly clock: HeartbeatClock
  },
) =>
  system({
    name: "failover by heartbeats",
    processes: processesOf(service, heartbeatTiming({ period, timeout, mayBeWrong }, clock, network.delay)),
    network,
    clock,
    faults: service.faults ?? {},
    ...(service.recording !== undefined && { recording: service.recording }),
  })
