/**
 * The date at which a simulation with only a Redis starts.
 *
 * @module
 */
import { Queue, Worker } from "bullmq"
import { Redis } from "ioredis"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { LIMITS } from "../postgres/database.ts"
import { redisServer } from "../servers/redis.ts"

const used = new AsyncDisposableStack()
let url: string
let admin: Redis

beforeAll(async () => {
  url = `redis://127.0.0.1:${used.use(await redisServer()).port}`
  admin = used.adopt(new Redis(url, { connectionName: "touchstone" }), (client) => client.disconnect())
})
beforeEach(async () => void await admin.flushall())
afterAll(() => used.disposeAsync())

type World = Parameters<Scenario>[0]

const DAY = 86_400_000

const resetting = (world: World): Redis => (world.server(url, { reset: true }), new Redis(url))

it("reports the start if only the server reads the clock, and a token keeps that date", async () => {
  let seconds = NaN
  const scenario: Scenario = (world) => {
    const redis = resetting(world)
    world.process("api", async () => seconds = Number((await redis.time())[0]))
    return () => false
  }
  const { replay, report, startDate } = await simulate(scenario, LIMITS)
  expect(startDate).toBe(new Date(seconds * 1_000).toISOString())
  expect(report).toContain(`The clock started at ${startDate}.`)
  // A new search would now start in a later second.
  await sleep(1_100)
  expect(await simulate(scenario, { replay: replay! })).toMatchObject({ verdict: "violated", replay, startDate })
})

// A start at any fixed time of day would misplace one of these dates, although Redis is empty.
it("sweeps only the overdue one of two invoices that are dated outside the scenario", async () => {
  const overdue = Date.now() - 1_000
  const upcoming = Date.now() + 600_000
  const { report } = await simulate(async (world) => {
    const redis = resetting(world)
    await redis.zadd("invoices", overdue, "overdue", upcoming, "upcoming")
    let swept: Array<string> = []
    world.process("sweeper", async () => swept = await redis.zrangebyscore("invoices", 0, Date.now()))
    return () => expect(swept).toEqual(["overdue"])
  }, LIMITS)
  expect(report).toMatch(/^holds/)
})

it("says that a violation depends on the server's time of day", async () => {
  let first: number | undefined
  const { report } = await simulate((world) => {
    const redis = resetting(world)
    world.process("api", async () => {
      const timeOfDay = Number((await redis.time())[0]) * 1_000 % DAY
      expect(timeOfDay).not.toBe(first ??= timeOfDay)
    })
  }, LIMITS)
  expect(report).toMatch(/^violated[^]*depends on the time of day/)
})

it("passes a rate limiter twice in a row if the test waits for a whole minute, as the guide advises", async () => {
  const scenario: Scenario = (world) => {
    const redis = resetting(world)
    let hits = 0
    world.process("api", async () => {
      for (const pause of [60_000 - Date.now() % 60_000, 29_000, 30_500]) {
        await sleep(pause)
        hits = await redis.incr(`hits:${Math.floor(Date.now() / 60_000)}`)
      }
    })
    return () => hits === 3
  }
  for (let run = 0; run < 2; run++) expect((await simulate(scenario, LIMITS)).report).toMatch(/^holds/)
})

it.each<[string, (world: World) => Redis]>([
  ["world.server", (world) => (world.server(url), new Redis(url))],
  ["world.redis", (world) => (world.redis(admin), admin)],
])("runs a single process that reads the clock only once, under %s", async (_, connect) => {
  const { report } = await simulate((world) => {
    const redis = connect(world)
    world.process("api", async () => expect(await redis.set("lock", Date.now(), "EX", 60, "NX")).toBe("OK"))
  }, LIMITS)
  expect(report).toMatch(/^holds[^]*The clock started at /)
})

it.each(["a simulated client", "the test's client"])(
  "keeps a key until the absolute expiry that %s sets",
  async (by) => {
    const { report } = await simulate(async (world) => {
      const redis = resetting(world)
      await (by === "a simulated client" ? redis : admin).set("offer", 1, "PXAT", Date.now() + 600_000)
      const seen: Array<number> = []
      world.process(
        "api",
        async () => seen.push(await redis.exists("offer"), await sleep(700_000).then(() => redis.exists("offer"))),
      )
      return () => expect(seen).toEqual([1, 0])
    }, LIMITS)
    expect(report).toMatch(/^holds/)
  },
)

it.each([0, 2])("runs only the due one of two BullMQ jobs that were queued beforehand, in database %d", async (db) => {
  const connection = { host: "127.0.0.1", port: admin.options.port!, db }
  const queue = new Queue("mail", { connection })
  await queue.add("soon", {}, { delay: 2_000 })
  await queue.add("next week", {}, { delay: 7 * DAY })
  await queue.close()
  const { violation } = await simulate((world) => {
    const redis = resetting(world)
    world.runFor(5_000)
    const done: Array<string> = []
    new Worker("mail", async ({ name }) => done.push(name), { connection }).on("error", () => {})
    world.process("api", () => redis.ping())
    return () => expect.unreachable(`done: ${done.join()}.`)
  }, LIMITS)
  expect(violation?.message).toContain("done: soon.")
})
