import { Effect, Logger } from "effect"
import { deepStrictEqual } from "node:assert"
import { describe, expect, it } from "vitest"
import { keyValueStore } from "../../../src/history/objects/key-value-store.ts"
import { names, range, unordered } from "../../../src/index.ts"
import { raftCluster } from "../../../src/replication/index.ts"
import { environment, inMemoryNetwork, inMemoryStore, start, Transport } from "../../../src/runtime/index.ts"
import { VirtualCluster } from "../../support/virtual-cluster.ts"
import { pass, running, simulated } from "../runtime/simulated.ts"
import { SERVERS, type Service, SERVICES, SPECIAL, started, systemOf, timeoutOf } from "./replicated-services.ts"

const except = (service: Service) => SERVICES.filter((other) => other !== service)

/** Twelve writes of 100 kB, which together exceed a message. The keys are not in sorted order. */
const LARGE = [..."lkjihgfedcba"].map((key) => `${key}=${"€\"😀x".repeat(10_000)}`)

describe.each(SERVICES)("%s", (service) => {
  it("returns the exception of an operation, and serves later ones", () => {
    const { ask } = started(service)
    const failure = { _tag: "OperationFailed", error: "RangeError: no value" }
    expect([ask("x=1"), ask("x"), ask("?"), ask("x=2", "c2"), ask("x=3")]).toEqual([1, failure, failure, 2, 3])
  })

  it("fails an operation whose state or result is not JSON, and serves later ones", () => {
    const { ask } = started(service)
    expect([ask("store=missing"), ask("return=missing"), ask("x=1")]).toEqual([
      { _tag: "OperationFailed", error: expect.stringContaining("the new state is not JSON") },
      { _tag: "OperationFailed", error: expect.stringContaining("the result is not JSON") },
      1,
    ])
  })

  it("reports a result that exceeds messageBytes, and returns others unchanged", () =>
    simulated(
      Effect.gen(function*() {
        const system = systemOf(service, { clients: 1 })
        const { clock, processes } = system.definition
        const nodes = yield* Effect.forEach(processes, ({ name, process }) => {
          const timers = Object.keys(process.timers).map((timer) => [timer, timeoutOf(name, timer)])
          const options = { name, milliseconds: clock ? 1 : Object.fromEntries(timers), trace: false }
          return Effect.provide(start(system, options), inMemoryStore())
        })
        for (const node of nodes) yield* node.begin()
        const client = nodes.find(({ name }) => name === "c1")!
        const ask = (operation: string) => Effect.raceFirst(client.request("ask", { operation }), pass(30))
        expect((yield* ask("return=large"))._tag).toBe("ResultTooLarge")
        deepStrictEqual(yield* ask("return=bare"), SPECIAL["bare"])
      }).pipe(
        Effect.scoped,
        Effect.updateService(Transport, (transport) => ({ ...transport, messageBytes: 4_000 })),
        Effect.provide([inMemoryNetwork(), environment({}), Logger.layer([])]),
      ),
    ))

  it("applies the writes of a client whose disk was lost, or restored from a backup", () =>
    simulated(Effect.provide(
      Effect.gen(function*() {
        const system = systemOf(service, { clients: 1 })
        const { kept, run } = running(system)
        const { clock, processes } = system.definition
        const begin = (name: string, acceptDataLoss = false) => {
          const timers = Object.keys(processes.find((one) => one.name === name)!.process.timers)
          const milliseconds = clock ? 1 : Object.fromEntries(timers.map((timer) => [timer, timeoutOf(name, timer)]))
          return Effect.tap(run(name, {}, { milliseconds, acceptDataLoss, trace: false }), (node) => node.begin())
        }
        const write = Effect.fnUntraced(function*(acceptDataLoss: boolean) {
          // The runtime dates a log by the wall clock, on which no real restart is instantaneous.
          yield* Effect.promise(() => new Promise((resolve) => setTimeout(resolve, 5)))
          const client = yield* begin("c1", acceptDataLoss)
          yield* pass()
          const result = yield* Effect.raceFirst(client.request("ask", { operation: "x=1" }), pass(30))
          return yield* Effect.as(client.crash, result)
        })
        for (const { name } of processes) if (name !== "c1") yield* begin(name)
        expect(yield* write(false)).toBe(1)
        const backup = kept.get("c1")!
        for (const [index, disk] of [new Map(), new Map(), backup].entries()) {
          kept.set("c1", disk)
          expect([yield* write(true), yield* write(false)]).toEqual([2 * index + 2, 2 * index + 3])
        }
      }),
      Logger.layer([]),
    )))
})

it("Raft applies the writes of a client in a new folder, while the only server that knows its earlier one is down", () =>
  simulated(Effect.provide(
    Effect.gen(function*() {
      const system = systemOf("Raft", { clients: 1 })
      const { kept, run } = running(system)
      const { clock, processes } = system.definition
      const begin = (name: string) => {
        const timers = Object.keys(processes.find((one) => one.name === name)!.process.timers)
        const milliseconds = clock ? 1 : Object.fromEntries(timers.map((timer) => [timer, timeoutOf(name, timer)]))
        return Effect.tap(run(name, {}, { milliseconds, trace: false }), (node) => node.begin())
      }
      const write = Effect.gen(function*() {
        // The runtime dates a log by the wall clock.
        yield* Effect.promise(() => new Promise((resolve) => setTimeout(resolve, 5)))
        const client = yield* begin("c1")
        const result = yield* Effect.raceFirst(client.request("ask", { operation: "x=1" }), pass(100))
        return yield* Effect.as(client.crash, result)
      })
      // The client starts with s1, so no other server sees it if s1 leads.
      const first = yield* begin("s1")
      yield* pass(30)
      yield* Effect.forEach(["s2", "s3"], begin)
      yield* pass(30)
      expect(yield* first.state()).toMatchObject({ role: { _tag: "Leader" } })
      expect(yield* write).toBe(1)
      yield* first.crash
      kept.set("c1", new Map())
      expect([yield* write, yield* write]).toEqual([2, 3])
    }),
    Logger.layer([]),
  )))

it.each([...SERVICES, "Raft without seeking"] as const)(
  "a client of %s in a new folder finds a leader that has changed",
  (service) =>
    simulated(Effect.provide(
      Effect.gen(function*() {
        const system = service === "Raft without seeking"
          ? systemOf("Raft", { clients: 1, seeks: false })
          : systemOf(service, { clients: 1 })
        const { kept, run } = running(system)
        const { clock, processes } = system.definition
        const begin = (name: string, acceptDataLoss = false) => {
          const timers = Object.keys(processes.find((one) => one.name === name)!.process.timers)
          // The view service suspects only s1.
          const durations = timers.map((timer) => [timer, timer === "s1" ? 2_000 : timeoutOf(name, timer)])
          const milliseconds = clock ? 1 : Object.fromEntries(durations)
          return Effect.tap(run(name, {}, { milliseconds, acceptDataLoss, trace: false }), (node) => node.begin())
        }
        const nodes = yield* Effect.all(Object.fromEntries(processes.map(({ name }) => [name, begin(name)])))
        const write = (client = nodes["c1"]) => Effect.raceFirst(client.request("ask", { operation: "x=1" }), pass(40))
        expect(yield* write()).toBe(1)
        yield* nodes["s1"].crash
        expect(yield* write()).toBe(2)
        // An announcement that the client has not acknowledged yet would be sent again.
        yield* pass(5)
        yield* nodes["c1"].crash
        kept.set("c1", new Map())
        // The new log must have a later wall-clock time than the lost one.
        yield* Effect.promise(() => new Promise((resolve) => setTimeout(resolve, 5)))
        expect(yield* write(yield* begin("c1", true))).toBe(3)
      }),
      Logger.layer([]),
    )),
)

describe.each(["primary-backup", "failover", "chain"] as const)("%s", (service) => {
  it.each(SERVERS)(
    "readmits %s with an empty disk, after a view has excluded it",
    (replaced) =>
      simulated(Effect.provide(
        Effect.gen(function*() {
          const system = systemOf(service, { clients: 1 })
          const { kept, run } = running(system)
          const { clock, processes } = system.definition
          // The view service suspects only the replaced server, after two seconds.
          const suspicions = Object.fromEntries(SERVERS.map((name) => [name, name === replaced ? 2_000 : 1e9]))
          const begin = (name: string, acceptDataLoss = false) => {
            const milliseconds = !clock && name === "views" ? suspicions : 1
            return Effect.tap(run(name, {}, { milliseconds, acceptDataLoss, trace: false }), (node) => node.begin())
          }
          const nodes = yield* Effect.all(Object.fromEntries(processes.map(({ name }) => [name, begin(name)])))
          const write = Effect.raceFirst(nodes["c1"].request("ask", { operation: "x=1" }), pass(40))
          expect(yield* write).toBe(1)
          yield* nodes[replaced].crash
          expect(yield* write).toBe(2)
          kept.set(replaced, new Map())
          // The new log must have a later wall-clock time than the lost one.
          yield* Effect.promise(() => new Promise((resolve) => setTimeout(resolve, 5)))
          const server = yield* begin(replaced, true)
          yield* pass(15)
          expect(yield* write).toBe(3)
          expect(yield* server.state()).toMatchObject({ sessions: { object: { writes: 3 } } })
        }),
        Logger.layer([]),
      )),
  )
})

it("a large key-value store on Raft survives an operation that has no key", () => {
  const puts = range(1, 5).map((key) => ({ _tag: "Put", key: String(key), value: "v" }))
  const operations = [...puts, null, { _tag: "Get", key: "5" }]
  const cluster = new VirtualCluster(raftCluster({
    object: keyValueStore(),
    servers: ["s1"],
    clients: [{ operations, requests: "unbounded" }],
    limits: { snapshotEntries: 4 },
    network: unordered(),
  }))
  for (const operation of operations) {
    cluster.input("c1", "ask", { operation })
    cluster.run(20)
  }
  expect(cluster.replies.slice(5).map(({ value }) => value)).toMatchObject([
    { _tag: "OperationFailed" },
    { value: "v" },
  ])
})

it.each(except("Multi-Paxos"))("%s serves new clients while idle sessions expire", (service) => {
  const { cluster } = started(service, { clients: 60, maxSessions: 12 })
  names("c", 60).forEach((name, at) => cluster.after(at, () => cluster.input(name, "ask", { operation: "x=1" })))
  cluster.run(1_000)
  expect(cluster.replies.map(({ value }) => value)).toEqual(range(1, 60))
})

// The other services transfer operations, not states.
it.each(["Raft", "primary-backup", "failover", "chain"] as const)(
  "%s preserves -0 and null prototypes in a large state transfer",
  (service) => {
    const { ask, cluster, replica } = started(service)
    // Raft sends a snapshot only to a follower that has missed many entries.
    if (service === "Raft") cluster.crash("s3")
    const filler = service === "Raft" ? range(1, 1_500).map(() => "x=1") : []
    for (const write of ["store=bare", ...LARGE.slice(0, 6), ...filler]) ask(write)
    for (const name of SERVERS) {
      cluster.restart(name)
      cluster.run(3_000)
    }
    const stored = SERVERS.map((name) => Reflect.get(replica(name).values, "store"))
    expect(stored.map((value) => [value.zero, Object.getPrototypeOf(value)])).toEqual(SERVERS.map(() => [-0, null]))
  },
)

describe.each(except("Raft"))("%s", (service) => {
  it("survives a rolling restart with more state than a message can carry, and keeps the order of keys", () => {
    const { ask, cluster, replica } = started(service)
    for (const write of LARGE) ask(write)
    for (const [index, name] of SERVERS.entries()) {
      cluster.restart(name)
      cluster.run(3_000)
      expect(ask("x=1")).toBe(13 + index)
    }
    cluster.run(1_000)
    for (const name of SERVERS) {
      expect(Object.entries(replica(name).values).map((entry) => entry.join("="))).toEqual([...LARGE, "x=1"])
      expect(cluster.state(name)).not.toHaveProperty("chunks")
    }
  })

  it.each([["s1", "to"], ["s1", "from"], ["s2", "to"], ["s2", "from"]] as const)(
    "recovers once the messages of %s flow again, after those %s it were held",
    (name, end) => {
      let remaining = () => 0
      const { ask, cluster, replica } = started(service, {
        latency: (packet) => packet[end] === name ? Math.max(1, remaining()) : 1,
      })
      remaining = () => 6_000 - cluster.now
      cluster.run(1_000)
      expect(ask("x=1")).toBe(1)
      cluster.run(6_000)
      expect(SERVERS.map((server) => replica(server).writes)).toEqual([1, 1, 1])
    },
  )

  it("keeps a distant server up to date under load, without resending each write", () => {
    let copies = 0
    const { cluster, replica } = started(service, {
      clients: 8,
      latency: ({ from, message, to }) => {
        if (to === "s3" && SERVERS.includes(from)) copies += JSON.stringify(message).split("x=1").length - 1
        return from === "s3" || to === "s3" ? 60 : 1
      },
    })
    for (const name of names("c", 8)) cluster.every(40, () => cluster.input(name, "ask", { operation: "x=1" }))
    cluster.run(2_000)
    const { length } = cluster.replies
    expect(length).toBeGreaterThan(80)
    expect(replica("s3").writes).toBeGreaterThan(0.9 * length)
    expect(copies / length).toBeLessThan(2.5)
  })
})

describe.each(["Viewstamped", "failover"] as const)("%s", (service) => {
  it.each(SERVERS)("serves requests while %s can send but not receive", (name) => {
    const { ask } = started(service, { latency: ({ to }) => to === name ? Infinity : 1 })
    expect([ask("x=1"), ask("x=2")]).toEqual([1, 2])
  })

  it("keeps its view while it is idle, at the greatest delay", () => {
    const { cluster } = started(service, { latency: () => 60 })
    cluster.run(5_000)
    expect(cluster.state("c1").view.number).toBe(1)
  })
})

describe("Multi-Paxos", () => {
  it("elects a candidate that lacks more than one message can carry", () => {
    const { ask, cluster } = started("Multi-Paxos")
    cluster.crash("s1")
    for (const write of LARGE) ask(write)
    for (const name of SERVERS) cluster.restart(name)
    expect(ask("x=1")).toBe(13)
    expect(cluster.state("s1").role._tag).toBe("Leader")
  })

  it("sends a follower the entries that it missed in batches, and then no more", () => {
    let sent = 0
    const { ask, cluster, replica } = started("Multi-Paxos", { latency: ({ bytes }) => (sent += bytes, 1) })
    cluster.crash("s3")
    for (const write of LARGE) ask(write)
    cluster.restart("s3")
    sent = 0
    cluster.run(100)
    expect(sent).toBeLessThan(2 ** 18)
    cluster.run(2_000)
    expect(replica("s3").writes).toBe(12)
    expect(sent).toBeLessThan(1_300_000)
  })

  it.each(
    [["leader", "to"], ["leader", "from"], ["candidate", "to"], ["candidate", "from"]] as const,
  )("keeps one stable leader if a %s loses all messages %s it", (role, end) => {
    let isPartitioned = role === "candidate"
    const { ask, cluster, replica } = started("Multi-Paxos", {
      latency: (packet) => isPartitioned && packet[end] === "s1" ? Infinity : 1,
    })
    isPartitioned = true
    expect(ask("x=1")).toBe(1)
    const { promised } = cluster.state("s2")
    cluster.run(5_000)
    expect(cluster.state("s2").promised).toBe(promised)
    isPartitioned = false
    cluster.run(1_000)
    expect(replica("s1").writes).toBe(1)
  })
})
