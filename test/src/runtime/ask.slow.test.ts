import { Clock, Effect, Fiber, Option, Schema, Struct } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { majority, multiPaxos } from "../../../src/consensus/index.ts"
import { fifo, machine, named, sampled, type SequentialObject, system, unordered } from "../../../src/index.ts"
import * as protocols from "../../../src/replication/index.ts"
import { askOf, type RunnableSystem, serve, type ServedNode } from "../../../src/runtime/index.ts"
import { reaching } from "../../support/reaching.ts"
import { crashable, inMemory, onTcp, type StoreOf } from "./effect-programs.ts"

/** Each result names its operation. */
const object = {
  initial: 0,
  apply: (count: number, operation: string): readonly [number, { readonly _tag: string }] => {
    if (operation === "throw") throw new Error("no such item")
    return [count + 1, { _tag: operation === "large" ? "x".repeat(2 ** 20) : operation }]
  },
}
const servers = ["s1", "s2", "s3"]
const operations = sampled(Schema.String, ["a"])
const client = { operations, requests: "unbounded" } as const
const network = unordered({ loss: "unbounded" })
const serviceOf = (object: SequentialObject<any, any, any>) => ({ object, clients: [client], network: fifo() })

const servicesOf = (object: SequentialObject<any, any, any>) => {
  const service = serviceOf(object)
  const watched = { ...service, detector: "unreliable" } as const
  return {
    multiPaxos: multiPaxos({
      object,
      operations,
      quorums: majority(servers),
      rounds: servers.map(() => "unbounded"),
      requests: ["unbounded"],
      network,
    }),
    raft: protocols.raftCluster({ ...service, servers, seeking: {}, network }),
    raftWithExpiry: protocols.raftCluster({ ...service, servers, maxSessions: 1 }),
    failover: protocols.failover({ ...watched, servers }),
    primaryBackup: protocols.primaryBackup({ ...watched, servers }),
    chain: protocols.chainReplication({ ...watched, servers, reads: "asUpdates" }),
    viewstamped: protocols.viewstampedReplication({
      ...watched,
      replicas: servers,
      recovery: "viewOnDisk",
      network: unordered(),
    }),
  }
}
const services = servicesOf(object)

/** Starts a process. s1 wins the election, and nothing is suspected. */
const started = (runnable: RunnableSystem, name: string, storeOf: StoreOf) => {
  const { timers } = runnable.definition.processes.find((one) => one.name === name)!.process
  const short: Record<string, number> = {
    retry: 200,
    heartbeat: 200,
    lease: 300,
    ...name === "s1" && { election: 800 },
  }
  const milliseconds = Object.fromEntries(Object.keys(timers).map((timer) => [timer, short[timer] ?? 600_000]))
  return Effect.tap(serve(runnable, { name, milliseconds, trace: false, store: storeOf(name) }), ({ begin }) => begin())
}

describe.each(Object.entries<RunnableSystem>(services))("a client of %s", (_, runnable) => {
  const turns = (count: number) => Effect.replicateEffect(Effect.yieldNow, count)
  /** All times are turns of the scheduler, so that they fall between the steps of one request. */
  const caller = fc.record({ start: fc.nat(12), interruptedAfter: fc.option(fc.nat(12), { freq: 2 }) })
  const life = fc.record({
    isRaw: fc.boolean(),
    callers: fc.array(caller, { minLength: 1, maxLength: 4 }),
    crashAfter: fc.option(fc.nat(20), { freq: 2 }),
  })
  const retrying = (node: ServedNode) => (operation: string) =>
    Effect.retry(node.request("ask", { operation }), { while: ({ _tag }) => _tag === "InputIgnored" })

  it("gives each caller its own result, despite restarts, interruptions and other callers", async () => {
    const seen = { answered: 0, interrupted: 0, crashedWhileWaiting: 0 }
    const property = fc.property(
      fc.array(life, { minLength: 4, maxLength: 8 }),
      (lives) =>
        inMemory(Effect.fn(function*(storeOf) {
          for (const { name } of runnable.definition.processes) {
            if (name !== "c1") yield* started(runnable, name, storeOf)
          }
          yield* Effect.sleep(1_000)
          for (const [run, { callers, crashAfter, isRaw }] of lives.entries()) {
            const [node, crash] = yield* crashable(started(runnable, "c1", storeOf))
            const ask: (operation: string) => Effect.Effect<unknown, unknown> = isRaw
              ? retrying(node)
              : yield* askOf(node, object)
            const calls = Effect.forEach(callers, ({ interruptedAfter, start }, index) => {
              const checked = Effect.map(ask(`${run}.${index}`), (result) => {
                expect(result).toEqual({ _tag: `${run}.${index}` })
                seen.answered++
              })
              const interruption = interruptedAfter === null
                ? Effect.never
                : Effect.map(turns(interruptedAfter), () => seen.interrupted++)
              return Effect.andThen(turns(start), Effect.raceFirst(checked, interruption))
            }, { concurrency: "unbounded" })
            yield* Effect.raceFirst(calls, crashAfter === null ? Effect.never : turns(crashAfter))
            seen.crashedWhileWaiting += Number((yield* node.state()).waiting)
            yield* crash
          }
        })),
    )
    await fc.assert(property, reaching(20, { answered: 60, interrupted: 20, crashedWhileWaiting: 10 }, () => seen))
  })
})

describe.each(Struct.keys(services))("an object of %s", (name) => {
  it.each([0, 1_000])("may change a state with %i other values in place", (length) => {
    const inPlace = {
      initial: { names: [] as Array<string>, other: Array.from({ length }, () => 0) },
      apply: (state: { names: Array<string> }, operation: string) => {
        state.names.push(operation)
        if (operation === "throw") throw new Error("no such item")
        return [state, state.names] as const
      },
    }
    const runnable: RunnableSystem = servicesOf(inPlace)[name]
    return inMemory(Effect.fn(function*(storeOf) {
      const others = runnable.definition.processes.filter((process) => process.name !== "c1")
      yield* Effect.forEach(others, (process) => started(runnable, process.name, storeOf))
      const ask = yield* askOf(yield* started(runnable, "c1", storeOf), inPlace)
      const results = yield* Effect.forEach(["a", "throw", "b"], (operation) => Effect.option(ask(operation)))
      expect([results.map(Option.getOrNull), inPlace.initial.names]).toEqual([[["a"], null, ["a", "b"]], []])
    }))
  })
})

it("does not answer a request with the reply of an overdue timer", () =>
  inMemory(Effect.fn(function*(storeOf) {
    const { input, next, process, reply, setTimer } = machine({
      messages: Schema.TaggedStruct("Ping", {}),
      timers: ["late"],
      replies: Schema.String,
    })
    const rules = process({
      initial: {},
      start: (state) => next(state, setTimer("late", 1)),
      timers: { late: (state) => next(state, reply("earlier")) },
      inputs: { ask: input((state) => next(state, reply("own"))) },
    })
    const timed = system({ name: "timed", processes: [named("c1", rules)], network, clock: {} })
    // As after a pause, time has passed but no timer has fired.
    const paused = { ...yield* Clock.Clock, sleep: () => Effect.never }
    const node = yield* Effect.provideService(
      serve(timed, { name: "c1", milliseconds: 100, store: storeOf("c1") }),
      Clock.Clock,
      paused,
    )
    yield* Effect.andThen(node.begin(), Effect.sleep(200))
    expect(yield* node.request("ask")).toBe("own")
  })))

describe("askOf", () => {
  const askAt = (runnable: RunnableSystem, name: string, storeOf: StoreOf) =>
    Effect.flatMap(started(runnable, name, storeOf), (node) => askOf(node, object))

  it("reports a failed operation, a result that is too large, and the end of the client's requests", () => {
    const single = protocols.raftCluster({
      ...serviceOf(object),
      servers: ["s1"],
      seeking: {},
      clients: [{ operations, requests: 3 }],
    })
    return onTcp(
      single,
      Effect.fn(function*(storeOf) {
        yield* started(single, "s1", storeOf)
        const ask = yield* askAt(single, "c1", storeOf)
        expect(String(yield* Effect.flip(ask("throw")))).toMatch(/^OperationFailed: .*no such item/)
        expect(String(yield* Effect.flip(ask("large")))).toMatch(/^ResultLost: the operation was executed, but/)
        expect(yield* ask("SessionExpired")).toEqual({ _tag: "SessionExpired" })
        expect((yield* Effect.flip(ask("fourth"))).message).toContain(
          "c1 accepts no further operation; raise its requests",
        )
      }),
    )
  })

  it("reports a session that expires during an operation", () => {
    const raft = protocols.raftCluster({
      object,
      servers: ["s1"],
      clients: [client, client],
      maxSessions: 1,
      seeking: {},
      network,
    })
    let isDeaf = false
    return inMemory(
      Effect.fn(function*(storeOf) {
        yield* started(raft, "s1", storeOf)
        const [one, other] = [yield* askAt(raft, "c1", storeOf), yield* askAt(raft, "c2", storeOf)]
        yield* one("first")
        isDeaf = true
        const lost = yield* Effect.forkChild(Effect.flip(one("second")))
        yield* Effect.delay(other("evicts c1"), 100)
        isDeaf = false
        expect(String(yield* Fiber.join(lost))).toMatch(/^ResultLost: the session of c1 has expired/)
      }),
      (_, to) => Number(!isDeaf || to !== "c1"),
    )
  })
})

/** Only the compiler checks these. */
export const types = Effect.fn(function*(store: ReturnType<StoreOf>) {
  const c1 = { name: "c1", store } as const
  yield* askOf(yield* serve(services.multiPaxos, c1), object)
  yield* askOf(yield* serve(services.failover, c1), object)
  yield* askOf(yield* serve(services.primaryBackup, c1), object)
  yield* askOf(yield* serve(services.chain, c1), object)
  yield* askOf(yield* serve(services.viewstamped, c1), object)
  const ask = yield* askOf(yield* serve(services.raft, c1), object)
  void ((yield* ask("a"))._tag satisfies string)
  // @ts-expect-error The object has no such operation.
  yield* ask(1)
  // @ts-expect-error A server is no client.
  yield* askOf(yield* serve(services.raft, { name: "s1", store }), object)
})
