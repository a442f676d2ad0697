import * as fc from "fast-check"
import { expect, it } from "vitest"
import { abridged, accessOf } from "../../../../model-check/simulation/postgres/sql-summary.ts"
import { models, replay } from "../../../support/replay.ts"

const COLUMNS = `"s"."id" AS "s_id", coalesce("s"."stock", (select 1 from t)) AS "s_stock"`

it.each([
  [`SELECT ${COLUMNS}\n FROM "stock" "s" FOR UPDATE`, `SELECT … FROM "stock" "s" FOR UPDATE`],
  [`select * from (select ${COLUMNS} from s) x`, "select * from (select … from s) x"],
  [`update s set n = 1 returning ${COLUMNS}; select n from s`, "update s set n = 1 returning …; select n from s"],
  [`select ${COLUMNS}`, `select ${COLUMNS}`],
])("leaves long lists of columns out: %s", (sql, expected) => expect(abridged(sql)).toBe(expected))

it.each([
  [`select * from public."Stock" s join only item i on true for no key update of s`, ["Stock", "item"], []],
  ["insert into stock select * from item on conflict (id) do update set n = 1", ["item"], ["stock"]],
  ["with gone as (delete from item returning *) update stock set n = 'from x'", [], ["item", "stock"]],
  ["rollback to savepoint one", [], []],
  [`select 1 from "information_schema".tables`, ["tables", "pg_catalog"], []],
  ["select from pg_class", ["pg_class", "pg_catalog"], []],
  ["select to_regclass('log'), pg_advisory_lock(1)", ["pg_catalog"], []],
])("finds the tables of %s", (sql, reads, writes) => expect(accessOf(sql)).toEqual({ reads, writes }))

it.each([
  ["create table if not exists app.log (id int references item on update cascade)", ["log"], ["pg_catalog", "log"]],
  ["alter table only item add tier int; drop index by_id", ["item"], ["pg_catalog", "item", "pg_catalog"]],
  ["create index if not exists by_id on item (id)", [], ["pg_catalog"]],
])("tells a definition, which may be a warm-up, from a write: %s", (sql, reads, defines) => {
  expect(accessOf(sql)).toEqual({ reads, writes: [], defines })
})

it("accepts any text", async () => {
  const word = fc.constantFrom("select", "returning", "from", "update", "only", "(", ")", ";", ".", "'", COLUMNS)
  const property = fc.property(fc.array(word), (words) => {
    const sql = words.join(" ")
    expect(abridged(sql).length).toBeLessThanOrEqual(Math.min(sql.length, 400))
    expect(accessOf(sql).writes.length).toBeLessThanOrEqual(words.length)
  })
  await fc.assert(property, { numRuns: models(600), ...replay })
})
