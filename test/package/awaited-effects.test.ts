import { Context, Effect, Exit, Fiber, Layer, Option, Schema, type Scope } from "effect"
import assert from "node:assert"
import { once } from "node:events"
import { inspect } from "node:util"
import { describe, expect, expectTypeOf, it } from "vitest"
import { holdsInSimulation } from "../../model-check/simulation/index.ts"
import { suite } from "../../model-check/suite-definition/suite.ts"
import { checkSuite, conforms, fuzz, holds, NotAsExpected, violates } from "../../model-check/testing/testing.ts"
import { check, graph, type Report, sampled, unordered, variables } from "../../model-check/touchstone.ts"
import { backends, leastConnections, roundRobin, routeOf } from "../../src/balance/index.ts"
import { twoPhaseCommitWithPayload } from "../../src/commit/index.ts"
import { majority, paxosWithValues } from "../../src/consensus/index.ts"
import { tokenLock } from "../../src/lock/index.ts"
import { raftCluster } from "../../src/replication/index.ts"
import * as Runtime from "../../src/runtime/index.ts"
import { REJECTING_AWAIT } from "./awaited-effects.ts"
import { entryPointSources } from "./entry-points.ts"

const { askOf, inMemoryNetwork, inMemoryStore, participant, propose, serve, transact, withLock } = Runtime

const { action, always, model } = variables({ n: [0, 1, 2] })
const upTo = (limit: number) =>
  model({
    name: "counter",
    initial: { n: 0 },
    actions: { up: action((s) => s.n < 2 && { n: s.n === 0 ? 1 : 2 }) },
    properties: { low: always((s) => s.n <= limit) },
  })
const [wrong, correct] = [upTo(1), upTo(2)]
const counterBy = (step: number) => ({
  actions: { up: (real: { n: number }) => void (real.n += step) },
  observe: ({ n }: { n: number }) => ({ n: n as 0 }),
})

describe("an awaited Effect", () => {
  const configurations = [{ name: "one", constants: {}, model: () => wrong, expected: { verdict: "holds" } }] as const
  it.each<[string, () => PromiseLike<unknown>]>([
    ["holds", () => holds(wrong)],
    ["violates", () => violates(correct, "low")],
    ["violates with an unknown property", () => violates(wrong, "high")],
    ["fuzz", () => fuzz(wrong)],
    [
      "checkSuite",
      () => checkSuite(suite({ name: "s", description: "d", source: "s", constants: {}, configurations })),
    ],
    ["conforms", () => conforms(correct, { system: () => ({ n: 0 }), ...counterBy(2) })],
    ["holdsInSimulation", () => holdsInSimulation((world) => (world.process("a", async () => {}), () => false))],
  ])("fails a wrong test of %s", async (_, test) => {
    await expect(async () => await test()).rejects.toBeInstanceOf(NotAsExpected)
  })

  it("rejects with an error that Node prints as lines", async () => {
    expect(await holds(wrong).then(undefined, inspect)).toMatch(
      /^NotAsExpected: counter: verdict violated.*\n +violated/,
    )
  })

  it("gives its result, with its type", async () => {
    const report = await holds(correct)
    expectTypeOf(report).toEqualTypeOf<Report<{ readonly n: 0 | 1 | 2 }>>()
    const [{ verdict }, { states }] = await Promise.all([check(wrong), graph(correct, 10)])
    expect([report.distinct, verdict, states.length]).toEqual([3, "violated", 3])
  })

  it("has the other methods of a promise", async () => {
    await assert.rejects(holds(wrong), /violated/)
    await assert.rejects(() => holds(wrong), /violated/)
    expect(await holds(wrong).catch((error) => error._tag)).toBe("NotAsExpected")
    let hasEnded = false
    expect([(await holds(correct).finally(() => hasEnded = true)).distinct, hasEnded]).toEqual([3, true])
  })

  it("can be awaited after any number of pipes", async () => {
    await assert.rejects(holds(wrong).pipe(Effect.timeout("1 hour")).pipe(Effect.asVoid), /violated/)
    const distinct = await holds(correct).pipe(Effect.timeout("1 hour"), Effect.map((report) => report.distinct))
    expectTypeOf(distinct).toEqualTypeOf<number>()
    expect(distinct).toBe(3)
    await assert.rejects(async () => await serve({} as never, {} as never).pipe(Effect.asVoid))
  })

  it("leaves the result of a pipe that runs it as it is", () => {
    expect(Exit.isFailure(holds(wrong).pipe(Effect.runSyncExit))).toBe(true)
    expect(holds(wrong).pipe(Effect.flip, Effect.runSync)).toBeInstanceOf(NotAsExpected)
  })

  it("runs at the first await only, and again whenever Effect runs it", async () => {
    const route = await routeOf(roundRobin, backends({ a: 1, b: 1, c: 1 }))
    const request = route(Effect.succeed)
    expect([await request, await request, Effect.runSync(request), Effect.runSync(request)]).toEqual([..."aabc"])
  })

  it("names a service that it lacks", async () => {
    class Database extends Context.Service<Database, { n: number }>()("Database") {}
    const test = conforms(correct, { system: () => Database.useSync(() => ({ n: 0 })), ...counterBy(1) })
    const route = await routeOf(roundRobin, backends({ a: 1 }))
    // @ts-expect-error: it needs a service
    await expect(async () => await route(() => Database)).rejects.toThrow("await cannot provide the service Database")
    // @ts-expect-error: it needs a service
    await expect(async () => await test).rejects.toThrow("await cannot provide the service Database")
  })

  it.each(Object.entries(REJECTING_AWAIT))("of %s says how to run it", async (path, advice) => {
    const [entryPoint, name] = path.split(" ")
    const exported = await import(`../../${entryPointSources.get(entryPoint)}`)
    await expect(async () => await exported[name]({}, {})).rejects.toThrow(advice)
  })
})

describe("an awaited call of a node", () => {
  const running = <E>(test: Effect.Effect<void, E, Runtime.Transport | Scope.Scope>): Promise<void> =>
    test.pipe(Effect.scoped, Effect.provide(inMemoryNetwork()), Effect.runPromise)
  const network = unordered()
  const node = () => ({ milliseconds: 60_000, store: inMemoryStore() })

  it("proposes", () =>
    Effect.gen(function*() {
      const paxos = paxosWithValues({ value: Schema.Int, proposers: 1, quorums: majority(["a1"]), network })
      yield* serve(paxos, { name: "a1", store: inMemoryStore() })
      const p1 = yield* serve(paxos, { name: "p1", ...node() })
      yield* Effect.promise(async () => {
        expect([await propose(p1, "port", 80), await propose(p1, "port", 443)]).toEqual([80, 80])
        expect((await p1.state("port"))?.decided).toBe(await p1.until(({ decided }) => decided, "port"))
      })
    }).pipe(running))

  it("commits a transaction, and ends it", () =>
    Effect.gen(function*() {
      const payloads = sampled(Schema.String, ["book"])
      const shop = twoPhaseCommitWithPayload({
        payloads,
        participants: 1,
        maxDecisionRequests: "unbounded",
        acknowledgements: true,
        network,
      })
      const succeed = () => Effect.succeed(true)
      const p1 = yield* participant(shop, {
        name: "p1",
        ...node(),
        prepare: succeed,
        commit: succeed,
        rollback: succeed,
      })
      const coordinator = yield* serve(shop, { name: "coordinator", ...node() })
      yield* Effect.promise(async () => {
        expect(await transact(coordinator, "t1", "pen", { until: "applied" })).toBe("committed")
        await p1.end("t1")
        await expect(async () => await p1.until(() => false, "t1")).rejects.toBeInstanceOf(Runtime.InstanceEnded)
      })
    }).pipe(running))

  it("runs a critical section, and rejects a lock without one", () =>
    Effect.gen(function*() {
      const lock = tokenLock({ clients: 1, lease: { term: 9, lease: 10 }, requests: "unbounded", network, clock: {} })
      yield* serve(lock, { name: "server", ...node() })
      const c1 = yield* serve(lock, { name: "c1", ...node() })
      yield* Effect.promise(async () => {
        expect(await withLock(c1, "report")(({ token }) => Effect.succeed(token))).toBe(1)
        expect(await Effect.succeed("done").pipe(withLock(c1, "report"))).toBe("done")
        await expect(async () => await withLock(c1, "report")).rejects.toThrow("alone acquires nothing")
      })
    }).pipe(running))

  it("holds a lock until an async section has settled, even after an interruption", () =>
    Effect.gen(function*() {
      const lock = tokenLock({ clients: 1, lease: { term: 9, lease: 10 }, requests: "unbounded", network, clock: {} })
      yield* serve(lock, { name: "server", ...node() })
      const c1 = yield* serve(lock, { name: "c1", ...node() })
      const [entered, left] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
      const caller = yield* Effect.forkChild(withLock(c1)(() => (entered.resolve(), left.promise)))
      yield* Effect.promise(async () => {
        await entered.promise
        caller.interruptUnsafe()
        for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate)
        expect((await c1.state())?.phase).toBe("holding")
        left.resolve()
        expect(await withLock(c1)(async ({ token }) => token)).toBe(2)
        await assert.rejects(withLock(c1)(() => Promise.reject(new RangeError("mine"))), RangeError)
        await assert.rejects(withLock(c1)(Promise.resolve() as never), /has already started/)
        await assert.rejects(withLock(c1)((() => {}) as never), /return an Effect or a promise/)
        expect(await withLock(c1)(async () => Effect.succeed("run"))).toBe("run")
      })
    }).pipe(running))

  it("signals an async section that is interrupted or has lost its lease, and no other", () =>
    Effect.gen(function*() {
      const lock = tokenLock({ clients: 1, lease: { term: 9, lease: 10 }, requests: "unbounded", network, clock: {} })
      yield* serve(lock, { name: "server", ...node() })
      const c1 = yield* serve(lock, { name: "c1", ...node() })
      expect((yield* withLock(c1)(async (_, signal) => signal)).aborted).toBe(false)
      for (const isInterrupted of [true, false]) {
        const entered = Promise.withResolvers<void>()
        let hasLeft = false
        const caller = yield* Effect.forkChild(
          withLock(c1)(async (_, signal) => {
            entered.resolve()
            await once(signal, "abort")
            await new Promise(setImmediate)
            hasLeft = true
            signal.throwIfAborted()
          }),
        )
        yield* Effect.promise(() => entered.promise)
        yield* isInterrupted ? Fiber.interrupt(caller) : c1.choose("release")
        const exit = yield* Fiber.await(caller)
        expect(Exit.findErrorOption(exit).pipe(Option.map(({ _tag }) => _tag)))
          .toEqual(isInterrupted ? Option.none() : Option.some("LeaseEnded"))
        expect(hasLeft).toBe(true)
      }
    }).pipe(running))

  it("keeps a backend busy until an async request has settled", async () => {
    const route = await routeOf(leastConnections, backends({ a: 1, b: 1 }))
    const [busy, ...others] = await route(async (first) => [
      first,
      await route(async (second) => second),
      await route(async (third) => third),
    ])
    expect(others).not.toContain(busy)
  })

  it("waits for the async functions of a participant", () =>
    Effect.gen(function*() {
      const payloads = sampled(Schema.String, ["book"])
      const options = { payloads, participants: 1, maxDecisionRequests: "unbounded", acknowledgements: true } as const
      const shop = twoPhaseCommitWithPayload({ ...options, network })
      const calls: Array<string> = []
      const record = (name: string) => async (id: string) => {
        await new Promise(setImmediate)
        calls.push(`${name} ${id}`)
        return id === "t1"
      }
      const resource = { prepare: record("prepare"), commit: record("commit"), rollback: record("rollback") }
      const p1 = yield* participant(shop, { name: "p1", ...node(), ...resource })
      const coordinator = yield* serve(shop, { name: "coordinator", ...node() })
      for (const id of ["t1", "t2"]) {
        yield* transact(coordinator, id, "pen")
        yield* p1.until(({ decision, work }) => decision !== "none" && work === null, id)
      }
      expect(calls).toEqual(["prepare t1", "commit t1", "prepare t2", "rollback t2"])
    }).pipe(running))

  it("executes an operation once", () =>
    Effect.gen(function*() {
      const object = { initial: 0, apply: (sum: number, added: number) => [sum + added, sum + added] as const }
      const clients = [{ operations: [1, 2], requests: "unbounded" }] as const
      const raft = raftCluster({ object, servers: ["s1"], clients, seeking: {}, network })
      const milliseconds = { election: 20, heartbeat: 5, lease: 10 }
      const s1 = yield* Runtime.start(raft, { name: "s1", milliseconds })
      const c1 = yield* serve(raft, { name: "c1", milliseconds: 20, store: inMemoryStore() })
      yield* Effect.promise(async () => {
        await s1.begin()
        const ask = await askOf(c1, object)
        const first = ask(1)
        expect([await first, await first, await ask(2)]).toEqual([1, 1, 3])
      })
    }).pipe(Effect.provide(Layer.merge(inMemoryStore(), Runtime.environment({}))), running))
})
