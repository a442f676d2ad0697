/**
 * Virtual time on a real PostgreSQL.
 *
 * @module
 */
import assert from "node:assert"
import { setTimeout as sleep } from "node:timers/promises"
import type { Pool } from "pg"
import { beforeAll, describe, expect, it } from "vitest"
import { LONGEST_PERIOD, SHORT_DELAY } from "../../../model-check/simulation/base/delay.ts"
import { type PostgresOptions, simulate } from "../../../model-check/simulation/index.ts"
import { LIMITS, usePostgres } from "./database.ts"

const newPool = usePostgres(`
  create table lease (until timestamptz, runs int);
  create table stamped (id int, created timestamptz default now());
  create table audited (id int, changed timestamptz);
  create function touch() returns trigger language plpgsql as $$ begin new.changed = clock_timestamp(); return new; end $$;
  create trigger touched before update on audited for each row execute function touch();
  create view due as select * from lease where until <= current_timestamp;
  create view overdue as select * from due;
  create function enqueue() returns void language sql begin atomic insert into stamped (id) values (1); end;
  create table bounded (at timestamptz constraint past check (at < localtimestamp));
  create table parent (id int primary key);
  create table child (id int references parent on update cascade, changed timestamptz);
  create trigger touched before update on child for each row execute function touch();
  create table split (id int, changed timestamptz) partition by list (id);
  create table part partition of split default;
  create trigger touched before insert on part for each row execute function touch();
  create view ids as select id from stamped;
  create schema own;
  create extension moddatetime schema own;
  create table modified (at timestamptz);
  create trigger stamp before update on modified for each row execute function own.moddatetime(at);
  create function own.now() returns timestamptz language sql as $$ select timestamptz '2001-01-01Z' $$;
  create role reader login`)
let pool: Pool
beforeAll(() => void (pool = newPool()))

/** The start of virtual time in the last execution. */
let start: number

/** Runs one process, which must pass, and returns its result and the warnings about the clock. */
const run = async <A>(body: () => Promise<A>, own = pool, options?: PostgresOptions) => {
  let value: A | undefined
  const { report, warnings = [] } = await simulate((world) => {
    world.postgres(own, options)
    start = Date.now()
    world.process("a", async () => void (value = await body()))
  }, LIMITS)
  expect(report).toMatch(/^holds/)
  return { value: value!, warnings: warnings.filter(({ kind }) => kind === "realClock").map(({ message }) => message) }
}

const elapsed = (row: object) => Object.values(row).map((date) => Number(date) - start)

describe("a lease of 30 s", () => {
  const leasing = (delay: number, faults: object, options?: PostgresOptions) =>
    simulate(async (world) => {
      await world.postgres(pool, options).query("delete from lease; insert into lease values (now(), 0)")
      const work = async () => {
        const { rowCount } = await pool.query(
          "update lease set until = now() + '30 s' where runs = 0 and until < now()",
        )
        if (rowCount === 1) await pool.query("update lease set runs = runs + 1")
      }
      world.process("a", work)
      world.process("b", () => sleep(delay).then(work))
      return async () => (await pool.query("select runs from lease")).rows[0].runs === 1
    }, { isolated: true, faults, ...LIMITS })

  it("expires during a pause, exactly at its end", async () => {
    expect((await leasing(30_000, { pause: 1, maxDelay: 30_000 })).violation?.kind).toBe("check")
    const { verdict, warnings } = await leasing(29_999, { pause: 1, maxDelay: 29_999 })
    expect([verdict, warnings]).toEqual(["holds", undefined])
  })

  it("is named as real without virtual time", async () => {
    expect(await leasing(30_000, { pause: 1, maxDelay: 30_000 }, { virtualTime: false })).toMatchObject({
      verdict: "holds",
      warnings: [{ kind: "realClock", target: "postgres", message: expect.stringMatching(/^now\(\) .*virtualTime/) }],
    })
  })
})

it("fixes now() at the start of the transaction, and the other clocks at the statement", async () => {
  const { value, warnings } = await run(async () => {
    const client = await pool.connect()
    const seen = []
    for (const text of ["begin", "savepoint s", "rollback to s", "commit and chain", "commit; begin", "rollback"]) {
      await client.query(text)
      await sleep(10)
      const clocks = "now(), transaction_timestamp(), current_timestamp, statement_timestamp(), clock_timestamp()"
      seen.push(elapsed((await client.query(`select ${clocks}`)).rows[0]).join())
    }
    client.release()
    return seen
  })
  expect(value)
    .toEqual(["0,0,0,10,10", "0,0,0,20,20", "0,0,0,30,30", "30,30,30,40,40", "40,40,40,50,50", "60,60,60,60,60"])
  expect(warnings).toEqual([])
})

it("applies to the setup and the final check", async () => {
  const seen: Array<number> = []
  const read = async () => void seen.push(...elapsed((await pool.query("select now()")).rows[0]))
  await simulate(async (world) => {
    world.postgres(pool)
    start = Date.now()
    world.process("a", () => sleep(5_000))
    await read()
    return read
  }, LIMITS)
  expect(seen.slice(0, 2)).toEqual([0, 5_000])
})

it("gives later statements of one instant later timestamps", async () => {
  const { value } = await run(async () => {
    const { rows } = await pool.query("select now()::text")
    return (await pool.query("select now() > $1 as later", [rows[0].now])).rows
  })
  expect(value).toEqual([{ later: true }])
})

it.each([
  "select now(), NOW ( /* ) */ ), pg_catalog.now(), \"now\"(), now()::date, now() at time zone 'utc'",
  "select current_date, localtimestamp, current_timestamp(0), localtimestamp (2), current_date + 1",
  "select * from now(), current_date",
  "select date_trunc('day', now()) from generate_series(1, 2) group by date_trunc('day', now())",
  "(select case when true then now() end)",
  "with t as (select now() as current_date) select t.current_date from t",
  "values (now()), (current_timestamp)",
])("keeps the names and types of the columns: %s", async (text) => {
  const query = () => pool.query({ text, rowMode: "array" })
  const { value, warnings } = await run(query)
  expect(value.fields.map(({ dataTypeID, name }) => [name, dataTypeID]))
    .toEqual((await query()).fields.map(({ dataTypeID, name }) => [name, dataTypeID]))
  for (const date of value.rows.flat()) expect(Math.abs(Number(date) - start)).toBeLessThan(2 * 86_400_000)
  expect(warnings).toEqual([])
})

it("derives the time of day from the session's time zone", async () => {
  const tokyo = newPool({ options: "-c timezone=Asia/Tokyo" })
  const { value } = await run(() => tokyo.query("select localtime(0), current_time(0)"), tokyo)
  const localtime = new Date(start + 9 * 3_600_000).toISOString().slice(11, 19)
  expect(value.rows).toEqual([{ localtime, current_time: `${localtime}+09` }])
})

it("leaves strings, comments and identifiers alone", async () => {
  const text = String
    .raw`select 'now()' as a, E'\' now()' as b, $x$ $$ now() $x$ as c, 'it''s now()' as "now()", '\' as d
    /* /* ' */ now() */ -- ' now()
    , now() > $1 as later`
  expect((await run(() => sleep(3_600_000).then(() => pool.query(text, [new Date()])))).value.rows)
    .toEqual([{ a: "now()", b: "' now()", c: " $$ now() ", "now()": "it's now()", d: "\\", later: true }])
})

it("calls a now() of the user's that comes first in search_path", async () => {
  const own = newPool({ options: "-c search_path=own,pg_catalog" })
  const { value } = await run(() => own.query("select now() a, own.now() b, pg_catalog.now() c"), own)
  expect(Object.values<Date>(value.rows[0]).map((date) => date.getUTCFullYear())).toEqual([
    2001,
    2001,
    new Date(start).getUTCFullYear(),
  ])
})

it("needs no privilege, and works in a read-only session", async () => {
  const own = newPool({ user: "reader", options: "-c default_transaction_read_only=on" })
  const { value, warnings } = await run(() => own.query("select now()"), own)
  expect([elapsed(value.rows[0]), warnings]).toEqual([[0], []])
})

it("stores definitions as they were written", async () => {
  const definitions = `
    select (1.);
    create table defined (at timestamptz default now());
    create table ruled ();
    create view clock as select now();
    create function twice() returns timestamptz language sql begin atomic select case when true then 1 end; select now(); end;
    create rule logged as on delete to ruled do also (delete from lease; insert into lease values (now()));
    insert into defined values (now());
    create table copied (at) as select now()`
  await simulate(async (world) => {
    await world.postgres(pool).query(`drop table if exists defined, ruled, copied; drop view if exists clock;
      drop function if exists twice; ${definitions}`)
    start = Date.now()
    world.process("a", () => {})
  }, LIMITS)
  const { rows: [{ copied, inserted, stored }] } = await pool.query(`select
    concat(pg_get_viewdef('clock'), pg_get_functiondef('twice'::regproc),
      (select definition from pg_rules where rulename = 'logged'),
      (select column_default from information_schema.columns where table_name = 'defined')) as stored,
    (select at from defined) as inserted, (select at from copied) as copied`)
  expect(stored.match(/now\(\)|touchstone|\d{4}-/g)).toEqual(["now()", "now()", "now()", "now()"])
  expect(elapsed({ inserted, copied })).toEqual([0, 0])
})

const DEFAULT = "now() in the default of stamped.created"
const TOUCH = "clock_timestamp() in the function touch"
const named = (uses: Array<string>) =>
  uses.map((use) => expect.stringContaining(`${use} uses the real clock of postgres`))

it.each<[string, Array<string>]>([
  ["insert into stamped (id) values (1)", [DEFAULT]],
  ["insert into public.stamped values (1)", [DEFAULT]],
  ["insert into \"stamped\" (id, created) values (1, default)", [DEFAULT]],
  ["insert into stamped (id, created) values (1, null); select from stamped; delete from stamped", []],
  ["select enqueue()", [DEFAULT]],
  ["update audited set id = 1", [TOUCH]],
  ["select from audited", []],
  ["update parent set id = 1", [TOUCH]],
  ["insert into split values (1)", [TOUCH]],
  ["insert into ids values (1)", [DEFAULT]],
  ["select from ids, parent, split", []],
  ["do $$ begin perform enqueue(); end $$", [DEFAULT]],
  ["create temp table snapshot as select from due", ["CURRENT_TIMESTAMP in the view due"]],
  ["select from overdue", ["CURRENT_TIMESTAMP in the view due"]],
])("finds the stored readings that a query runs: %s", async (text, uses) => {
  const query = () => pool.query(`${text}; select created, changed from stamped, audited where false`)
  expect((await run(query, pool, { virtualTime: false })).warnings).toEqual(named(uses))
  expect((await run(query)).warnings).toEqual([])
})

it.each<[string, Array<string>]>([
  ["update modified set at = null", ["moddatetime() in the trigger stamp on modified"]],
  ["select 'NOW()'::timestamptz is null", ["'NOW()'"]],
  ["insert into bounded values (null)", ["LOCALTIMESTAMP in the constraint past on bounded"]],
  ["select pg_sleep(0), timeofday() is null", ["pg_sleep()", "timeofday()"]],
  ["select 'now'::timestamptz is null", ["'now'"]],
  ["select age(date '2000-01-01') is null", ["age()"]],
  ["select age(now(), date '2000-01-01')", []],
  ["do $$ begin perform now(); end $$", ["now() in a DO statement"]],
  ["prepare p as select now()", ["now() in a PREPARE statement"]],
  ["create temp table t (at timestamptz default now())", ["now() in a CREATE statement"]],
  ["set idle_in_transaction_session_timeout = '1h'", ["idle_in_transaction_session_timeout in a SET statement"]],
])("names the uses of the real clock: %s", async (text, uses) => {
  expect((await run(() => pool.query(text))).warnings).toEqual(named(uses))
})

it("names a parameter and a setting that use the real clock", async () => {
  const own = newPool({ idle_in_transaction_session_timeout: 600_000 })
  expect((await run(() => own.query("select $1::date is null", ["today"]), own)).warnings).toEqual([
    expect.stringMatching(/^The parameter 'today' uses/),
    expect.stringMatching(/^idle_in_transaction_session_timeout in the settings of the connection uses/),
  ])
})

it("warns if clock_timestamp() should have advanced during a wait for a lock", async () => {
  const { warnings } = await run(async () => {
    const holder = await pool.connect()
    await holder.query("select pg_advisory_lock(1)")
    setTimeout(() => holder.release(true), 1_000)
    const { rows } = await pool.query("select clock_timestamp() from pg_advisory_xact_lock(1)")
    assert.deepEqual([elapsed(rows[0]), Date.now() - start], [[0], 1_000])
  })
  expect(warnings).toEqual([expect.stringContaining("stood still")])
})

it.each([["select now()", LONGEST_PERIOD + SHORT_DELAY], ["begin; select 1; commit", SHORT_DELAY]])(
  "lets a delay outlast a lease only if a statement reads the clock: %s",
  async (text, longest) => {
    const ends: Array<number> = []
    await simulate((world) => {
      world.postgres(pool)
      world.process("a", () => pool.query(text))
      return () => void ends.push(world.now)
    }, { faults: { late: 1 }, ...LIMITS })
    expect(Math.max(...ends)).toBe(longest)
  },
)
