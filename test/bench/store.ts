/**
 * Compares the replicated store's speed with etcd's: `npm run bench -- store [SECONDS] [CLIENTS]`.
 *
 * Both run the same number of server processes on the same disk. The clients run in this process, and each writes
 * sequentially. Rounds alternate between the stores to even out background load.
 *
 * `npm run bench -- store growth [WRITES] [memory]` measures instead whether the cost of a write grows with the store:
 * see `store-growth.ts`.
 *
 * @module
 */
import { Agent, request } from "node:http"
import { text } from "node:stream/consumers"
import { Cluster } from "../../docs/demo/cluster.ts"
import { run, type RunningNode } from "../../src/runtime/index.ts"
import { etcdCluster } from "../conformance/servers/etcd.ts"
import { growth } from "./store-growth.ts"

if (process.argv[2] === "growth") {
  await growth(Number(process.argv[3] ?? 20_000), process.argv[4] === "memory")
  process.exit()
}

const [seconds = 5, clients = 8] = process.argv.slice(2).map(Number)
const ROUNDS = 3

/** Writes a value for a client. */
type Write = (client: number, key: string, value: string) => Promise<unknown>

const VALUE = "x".repeat(100)

/** Writes for `seconds`, and returns the latencies in milliseconds. */
const measured = async (write: Write): Promise<ReadonlyArray<number>> => {
  const latencies: Array<number> = []
  const end = performance.now() + seconds * 1_000
  await Promise.all(Array.from({ length: clients }, async (_, client) => {
    for (let turn = 0; performance.now() < end; turn++) {
      const startedAt = performance.now()
      await write(client, `key ${client}.${turn % 100}`, VALUE)
      latencies.push(performance.now() - startedAt)
    }
  }))
  return latencies
}

const touchstone = async (servers: number): Promise<AsyncDisposable & { readonly write: Write }> => {
  const cluster = await Cluster.start({ system: "store", servers, clients }, 1, { isLinked: false, hasClients: false })
  const { system, clients: names, options } = cluster.deployment
  const nodes = await Promise.all(names.map(async (name) => {
    const { directory, peers } = cluster.settings(name)
    const node: RunningNode = await run(system, { name, directory, peers, trace: false, ...options(name, () => node) })
    await node.begin()
    return node
  }))
  return {
    write: (client, key, value) => nodes[client].request("ask", { operation: { _tag: "Put", key, value } }),
    [Symbol.asyncDispose]: async () => {
      await Promise.all(nodes.map((node) => node.close()))
      await cluster[Symbol.asyncDispose]()
    },
  }
}

const etcd = async (servers: number): Promise<AsyncDisposable & { readonly write: Write }> => {
  const cluster = await etcdCluster(servers)
  const agent = new Agent({ keepAlive: true })
  const base64 = (given: string) => Buffer.from(given).toString("base64")
  const write: Write = (client, key, value) =>
    new Promise((resolve, reject) => {
      const { port } = cluster.servers[client % servers]
      request({ agent, host: "127.0.0.1", port, path: "/v3/kv/put", method: "POST" }, (response) => {
        text(response).then((body) => response.statusCode === 200 ? resolve(body) : reject(new Error(body)), reject)
      }).on("error", reject).end(JSON.stringify({ key: base64(key), value: base64(value) }))
    })
  return {
    write,
    [Symbol.asyncDispose]: () => {
      agent.destroy()
      return cluster[Symbol.asyncDispose]()
    },
  }
}

const row = (name: string, servers: number, latencies: ReadonlyArray<number>): string => {
  const sorted = latencies.toSorted((one, other) => one - other)
  const at = (share: number) => (sorted[Math.floor(share * (sorted.length - 1))] ?? 0).toFixed(1)
  return `| ${name} | ${servers} | ${Math.round(latencies.length / seconds / ROUNDS)} | ${at(0.5)} | ${at(0.99)} |`
}

console.log(`${clients} clients, values of ${VALUE.length} bytes, ${ROUNDS} × ${seconds} s each\n`)
console.log("| store | servers | writes/s | p50, ms | p99, ms |\n|---|--:|--:|--:|--:|")
for (const servers of [3, 5]) {
  await using own = await touchstone(servers)
  await using other = await etcd(servers)
  const stores = [["touchstone", own.write], ["etcd", other.write]] as const
  // Warm up: wait for leader election and the JIT compiler.
  for (const [, write] of stores) await measured(write)
  const latencies = new Map<string, ReadonlyArray<number>>()
  for (let round = 0; round < ROUNDS; round++) {
    for (const [name, write] of stores) latencies.set(name, [...latencies.get(name) ?? [], ...await measured(write)])
  }
  for (const [name, all] of latencies) console.log(row(name, servers, all))
}
process.exit()
