/**
 * The specification of a replicated service: a single server that never fails and executes one operation at a time.
 *
 * Clients cannot distinguish a {@link isLinearizable | linearizable} service from this one, so any property of a
 * program that uses this specification also holds with the real service (Filipović, O'Hearn, Rinetzky and Yang,
 * *Abstraction for Concurrent Objects*, Theoretical Computer Science 411, 2010). With {@link standsFor}, it replaces
 * the real service in a system that would otherwise be too large to check.
 *
 * @module
 */
import { Schema } from "effect"
import type { SequentialObject } from "../history/sequential-object.ts"
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import { specification } from "../system/composition/specification.ts"
import type { Network } from "../system/environment/network.ts"
import { machine } from "../system/process/shipped-machine.ts"
import { system } from "../system/system.ts"
import { serviceClient, ServiceMessage, type ServiceRequests } from "./client.ts"
import { applyOnce, latestResponse, noSessions, type SessionLimit, Sessions } from "./sessions.ts"
import { firstView, ViewMessage } from "./view-service.ts"

const server = machine({
  durable: {
    /** The object, with its client sessions. */
    sessions: Sessions,
  },
  messages: Schema.Union([ServiceMessage, ViewMessage]),
})

/**
 * A server that executes each request immediately and at most once.
 *
 * @example
 * ```ts
 * import { react, register } from "touchstone"
 * import { atomicServer } from "touchstone/replication"
 *
 * const server = atomicServer(register(7))
 * const read = { _tag: "Request", view: 1, sequence: 1, operation: { _tag: "Read" } } as const
 * const reaction = react("server", server, server.start.state, { _tag: "Message", message: read }, { now: 0, from: "c1" })
 * reaction._tag === "Next" && reaction.commands
 * // => [{ _tag: "Send", to: "c1", message: { _tag: "Response", sequence: 1, result: { _tag: "ReadOk", value: 7 } } }]
 * ```
 *
 * @category Sessions
 */
export const atomicServer = (object: SequentialObject<any, any, any>, options: SessionLimit = {}) => {
  const { maxSessions } = knownOptions("atomicServer", options, ["maxSessions"])
  const { next, process, send } = server
  return process({
    initial: { sessions: noSessions(object, maxSessions) },
    receive: {
      /** Apply the operation unless it is a duplicate, and send the client's latest response. */
      Request: (state, { operation, sequence }, { from }) => {
        const sessions = applyOnce(object, state.sessions, { client: from, sequence, operation })
        return next({ sessions }, send(from, latestResponse(sessions, from)))
      },
    },
  })
}

/**
 * The parts of a service that do not depend on its replication protocol: the object, the clients `c1`, `c2`, …, and the
 * network.
 *
 * @category Sessions
 */
export interface ServiceDefinition extends SessionLimit {
  /** The object that the service implements. */
  readonly object: SequentialObject<any, any, any>
  /** The workload of each client. */
  readonly clients: ReadonlyArray<ServiceRequests>
  /** The network between the processes. */
  readonly network: Network
}

/**
 * The specification of a service: one `server`, and the same clients `c1`, `c2`, … as in {@link primaryBackup}.
 *
 * @category Sessions
 */
export const atomicService = specification(({ clients, maxSessions, network, object }: ServiceDefinition) => {
  const view = firstView(["server"], ["server"])
  return system({
    name: "an atomic service",
    processes: [
      named("server", atomicServer(object, { maxSessions })),
      ...names("c", clients.length).map((name, index) =>
        named(name, serviceClient({ ...clients[index], view, maxSessions, serverFor: ([first]) => first }))
      ),
    ],
    network,
  }).definition
})
