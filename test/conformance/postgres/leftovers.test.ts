/**
 * What `reset` does with prepared transactions and replication slots.
 *
 * @module
 */
import { Client } from "pg"
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { postgresServer } from "../servers/postgres.ts"
import type { Server } from "../servers/server.ts"
import { LIMITS } from "./database.ts"
import { searchInProgram } from "./searching-program.ts"

let server: Server
let databases = 0

beforeAll(async () => {
  server = await postgresServer({ settings: { max_prepared_transactions: 20, wal_level: "logical" } })
})
afterAll(() => server[Symbol.asyncDispose]())

const urlOf = (database: string): string => `postgres://postgres@127.0.0.1:${server.port}/${database}`

const run = async (url: string, text: string): Promise<Array<any>> => {
  const client = new Client(url)
  await client.connect()
  return [await client.query(text).finally(() => client.end())].flat().at(-1)!.rows
}

const newDatabase = async (): Promise<string> => {
  const name = `d${++databases}`
  await run(urlOf("postgres"), `create database ${name}`)
  await run(urlOf(name), `comment on database ${name} is 'disposable'; create table wallet as select 100 as balance`)
  return urlOf(name)
}

const prepare = (name: string): string => `begin; update wallet set balance = 0; prepare transaction '${name}'`

const slot = (name: string, isTemporary = false): string =>
  `select from pg_create_logical_replication_slot('${name}', 'pgoutput', ${isTemporary})`

/** The names of a database's prepared transactions and slots. */
const leftIn = async (url: string): Promise<Array<string>> => {
  const names = `select gid as name from pg_prepared_xacts where database = current_database()
    union all select slot_name from pg_replication_slots where database = current_database() order by 1`
  return (await run(url, names)).map(({ name }) => name)
}

/** Has two executions, which send each query on a new connection. */
const sending = (url: string, ...queries: ReadonlyArray<string>): Scenario => (world) => {
  world.server(url, { reset: true })
  world.choose("execution", [1, 2])
  world.process("a", async () => {
    for (const query of queries) await run(url, query)
  })
}

// A logical slot waits for every prepared transaction of the server, so these tests come first.
it("drops the slots that an execution has created, and keeps older ones", async () => {
  const url = await newDatabase()
  await run(url, slot("older"))
  expect((await simulate(sending(url, slot("outbox")), LIMITS)).verdict).toBe("holds")
  expect(await leftIn(url)).toEqual(["older"])
})

it("ends a temporary slot with its connection", async () => {
  const url = await newDatabase()
  expect((await simulate(sending(url, slot("brief", true), slot("brief", true)), LIMITS)).verdict).toBe("holds")
})

it("drops the slot of a killed program", async () => {
  const url = await newDatabase()
  await using program = await searchInProgram(url, { reset: true }, slot("orphan"))
  expect(await leftIn(url)).toEqual(["orphan"])
  await program.kill()
  await expect.poll(() => leftIn(url), { timeout: 100_000 }).toEqual([])
})

it("rolls back what an execution has prepared, but nothing that is older or in another database", async () => {
  const [url, other] = [await newDatabase(), await newDatabase()]
  await run(url, "begin; prepare transaction 'older'")
  let hasPrepared = false
  const { verdict } = await simulate(async (world) => {
    await sending(url, prepare("it''s new"))(world)
    world.server(other)
    if (!hasPrepared) await run(other, prepare("elsewhere"))
    hasPrepared = true
  }, LIMITS)
  expect([verdict, await leftIn(url), await leftIn(other)]).toEqual(["holds", ["older"], ["elsewhere"]])
  expect(await run(url, "table wallet")).toEqual([{ balance: 100 }])
})

it("names an older transaction that locks a table, and leaves it prepared", async () => {
  const url = await newDatabase()
  await run(url, prepare("in doubt"))
  await expect(simulate(sending(url, "select 1"), LIMITS)).rejects.toThrow("'in doubt' was prepared before the search")
  expect(await leftIn(url)).toEqual(["in doubt"])
})

it("rolls back what a killed program has prepared, but nothing that was prepared after its death", async () => {
  const url = await newDatabase()
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  await using program = await searchInProgram(url, { reset: true }, `delete from wallet; commit; ${prepare("killed")}`)
  await program.kill()
  const guardians = "select from pg_stat_activity where datname = current_database() and application_name ~ 'resets'"
  await expect.poll(() => run(url, guardians), { timeout: 100_000 }).toEqual([])
  await run(url, "begin; prepare transaction 'later'")
  expect((await simulate(sending(url, "select 1"), LIMITS)).verdict).toBe("holds")
  expect([await leftIn(url), await run(url, "table wallet")]).toEqual([["later"], [{ balance: 100 }]])
})
