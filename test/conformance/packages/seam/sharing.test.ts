/**
 * `isolated` for requests that share their clients.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { Redis } from "ioredis"
import { Client, type Pool } from "pg"
import { describe, expect, it, onTestFinished } from "vitest"
import type { Scenario, SimulationOptions } from "../../../../model-check/simulation/index.ts"
import { project } from "../../../model-check/simulation/project.ts"
import { ignore, increment, readAndWrite, useServers } from "./servers.ts"

const { count, explore, newPool, newRedis, real } = useServers("create table setting (id int)")

const ISOLATED = { isolated: true }

const readSettings = async (pool: Pool, reads: number): Promise<void> => {
  for (let id = 0; id < reads; id++) await pool.query("select from setting where id = $1", [id])
}

/** Two requests to one handler, each of which must add one. */
const endpoint = (serve: (pool: Pool) => Promise<unknown>, stateless = true): Scenario => (world) => {
  const pool = newPool()
  world.fetch(async () => (await serve(pool), new Response()), { stateless })
  for (const name of ["a", "b"]) world.process(name, () => fetch("http://shop.test"))
  return async () => await count() === 2
}

const afterReads = (reads: number, serve: (pool: Pool) => Promise<unknown>) => async (pool: Pool) => {
  await readSettings(pool, reads)
  await serve(pool)
}

it("needs no executions for reads that commute, and names its one assumption", async () => {
  const [short, long] = [
    await explore(endpoint(afterReads(2, increment)), ISOLATED),
    await explore(endpoint(afterReads(8, increment)), ISOLATED),
  ]
  expect(long).toMatchObject({ verdict: "holds", executions: short.executions })
  expect(long.assumed?.filter(({ kind }) => kind === "pooled" || kind === "isolated"))
    .toEqual([{ kind: "pooled", message: expect.stringMatching(/a variable.*last connection.*now\(\)/) }])
})

it("advises both options in one sentence", async () => {
  const { report } = await explore(endpoint(increment, false), { maxExecutions: 1 })
  expect(report.split("\n").filter((line) => line.includes("isolated")))
    .toEqual([expect.stringMatching(/{ stateless: true }\) with { isolated: true }/)])
})

it("simplifies a violation with at most three times the executions that found it", async () => {
  let setups = 0
  const scenario = endpoint(afterReads(15, readAndWrite))
  const { executions, verdict } = await explore((world) => (setups++, scenario(world)), ISOLATED)
  expect(verdict).toBe("violated")
  // The others are for the report, a restart with other clocks, and the repetition of the first schedule.
  expect(setups).toBeLessThanOrEqual(4 * executions + 4)
})

it("lets the commands on a shared Redis connection commute with statements", async () => {
  const search = (reads: number, isAtomic: boolean) =>
    explore(async (world) => {
      const [pool, redis] = [newPool(), newRedis()]
      await redis.ping()
      for (const name of ["a", "b"]) {
        world.process(name, async () => {
          await readSettings(pool, reads)
          await (isAtomic ? redis.incr("n") : redis.set("n", Number(await redis.get("n")) + 1))
        })
      }
      return async () => await real.keys.get("n") === "2"
    }, ISOLATED)
  expect(await search(6, true)).toMatchObject({ verdict: "holds", executions: (await search(2, true)).executions })
  expect((await search(6, false)).verdict).toBe("violated")
})

it("runs the concurrent calls of a request once for each order of their replies", async () => {
  const orders = new Set<string>()
  const { executions, verdict } = await explore(async (world) => {
    const [pool, redis] = [newPool(), newRedis()]
    await redis.ping()
    const replies = { a: "", b: "" }
    world.process("b", () => redis.get("n").then((n) => replies.b += n))
    world.process(
      "a",
      () =>
        Promise.all([increment(pool).then(() => replies.a += "sql"), redis.incr("n").then(() => replies.a += "key")]),
    )
    return () => void orders.add(JSON.stringify(replies))
  }, ISOLATED)
  expect([verdict, orders.size]).toEqual(["holds", 4])
  // Deviation bounding takes four, and the discovery of the sharing one.
  expect(executions).toBe(4 + 5)
})

it.each([
  ["in a later turn", () => createClient({ url: real.redisUrl }).connect()],
  ["after its last pipeline", () => new Redis(real.redisUrl, { enableAutoPipelining: true })],
])("reverses a command that nobody awaits, and that the client writes %s", async (_, connect) => {
  const { verdict } = await explore(async (world) => {
    const [pool, cache] = [newPool(), await connect()]
    await cache.ping()
    world.fetch(async ({ method }) => {
      if (method === "GET") await cache.set("n", (await pool.query("select n from counter")).rows[0].n)
      else await increment(pool).then(() => void cache.del("n"))
      return new Response()
    }, { stateless: true })
    for (const method of ["GET", "PUT"]) world.process(method, () => fetch("http://shop.test", { method }))
    return async () => await real.keys.get("n") !== "0"
  }, ISOLATED)
  expect(verdict).toBe("violated")
})

describe("a setting of a pooled connection", () => {
  const search = (set: string, reads: number, isReserved: boolean) =>
    explore(async (world) => {
      const [pool, redis] = [newPool(), newRedis()]
      await redis.ping()
      let tenant: unknown
      world.process("b", async () => {
        await readSettings(pool, 2)
        await redis.get("n")
        tenant = (await pool.query("select current_setting('app.tenant', true) as name")).rows[0].name
      })
      world.process("a", async () => {
        await readSettings(pool, reads)
        const client = isReserved ? await pool.connect() : undefined
        await (client ?? pool).query(set)
        await new Promise((resolve) => setImmediate(resolve))
        await (client ?? pool).query("set app.tenant = ''")
        client?.release()
      })
      return () => tenant !== "a"
    }, ISOLATED)

  it.each([["set app.tenant = 'a'", 0], ["select set_config('app.tenant', 'a', false)", 6]])(
    "reaches another request after %s, unless the connection is reserved",
    async (set, reads) => {
      expect((await search(set, reads, false)).verdict).toBe("violated")
      expect((await search(set, reads, true)).verdict).toBe("holds")
    },
  )
})

describe("a statement that can get into the transaction of another request", () => {
  it("is found if BEGIN goes through the pool, and the request then waits for something else", async () => {
    const { verdict } = await explore((world) => {
      const [pool, redis] = [newPool(), newRedis()]
      world.process("a", async () => {
        await pool.query("begin")
        await redis.get("n")
        await pool.query("rollback")
      })
      world.process("b", () => increment(pool))
      return async () => await count() === 1
    }, ISOLATED)
    expect(verdict).toBe("violated")
  })

  it("is found if both use one client, and it is sent long after the transaction starts", async () => {
    const { verdict } = await explore(async (world) => {
      const [client, redis] = [new Client(real.postgresUrl), newRedis()]
      await Promise.all([client.connect(), redis.ping()])
      world.process("b", async () => {
        for (let read = 0; read < 6; read++) await redis.get("n")
        await increment(client)
      })
      world.process("a", async () => {
        for (const sql of ["begin", "insert into setting values (1)", "rollback"]) await client.query(sql)
      })
      return async () => await count() === 1
    }, ISOLATED)
    expect(verdict).toBe("violated")
  })
})

it("explains that the server rejects the probe", async () => {
  const reader = real.postgresUrl.replace("postgres@", "reader@")
  await real.sql.query("create role reader login; revoke select on pg_proc from public")
  onTestFinished(async () => void await real.sql.query("grant select on pg_proc to public"))
  await expect(explore((world) => {
    world.server(reader)
    const pool = newPool({ connectionString: reader })
    for (const name of ["a", "b"]) world.process(name, () => pool.query("select 1"))
  }, ISOLATED)).rejects.toThrow(/^postgres cannot tell which tables a statement uses \(permission denied.*\); remove/)
})

describe("the unreduced search", () => {
  const sharing = (serve: (pool: Pool) => Promise<unknown>, max?: number): Scenario => (world) => {
    const pool = newPool({ max })
    for (const name of ["a", "b"]) world.process(name, () => serve(pool).catch(ignore))
  }

  it.each<[string, Scenario, SimulationOptions]>([
    ["a fault may affect", sharing(increment, 1), { faults: { lost: 1 } }],
    ["processes share a connection during", sharing((pool) => pool.query("select pg_try_advisory_lock(1)")), {}],
  ])("takes over, because %s", async (reason, scenario, options) => {
    const [full, declared] = [await explore(scenario, options), await explore(scenario, { ...options, ...ISOLATED })]
    expect(declared.reason).toBeUndefined()
    expect(declared).toMatchObject({ verdict: "holds", bound: full.bound })
    expect(declared.assumed).toEqual(full.assumed)
    expect((await explore(scenario, { ...options, ...ISOLATED, maxExecutions: 2 })).report)
      .toContain(`Partial-order reduction is off, because ${reason}`)
  })

  it("crashes the processes of a program together, and replays that under isolated", async () => {
    const url = project({
      "app.mjs": `import pg from "${import.meta.resolve("pg")}"
        const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
        export const add = () => pool.query("update counter set n = n + 1")`,
    })
    const scenario: Scenario = async (world) => {
      const { add } = await world.load(url)
      for (const name of ["a", "b"]) world.process(name, () => add())
      return async () => await count() > 0
    }
    const { replay, report } = await explore(scenario, { ...ISOLATED, faults: { crash: 1 } })
    expect(report).toMatch(/^violated[^]*b crashes with a/)
    for (const options of [{}, ISOLATED]) {
      expect((await explore(scenario, { ...options, replay: replay! })).replay).toBe(replay)
      // An old token does not say that the search has given `isolated` up.
      const old = await explore(scenario, { ...options, replay: replay!.replace(/^12::\w+::/, "") })
      expect(old.report).toMatch(/^violated[^]*b crashes with a/)
    }
  })
})

describe("the report of a long schedule", () => {
  const amidReads = async (pool: Pool): Promise<void> => {
    const client = await pool.connect()
    await readSettings(pool, 20)
    await client.query("begin")
    const { rows } = await client.query("select n, n as first_alias, n as second_alias, until from counter")
    await client.query("update counter set n = $1", [rows[0].n + 1])
    await client.query("commit")
    client.release()
    await readSettings(pool, 20)
  }

  it.each([true, false])("keeps the conflict, and names its requests (stateless: %s)", async (stateless) => {
    const { diagram, report, schedule } = await explore(endpoint(amidReads, stateless), { isolated: stateless })
    for (const name of ["a", "b"]) {
      expect(schedule!.filter((line) => line.includes(`http (${name}) → postgres`))).toEqual([
        expect.stringContaining("begin"),
        expect.stringMatching(/select … from counter ← \[ { n: 0.*sharing.test.ts:\d+$/),
        expect.stringContaining("update counter set n = $1 [ '1' ]"),
        expect.stringContaining("commit"),
      ])
    }
    expect(report).toMatch(/… and \d+ lines in between, which the diagram shows/)
    expect(diagram!.rows.length).toBeGreaterThan(160)
  })

  it("fits 40 lines, if the requests have many lesser conflicts, and one client sends both", async () => {
    const scenario: Scenario = (world) => {
      const redis = newRedis()
      const countVisits = async (): Promise<void> => {
        for (let page = 0; page < 15; page++) await redis.incr(`visits:${page}`)
      }
      world.fetch(async () => {
        await countVisits()
        await redis.set("n", Number(await redis.get("n")) + 1)
        await countVisits()
        return new Response()
      })
      world.process("a", () => Promise.all([fetch("http://shop.test"), fetch("http://shop.test")]))
      return async () => await real.keys.get("n") === "2"
    }
    const { report } = await explore(scenario)
    // An assertion adds the name of the page.
    expect(report.split("\n")).toHaveLength(39)
    expect(report).toMatch(
      /\(a\) → redis: GET n[^]*\(a #2\) → redis: GET n[^]*\(a\) → redis: SET n 1[^]*#2\) → redis: SET n 1/,
    )
    expect((await explore(scenario, { maxLines: Infinity })).schedule).toHaveLength(81)
  })
})
