/**
 * `isolated` for a request that waits for a pooled connection while it has another call in flight.
 *
 * @module
 */
import knex from "knex"
import postgres from "postgres"
import { Sequelize } from "sequelize"
import { describe, expect, it } from "vitest"
import type { Scenario } from "../../../model-check/simulation/index.ts"
import { useServers } from "../packages/seam/servers.ts"

const { explore, newPool, newRedis, real } = useServers("create table setting (id int)")

const READ = "select n from counter"
const WRITE = "update counter set n = 1"
const UNRELATED = "table setting"

interface Database {
  /** Returns the rows. */
  readonly query: (sql: string) => PromiseLike<ReadonlyArray<any>>
  /** Runs a transaction with one statement. */
  readonly transact: (sql: string) => Promise<unknown>
}

const POOLS = {
  pg: (max) => {
    const pool = newPool({ max })
    const transact = async (sql: string): Promise<void> => {
      const client = await pool.connect()
      for (const statement of ["begin", sql, "commit"]) await client.query(statement)
      client.release()
    }
    return { query: async (sql) => (await pool.query(sql)).rows, transact }
  },
  Knex: (max) => {
    const db = knex({ client: "pg", connection: real.postgresUrl, pool: { min: 0, max } })
    return { query: async (sql) => (await db.raw(sql)).rows, transact: (sql) => db.transaction((tx) => tx.raw(sql)) }
  },
  Sequelize: (max) => {
    // Sequelize's types omit `databaseVersion`, so a literal argument would not compile.
    const options = { logging: false, pool: { max }, databaseVersion: "15.0.0" }
    const db = new Sequelize(real.postgresUrl, options)
    return {
      query: async (sql) => (await db.query(sql))[0],
      transact: (sql) => db.transaction((transaction) => db.query(sql, { transaction })),
    }
  },
  "postgres.js": (max) => {
    const db = postgres(real.postgresUrl, { max })
    return { query: (sql) => db.unsafe(sql), transact: (sql) => db.begin((tx) => tx.unsafe(sql)) }
  },
} satisfies Record<string, (max: number) => Database>

const search = (scenario: Scenario) => explore(scenario, { isolated: true, maxExecutions: 300 })

describe.each(Object.entries(POOLS))("a pool of %s", (_, connect) => {
  it("lets a queued statement overtake another once a second request frees its connection", async () => {
    const { verdict } = await search(async (world) => {
      const db = connect(2)
      await Promise.all([db.query(UNRELATED), db.query(UNRELATED)])
      let n: unknown
      world.process("a", () => db.transact(UNRELATED))
      world.process("b", async () => [[{ n }]] = await Promise.all([db.query(READ), db.query(WRITE)]))
      return () => n !== 1
    })
    expect(verdict).toBe("violated")
  })
})

it("lets a request take the only connection first, although it also waits for Redis", async () => {
  const { verdict } = await search(async (world) => {
    const [db, redis] = [POOLS.pg(1), newRedis()]
    await Promise.all([db.query(UNRELATED), redis.ping()])
    let n: unknown
    world.process("a", () => Promise.all([db.query(WRITE), redis.get("n")]))
    world.process("b", async () => [[{ n }]] = await Promise.all([db.query(READ), redis.get("n")]))
    return () => n !== 0
  })
  expect(verdict).toBe("violated")
})

describe("the reads after concurrent statements", () => {
  const executionsOf = async (max: number, reads: number): Promise<number> => {
    const { executions, verdict } = await search((world) => {
      const db = POOLS.pg(max)
      const readSettings = async (count: number): Promise<void> => {
        for (let read = 0; read < count; read++) await db.query(UNRELATED)
      }
      world.process("a", () => readSettings(2))
      world.process("b", () => Promise.all([db.query(READ), db.query(WRITE)]).then(() => readSettings(reads)))
    })
    expect(verdict).toBe("holds")
    return executions
  }

  it("add no executions with an ample pool", async () => {
    expect(await executionsOf(10, 4)).toBe(await executionsOf(10, 1))
  })

  it("add executions only linearly with a full pool", async () => {
    expect(await executionsOf(2, 4)).toBeLessThan(2 * await executionsOf(2, 2))
  })
})
