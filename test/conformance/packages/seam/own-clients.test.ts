import type { Redis } from "ioredis"
import { setTimeout as sleep } from "node:timers/promises"
import { Client, type Pool } from "pg"
import { createClient } from "redis5"
import { beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { checkIdempotency, checkOutbox } from "../../../../model-check/conformance/index.ts"
import { type Scenario, simulate, type World } from "../../../../model-check/simulation/index.ts"
import { LIMITS } from "../../postgres/database.ts"
import { useServers } from "./servers.ts"

const { newPool, newRedis, real, reset } = useServers()
let pool: Pool
let redis: Redis
beforeAll(async () => {
  pool = newPool()
  await (redis = newRedis()).ping()
  await real.sql.query(`create view live as select from counter where until > now();
    create table orders (id text, at timestamptz default now())`)
  return () => Promise.all([pool.end(), redis.quit()])
})

const newClient = async (): Promise<Client> => {
  const client = new Client(real.postgresUrl)
  await client.connect()
  onTestFinished(() => client.end())
  return client
}

const assertHolds = async (scenario: Scenario): Promise<void> => {
  const { executions, report, warnings } = await simulate(scenario, { ...LIMITS, isolated: true })
  expect([report, warnings]).toEqual([expect.stringMatching(/^holds/), undefined])
  expect(executions).toBeGreaterThan(1)
}

describe.each<[string, (world: World) => () => Redis]>([
  ["world.server", (world) => (world.server(real.redisUrl), newRedis)],
  ["world.redis", (world) => (world.redis(redis), () => redis)],
])("under %s, the test's Redis client in the final check", (_, declare) => {
  const after90Seconds = (check: () => Promise<unknown>) =>
    assertHolds(async (world) => {
      await reset()
      const connect = declare(world)
      world.process("a", () => connect().set("short", 1, "EX", 60))
      world.process("b", () => connect().set("long", 1, "EX", 100).then(() => sleep(90_000)))
      return check
    })

  it("sees virtual time, also in a transaction and a script", async () => {
    await after90Seconds(async () => {
      expect(await Promise.all([real.keys.get("short"), real.keys.ttl("long")])).toEqual([null, 10])
      await real.keys.watch("long")
      expect(await real.keys.multi().pttl("long").dbsize().exec()).toEqual([[null, 10_000], [null, 1]])
      expect(await real.keys.eval(`return redis.call("ttl", "long")`, 0)).toBe(10)
      await expect(real.keys.lpop("long")).rejects.toThrow(/^WRONGTYPE/)
    })
  })

  it.each([2, 3] as const)("keeps its database with RESP%i, and leaves real TTLs", async (RESP) => {
    const own = await createClient({ url: real.redisUrl, database: 3, RESP }).connect()
    onTestFinished(() => own.destroy())
    await after90Seconds(async () => {
      await own.setEx("own", 500, "1")
      expect([await own.get("long"), await own.pTTL("own")]).toEqual([null, 500_000])
    })
    expect(await own.ttl("own")).toBeLessThanOrEqual(500)
  })

  it("may connect there, and quit", () =>
    after90Seconds(async () => {
      const own = newRedis()
      expect(await Promise.all([own.ttl("long"), own.quit()])).toEqual([10, "OK"])
    }))
})

describe.each<[string, (world: World) => () => Pool]>([
  ["world.server", (world) => (world.server(real.postgresUrl), newPool)],
  ["world.postgres", (world) => (world.postgres(pool), () => pool)],
])("under %s, the test's PostgreSQL client in the final check", (_, declare) => {
  const afterExpiry = (check: () => Promise<unknown>) =>
    assertHolds(async (world) => {
      await reset()
      const connect = declare(world)
      const renew = () => connect().query("update counter set until = now() + interval '1 hour'")
      world.process("a", renew)
      world.process("b", () => renew().then(() => sleep(7_200_000)))
      return check
    })
  const LIVE = { name: "live", text: "select from counter where until > now() and n = $1", values: [0] }

  it.each([
    ["a query", { text: "select from counter where until > now()" }],
    ["a statement that it has prepared earlier", LIVE],
    ["a view", { text: "select from live" }],
  ])("sees virtual time in %s, and real time afterwards", async (__, query) => {
    await real.sql.query(query)
    await afterExpiry(async () => (await real.sql.query(query)).rowCount === 0)
    expect((await real.sql.query(query)).rowCount).toBe(1)
    expect((await real.sql.query("select current_setting('touchstone.transaction_time', true) t")).rows[0].t)
      .toBeFalsy()
  })

  it("keeps its session, and survives an error", async () => {
    const own = await newClient()
    await own.query("create temporary table mine as select 0 n")
    await afterExpiry(async () => {
      await expect(own.query("select 1 / $1", [0])).rejects.toThrow("division by zero")
      return (await own.query("select from mine natural join counter where until < now()")).rowCount === 1
    })
  })

  it("may be a pool that first connects there", async () => {
    const own = newPool()
    onTestFinished(() => own.end())
    await afterExpiry(async () => expect((await own.query(LIVE)).rowCount).toBe(0))
  })

  it("may connect there, and end", () =>
    afterExpiry(async () => {
      const own = new Client(real.postgresUrl)
      await own.connect()
      expect((await own.query(LIVE).finally(() => own.end())).rowCount).toBe(0)
    }))
})

describe("a kit whose store is a URL", () => {
  const REMEDY = /Only store may use a client of the test.*committed and receipts/
  const ordersIn = async (db: Client | Pool) =>
    (await db.query("select id from orders order by id")).rows.map(({ id }) => id)
  const storeOf = (admin: Client) => () => admin.query("delete from orders").then(() => real.postgresUrl)
  const place = (id: string) => newPool().query("insert into orders values ($1)", [id]).then(() => id)

  it("rejects the test's client in committed, even if the clocks call for a restart", async () => {
    const admin = await newClient()
    await expect(checkOutbox({
      store: storeOf(admin),
      service: () => place,
      relay: (_, publish) => async () => {
        const { rows } = await newPool().query("update orders set at = null where at <= now() returning id")
        for (const { id } of rows) await publish(id)
      },
      committed: () => ordersIn(admin),
    })).rejects.toThrow(REMEDY)
  })

  it("rejects the test's client in receipts", async () => {
    const admin = await newClient()
    await expect(checkIdempotency({ store: storeOf(admin), handler: () => place, receipts: () => ordersIn(admin) }))
      .rejects.toThrow(REMEDY)
  })
})
