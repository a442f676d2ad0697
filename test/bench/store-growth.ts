/**
 * The CPU time of a write to a new key, as the replicated store grows. Three servers and a client run in this process,
 * with TCP and SQLite, or with a network and stores in memory. The latter is faster, and the stricter test, since it has
 * less constant cost to hide growth. The last thousand writes should cost at most 1.5 times the first.
 *
 * @module
 */
import { Effect, Layer, type Scope } from "effect"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { store } from "../../docs/demo/store.ts"
import {
  environment,
  inMemoryNetwork,
  inMemoryStore,
  sqliteStore,
  start,
  tcpTransport,
} from "../../src/runtime/index.ts"
import { freePorts } from "../src/runtime/free-ports.ts"

const BLOCK = 1_000

/** Prints the CPU milliseconds per write for each thousand writes, and the ratio of the last to the first. */
export const growth = async (writes: number, isInMemory: boolean): Promise<void> => {
  const { clients, servers, system } = store({ clients: 1 })
  const names = [...servers, ...clients]
  const ports = await freePorts(names.length)
  const peers = Object.fromEntries(names.map((name, index) => [name, `127.0.0.1:${ports[index]}`]))
  const directory = mkdtempSync(join(tmpdir(), "touchstone-growth-"))
  const network = inMemoryNetwork()
  const launch = Effect.fnUntraced(function*(name: string) {
    const services = isInMemory
      ? Layer.merge(network, inMemoryStore())
      : Layer.merge(tcpTransport({ system: system.definition.name, peers }), sqliteStore(join(directory, name)))
    // Long timeouts keep a busy machine from causing elections.
    const timers = { heartbeat: 100, election: [2_000, 4_000], lease: 1_000 } as const
    const started = start(system, { name, milliseconds: clients.includes(name) ? 1_000 : timers })
    const node = yield* Effect.provideContext(started, yield* Layer.build(Layer.merge(services, environment({}))))
    yield* node.begin()
    return node
  })
  const measure: Effect.Effect<void, unknown, Scope.Scope> = Effect.gen(function*() {
    const client = (yield* Effect.forEach(names, launch)).at(-1)!
    const put = (key: string) => client.request("ask", { operation: { _tag: "Put", key, value: "x".repeat(100) } })
    // Otherwise the first block would pay for the election and the JIT compiler, which would flatter the ratio.
    for (let turn = 0; turn < 2 * BLOCK; turn++) yield* put("warm-up")
    const costs: Array<number> = []
    console.log("| keys | CPU ms per write |\n|--:|--:|")
    for (let keys = 0; keys < writes; keys += BLOCK) {
      const before = process.cpuUsage()
      for (let turn = 0; turn < BLOCK; turn++) yield* put(`key ${keys + turn}`)
      const { system, user } = process.cpuUsage(before)
      costs.push((user + system) / 1_000 / BLOCK)
      console.log(`| ${keys + BLOCK} | ${costs.at(-1)!.toFixed(2)} |`)
    }
    console.log(`\nlast / first: ${(costs.at(-1)! / costs[0]).toFixed(2)}`)
  })
  await Effect.runPromise(Effect.scoped(measure)).finally(() => rmSync(directory, { recursive: true, force: true }))
}
