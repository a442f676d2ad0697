/**
 * A node of our own stores, on the runtime: a server and a client, behind HTTP. The last node of a failover system runs
 * its manager instead of a server, so that partitions and crashes affect that too.
 *
 * @module
 */
import { Schema } from "effect"
import { createServer } from "node:http"
import { resolve } from "node:path"
import { keyValueStore } from "../../../src/history/objects/key-value-store.ts"
import { fifo, names, sampled, unordered } from "../../../src/index.ts"
import { failoverByHeartbeats, raftCluster } from "../../../src/replication/index.ts"
import { run, type RunningNode } from "../../../src/runtime/index.ts"
import type { OwnNodeSettings } from "./stores.ts"

const { id, port, ports, protocol } = JSON.parse(process.argv[2]) as OwnNodeSettings
const isRaft = protocol === "raft"
const servers = names("s", isRaft ? ports.length : ports.length - 1)
const clients = names("c", ports.length)
const hosted = isRaft ? servers : [...servers, "manager"]

const service = {
  object: keyValueStore(),
  servers,
  clients: clients.map(() => ({
    operations: sampled(Schema.Json, [{ _tag: "Get", key: "x" }]),
    requests: "unbounded" as const,
  })),
  faults: { crashRecovery: "unbounded" as const },
}
const system = isRaft
  ? raftCluster({ ...service, seeking: {}, network: unordered({ loss: "unbounded", duplication: "unbounded" }) })
  : failoverByHeartbeats({
    ...service,
    period: 4,
    timeout: 24,
    clock: {},
    network: fifo({ delay: { min: 0, max: 12 } }),
  })
const peers = Object.fromEntries(ports.flatMap(({ caller, server }, index) => [
  [hosted[index], `127.0.0.1:${server}`],
  [clients[index], `127.0.0.1:${caller}`],
]))

const TICK = 125
const start = async (name: string, raftTimers: any): Promise<RunningNode> => {
  const milliseconds = isRaft ? raftTimers : TICK
  const node = await run(system as any, { name, peers, directory: resolve("data"), trace: false, milliseconds })
  void node.stopped.then(({ message }) => Promise.reject(new Error(message)))
  await node.begin()
  return node
}
const [server, client] = await Promise.all([
  start(hosted[id], { heartbeat: 100, election: [700, 1_400], lease: 500 }),
  start(clients[id], 300),
])

const isLeader = async (): Promise<boolean> => {
  const { role, sessions, view } = await server.state()
  return isRaft ? role._tag === "Leader" : Boolean(sessions) && view.members[0] === server.name
}

/** A server that has been excluded must copy the state again before it can take over. */
const isReady = async (): Promise<boolean> =>
  server.name !== "manager" || (await server.state()).view.complete.length === servers.length

let previous: Promise<unknown> = Promise.resolve()

/** A client has one request outstanding at a time. Requests that have queued up during an outage are shed. */
const request = (operation: object): Promise<any> => {
  const deadline = performance.now() + 1_000
  return previous = previous.catch(() => {}).then(() =>
    performance.now() > deadline ? Promise.reject(new Error("busy")) : client.request("ask", { operation })
  )
}

const respond = async (url: string): Promise<unknown> => {
  const [path, query] = url.split("?")
  if (path === "/leader") return isLeader()
  if (path === "/ready") return isReady()
  const { value = null } = await request({
    _tag: path === "/put" ? "Put" : "Get",
    ...Object.fromEntries(new URLSearchParams(query)),
  })
  return value
}

createServer(({ url = "" }, response) =>
  respond(url).then(
    (result) => response.end(JSON.stringify(result)),
    (error) => response.writeHead(503).end(String(error)),
  )
).listen(port, "127.0.0.1")
