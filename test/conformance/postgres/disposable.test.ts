/**
 * A simulation changes nothing in a database of PostgreSQL that is not marked as disposable.
 *
 * @module
 */
import { execFileSync } from "node:child_process"
import { Client, Pool } from "pg"
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest"
import { checkIdempotency } from "../../../model-check/conformance/index.ts"
import { assertDisposable, type Scenario, simulate, type World } from "../../../model-check/simulation/index.ts"
import { postgresServer } from "../servers/postgres.ts"
import { LIMITS, listening } from "./database.ts"

const used = new AsyncDisposableStack()
let port: number
/** The test's own connections to the unmarked database `dev`, and to the marked `postgres`. */
let dev: Client
let admin: Client

const urlOf = (database: string, user = "postgres"): string => `postgres://${user}@127.0.0.1:${port}/${database}`

const connected = async (database: string): Promise<Client> => {
  const client = new Client(urlOf(database))
  await client.connect()
  return client
}

const run = async (database: string, text: string): Promise<unknown> => {
  const client = await connected(database)
  return client.query(text).finally(() => client.end())
}

const poolOf = (database: string): Pool => {
  const pool = listening(new Pool({ connectionString: urlOf(database) }))
  onTestFinished(() => pool.end())
  return pool
}

beforeAll(async () => {
  port = used.use(await postgresServer()).port
  admin = used.adopt(await connected("postgres"), (client) => client.end())
  await admin.query("create database dev")
  dev = used.adopt(await connected("dev"), (client) => client.end())
  await dev.query("create table customer (name text)")
})
afterAll(() => used.disposeAsync())
beforeEach(async () => void await dev.query("delete from customer; insert into customer values ('ann')"))

const CLEAR = "delete from customer"
const REFUSAL = "any data in the database dev, which is not marked as disposable"

const assertRefused = async (result: Promise<unknown>, message: string | RegExp = REFUSAL): Promise<void> => {
  await expect(result).rejects.toThrow(message)
  await expect(result).rejects.toMatchObject({ _tag: "SimulationError", reason: "invalid" })
  expect((await dev.query("table customer")).rows).toEqual([{ name: "ann" }])
}

describe("an unmarked database is rejected", () => {
  it.each<[string, (world: World) => unknown]>([
    ["world.server", (world) => world.server(urlOf("dev"))],
    ["world.server with reset", (world) => world.server(urlOf("dev"), { reset: true })],
    ["a second world.server", (world) => ["postgres", "dev"].forEach((name) => world.server(urlOf(name)))],
    ["world.postgres", (world) => world.postgres(poolOf("dev"))],
    ["world.remote with a pool", (world) => world.remote("db", poolOf("dev"))],
    ["world.remote with a client", (world) => world.remote("db", dev)],
    ["world.remote with a client that has not connected", (world) => world.remote("db", new Client(urlOf("dev")))],
  ])("by %s, before the setup's own client can clear it", (_, declare) =>
    assertRefused(simulate(async (world) => {
      declare(world)
      await dev.query(CLEAR)
      world.process("a", () => {})
    }, LIMITS)))

  it.each([
    ["another database", "postgres", {}],
    ["another database with reset", "postgres", { reset: true }],
    ["no database", "", {}],
  ])("at a client's first statement, if the URL names %s", async (_, declared, options) => {
    const clearing = (isInSetup: boolean): Scenario => async (world) => {
      world.server(urlOf(declared), options)
      if (isInSetup) await run("dev", CLEAR)
      world.process("a", () => run("dev", CLEAR))
    }
    for (const isInSetup of [true, false]) await assertRefused(simulate(clearing(isInSetup), LIMITS))
  })

  it.each(["before", "after"])("by world.remote, if the setup connects the client %s that call", async (when) => {
    const clearing = (database: string): Scenario => async (world) => {
      const client = new Client(urlOf(database))
      if (when === "before") await client.connect()
      const db = world.remote<Pick<Client, "query">>("db", client, { methods: ["query"] })
      world.teardown(() => client.end())
      if (when === "after") await client.connect()
      world.process("a", () => db.query("drop table if exists customer"))
    }
    await assertRefused(simulate(clearing("dev"), LIMITS))
    expect((await simulate(clearing("postgres"), LIMITS)).violation).toBeUndefined()
  })

  it.each<[string, () => any, (store: any) => Promise<unknown>]>([
    ["URL", () => urlOf("dev"), () => run("dev", CLEAR)],
    ["pool", () => poolOf("dev"), (pool) => pool.query(CLEAR)],
    ["client", () => dev, (client) => client.query(CLEAR)],
  ])("by a kit whose store is a %s", (_, create, clear) => {
    const store = create()
    return assertRefused(checkIdempotency({
      store: () => store,
      handler: (given) => (key: string) => clear(given).then(() => key),
      receipts: async () => [],
    }))
  })

  it("without another execution, which could find the client still busy with the refused request", async () => {
    let executions = 0
    await assertRefused(simulate((world) => {
      executions++
      const db = world.remote<Pick<Client, "query">>("db", dev, { methods: ["query"] })
      world.process("a", () => db.query(CLEAR))
    }, LIMITS))
    expect(executions).toBe(1)
  })

  it("in a replay", async () => {
    const failing = (database: string): Scenario => (world) => {
      world.server(urlOf(database))
      world.process("a", () => run(database, CLEAR))
    }
    const { replay } = await simulate(failing("postgres"), LIMITS)
    await assertRefused(simulate(failing("dev"), { ...LIMITS, replay: replay! }))
  })

  it.each<[string, (world: World) => unknown]>([
    ["world.server", (world) => world.server(urlOf("dev"))],
    ["world.postgres", (world) => world.postgres(poolOf("dev"))],
  ])("by %s, before a child process can clear it", (_, declare) => {
    const program = `const client = new (require("pg").Client)(process.argv[1])
      client.connect().then(() => client.query(process.argv[2])).then(() => client.end())`
    return assertRefused(simulate((world) => {
      declare(world)
      execFileSync(process.execPath, ["-e", program, urlOf("dev"), CLEAR], { cwd: import.meta.dirname })
      world.process("a", () => {})
    }, LIMITS))
  })

  it("if the simulation cannot log in to see the mark, although the test's own client can", () =>
    assertRefused(
      simulate(async (world) => {
        world.server(urlOf("dev", "nobody"))
        await dev.query(CLEAR)
      }, LIMITS),
      `role "nobody" does not exist`,
    ))
})

describe("assertDisposable", () => {
  it("accepts a marked database, and rejects any other", async () => {
    await assertDisposable(urlOf("postgres"))
    await assertRefused(assertDisposable(urlOf("dev")))
    await assertRefused(assertDisposable(urlOf("missing")), "does not exist")
    await assertRefused(assertDisposable(undefined), "assertDisposable needs a postgres:// or redis:// URL")
  })

  it("gives the statement that marks a database, which the copy of a marked template needs too", async () => {
    await admin.query("create database seed")
    await admin.query("comment on database seed is 'disposable'")
    await admin.query(`create database "Shop test" template seed`)
    const { message } = await assertDisposable(urlOf("Shop test")).catch((error) => error)
    for (const tool of ["Docker Compose", "GitHub Actions", "Testcontainers"]) expect(message).toContain(`\n  ${tool}`)
    await admin.query(/from a template: (.*)/.exec(message)![1])
    await assertDisposable(urlOf("Shop test"))
  })
})

it("accepts a database that the setup creates and marks after it has declared it", async () => {
  const { verdict } = await simulate(async (world) => {
    world.server(urlOf("later"))
    await admin.query("create database later")
    await admin.query("comment on database later is 'disposable'")
    world.process("a", () => run("later", "select 1"))
  }, LIMITS)
  expect(verdict).toBe("holds")
})

describe("from a marked database", () => {
  const sending = (...texts: ReadonlyArray<string>): Scenario => async (world) => {
    world.server(urlOf("postgres"))
    for (const text of texts) await run("postgres", text)
    world.process("a", () => run("postgres", "select 1"))
  }

  it.each([
    "drop database dev with (force)",
    `/* old */ DROP DATABASE IF EXISTS "dev" (force)`,
    "select 1; alter database Dev connection limit 0",
  ])("rejects %s", async (text) => {
    const refusal = /database would reach the database dev, .*: comment on database dev is 'disposable'$/
    await assertRefused(simulate(sending(text), LIMITS), refusal)
    const pool = poolOf("postgres")
    const inProcess: Scenario = (world) => {
      world.postgres(pool)
      world.process("a", () => pool.query(text))
    }
    await assertRefused(simulate(inProcess, LIMITS), refusal)
    expect((await admin.query("select from pg_database where datname = 'dev' and datconnlimit < 0")).rowCount).toBe(1)
  })

  it("drops a database that is marked, or missing", async () => {
    const name = String.raw`"it's\"`
    const [drop, mark] = [`drop database if exists ${name}`, `comment on database ${name} is 'disposable'`]
    expect((await simulate(sending(drop, `create database ${name}`, mark, drop), LIMITS)).verdict).toBe("holds")
    await assertRefused(simulate(sending(`create database ${name}`, drop), LIMITS), `the database ${name}`)
  })

  it("rejects a writable foreign table, until its server is read-only or marked", async () => {
    await admin.query(`create extension postgres_fdw;
      create server other foreign data wrapper postgres_fdw options (host '127.0.0.1', port '${port}', dbname 'dev');
      create user mapping for postgres server other options (user 'postgres');
      create foreign table customer (name text) server other`)
    onTestFinished(async () => void await admin.query("drop extension postgres_fdw cascade"))
    const result = simulate(sending(CLEAR), LIMITS)
    await assertRefused(result, "behind the foreign server other, which is not marked as disposable")
    const { message } = await result.catch((error) => error)
    const [, protection, mark] = /run: (.*)\. Otherwise run: (.*)/.exec(message)!
    await admin.query(protection)
    expect((await simulate(sending("table customer"), LIMITS)).verdict).toBe("holds")
    await admin.query(`alter server other options (drop updatable); ${mark}`)
    expect((await simulate(sending(CLEAR), LIMITS)).verdict).toBe("holds")
  })
})
