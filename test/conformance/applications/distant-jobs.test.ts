/**
 * A lost update behind a job that runs a day later, or only in its fourth attempt. The queues have their default
 * options, and no process waits for the job.
 *
 * @module
 */
import Bull from "bull"
import { Queue, Worker } from "bullmq"
import { Logger, makeWorkerUtils, run, runMigrations } from "graphile-worker"
import { Redis } from "ioredis"
import { Client } from "pg"
import { PgBoss } from "pg-boss"
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { LIMITS } from "../postgres/database.ts"
import { postgresServer } from "../servers/postgres.ts"
import { redisServer } from "../servers/redis.ts"

const DAY = 86_400_000
/** The first back-off, in milliseconds. That of graphile-worker is fixed. */
const BACKOFF = 60_000

type World = Parameters<Scenario>[0]

interface Library {
  readonly usesRedis?: boolean
  readonly reset?: string
  /** The bound of the search, if the library's own concurrent requests have too many orders for a test. */
  readonly maxDeviations?: (job: Job) => number | undefined
  /** Starts a worker, and returns the function that adds a job. */
  readonly start: (world: World, handle: () => unknown) => Promise<(delay: number) => Promise<unknown>>
}

const urls = { postgres: "", redis: "" }
const logger = new Logger(() => () => {})
const retries = { attempts: 4, backoff: { type: "exponential", delay: BACKOFF } }

const boundBehindRetries = ({ failures }: Job): number | undefined => failures > 0 ? 1 : undefined

const LIBRARIES: { readonly [name: string]: Library } = {
  BullMQ: {
    usesRedis: true,
    start: async (world, handle) => {
      const connection = { url: urls.redis }
      const [queue, worker] = [new Queue("q", { connection }), new Worker("q", async () => handle(), { connection })]
      world.teardown(() => worker.close())
      return (delay) => queue.add("deposit", {}, { delay, ...retries })
    },
  },
  Bull: {
    maxDeviations: boundBehindRetries,
    usesRedis: true,
    start: async (_, handle) => {
      const queue = new Bull("q", urls.redis)
      void queue.process(async () => handle())
      return (delay) => queue.add({}, { delay, ...retries })
    },
  },
  "pg-boss": {
    reset: `delete from pgboss.job; delete from pgboss.queue; delete from pgboss.instance;
      update pgboss.version set cron_on = null, bam_on = null, flow_on = null`,
    start: async (world, handle) => {
      const boss = await new PgBoss(urls.postgres).start()
      world.teardown(() => boss.stop())
      await boss.createQueue("q")
      await boss.work("q", async () => void await handle())
      const options = { retryLimit: 3, retryDelay: BACKOFF / 1_000, retryBackoff: true }
      return (delay) => boss.send("q", {}, { startAfter: delay / 1_000, ...options })
    },
  },
  "graphile-worker": {
    maxDeviations: boundBehindRetries,
    reset: "truncate graphile_worker._private_jobs, graphile_worker._private_tasks restart identity",
    start: async (world, handle) => {
      const taskList = { deposit: async () => void await handle() }
      const runner = await run({ connectionString: urls.postgres, logger, taskList })
      world.teardown(() => runner.stop())
      return (delay) => runner.addJob("deposit", {}, { runAt: new Date(Date.now() + delay) })
    },
  },
}

const used = new AsyncDisposableStack()
let postgres: Client
let redis: Redis

beforeAll(async () => {
  urls.postgres = `postgres://postgres@127.0.0.1:${used.use(await postgresServer()).port}/postgres`
  urls.redis = `redis://127.0.0.1:${used.use(await redisServer()).port}`
  vi.stubEnv("DATABASE_URL", urls.postgres).stubEnv("REDIS_URL", urls.redis)
  redis = used.adopt(new Redis(urls.redis), (client) => client.disconnect())
  postgres = used.adopt(new Client(urls.postgres), (client) => client.end())
  await postgres.connect()
  await postgres.query("create table wallet (id int primary key, balance int)")
  await (await new PgBoss(urls.postgres).start()).stop()
  await runMigrations({ connectionString: urls.postgres, logger })
})

afterAll(async () => {
  await used.disposeAsync()
  vi.unstubAllEnvs()
})

interface Job {
  readonly delay: number
  readonly failures: number
}

/** The job makes two deposits concurrently, on a connection each. */
const deposits = (library: Library, { delay, failures }: Job, isFixed: boolean): Scenario => async (world) => {
  const { reset = "", start, usesRedis } = library
  if (usesRedis) await redis.flushdb()
  else await postgres.query(`delete from wallet; insert into wallet values (1, 0); ${reset}`)
  world.server(usesRedis ? urls.redis : urls.postgres)
  const wallet = new URL(`stacks/${usesRedis ? "ioredis" : "pg"}.ts`, import.meta.url)
  const wallets = [await world.load(wallet), await world.load(wallet)]
  const times: Array<number> = []
  const add = await start(world, () => {
    if (times.push(world.now) <= failures) throw new Error("the bank is closed")
    return Promise.all(wallets.map(({ deposit }) => deposit(isFixed)))
  })
  world.process("shop", () => add(delay))
  return async () => {
    expect(times).toHaveLength(failures + 1)
    // No library polls less often than every 5 s.
    expect(times[0] - delay).toSatisfy((lag: number) => lag >= 0 && lag <= 5_000)
    const balance = usesRedis ? await redis.get("balance") : (await postgres.query("table wallet")).rows[0].balance
    expect(Number(balance)).toBe(20)
  }
}

it("does not mistake the jitter of a worker for a cache, while its tables are still on the real clock", async () => {
  const { reset, start } = LIBRARIES["pg-boss"]
  const result = await simulate(async (world) => {
    await postgres.query(reset!)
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
    await redis.flushdb()
    world.server(urls.redis)
    if (name === "Bull") await new Bull("q", urls.redis).add({})
    else await new Queue("q", { connection: { url: urls.redis } }).add("deposit", {})
    const work = async (): Promise<void> => {
      const wallet = new Redis(urls.redis)
      await LIBRARIES[name].start({ ...world, teardown: () => {} }, () => wallet[command]("balance", 10))
    }
    world.process("worker", work, { restart: true })
    return async () => expect(await redis.get("balance")).toBe("10")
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
    await postgres.query(LIBRARIES["graphile-worker"].reset!)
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
      await shop.addJob("deposit")
      world.process("worker", () => run(options), { restart: true })
    } else {
      await run(options)
      world.process("shop", () => shop.addJob("deposit"), { reliable: true })
    }
    return () => void expect(runs).toBeGreaterThan(0)
  }, { ...LIMITS, faults, maxDeviations: 1 })
  expect(report).toMatch(expected)
})
