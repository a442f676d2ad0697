/**
 * Scenarios on real servers whose bugs a search would hide, and the correct programs that resemble them.
 *
 * @module
 */
import assert from "node:assert"
import type { Pool } from "pg"
import { describe, expect, it } from "vitest"
import { type PostgresOptions, type Scenario, simulate } from "../../../../model-check/simulation/index.ts"
import { lenientOutcome } from "../../../model-check/simulation/outcomes.ts"
import { LIMITS } from "../../postgres/database.ts"
import { useServers } from "./servers.ts"

const { newPool, newRedis, real } = useServers("create table claim (owner text)")

describe("a connection to a declared server", () => {
  const leaving = (...statements: Array<string>): Scenario => (world) => {
    world.server(real.postgresUrl)
    world.process("a", async () => {
      const client = await newPool().connect()
      for (const statement of statements) await client.query(statement)
    })
  }

  it("does not pass if its transaction never ends", async () => {
    expect(await lenientOutcome(leaving("begin"), LIMITS)).toMatch(
      /^incomplete.*an open transaction.*Commit, roll back/,
    )
  })

  it("passes if its transaction has ended, or if it keeps a lock", async () => {
    expect(await lenientOutcome(leaving("begin", "commit"), LIMITS)).toBe("passes")
    expect(await lenientOutcome(leaving("select pg_advisory_lock(1)"), LIMITS)).toBe("passes")
  })
})

describe("a transaction that is sent with pool.query", () => {
  const outcomeOn = (pool: Pool, options?: PostgresOptions): Promise<string> =>
    lenientOutcome((world) => {
      world.postgres(pool, options)
      world.process("a", () => pool.query("begin").then(() => pool.query("commit")))
    }, LIMITS).finally(() => pool.end())

  it("does not pass while each process has its own connections", async () => {
    expect(await outcomeOn(newPool())).toMatch(
      /^incomplete.*returned to its pool with an open transaction.*shared: true/,
    )
  })

  it("is left to the search if the pool is shared, and passes on a pool of one", async () => {
    expect(await outcomeOn(newPool(), { shared: true })).toBe("passes")
    expect(await outcomeOn(newPool({ max: 1 }))).toBe("passes")
  })
})

it("does not hold under delays if the keys of a remote expire on the real clock", async () => {
  const leasing: Scenario = (world) => {
    const redis = world.remote("redis", real.keys)
    world.process("a", () => redis.set("lease", "a", "PX", 60_000))
  }
  expect(await simulate(leasing, LIMITS)).toMatchObject({ verdict: "holds" })
  expect(await simulate(leasing, { ...LIMITS, faults: { late: 1 } }))
    .toMatchObject({ verdict: "incomplete", reason: expect.stringContaining("world.redis instead of world.remote") })
})

it("does not pass a race of the second search whose rows make each later execution fail", async () => {
  const claiming: Scenario = (world) => {
    world.server(real.postgresUrl)
    for (const owner of ["a", "b"]) {
      const pool = newPool()
      world.process(owner, async () => {
        await pool.query("insert into claim select $1::text where not exists (table claim)", [owner])
        assert.notEqual((await pool.query("table claim")).rowCount, 2, "two claims")
        await pool.query("delete from claim where owner = $1", [owner])
      })
    }
  }
  expect(await lenientOutcome(claiming, { ...LIMITS, isolated: true })).toMatch(/two claims/)
})

it("shows isolated in a pass that has needed many executions on a server", async () => {
  const counting: Scenario = (world) => {
    world.server(real.redisUrl)
    for (const name of "ab") {
      world.process(name, async () => {
        const redis = newRedis()
        for (let call = 0; call < 2; call++) await redis.get(name)
        // One more step takes the search just above the number that counts as many.
        if (name === "a") await new Promise(setImmediate)
      })
    }
  }
  const advice = "{ isolated: true } needs far fewer executions"
  const whole = await simulate(counting, LIMITS)
  expect(whole).toMatchObject({ verdict: "holds", report: expect.stringContaining(advice) })
  const reduced = await simulate(counting, { ...LIMITS, isolated: true })
  expect(reduced).toMatchObject({ verdict: "holds", report: expect.not.stringContaining(advice) })
})
