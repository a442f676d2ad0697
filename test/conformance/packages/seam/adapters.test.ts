import type { Redis } from "ioredis"
import { setTimeout as sleep } from "node:timers/promises"
import type { Pool } from "pg"
import { describe, expect, it } from "vitest"
import { simulate, type World } from "../../../../model-check/simulation/index.ts"
import { LIMITS } from "../../postgres/database.ts"
import { increment, useServers } from "./servers.ts"

const { count, newPool, newRedis, real, reset } = useServers()

type Body<Client> = (client: Client) => Promise<unknown>

const inTransaction: Body<Pool> = async (pool) => {
  const client = await pool.connect()
  try {
    await client.query("begin")
    const n = await increment(client)
    await client.query("commit")
    return n
  } finally {
    client.release()
  }
}
const lease: Body<Pool> = async (pool) =>
  (await pool.query("update counter set n = n + 1, until = now() + interval '2 s' where until < now()")).rowCount
const lock: Body<Redis> = (redis) => redis.set("n", 1, "PX", 2_000, "NX")
const later = <Client>(body: Body<Client>): Body<Client> => (client) => sleep(1_000).then(() => body(client))

describe.each(["lost", "crash", "late", "pause"] as const)("under %s, world.server has the outcomes of", (fault) => {
  /** An outcome is the result of each process, and the final data. */
  const outcomesOf = async <Client>(
    bodies: ReadonlyArray<Body<Client>>,
    open: (world: World) => Client,
    read: () => Promise<unknown>,
  ): Promise<Set<string>> => {
    const outcomes = new Set<string>()
    const result = await simulate(async (world) => {
      await reset()
      const results = bodies.map(() => "crashed")
      for (const [index, body] of bodies.entries()) {
        const client = open(world)
        world.process(`p${index}`, async () => results[index] = await body(client).then(String, () => "failed"))
      }
      return async () => outcomes.add(`${results.join(" ")}: ${await read()}`)
    }, { ...LIMITS, isolated: true, faults: { [fault]: 1, maxDelay: 3_000 } })
    expect(result.report).toMatch(/^holds/)
    expect(result.faults[fault]).toBeGreaterThan(0)
    expect(outcomes.size).toBeGreaterThan(1)
    return outcomes
  }

  it.each<[string, ...Array<Body<Pool>>]>([
    ["a retry", (pool) => increment(pool).catch(() => increment(pool)), later(increment)],
    ["a row lock", inTransaction, increment],
    ["a lease", lease, later(lease)],
  ])("world.postgres for %s", async (_, ...bodies) => {
    const pool = newPool()
    expect(await outcomesOf(bodies, (world) => (world.server(real.postgresUrl), newPool()), count))
      .toEqual(await outcomesOf(bodies, (world) => world.postgres(pool), count))
  })

  // ioredis waits before it resends, and the adapter does not, so the second process starts after that.
  it.each<[string, ...Array<Body<Redis>>]>([
    ["a transaction", (redis) => redis.incr("n"), later((redis) => redis.multi().incr("n").incr("n").exec())],
    ["a TTL", lock, later(lock)],
    ["a blocking pop", (redis) => redis.blpop("list", 2), later((redis) => redis.rpush("list", "x"))],
  ])("world.redis for %s", async (_, ...bodies) => {
    const read = () => real.keys.llen("list")
    expect(await outcomesOf(bodies, (world) => (world.server(real.redisUrl), newRedis()), read))
      .toEqual(await outcomesOf(bodies, (world) => world.redis(real.keys, { resend: true }), read))
  })
})
