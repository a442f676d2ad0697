import { Effect, Logger, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { keyingOf } from "../../../src/history/keyed.ts"
import { keyValueStore } from "../../../src/history/objects/key-value-store.ts"
import { sampled, unordered } from "../../../src/index.ts"
import { raftCluster } from "../../../src/replication/index.ts"
import {
  type Application,
  environment,
  inMemoryNetwork,
  inMemoryStore,
  type RunnableSystem,
  start,
  Transport,
} from "../../../src/runtime/index.ts"
import { collectedLog } from "../runtime/logged.ts"
import { pass, simulated } from "../runtime/simulated.ts"
import { SERVERS, type Service, SERVICES, started, systemOf, timeoutOf } from "./replicated-services.ts"

const nest = (depth: number): unknown => Array.from({ length: depth }).reduce((inner) => [inner], 0)
const failure = (text: string) => ({ _tag: "OperationFailed", error: expect.stringContaining(text) })

const object = {
  initial: [],
  isQuery: ({ op }: any) => op.startsWith("read"),
  apply: (state: any, { depth, items, op }: any): any => {
    if (op === "throw") throw Object.assign(Object.create(null), { code: "SOLD_OUT" })
    if (op === "reverse") return [Reflect.apply(Array.prototype.reverse, items, []), "ok"]
    if (op === "store" || op === "readAndStore") return [nest(depth), "ok"]
    return [structuredClone(state), depth === undefined ? state : nest(depth)]
  },
}
const options = { object, operations: sampled(Schema.Json, [{ op: "read" }]), clients: 1 }

const nodeOf = (system: RunnableSystem, name: string, application: Application = {}) => {
  const { clock, processes } = system.definition
  const timers = Object.keys(processes.find((one) => one.name === name)!.process.timers)
  const milliseconds = clock ? 1 : Object.fromEntries(timers.map((timer) => [timer, timeoutOf(name, timer)]))
  const node = start(system, { name, milliseconds, trace: false })
  return Effect.tap(Effect.provide(node, [inMemoryStore(), environment(application)]), ({ begin }) => begin())
}

const inMemory = (program: Effect.Effect<unknown, unknown, any>) =>
  simulated(Effect.provide(Effect.scoped(program), [inMemoryNetwork(), Logger.layer([])]) as Effect.Effect<unknown>)

const clusterOf = Effect.fnUntraced(function*(service: Service, application?: Application) {
  const system = systemOf(service, options)
  const nodes = yield* Effect.forEach(system.definition.processes, ({ name }) => nodeOf(system, name, application))
  const client = nodes.find(({ name }) => name === "c1")!
  const ask = (operation: unknown) => Effect.raceFirst(client.request("ask", { operation }), pass(30))
  return { ask, servers: nodes.filter(({ name }) => SERVERS.includes(name)) }
})

const objectOf = (state: any) => (state.sessions ?? state.applied)?.object

describe.each(SERVICES)("%s", (service) => {
  it("gives apply a copy of the operation", () => {
    const { ask, cluster, replica } = started(service, options)
    const operation = { op: "reverse", items: [1, 2, 3] }
    ask(operation)
    cluster.run(500)
    expect([operation.items, ...SERVERS.map(replica)]).toEqual([[1, 2, 3], ...SERVERS.map(() => [3, 2, 1])])
  })

  it("fails an operation that throws a value without a text, or whose result is too deep", () => {
    const { ask } = started(service, options)
    expect(ask({ op: "throw" })).toEqual(failure("SOLD_OUT"))
    expect(ask({ op: "get", depth: 999 })).toEqual(failure("the result is nested more than 998 levels deep"))
  })

  it("limits the depth of a state only if it transfers states", () => {
    const isReplayed = service === "Multi-Paxos" || service === "Viewstamped"
    expect(started(service, options).ask({ op: "store", depth: 2_001 }))
      .toEqual(isReplayed ? "ok" : failure("the new state is nested more than 2000 levels deep"))
  })

  it("serves the deepest operation and result, and rejects a deeper operation", () =>
    inMemory(Effect.gen(function*() {
      const { ask } = yield* clusterOf(service)
      expect(yield* ask({ op: "get", padding: nest(988) })).toEqual([])
      expect(JSON.stringify(yield* ask({ op: "get", depth: 998 }))).toBe(JSON.stringify(nest(998)))
      expect((yield* Effect.flip(ask({ op: "get", padding: nest(989) }))).message).toContain("more than 990 levels")
    })))

  it("warns if its batches exceed messageBytes", async () => {
    const { layer, lines } = collectedLog()
    for (const messageBytes of [2 ** 20, 65_536]) {
      await inMemory(
        nodeOf(systemOf(service), "s1").pipe(
          Effect.updateService(Transport, (transport) => ({ ...transport, messageBytes })),
          Effect.provide(layer),
        ),
      )
    }
    expect(lines).toEqual([expect.stringContaining("messageBytes is 65536, so a lagging server may never catch up")])
  })
})

it.each([["Raft", "isRead"], ["chain", "isQuery"]] as const)("%s survives a mistake in %s", (service, name) => {
  const { ask } = started(service, options)
  expect([ask({ op: "readAndStore", depth: 1 }), ask({}), ask({ op: "read" })]).toEqual([
    failure(`${name} accepts an operation that changes the state`),
    failure(`${name} threw TypeError`),
    [],
  ])
})

it("isolates replicas from an application that mutates states and operations", () =>
  inMemory(Effect.gen(function*() {
    const { ask, servers } = yield* clusterOf("Raft", { changed: (_, state) => objectOf(state)?.fill(0) })
    const operation = { op: "reverse", items: [1, 2, 3] }
    // No leader is elected yet, so the client sends the operation again after it has changed.
    yield* Effect.all([ask(operation), Effect.map(pass(), () => operation.items.pop())], { concurrency: 2 })
    yield* pass(5)
    for (const server of servers) objectOf(yield* server.state()).pop()
    for (const server of servers) expect(objectOf(yield* server.state())).toEqual([3, 2, 1])
  })))

it("Raft rejects a deep operation before a leader is known, and transfers a deep snapshot", () =>
  inMemory(Effect.gen(function*() {
    const system = raftCluster({
      object,
      servers: SERVERS,
      clients: [{ operations: options.operations, requests: "unbounded" }],
      limits: { snapshotEntries: 1, retention: 0 },
      network: unordered({ loss: "unbounded" }),
    })
    const client = yield* nodeOf(system, "c1")
    expect((yield* Effect.flip(client.choose("ask", { operation: nest(996) }))).message).toContain("990 levels")
    for (const name of ["s1", "s2"]) yield* nodeOf(system, name)
    yield* client.choose("ask", { operation: { op: "store", depth: 1_100 } })
    yield* pass(15)
    const late = yield* nodeOf(system, "s3")
    yield* pass(5)
    expect(JSON.stringify(objectOf(yield* late.state()))).toBe(JSON.stringify(nest(1_100)))
  })))

it("a key that has no text is left to apply", () => {
  expect(keyingOf(keyValueStore())!({ _tag: "Get", key: { toString: 1 } })).toBeUndefined()
})
