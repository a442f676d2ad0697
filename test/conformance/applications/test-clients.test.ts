/**
 * The clients that a test opens itself can still be closed after a simulation, and do not keep Node alive.
 *
 * @module
 */
import { drizzle } from "drizzle-orm/node-postgres"
import { Redis } from "ioredis"
import { execFile } from "node:child_process"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import { Pool } from "pg"
import postgres from "postgres"
import { createClient } from "redis"
import { describe, expect, it } from "vitest"
import { simulate } from "../../../model-check/simulation/index.ts"
import { project } from "../../model-check/simulation/project.ts"
import { LIMITS, urlOf, usePostgres } from "../postgres/database.ts"
import { redisServer } from "../servers/redis.ts"

const newPool = usePostgres("create table visit (id int)")

const INSERT = "insert into visit values (1)"

describe("after a refused query", () => {
  const refuses = async (url: string, work: () => Promise<unknown>, cause = "writes to a real socket") => {
    const search = simulate((world) => {
      world.server(url, { reset: true })
      for (const name of "ab") world.process(name, work)
    }, LIMITS)
    await expect(search).rejects.toThrow(cause)
    expect((await newPool().query("table visit")).rowCount).toBe(0)
  }

  const inTransaction = async (pool: Pool): Promise<void> => {
    const client = await pool.connect()
    try {
      await client.query("begin")
      await client.query("insert into visit values ($1)", [1])
      await client.query("commit")
    } catch {
      await client.query("rollback")
    }
    client.release()
  }

  it.each<[string, (pool: Pool) => Promise<unknown>]>([
    ["pool.query", (pool) => pool.query(INSERT)],
    ["a transaction", inTransaction],
    ["concurrent transactions", (pool) => Promise.all([inTransaction(pool), inTransaction(pool)])],
    ["a transaction of Drizzle", (pool) => drizzle(pool).transaction((tx) => tx.execute(INSERT))],
  ])("the pool of pg still works, and ends: %s", async (_, work) => {
    const pool = new Pool({ connectionString: urlOf(newPool()) })
    await pool.query("select")
    await refuses(pool.options.connectionString!, () => work(pool))
    expect((await pool.query("select 1 as one")).rows).toEqual([{ one: 1 }])
    await expect(pool.end()).resolves.toBeUndefined()
  })

  it("a pool ends whose connections belong to an earlier execution", async () => {
    const url = urlOf(newPool())
    const pool = new Pool({ connectionString: url })
    await refuses(url, () => inTransaction(pool), "of an earlier execution is used")
    await expect(pool.end()).resolves.toBeUndefined()
  })

  it("postgres.js ends", async () => {
    const url = urlOf(newPool())
    const sql = postgres(url, { max: 1 })
    await sql`select`
    await refuses(url, () => sql.begin((tx) => tx`insert into visit values (${1})`))
    await expect(sql.end()).resolves.toBeUndefined()
  })

  it.each<[string, (url: string) => Promise<any>]>([
    ["node-redis", (url) => createClient({ url }).connect()],
    ["ioredis", async (url) => new Redis(url)],
  ])("%s still gets the right replies, and ends", { timeout: 20_000 }, async (_, connect) => {
    await using redis = await redisServer()
    const url = `redis://127.0.0.1:${redis.port}`
    const client = await connect(url)
    await client.set("mine", "1")
    for (
      const work of [() => client.set("new", Buffer.from("2")), () => client.multi().incr("new").del("mine").exec()]
    ) {
      await refuses(url, work)
      expect([await client.get("mine"), await client.get("new")]).toEqual(["1", null])
    }
    await (client.close?.() ?? client.quit())
  })
})

it("lets Node exit if the setup opens clients before world.server, but not while it uses one", async () => {
  await using redis = await redisServer()
  const main = project({
    "main.js": `import Redis from "${import.meta.resolve("ioredis")}"
import pg from "${import.meta.resolve("pg")}"
import { simulate } from "${import.meta.resolve("../../../model-check/simulation/index.ts")}"
const [url, port] = process.argv.slice(2)
let kept
const { verdict } = await simulate(async (world) => {
  if (kept === undefined) await (kept = new pg.Client(url)).connect()
  const own = new pg.Client(url)
  await own.connect()
  const connecting = new Redis(Number(port), "127.0.0.1")
  world.server(url)
  world.teardown(() => (connecting.disconnect(), own.end()))
  world.process("a", () => new pg.Pool({ connectionString: url }).query("select"))
})
console.log(verdict, (await kept.query("select pg_sleep(0.1)")).rowCount)
await kept.end()`,
  })
  const args = [fileURLToPath(main), urlOf(newPool()), String(redis.port)]
  expect((await promisify(execFile)(process.execPath, args, { timeout: 60_000 })).stdout).toBe("holds 1\n")
})
