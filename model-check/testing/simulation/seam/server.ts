/**
 * `world.server`: keeps every socket to the address of a PostgreSQL or Redis server in memory, so that any client runs
 * unmodified, with its own pool, reconnections and events.
 *
 * @module
 */
import type { Actor } from "../actor.ts"
import { addressOf, type Declared, declaredIn } from "../control/addresses.ts"
import type { Controller } from "../controller.ts"
import { invalid } from "../simulation-error.ts"
import { postgresPeers } from "./postgres-peer.ts"
import { redisPeers } from "./redis-peer.ts"
import { Line } from "./socket.ts"

/**
 * How the requests to a server appear in a simulation.
 *
 * @category Scenarios
 */
export interface ServerOptions {
  /** The name of the server in reports. The default is `"postgres"` or `"redis"`. */
  readonly name?: string
  /** Allows requests and replies to differ between executions. Control flow must not depend on the difference. */
  readonly volatile?: boolean
}

const PROTOCOLS = [
  { scheme: /^postgres(?:ql)?:$/, name: "postgres", port: "5432", peersOf: postgresPeers },
  { scheme: /^redis:$/, name: "redis", port: "6379", peersOf: redisPeers },
]

/** Makes the requests to an address calls of a remote, until the execution ends. */
export const declareServer = (
  network: Controller,
  remoteNamed: (name: string) => Actor,
  given: string | URL,
  { name, volatile = false }: ServerOptions,
): void => {
  const url = URL.parse(String(given))
  const protocol = PROTOCOLS.find(({ scheme }) => scheme.test(url?.protocol ?? ""))
  // The message leaves the URL out, since it may contain a password.
  if (!url?.hostname || !protocol) throw invalid("world.server needs a postgres:// or redis:// URL with a host")
  url.port ||= protocol.port
  const address = addressOf(url.hostname, url.port)
  const servers = declaredIn.get(network) ?? new Map<string, Declared>()
  if (servers.has(address)) return
  const remote = remoteNamed(name ?? protocol.name)
  remote.isReal = true
  const { crash, late, lost } = network.agenda.budgets
  const host = { network, remote, url, volatile, faults: { crash: crash > 0, late: late > 0, lost: lost > 0 } }
  const peerOf = protocol.peersOf(host)
  const lines: Array<Line> = []
  servers.set(address, { lines, accept: (socket, actor) => void lines.push(new Line(host, socket, actor, peerOf)) })
  declaredIn.set(network, servers)
  network.teardown(() => {
    for (const line of lines) line.freeze(network.scenario)
  })
}
