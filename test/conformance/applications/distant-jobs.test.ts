/**
 * A lost update behind a job that runs a day later, or only in its fourth attempt. The queues have their default
 * options, and no process waits for the job.
 *
 * @module
 */
import Bull from "bull"
import { Queue } from "bullmq"
import { makeWorkerUtils, run } from "graphile-worker"
import { Redis } from "ioredis"
import { describe, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { LIMITS } from "../postgres/database.ts"
import { admin, DAY, deposits, LIBRARIES, logger, urls, useQueues } from "./queues.ts"

useQueues()

it("does not mistake the jitter of a worker for a cache, while its tables are still on the real clock", async () => {
  const { reset, start } = LIBRARIES["pg-boss"]
  const result = await simulate(async (world) => {
    await admin.postgres.query(reset!)
    world.server(urls.postgres)
    await world.load(new URL("stacks/pg.ts", import.meta.url))
    await start(world, () => {})
    world.process("ann", () => new Promise((resolve) => setTimeout(resolve, 300_000)))
  }, { ...LIMITS, maxExecutions: 1 })
  expect(result).toMatchObject({ verdict: "incomplete", executions: 1 })
})

describe.each(Object.entries(LIBRARIES))("%s", (_, library) => {
  describe.each([
    ["a delay of a day", { delay: DAY, failures: 0 }],
    ["three retries", { delay: 0, failures: 3 }],
  ])("behind %s", (_, job) => {
    it("finds the lost update, and replays it", async () => {
      const { replay, report } = await simulate(deposits(library, job, false), { ...LIMITS, maxExecutions: 100 })
      expect(report).toMatch(/^violated[^]*the clock leaps[^]*expected 10 to be 20/)
      expect((await simulate(deposits(library, job, false), { ...LIMITS, replay: replay! })).report).toMatch(
        /^violated[^]*expected 10 to be 20/,
      )
    })

    it("accepts the fix", async () => {
      const maxDeviations = library.maxDeviations?.(job)
      const options = { ...LIMITS, isolated: true, ...maxDeviations && { maxDeviations } }
      const result = await simulate(deposits(library, job, true), options)
      expect(result).toMatchObject(maxDeviations ? { bound: maxDeviations, cut: 0 } : { verdict: "holds" })
      expect(result.report).toContain("The clock leaps")
    })
  })
})

describe.each(["BullMQ", "Bull"])("the job of a crashed worker of %s", (name) => {
  const crashing = (command: "incrby" | "set"): Scenario => async (world) => {
    await admin.redis.flushdb()
    world.server(urls.redis)
    if (name === "Bull") await new Bull("q", urls.redis).add({})
    else await new Queue("q", { connection: { url: urls.redis } }).add("deposit", {})
    const work = async (): Promise<void> => {
      const wallet = new Redis(urls.redis)
      await LIBRARIES[name].start({ ...world, teardown: () => {} }, () => wallet[command]("balance", 10))
    }
    world.process("worker", work, { restart: true })
    return async () => expect(await admin.redis.get("balance")).toBe("10")
  }
  const options = { ...LIMITS, faults: { crash: 1 }, maxDeviations: 1 }

  it("runs again once it has stalled, and may pay twice", async () => {
    const { report } = await simulate(crashing("incrby"), options)
    expect(report).toMatch(/^violated[^]*the clock leaps[^]*expected '20' to be '10'/)
  })

  it("is accepted if it is idempotent", async () => {
    expect(await simulate(crashing("set"), options)).toMatchObject({ bound: 1, cut: 0 })
  })
})

it.each([
  ["a crash", { crash: 1 }, 30_000, /^incomplete.*maxDeviations[^]*The clock leaps/],
  // The search gets past the lost job, to a loss that the worker does not catch.
  ["a lost reply", { lost: 1 }, 2_000, /^violated[^]*FAULT lost: .*delete from[^]*unhandled rejection/],
])("waits the four hours until graphile-worker frees a job after %s", async (_, faults, pollInterval, expected) => {
  const { report } = await simulate(async (world) => {
    await admin.postgres.query(LIBRARIES["graphile-worker"].reset!)
    world.server(urls.postgres)
    let runs = 0
    const options = {
      connectionString: urls.postgres,
      logger,
      pollInterval,
      taskList: { deposit: async () => void runs++ },
    }
    const shop = await makeWorkerUtils({ connectionString: urls.postgres, logger })
    if ("crash" in faults) {
      await shop.addJob("deposit", {})
      world.process("worker", () => run(options), { restart: true })
    } else {
      await run(options)
      world.process("shop", () => shop.addJob("deposit", {}), { reliable: true })
    }
    return () => void expect(runs).toBeGreaterThan(0)
  }, { ...LIMITS, faults, maxDeviations: 1 })
  expect(report).toMatch(expected)
})
