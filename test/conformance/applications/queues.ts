/**
 * The job queues of npm with their default options, and a job with a lost update.
 *
 * @module
 */
import Bull from "bull"
import { Queue, Worker } from "bullmq"
import { Redis } from "ioredis"
import { Client } from "pg"
import { PgBoss } from "pg-boss"
import { afterAll, beforeAll, expect, vi } from "vitest"
import type { Scenario } from "../../../model-check/simulation/index.ts"
import { postgresServer } from "../servers/postgres.ts"
import { redisServer } from "../servers/redis.ts"

export const DAY = 86_400_000
/** The first back-off, in milliseconds. */
const BACKOFF = 60_000

type World = Parameters<Scenario>[0]

interface Library {
  readonly usesRedis?: boolean
  readonly reset?: string
  /** Starts a worker, and returns the function that adds a job. */
  readonly start: (world: World, handle: () => unknown) => Promise<(delay: number) => Promise<unknown>>
}

export const urls = { postgres: "", redis: "" }
const retries = { attempts: 4, backoff: { type: "exponential", delay: BACKOFF } }

export const LIBRARIES: { readonly [name: string]: Library } = {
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
}

/** The test's own clients. */
export const admin = {} as { postgres: Client; redis: Redis }

/** Starts the servers before the tests of a file. */
export const useQueues = (): void => {
  const used = new AsyncDisposableStack()
  beforeAll(async () => {
    urls.postgres = `postgres://postgres@127.0.0.1:${used.use(await postgresServer()).port}/postgres`
    urls.redis = `redis://127.0.0.1:${used.use(await redisServer()).port}`
    vi.stubEnv("DATABASE_URL", urls.postgres).stubEnv("REDIS_URL", urls.redis)
    admin.redis = used.adopt(new Redis(urls.redis), (client) => client.disconnect())
    const postgres = admin.postgres = used.adopt(new Client(urls.postgres), (client) => client.end())
    await postgres.connect()
    await postgres.query("create table wallet (id int primary key, balance int)")
    await (await new PgBoss(urls.postgres).start()).stop()
  })

  afterAll(async () => {
    await used.disposeAsync()
    vi.unstubAllEnvs()
  })
}

interface Job {
  readonly delay: number
  readonly failures: number
}

/** The job makes two deposits concurrently, on a connection each. */
export const deposits = (library: Library, { delay, failures }: Job, isFixed: boolean): Scenario => async (world) => {
  const { postgres, redis } = admin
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
