/**
 * PostgreSQL behind PgBouncer, whose backends outlive their clients, and whose greetings have other ids.
 *
 * @module
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { Client, Pool } from "pg"
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest"
import { simulate, type World } from "../../../model-check/simulation/index.ts"
import { poolerOf, postgresServer } from "../servers/postgres.ts"
import type { Server } from "../servers/server.ts"
import { LIMITS } from "./database.ts"
import { environmentOfEarlierRun } from "./searching-program.ts"

const used = new AsyncDisposableStack()
let server: Server
let url: string
let direct: Client

const rowsOf = async (text: string): Promise<Array<unknown>> => (await direct.query(text)).rows

beforeAll(async () => {
  server = used.use(await postgresServer())
  url = `postgres://postgres@127.0.0.1:${used.use(await poolerOf(server)).port}/postgres`
  direct = used.adopt(new Client(`postgres://postgres@127.0.0.1:${server.port}/postgres`), (client) => client.end())
  await direct.connect()
  await direct.query("create table till as select 1 as stock; create table sale ()")
})

afterAll(() => used.disposeAsync())

it("leaves no session of a killed test behind, and the next simulation restores the data", async () => {
  const program = `import pg from "pg"
    import { simulate } from "${import.meta.resolve("../../../model-check/simulation/index.ts")}"
    const kill = process.kill.bind(process)
    await simulate((world) => {
      world.server("${url}", { reset: true })
      world.process("ann", () => new pg.Pool({ connectionString: "${url}" }).query("update till set stock = 0"))
      return () => kill(process.pid, "SIGKILL")
    }, ${JSON.stringify(LIMITS)})`
  const child = spawn(process.execPath, ["--input-type=module", "-e", program], {
    cwd: import.meta.dirname,
    stdio: "inherit",
    env: environmentOfEarlierRun(),
  })
  expect(await once(child, "exit")).toEqual([null, "SIGKILL"])
  // An idle backend of the pooler may keep a name that expires.
  const sessions = () => rowsOf("select from pg_stat_activity where application_name ~ '^touchstone (?!.* pooled$)'")
  await expect.poll(sessions, { timeout: 60_000 }).toEqual([])
  expect(await rowsOf("table till")).toEqual([{ stock: 0 }])

  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const { report } = await simulate((world) => {
    world.server(url, { reset: true })
    world.process("ann", () => new Pool({ connectionString: url }).query("update till set stock = 2"))
  }, LIMITS)
  expect(report).toMatch(/^holds[^]*Warning: .*PgBouncer.*direct address/)
  expect(warn.mock.calls.join()).toContain("after an interrupted simulation")
  expect(await rowsOf("table till")).toEqual([{ stock: 1 }])
})

it("shows a running reset under a name that does not expire, so that no other program takes its copy", async () => {
  const resets = () => rowsOf("select from pg_stat_activity where application_name ~ '^touchstone .* resets$'")
  const { verdict } = await simulate((world) => {
    world.server(url, { reset: true })
    world.process("ann", () => new Pool({ connectionString: url }).query("table till"))
    return async () => (await resets()).length === 1
  }, LIMITS)
  expect([verdict, await resets()]).toEqual(["holds", []])
})

it.each([
  ["statement", "update till set stock = stock", /rejected the transaction block.*statement mode/],
  ["statement", "begin; update till set stock = stock; commit", /rejected the transaction block.*statement mode/],
  ["transaction", "insert into sale default values", /pooler.*no free connection/],
])("in %s mode with a pool of two, ends the second search of %s, and says why", async (mode, query, cause) => {
  await using pooler = await poolerOf(server, `pool_mode = ${mode}`, "default_pool_size = 2")
  const connectionString = `postgres://postgres@127.0.0.1:${pooler.port}/postgres`
  const { violation, warnings } = await simulate((world) => {
    world.server(connectionString)
    for (const name of "abc") world.process(name, () => new Pool({ connectionString }).query(query))
  }, { ...LIMITS, maxExecutions: 2 })
  expect([violation, warnings]).toEqual([undefined, [{
    kind: "unfinishedSearch",
    message: expect.stringMatching(cause),
  }]])
})

it("says that it cannot pause a batch", async () => {
  const { report, warnings } = await simulate(async (world) => {
    await direct.query("truncate sale")
    world.server(url)
    const batch = "insert into sale select from generate_series(1, 2)"
    for (const name of "ab") world.process(name, () => new Pool({ connectionString: url }).query(batch))
  }, { ...LIMITS, isolated: true })
  expect(report).toMatch(/^holds[^]*deadlocks of batches.*cannot pause.*behind a pooler.*direct address/)
  expect(warnings).toMatchObject([{ kind: "unfinishedSearch" }])
})

describe("an idle backend that keeps the name of a simulation that has ended", () => {
  const inTurn = () => poolerOf(server, "pool_mode = transaction", "server_round_robin = 1")
  const named = (id: string) => rowsOf(`select from pg_stat_activity where application_name ~ '^touchstone ${id}'`)

  /** Gives the pooler several backends, and returns its URL. */
  const filled = async ({ port }: Server): Promise<string> => {
    const address = `postgres://postgres@127.0.0.1:${port}/postgres`
    const clients = Array.from({ length: 8 }, () => new Client(address))
    for (const client of clients) await client.connect().then(() => client.query("begin"))
    for (const client of clients) await client.query("commit").then(() => client.end())
    return address
  }

  const reading = (connectionString: string, passes: boolean) => (world: World) => {
    world.server(connectionString)
    world.process("ann", () => new Pool({ connectionString }).query("table till"))
    return () => passes
  }

  it("does not hold up one that fails", async () => {
    await using pooler = await inTurn()
    const address = await filled(pooler)
    expect((await simulate(reading(address, true), LIMITS)).verdict).toBe("holds")
    expect(await named(`${process.pid}-`)).not.toEqual([])
    // The other pooler does not rename these backends.
    expect((await simulate(reading(url, false), LIMITS)).verdict).toBe("violated")
  })

  it("expires if it is of another program", async () => {
    await using pooler = await inTurn()
    const other = new Client(`postgres://postgres@127.0.0.1:${pooler.port}/postgres`)
    await other.connect()
    await other.query("set application_name = 'touchstone 1-killed runs pooled'").finally(() => other.end())
    expect(await named("1-killed")).toHaveLength(1)
    expect((await simulate(reading(url, false), LIMITS)).verdict).toBe("violated")
  })
})

it("names the pooler if a wait for a lock stalls", async () => {
  const stalling = simulate((world) => {
    world.server(url)
    for (const name of ["ann", "bob"]) {
      world.process(name, () => new Pool({ connectionString: url }).query("begin; lock till"))
    }
  }, { ...LIMITS, stallSeconds: 5 })
  await expect(stalling).rejects.toThrow(/has not answered.*PgBouncer.*direct address/)
})
