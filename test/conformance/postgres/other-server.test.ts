import { Deferred, Effect, Fiber, Layer, Schema, type Scope } from "effect"
import { Client, Pool, type PoolClient } from "pg"
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from "vitest"
import { twoPhaseCommitWithPayload } from "../../../src/commit/index.ts"
import { sampled, unordered } from "../../../src/index.ts"
import {
  inMemoryNetwork,
  inMemoryStore,
  participant,
  postgresParticipant,
  serve,
  transact,
  type Transport,
} from "../../../src/runtime/index.ts"
import { crashable } from "../../src/runtime/effect-programs.ts"
import { collectedLog } from "../../src/runtime/logged.ts"
import { postgresServer } from "../servers/postgres.ts"
import type { Server } from "../servers/server.ts"

const settings = { max_prepared_transactions: 10 }
const used = new AsyncDisposableStack()
let [first, second] = [] as Array<Server>

const column = async ({ port }: Server, text: string): Promise<Array<any>> => {
  const client = new Client({ host: "127.0.0.1", port, user: "postgres" })
  await client.connect()
  return (await client.query({ text, rowMode: "array" }).finally(() => client.end())).rows?.flat()
}
const contentsOf = async (server: Server) => ({
  entries: await column(server, "table entries"),
  prepared: (await column(server, "table pg_prepared_xacts")).length > 0,
})

beforeAll(async () => {
  ;[first, second] = [used.use(await postgresServer({ settings })), used.use(await postgresServer({ settings }))]
  for (const server of [first, second]) {
    await column(server, "create role app login; create table entries (n int); grant all on entries to app")
  }
})
afterEach(async () => {
  for (const gid of await column(first, "select gid from pg_prepared_xacts")) {
    await column(first, `rollback prepared '${gid}'`)
  }
  await column(first, "delete from entries")
})
afterAll(() => used.disposeAsync())

const system = twoPhaseCommitWithPayload({
  payloads: sampled(Schema.Int, [1]),
  participants: 2,
  maxDecisionRequests: "unbounded",
  acknowledgements: true,
  network: unordered({ loss: "unbounded" }),
})

/** Starts `p1`. Each statement's connection is new, and goes to the server that `reached` then returns. */
const database = (disk: Map<string, string>, reached: () => Server, more = {}) =>
  postgresParticipant(system, {
    name: "p1",
    milliseconds: 600_000,
    store: inMemoryStore(disk),
    pool: () => {
      const pool = new Pool({ host: "127.0.0.1", user: "app", database: "postgres", maxUses: 1 })
      Object.defineProperty(pool.options, "port", { enumerable: true, get: () => reached().port })
      return pool
    },
    prepare: async (client: PoolClient, n) =>
      (await client.query("insert into entries values ($1)", [n])).rowCount === 1,
    ...more,
  })

/** Starts a transaction, and waits until `p1` has voted. Returns `p1`, its crash, and the effect that decides. */
const prepared = Effect.fn(function*(disk: Map<string, string>, reached: () => Server, isYes = true) {
  const [vote, idle] = [yield* Deferred.make<boolean>(), { milliseconds: 600_000 }]
  const resource = { prepare: () => Deferred.await(vote), commit: () => Effect.void, rollback: () => Effect.void }
  yield* participant(system, { name: "p2", store: inMemoryStore(), ...idle, ...resource })
  const [node, crash] = yield* crashable(database(disk, reached))
  const coordinator = yield* serve(system, { name: "coordinator", store: inMemoryStore(), ...idle })
  const outcome = yield* Effect.forkChild(transact(coordinator, "t1", 1))
  yield* node.until((state) => state.vote === "yes", "t1")
  return { node, crash, decide: Effect.andThen(Deferred.succeed(vote, isYes), Fiber.join(outcome)) }
})

const isApplied = ({ decision, work }: any): boolean => decision !== "none" && work === null

/** Restarts `p1` with a timer that asks for the outcome, until it has applied that. */
const finish = (disk: Map<string, string>, server: Server, more = {}) =>
  Effect.scoped(
    Effect.flatMap(database(disk, () => server, { milliseconds: 50, ...more }), ({ until }) => until(isApplied, "t1")),
  )

const run = <A, E>(program: Effect.Effect<A, E, Scope.Scope | Transport>, log = collectedLog()): Promise<A> =>
  Effect.runPromise(Effect.provide(Effect.scoped(program), Layer.merge(inMemoryNetwork(), log.layer)))

describe("a participant with an unfinished transaction", () => {
  /** Runs a program with the log of a participant that has crashed before it learned of the commit. */
  const afterCrash = <E>(program: (disk: Map<string, string>) => Effect.Effect<unknown, E, Scope.Scope | Transport>) =>
    run(Effect.gen(function*() {
      const disk = new Map<string, string>()
      const { crash, decide } = yield* prepared(disk, () => first)
      expect(yield* Effect.andThen(crash, decide)).toBe("committed")
      yield* program(disk)
    }))

  it("does not start on another server, and may move there once it has committed on its own", async () => {
    await afterCrash(Effect.fn(function*(disk) {
      expect(yield* Effect.flip(database(disk, () => second))).toMatchObject({ _tag: "StoreMismatch", instance: "t1" })
      yield* finish(disk, first)
      yield* database(disk, () => second)
    }))
    expect(await contentsOf(first)).toEqual({ entries: [1], prepared: false })
  })

  it("commits on a promoted standby", async () => {
    await afterCrash(Effect.fn(function*(disk) {
      const standby = used.use(yield* Effect.promise(() => postgresServer({ settings, standbyOf: first })))
      yield* Effect.promise(() => column(standby, "select pg_promote()"))
      yield* finish(disk, standby)
      expect(yield* Effect.promise(() => contentsOf(standby))).toEqual({ entries: [1], prepared: false })
    }))
  })

  it("commits from a log of 0.18.0, which names no server, and records the server then", async () => {
    await afterCrash(Effect.fn(function*(disk) {
      expect(disk.delete("postgres-server")).toBe(true)
      yield* Effect.scoped(database(disk, () => first))
      expect(disk.has("postgres-server")).toBe(true)
      yield* finish(disk, first)
    }))
    expect(await contentsOf(first)).toEqual({ entries: [1], prepared: false })
  })

  it("gives up its work on a lost server with acceptDataLoss", async () => {
    await afterCrash((disk) => finish(disk, second, { acceptDataLoss: true }))
    expect(await contentsOf(first)).toEqual({ entries: [], prepared: true })
  })

  it.each([true, false])("waits while its address leads to another server (commit: %s)", async (isYes) => {
    const log = collectedLog()
    let reached = first
    const program = Effect.gen(function*() {
      const { decide, node } = yield* prepared(new Map(), () => reached, isYes)
      reached = second
      yield* decide
      yield* Effect.promise(() => vi.waitUntil(() => log.lines.length > 0, { timeout: 120_000 }))
      expect(isApplied(yield* node.state("t1"))).toBe(false)
      reached = first
      yield* node.until(isApplied, "t1")
    })
    await run(program, log)
    expect(await contentsOf(first)).toEqual({ entries: isYes ? [1] : [], prepared: false })
  })
})

describe("a participant behind a pooler", () => {
  /** As in transaction mode, a client keeps its connection, and each transaction goes where `route` sends its start. */
  const pooled = (route: (text: string) => Server, onWork: () => void) => ({
    pool: () => {
      const clients = new Map([first, second].map((server) => [
        server,
        new Client({ host: "127.0.0.1", port: server.port, user: "app", database: "postgres" }),
      ]))
      const connected = Promise.all(clients.values().map((client) => client.connect()))
      let current = clients.get(first)!
      const session = {
        query: (text: string, values?: Array<unknown>) => {
          if (current.getTransactionStatus() === "I") current = clients.get(route(text))!
          if (text.startsWith("insert")) onWork()
          return current.query(text, values)
        },
        release: (destroy: boolean) => void (destroy && current.query("rollback")),
      }
      const end = () => Promise.all(clients.values().map((client) => client.end()))
      return { connect: () => connected.then(() => session), on: () => {}, end }
    },
  })

  /** Starts all processes, and applies a first transaction, so that every connection has reached the right server. */
  const running = Effect.fn(function*(route: (text: string) => Server, isYes = true, onWork = () => {}) {
    const idle = { milliseconds: 600_000, commit: () => Effect.void, rollback: () => Effect.void }
    const node = yield* database(new Map(), () => first, pooled(route, onWork))
    const prepare = (id: string) =>
      Effect.as(
        Effect.orDie(node.until(({ decision, vote }) => vote === "yes" || decision !== "none", id)),
        id === "t1" || isYes,
      )
    yield* participant(system, { name: "p2", store: inMemoryStore(), ...idle, prepare })
    const coordinator = yield* serve(system, { name: "coordinator", store: inMemoryStore(), milliseconds: 600_000 })
    yield* transact(coordinator, "t1", 1, { until: "applied" })
    return Effect.tap(transact(coordinator, "t2", 2), node.until(isApplied, "t2"))
  })

  it("votes no on another server, and does no work there", async () => {
    let reached = first
    const onWork = vi.fn<() => void>()
    const route = (text: string) => text.startsWith("begin") ? reached : first
    const outcome = await run(Effect.flatMap(running(route, true, onWork), (next) => (reached = second, next)))
    expect([outcome, onWork.mock.calls.length]).toEqual(["aborted", 1])
  })

  it.each([
    ["commit", /^commit prepared/],
    ["rollback", /^rollback prepared/],
    ["commit", /^commit prepared|pg_prepared_xacts/],
    ["rollback", /pg_terminate_backend/],
  ])("repeats a %s if %s has reached another server", async (verb, misrouted) => {
    let mistakes = 0
    const route = (text: string) => misrouted.test(text) && mistakes-- > 0 ? second : first
    await run(Effect.flatMap(running(route, verb === "commit"), (next) => (mistakes = 2, next)))
    expect(mistakes).toBeLessThan(0)
    expect(await contentsOf(first)).toEqual({ entries: verb === "commit" ? [1, 2] : [1], prepared: false })
  })
})
