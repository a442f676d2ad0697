/**
 * A PostgreSQL and a Redis for the tests of one file, each with a counter.
 *
 * @module
 */
import { Redis } from "ioredis"
import { Client, Pool, type PoolConfig } from "pg"
import { afterAll, beforeAll, vi } from "vitest"
import { type Scenario, simulate, type SimulationOptions } from "../../../../model-check/simulation/index.ts"
import { LIMITS, listening } from "../../postgres/database.ts"
import { postgresServer } from "../../servers/postgres.ts"
import { redisServer } from "../../servers/redis.ts"

export const ignore = (): void => {}

/** Starts the servers before the tests. `sql` and `keys` are real clients. */
export const useServers = (schema = "") => {
  const used = new AsyncDisposableStack()
  const real = {} as { postgresUrl: string; redisUrl: string; sql: Client; keys: Redis }
  beforeAll(async () => {
    const { port } = used.use(await postgresServer({ settings: { max_prepared_transactions: 10 } }))
    real.postgresUrl = `postgres://postgres@127.0.0.1:${port}/postgres`
    real.redisUrl = `redis://127.0.0.1:${used.use(await redisServer()).port}`
    real.sql = used.adopt(new Client(real.postgresUrl), (client) => client.end())
    real.keys = used.adopt(new Redis(real.redisUrl), (client) => client.disconnect())
    vi.stubEnv("DATABASE_URL", real.postgresUrl)
    await Promise.all([real.sql.connect(), real.keys.ping()])
    await real.sql.query(`create table counter (n int, until timestamptz); insert into counter values (0); ${schema}`)
  })
  afterAll(async () => {
    await used.disposeAsync()
    vi.unstubAllEnvs()
  })
  const reset = () =>
    Promise.all([real.sql.query("update counter set n = 0, until = '-infinity'"), real.keys.flushall()])
  return {
    real,
    reset,
    newPool: (options?: PoolConfig): Pool => listening(new Pool({ connectionString: real.postgresUrl, ...options })),
    newRedis: (): Redis => new Redis(real.redisUrl).on("error", ignore),
    count: async (): Promise<number> => (await real.sql.query("select n from counter")).rows[0].n,
    /** Simulates a scenario for which both servers are reset and declared. */
    explore: (scenario: Scenario, options?: SimulationOptions) =>
      simulate(async (world) => {
        await reset()
        world.server(real.postgresUrl)
        world.server(real.redisUrl)
        return scenario(world)
      }, { ...LIMITS, ...options }),
  }
}

/** An increment that can lose an update. */
export const readAndWrite = async (db: Pool): Promise<void> => {
  const { rows } = await db.query("select n from counter")
  await db.query("update counter set n = $1", [rows[0].n + 1])
}

export const increment = async (db: Pick<Pool, "query">): Promise<number> =>
  (await db.query("update counter set n = n + 1 returning n")).rows[0].n
