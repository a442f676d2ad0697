/**
 * Drizzle, Knex and Kysely on the client that `postgresParticipant` lends to a vote.
 *
 * @module
 */
import { drizzle } from "drizzle-orm/node-postgres"
import { integer, pgTable } from "drizzle-orm/pg-core"
import { Effect, Schema } from "effect"
import knex from "knex"
import { Kysely, PostgresDialect } from "kysely"
import { readFileSync } from "node:fs"
import { Pool, type PoolClient } from "pg"
import { afterAll, beforeAll, expect, it } from "vitest"
import { twoPhaseCommitWithPayload } from "../../../src/commit/index.ts"
import { range, sampled, unordered } from "../../../src/index.ts"
import { inMemoryNetwork, inMemoryStore, postgresParticipant, serve, transact } from "../../../src/runtime/index.ts"
import { collectedLog } from "../../src/runtime/logged.ts"
import { postgresServer } from "../servers/postgres.ts"

const used = new AsyncDisposableStack()
let admin: Pool

beforeAll(async () => {
  const { port } = used.use(await postgresServer({ settings: { max_prepared_transactions: 20 } }))
  admin = used.adopt(
    new Pool({ host: "127.0.0.1", port, user: "postgres", database: "postgres" }),
    (pool) => pool.end(),
  )
  await admin.on("error", () => {}).query(
    "create role app login; create table entries (n int); grant all on entries to app",
  )
})
afterAll(() => used.disposeAsync())

const system = twoPhaseCommitWithPayload({
  payloads: sampled(Schema.Int, [1]),
  participants: 1,
  maxDecisionRequests: "unbounded",
  acknowledgements: true,
  network: unordered(),
})

const entries = pgTable("entries", { n: integer() })
const kysely = (client: PoolClient) =>
  new Kysely<{ entries: { n: number } }>({
    dialect: new PostgresDialect({ pool: { connect: async () => client, end: async () => {}, options: {} } }),
  })

const insertWithKnex = (client: PoolClient, n: number) =>
  knex({ client: "pg" })("entries").insert({ n }).connection(client)

it("uses the snippets of the runtime's guide, which are thereby compiled and run", () => {
  const [guide, source] = ["../../../docs/runtime.md", import.meta.url]
    .map((file) => readFileSync(new URL(file, import.meta.url), "utf8"))
  const snippets = guide.match(/(?<=`)(?:pool: |\.connection)[^`]*/g) ?? []
  expect(snippets).toHaveLength(2)
  for (const snippet of snippets) expect(source).toContain(snippet)
})

const EVEN = [0, 2, 4, 6, 8]

it.each<[string, ReadonlyArray<number>, (client: PoolClient, n: number) => PromiseLike<unknown>]>([
  ["Drizzle", EVEN, (client, n) => drizzle(client).insert(entries).values({ n })],
  ["Knex", EVEN, insertWithKnex],
  ["Kysely", EVEN, (client, n) => kysely(client).insertInto("entries").values({ n }).execute()],
  [
    "a transaction of Drizzle",
    [],
    (client, n) => drizzle(client).transaction((db) => db.insert(entries).values({ n })),
  ],
  [
    "a transaction of Kysely",
    [],
    (client, n) => kysely(client).transaction().execute((db) => db.insertInto("entries").values({ n }).execute()),
  ],
])("keeps exactly the committed writes of %s", async (_, committed, insert) => {
  await admin.query("delete from entries")
  const options = () => ({ milliseconds: 600_000, store: inMemoryStore() })
  const outcomes = await Effect.gen(function*() {
    yield* postgresParticipant(system, {
      name: "p1",
      ...options(),
      pool: () => new Pool({ ...admin.options, user: "app", max: 2 }),
      prepare: (client, n) => insert(client, n).then(() => EVEN.includes(n)),
    })
    const coordinator = yield* serve(system, { name: "coordinator", ...options() })
    const transfer = (n: number) => transact(coordinator, `t${n}`, n, { until: "applied" })
    return yield* Effect.forEach(range(0, 9), transfer, { concurrency: "unbounded" })
  }).pipe(Effect.scoped, Effect.provide([inMemoryNetwork(), collectedLog().layer]), Effect.runPromise)
  expect(outcomes.flatMap((outcome, n) => outcome === "committed" ? [n] : [])).toEqual(committed)
  expect((await admin.query("select n from entries order by n")).rows.map(({ n }) => n)).toEqual(committed)
})
