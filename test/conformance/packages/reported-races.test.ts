/**
 * Races that were reported in public, each in the version that has it and in one that has the fix. `docs/case-studies.md`
 * links the reports. A scenario is the same for both versions, and names no schedule.
 *
 * @module
 */
import type { Redis } from "ioredis"
import assert from "node:assert"
import { once } from "node:events"
import { readFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { promisify } from "node:util"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { type Scenario, simulate, type SimulationOptions } from "../../../model-check/simulation/index.ts"
import { redisServer } from "../servers/redis.ts"
import { connectTo } from "./redis-connections.ts"

/** The versions differ in their types, and some have none. */
const load = (name: string): Promise<any> => import(name)

const used = new AsyncDisposableStack()
let real: Redis
/** Clients of `redis` 3, which has callbacks. */
let clients: Array<any>
beforeAll(async () => {
  const server = used.use(await redisServer())
  const connected = await connectTo([server])
  used.defer(connected.end)
  real = connected.clients[0]!
  const { createClient } = await load("redis3")
  clients = [0, 1].map(() => used.adopt(createClient(server.port, "127.0.0.1"), (client) => client.end(true)))
  await Promise.all(clients.map((client) => once(client, "ready")))
})
afterAll(() => used.disposeAsync())

interface Report {
  readonly name: string
  readonly violation: string
  readonly options?: SimulationOptions
  readonly scenario: (module: any) => Scenario
}

const reports: ReadonlyArray<Report> = [
  {
    name: "ratelimiter",
    violation: "a request is not counted",
    options: { isolated: true },
    scenario: ({ default: Limiter }) => async (world) => {
      const reset = Date.now() / 1_000 + 3_600
      for (const [key, value] of Object.entries({ count: 9, limit: 10, reset })) {
        await real.set(`limit:user:${key}`, value, "EX", 3_600)
      }
      await Promise.all(clients.map((client) => promisify(client.unwatch).call(client)))
      clients.forEach((client, index) => {
        // The time to live that the server reports is real.
        const db = world.remote("redis", client, { callbacks: true, volatile: true })
        const limiter = new Limiter({ id: "user", db, max: 10 })
        world.process(`server ${index}`, () => promisify(limiter.get).call(limiter))
      })
      return async () => assert.equal(await real.get("limit:user:count"), "7", "a request is not counted")
    },
  },
  {
    name: "p-memoize",
    violation: "the cache is bypassed",
    scenario: ({ default: memoize }) => (world) => {
      let calls = 0
      const memoized = memoize(async () => ++calls, { cache: world.remote("cache", new Map(), { ordered: false }) })
      world.process("a", () => memoized("key").then(() => memoized("key")))
      return () => assert.equal(calls, 1, "the cache is bypassed")
    },
  },
  {
    name: "redis-semaphore",
    violation: "the owner is not notified",
    options: { faults: { pause: 1, maxDelay: 1_000 } },
    scenario: ({ Mutex }) => async (world) => {
      await real.flushall()
      const redis = world.redis(real)
      let intrusions = 0
      world.process("owner", async () => {
        let isNotified = false
        const mutex = new Mutex(redis, "job", {
          lockTimeout: 1_000,
          acquireAttemptsLimit: 1,
          onLockLost: () => isNotified = true,
        })
        if (!await mutex.tryAcquire()) return
        const before = intrusions
        await sleep(1_500)
        const wasLost = intrusions > before
        // Leaves time for a refresh.
        await sleep(50)
        assert.ok(isNotified || !wasLost, "the owner is not notified")
        await mutex.release()
      })
      world.process("intruder", async () => {
        await sleep(1_200)
        if (await redis.set("mutex:job", "intruder", "PX", 1, "NX")) intrusions++
      })
    },
  },
  {
    name: "lru-cache",
    violation: "the list of entries is corrupt",
    scenario: ({ default: LRUCache }) => (world) => {
      const fetchValue = world.remote("origin", async (key: number) => key)
      const fetchMethod = (key: number) => fetchValue(key)
      const cache = new LRUCache({ maxSize: 10, sizeCalculation: (value: number) => value, fetchMethod })
      cache.set(4, 4)
      for (const key of [5, 6]) world.process(`fetch ${key}`, () => cache.fetch(key).catch(() => {}))
      return () => assert.equal([...cache].length, cache.size, "the list of entries is corrupt")
    },
  },
  {
    name: "cacheable",
    violation: "the value is computed twice",
    scenario: ({ Cacheable }) => (world) => {
      let calls = 0
      const compute = world.remote("origin", async () => ++calls)
      const cached = new Cacheable().wrap(() => compute(), { keyPrefix: "user" })
      for (const name of "ab") world.process(name, () => cached(1))
      return () => assert.equal(calls, 1, "the value is computed twice")
    },
  },
  {
    name: "cache-manager",
    violation: "gets the value of the other cache",
    scenario: ({ caching }) => async (world) => {
      const fetchValue = world.remote("origin", async (table: string) => table)
      const values: Array<string> = []
      for (const [index, table] of ["users", "orders"].entries()) {
        const cache = await caching("memory")
        world.process(table, async () => values[index] = await cache.wrap("1", () => fetchValue(table)))
      }
      return () => assert.deepEqual(values, ["users", "orders"], "gets the value of the other cache")
    },
  },
]

describe.each(reports)("the reported race of $name", ({ name, options, scenario, violation }) => {
  const row = readFileSync(new URL("../../../docs/case-studies.md", import.meta.url), "utf8").split("\n")
    .find((line) => line.startsWith(`| \`${name}\` |`))!
  const [untilFound, forHolds] = row.split("|").slice(-3, -1).map((cell) => Number(cell.replace(",", "")))
  const resultOf = async (version: string) =>
    simulate(scenario(await load(`${name}-${version}`)), { ...options, maxSeconds: 500, stallSeconds: 100 })

  it("is found in the affected version", async () => {
    expect(await resultOf("affected"))
      .toMatchObject({ verdict: "violated", report: expect.stringContaining(violation), executions: untilFound })
  })

  it("is gone in the fixed version", async () => {
    expect(await resultOf("fixed")).toMatchObject({ report: expect.stringMatching(/^holds/), executions: forHolds })
  })
})
