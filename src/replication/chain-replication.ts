/**
 * # Chain replication
 *
 * Servers that stand in a row keep a service running, after van Renesse and Schneider, *Chain replication for supporting high throughput and availability*
 * (OSDI 2004), with reads anywhere, after Terrace and Freedman, *Object storage on CRAQ* (USENIX ATC 2009).
 *
 * The *head* takes each update and passes it on to its successor, and so on; the *tail* answers. What has reached the tail, all have. The tail
 * acknowledges it, and the news goes back up the chain; until then each server remembers what it has *sent*. A {@link viewService} (the *master* of
 * the paper) tells who is in the chain:
 *
 * | who fails | what happens |
 * |---|---|
 * | the head | its successor is the head; what nobody else had is lost, and nobody was answered |
 * | a server in the middle | the one before it says again to the one after it what it has sent |
 * | the tail | the one before it is the tail; what it has sent, all have, and it answers |
 *
 * A new server comes last. The tail before it gives it the state, and it answers nobody until it has that.
 *
 * A read may ask any server. If nothing that it has sent is on its way, it is *clean*: the tail has what it has, and it answers alone. Else it is *dirty*, and
 * asks the tail how many updates that has; it answers as of then.
 *
 * **It promises** that clients cannot tell the servers from one object that takes operations one at a time (linearizability), and that each update is executed
 * once, whichever servers fail: while one server that has the state does not.
 *
 * **In the end** everybody is answered if the detector is right in the end, and somebody who has the state stays up.
 *
 * | what is missing | what happens | shown by |
 * |---|---|---|
 * | a server that is suspected has failed | a tail that is only slow is not in the chain any more, and still reads what is old | `only-slow` |
 * | then, reads that go down the chain as updates do: `reads: "asUpdates"` | | `only-slow-ordered-reads` holds |
 * | servers refuse earlier views | an update comes so late that it is only in the tail | `sabotage-not-fenced` |
 * | what was sent is said again | nothing arrives after it, and nobody is answered | `sabotage-nothing-sent-again` |
 * | only the tail answers for an update | it is read, and then not any more | `sabotage-head-answers`, `sabotage-dirty-read` |
 * | a server takes updates in their order | it has one that others have not | `sabotage-gap-taken` |
 * | a new tail has the history | an acknowledged update is gone | `sabotage-serves-without-history`, `sabotage-history-without-sent` |
 * | a client asks again in a new view | who was asked is gone, and nobody answers | `sabotage-asks-once` |
 *
 * **It assumes** that who is suspected has failed, unless reads go down the chain; that the view service does not fail (in practice, consensus keeps its
 * views); that messages between processes that stay up arrive; that a server has the number of its view on its disk; and that a client has one request at a
 * time.
 *
 * **It costs**, with *n* > 1 servers, if nothing fails:
 *
 * | | messages | delays | forced writes |
 * |---|---|---|---|
 * | an update | 2 *n*, of which *n* − 1 nobody waits for | *n* + 1 | 0 |
 * | a read at a clean server | 2 | 2 | 0 |
 * | a read at a dirty one | 4 | 4 | 0 |
 *
 * So it has no server that sends to all others, and a long way: {@link primaryBackup} takes 4 delays, however many servers there are.
 *
 * **Not in the papers**: views have numbers, without which a wrong suspicion would mix two chains; a client that asks again in a new view has its update go
 * down the chain again, where it changes nothing; and a new server is the tail at once, so that reads there wait for the state, where in the paper the tail before it
 * goes on for so long.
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
import { chainServer } from "./chain-replication/server.ts"
import { serviceClient, type ServiceRequests } from "./client.ts"
import type { SessionLimit } from "./sessions.ts"
import { firstView, viewService } from "./view-service.ts"

export { ChainMessage, ChainReplicationMessage } from "./chain-replication/message.ts"
export { chainServer } from "./chain-replication/server.ts"

/** What a client of a chain does. */
export interface ChainClient extends ServiceRequests {
  /** The place in the chain of the server that it asks for what it only wants to know, from 0; the tail unless given, and where the chain is shorter. */
  readonly readsAt?: number
}

/**
 * A service that a chain of servers keeps running: `servers`, a view service `views`, and clients `c1`, `c2`, ….
 *
 * @param definition - the `object` that is replicated; the `servers`; those of them that are the chain at first, from head to tail: `members`, all unless
 *   given; the `clients`, each with what it does; whether clients read `anywhere`, as they do unless given, or `reads` go down the chain `asUpdates`; the
 *   `network`; the `detector` by which the view service finds out who has failed; the `faults`, which are none unless given; what a history notes (`recording`),
 *   if there is one.
 * @throws InvalidReplicaSet when a server is named twice, a member is no server, or there is none.
 *
 * @example
 * ```ts
 * import { fifo, register } from "touchstone"
 * import { chainReplication } from "touchstone/replication"
 *
 * const { definition } = chainReplication({
 *   object: register(0),
 *   servers: ["s1", "s2", "s3"],
 *   clients: [
 *     { operations: [{ _tag: "Write", value: 1 }], requests: 1 },
 *     { operations: [{ _tag: "Read" }], requests: 1, readsAt: 1 },
 *   ],
 *   network: fifo(),
 *   detector: "perfect",
 *   faults: { crashStop: { total: 1, of: ["s1", "s2", "s3"] } },
 * })
 * definition.processes.map(({ name }) => name) // => ["views", "s1", "s2", "s3", "c1", "c2"]
 * ```
 */
export const chainReplication = <R extends Recording | undefined = undefined>(
  { clients, detector, faults = {}, maxSessions, members, network, object, reads = "anywhere", recording, servers }:
    & SessionLimit
    & {
      readonly object: SequentialObject<any, any, any>
      readonly servers: ReadonlyArray<string>
      readonly members?: ReadonlyArray<string>
      readonly clients: ReadonlyArray<ChainClient>
      readonly reads?: "anywhere" | "asUpdates"
      readonly network: Network
      readonly detector: DetectorKind | Detector
      readonly faults?: Faults
      readonly recording?: R
    },
) => {
  const view = firstView(servers, members ?? servers)
  const clientNames = names("c", clients.length)
  const isQuery = reads === "anywhere" ? object.isQuery : undefined
  const { isQuery: _, ...updated } = object
  const replicated = isQuery === undefined ? updated : object
  return system({
    name: "chain replication",
    processes: [
      named("views", viewService({ servers, view, hears: "all", told: clientNames })),
      ...servers.map((self) =>
        named(self, chainServer({ self, views: "views", view, object: replicated, maxSessions }))
      ),
      ...clientNames.map((name, index) => {
        const { readsAt = Infinity, ...requests } = clients[index]!
        const serverFor = (members: ReadonlyArray<string>, operation: unknown) =>
          isQuery?.(operation) === true ? members[Math.min(readsAt, members.length - 1)] : members[0]
        const needsSession = (operation: unknown) => isQuery?.(operation) !== true
        return named(name, serviceClient({ ...requests, view, serverFor, maxSessions, needsSession }))
      }),
    ],
    network,
    detector,
    faults,
    ...(recording !== undefined && { recording }),
  })
}
