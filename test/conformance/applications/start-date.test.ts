/**
 * The date at which a simulation with only a Redis starts.
 *
 * @module
 */
import { Queue, Worker } from "bullmq"
import { Redis } from "ioredis"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest"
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

describe("the clock starts at midnight", () => {
  it.each<[string, (world: World) => Promise<Redis> | Redis]>([
    ["resets an empty database", resetting],
    ["also seeds it through the test's client", async (world) => {
      const redis = resetting(world)
      await admin.set("balance", 1)
      return redis
    }],
    ["flushes through the test's client", async (world) => {
      world.server(url)
      await admin.flushdb()
      return new Redis(url)
    }],
    ["flushes and seeds under world.redis", async (world) => {
      world.redis(admin)
      await admin.flushdb()
      await admin.set("balance", 1, "EX", 60)
      return admin
    }],
    ["uses an empty database beside a full one", async (world) => {
      world.server(`${url}/1`, { reset: true })
      await admin.set("other", 1)
      return new Redis(`${url}/1`)
    }],
  ])("in two runs in a row, if the setup %s", async (_, setUp) => {
    const scenario: Scenario = async (world) => {
      const redis = await setUp(world)
      let seconds = NaN
      world.process("api", async () => redis.set("last", seconds = Number((await redis.time())[0])))
      return () => seconds * 1_000 % DAY === 0
    }
    for (let run = 0; run < 2; run++) {
      const { report, startDate } = await simulate(scenario, LIMITS)
      expect(report).toMatch(/^holds[^]*The clock started at .*T00:00:00.000Z/)
      expect(Date.parse(startDate!)).toBeLessThanOrEqual(Date.now())
    }
  })

  it("so that two sweepers race in a nightly window", async () => {
    const { violation } = await simulate(async (world) => {
      await resetting(world).set("invoice", 1)
      let payments = 0
      for (const name of "ab") {
        world.process(name, async () => {
          const redis = new Redis(url)
          if (Date.now() % DAY > 60_000 || await redis.exists("invoice") === 0) return
          payments++
          await redis.del("invoice")
        })
      }
      return () => payments <= 1
    }, LIMITS)
    expect(violation?.kind).toBe("check")
  })

  it("and a token keeps that date once Redis has keys", async () => {
    const scenario: Scenario = (world) => {
      const redis = resetting(world)
      world.process("api", () => redis.set("last", Date.now()))
      return () => Date.now() % DAY !== 0
    }
    const { replay, report, startDate } = await simulate(scenario, LIMITS)
    expect(report).toContain(`The clock started at ${startDate}.`)
    await admin.set("other", 1)
    expect(await simulate(scenario, { replay: replay! })).toMatchObject({ verdict: "violated", replay, startDate })
  })
})

it.each<[string, (world: World) => Redis]>([
  ["world.server", (world) => (world.server(url), new Redis(url))],
  ["world.redis", (world) => (world.redis(admin), admin)],
])("runs a single process that reads the clock only once, under %s", async (_, connect) => {
  const { report } = await simulate((world) => {
    const redis = connect(world)
    world.process("api", async () => expect(await redis.set("lock", Date.now(), "EX", 60, "NX")).toBe("OK"))
  }, LIMITS)
  expect(report).toMatch(/^holds[^]*T00:00:00.000Z/)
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
