/**
 * A simulation leaves the user's definitions as it found them, and gets along with others on the same database.
 *
 * @module
 */
import assert from "node:assert"
import { setTimeout as sleep } from "node:timers/promises"
import { Pool } from "pg"
import { beforeAll, describe, expect, it } from "vitest"
import { outside } from "../../../model-check/simulation/base/actor.ts"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { dumpOf, LIMITS, urlOf, usePostgres } from "./database.ts"
import { searchInProgram } from "./searching-program.ts"

const newPool = usePostgres(`
  create schema test;
  create schema "Other";
  create role tenant login superuser;
  create schema tenant;
  create table orders (created timestamptz default now());
  create table test.orders (like orders including all);
  create table "Other".orders (like orders including all);
  create table tenant.orders (like orders including all);
  create function place() returns timestamptz language sql as 'insert into orders default values returning created';
  create function place_other() returns timestamptz language sql set search_path = "Other" as 'select public.place()';
  create function place_in(name text) returns timestamptz language plpgsql as $$ declare at timestamptz; begin
    execute format('insert into %I.orders default values returning created', name) into at; return at; end $$;
  create function enter() returns text language sql as $$ select set_config('search_path', 'test', false) $$;
  create view recent with (security_barrier) as
    select created from orders where created > current_timestamp(3) - interval '1 day' and created::date >= current_date
    with check option;
  create function stamps() returns text language plpgsql as $$ begin
    return concat(now(), clock_timestamp(), localtimestamp(
      2)); end $$;
  create function stamp() returns timestamptz return coalesce(statement_timestamp(), clock_timestamp());
  create table wallet (balance int);
  insert into wallet values (100);
  create table purse as table wallet`)

const INSERT = "insert into orders default values returning created"

let admin: Pool
let url: string

beforeAll(() => void (url = urlOf(admin = newPool())))

describe("a table that several schemas have", () => {
  /** Any change of a default replaces its row in the catalog. */
  const defaults = async (): Promise<Array<{ oid: number; schema: string }>> =>
    (await admin.query(`select pg_attrdef.oid, nspname as schema from pg_attrdef
      join pg_class on pg_class.oid = adrelid join pg_namespace on pg_namespace.oid = relnamespace order by 2`)).rows

  /** The last query must return the virtual time. */
  const inserting = (queries: ReadonlyArray<string>, settings: object, connect = "server"): Scenario => (world) => {
    const [own, config] = [newPool(settings), { ...admin.options, ...settings }]
    const db = connect === "server" ? (world.server(urlOf(own)), new Pool(config)) : world.postgres(own)
    world.process("shop", async () => {
      const client = await db.connect()
      await sleep(60_000)
      for (const query of queries.slice(0, -1)) await client.query(query)
      assert.equal(Number(Object.values((await client.query(queries.at(-1)!)).rows[0])[0]), Date.now())
      client.release()
    })
  }

  describe.each(["server", "postgres"])("under world.%s", (connect) => {
    it.each<[string, string, ReadonlyArray<string>, object]>([
      ["the default path", "public", [INSERT], {}],
      ["a qualified name", "test", [INSERT.replace("orders", "test.orders")], {}],
      ["an option of the connection", "test", [INSERT], { options: "-c search_path=test,public" }],
      ["SET", "Other", [`set search_path = "Other", public`, INSERT], {}],
      ["the end of a SET LOCAL", "public", ["begin", "set local search_path = test", "commit", INSERT], {}],
      ["the user's own schema", "tenant", [INSERT], { user: "tenant" }],
      ["SET ROLE", "tenant", ["set role tenant", INSERT], {}],
      ["the path of a function's caller", "test", ["set search_path = test, public", "select place()"], {}],
    ])("is edited only where %s leads", async (_, schema, queries, settings) => {
      const before = await defaults()
      const { edited, report } = await simulate(inserting(queries, settings, connect), LIMITS)
      expect(report).toMatch(/^holds.*\nEdited 1 definition in PostgreSQL/s)
      expect(edited).toEqual([{ kind: "default", schema, name: "orders", column: "created" }])
      const changed = (await defaults()).filter(({ oid }, index) => oid !== before[index].oid)
      expect(changed.map((one) => one.schema)).toEqual([schema])
    })
  })

  it.each([
    ["a function with its own path", ["select place_other()"]],
    ["dynamic SQL", ["select place_in('test')"]],
    ["a function that changes the path", ["select enter()", INSERT]],
  ])("is virtual behind %s", async (_, queries) => {
    expect((await simulate(inserting(queries, {}), LIMITS)).verdict).toBe("holds")
  })

  it("is virtual in a schema that each setup creates", async () => {
    let setups = 0
    const { verdict } = await simulate(async (world) => {
      assert(++setups < 20)
      await admin.query(`create schema run${setups}; create table run${setups}.orders (like orders including all)`)
      return inserting([INSERT], { options: `-c search_path=run${setups}` })(world)
    }, LIMITS)
    expect(verdict).toBe("holds")
  })
})

it.each(["SIGINT", "SIGKILL"] as const)("has the server restore the definitions after %s", async (signal) => {
  const schema = async (): Promise<string> => (await dumpOf(url)).replaceAll(/^COPY .*?^\\\.$/gms, "")
  const before = await schema()
  await using program = await searchInProgram(url, {}, `${INSERT}; select stamp(), stamps() from recent`)
  const during = await schema()
  for (
    const name of ["TABLE public.orders", "VIEW public.recent", "FUNCTION public.stamp(", "FUNCTION public.stamps"]
  ) {
    expect(during.split(`CREATE ${name}`)[1].split("\n--")[0]).toContain("touchstone")
  }
  await program.kill(signal)
  await expect.poll(schema, { timeout: 100_000 }).toBe(before)
})

it("does not hold a connection to each database that a setup has created", async () => {
  let setups = 0
  const { executions, verdict } = await simulate(async (world) => {
    const database = `run${++setups}`
    await admin.query(`create database ${database}`)
    await admin.query(`comment on database ${database} is 'disposable'`)
    const db = world.postgres(newPool({ database }))
    for (const name of ["a", "b"]) world.process(name, () => db.query("select 1"))
    return async () =>
      (await admin.query("select from pg_stat_activity where application_name ~ ' runs$'")).rowCount! <= 8
  }, { ...LIMITS, maxExecutions: 10 })
  expect([verdict, executions]).toEqual(["incomplete", 10])
})

it("lets the setup drop its database and create it again", async () => {
  const shop = newPool({ database: "shop" })
  const { executions, verdict } = await simulate(async (world) => {
    await admin.query("drop database if exists shop")
    await admin.query("create database shop")
    await admin.query("comment on database shop is 'disposable'")
    const db = world.postgres(shop)
    for (const name of ["a", "b"]) world.process(name, () => db.query("select 1"))
  }, { ...LIMITS, maxExecutions: 3 })
  expect([verdict, executions]).toEqual(["incomplete", 3])
})

describe("concurrent simulations", () => {
  const withdrawals = (table: string, lock: string, beforeCheck?: () => unknown): Scenario => async (world) => {
    await admin.query(`update ${table} set balance = 100`)
    world.server(url)
    for (const name of ["a", "b"]) {
      world.process(name, async () => {
        const client = await new Pool({ connectionString: url }).connect()
        await client.query("begin")
        const { rows } = await client.query(`select balance from ${table} ${lock}`)
        await client.query(`update ${table} set balance = $1`, [rows[0].balance - 10])
        await client.query("commit")
      })
    }
    return async () => {
      await beforeCheck?.()
      return (await admin.query(`table ${table}`)).rows[0].balance === 80
    }
  }
  const verdictOf = async (scenario: Scenario): Promise<string> =>
    (await simulate(scenario, { ...LIMITS, isolated: true })).verdict

  it("get their own verdicts on the same row", async () => {
    const locks = ["for update", "for update", ""]
    expect(await Promise.all(locks.map((lock) => verdictOf(withdrawals("wallet", lock)))))
      .toEqual(["holds", "holds", "violated"])
  })

  it("do not deadlock if each logs in with two roles", async () => {
    const checking = new Set<string>()
    const failing = (name: string): Scenario => (world) => {
      world.server(url)
      for (const user of ["postgres", "tenant"]) {
        world.process(user, () => new Pool({ ...admin.options, user }).query("table wallet"))
      }
      return async () => {
        for (checking.add(name); checking.size < 2;) await outside(() => sleep(10))
        return false
      }
    }
    expect(await Promise.all(["one", "other"].map(failing).map(verdictOf))).toEqual(["violated", "violated"])
  })

  it("do not wait for one on other tables", async () => {
    let [checks, isOver] = [0, false]
    const started = Promise.withResolvers<void>()
    const stay = async (): Promise<void> => {
      if (++checks < 2) return
      started.resolve()
      for (;;) if (isOver || await outside(() => sleep(10, false))) return
    }
    const other = verdictOf(withdrawals("purse", "for update", stay))
    await started.promise
    expect(await verdictOf(withdrawals("wallet", ""))).toBe("violated")
    isOver = true
    expect(await other).toBe("holds")
  })
})
