/**
 * Two instances that run Knex's migrator at start-up, while a migration is pending.
 *
 * @module
 */
import knex, { type Knex } from "knex"
import { afterAll, beforeAll, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { dumpOf, LIMITS } from "../postgres/database.ts"
import { postgresServer } from "../servers/postgres.ts"

const used = new AsyncDisposableStack()
let url: string

const withKnex = async (use: (db: Knex) => Promise<unknown>): Promise<void> => {
  const db = knex({ client: "pg", connection: url })
  await use(db).finally(() => db.destroy())
}

beforeAll(async () => {
  url = `postgres://postgres@127.0.0.1:${used.use(await postgresServer()).port}/postgres`
  await withKnex(async (db) =>
    await db.raw("create table member (id int, name text); insert into member values (1, 'ann')")
  )
})
afterAll(() => used.disposeAsync())

const migrate = (...names: Array<string>): Promise<void> =>
  withKnex((db) =>
    db.migrate.latest({
      migrationSource: {
        getMigrations: async () => names,
        getMigrationName: String,
        getMigration: async () => ({
          up: ({ schema }: Knex) => schema.alterTable("member", (table) => table.dropColumn("name").integer("tier")),
          down: async () => {},
        }),
      },
    })
  )

const startTogether: Scenario = (world) => {
  world.server(url, { reset: true })
  for (const name of ["a", "b"]) world.process(name, () => migrate("tiers"))
}

it("shows the race for the migrator's own table, and finds none once that exists", async () => {
  const before = await dumpOf(url)
  const { report } = await simulate(startTogether, { ...LIMITS, isolated: true })
  expect(report).toMatch(/a → postgres: select \* from information_schema.tables .*'knex_migrations' \] ← \[\]/)
  expect(report).toMatch(/b → postgres: create table "knex_migrations" .*← CREATE/)
  expect(report).toMatch(/a → postgres: create table "knex_migrations" .*already exists/)
  // It conflicts with nothing, but there is room.
  expect(report).toContain("b starts")
  expect(await dumpOf(url)).toBe(before)
  await migrate()
  expect(await simulate(startTogether, { ...LIMITS, isolated: true, maxExecutions: 4 }))
    .toMatchObject({ verdict: "incomplete", executions: 4 })
})
