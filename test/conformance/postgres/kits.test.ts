/**
 * The kits on code that opens its own connections, and on stored SQL.
 *
 * @module
 */
import { createClient } from "@redis/client"
import { Client, Pool } from "pg"
import { beforeAll, describe, expect, it } from "vitest"
import { checkLock, checkOptimisticLock, type StoreOptions } from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"
import { redisServer } from "../servers/redis.ts"
import { listening, urlOf, usePostgres } from "./database.ts"

const newPool = usePostgres(`
  create table accounts (id int primary key, balance bigint);
  create table leases (id int primary key default 1, owner text, until timestamptz default now() + interval '100 s');
  create role app login;
  grant all on leases to app;
  create table changes ();
  create function changed() returns event_trigger language plpgsql as $$ begin insert into changes default values; end $$;
  create event trigger changed on ddl_command_end execute function changed()`)
let pool: Pool
beforeAll(() => void (pool = newPool()))

const QUICK = { effort: 0.1 }

/** A search that finds nothing uses up its budget. To pass, it must still reach every case and every fault. */
const BRIEF = all ? QUICK : { effort: 0.03 }

const reset = () => pool.query("delete from leases; delete from accounts; insert into accounts values (1, 0), (2, 0)")
const balanceIn = async (db: Pool) =>
  Number((await db.query("select balance from accounts where id = 1")).rows[0].balance)

describe.each([["a Pool", () => pool], ["a URL", () => urlOf(pool)]])(
  "own connections, if the store is %s",
  (_, result) => {
    const store = () => reset().then<Pool | string>(result)
    const account = (condition: string) => ({
      sharedClient: false,
      store,
      client: () => {
        const db = listening(new Pool({ connectionString: urlOf(pool) }))
        return {
          read: () => balanceIn(db),
          async update(change: (value: number) => number) {
            const old = await balanceIn(db)
            const text = `update accounts set balance = $1 where id = 1 and ${condition}`
            return (await db.query(text, [change(old), old])).rowCount === 1
          },
        }
      },
    })

    it("pass with a compare-and-set", async () => {
      expect((await checkOptimisticLock(account("balance = $2"), QUICK)).report).toMatch(
        /^\w+ passed.*\n {2}properties/,
      )
    })

    it("lose an update without one, which replays", async () => {
      const { property, replay } = await checkOptimisticLock(account("balance >= $2"), QUICK)
      expect(property).toBe("noLostUpdate")
      expect((await checkOptimisticLock(account("balance >= $2"), { replay: replay! })).property).toBe(property)
    })

    it("may hold an advisory lock", async () => {
      const { report } = await checkLock({
        sharedClient: false,
        store,
        client: () => ({
          async acquire() {
            const client = new Client(urlOf(pool))
            await client.connect()
            return client.query("select pg_advisory_lock(1)").then(() => client)
          },
          release: (client: Client) => client.end(),
        }),
      }, BRIEF)
      expect(report).toMatch(/^\w+ passed.*\n {2}properties/)
    })
  },
)

it.each([["NX", /^checkLock passed/], ["GET", /mutualExclusion is violated/]])(
  "checks a lock with SET %s at the URL of Redis",
  async (option, expected) => {
    await using server = await redisServer()
    const address = `redis://127.0.0.1:${server.port}`
    const admin = await createClient({ url: address }).connect()
    const RELEASE = `if redis.call("get", KEYS[1]) == ARGV[1] then redis.call("del", KEYS[1]) end`
    const { report } = await checkLock({
      sharedClient: false,
      lease: 1_000,
      store: () => admin.flushDb().then(() => address),
      client: (url) => {
        const connected = createClient({ url }).on("error", () => {}).connect()
        const send = async (...args: Array<string>) => (await connected).sendCommand(args)
        return {
          async tryAcquire() {
            const owner = crypto.randomUUID()
            return (await send("SET", "lock", owner, "PX", "1000", option) !== null || option === "GET") && owner
          },
          release: (owner: string) => send("EVAL", RELEASE, "1", "lock", owner),
        }
      },
    }, QUICK).finally(() => admin.destroy())
    expect(report).toMatch(expected)
  },
)

it("warns of a deadlock that needs no fault, even if the code catches it", async () => {
  const { verdict, warnings } = await checkOptimisticLock(
    {
      sharedClient: false,
      store: () => reset().then(() => pool),
      client: (db, id) => ({
        read: () => balanceIn(db),
        async update(change) {
          const client = await db.connect()
          await client.query("begin")
          for (const row of id === "b" ? [2, 1] : [1, 2]) {
            await client.query("update accounts set balance = balance + $1 where id = $2", [change(0), row]).catch(
              () => {},
            )
          }
          return (await client.query("commit").finally(() => client.release())).command === "COMMIT"
        },
      }),
    },
    { ...BRIEF, without: ["lost", "late", "crash"] },
  )
  expect([verdict, warnings?.map(({ kind }) => kind)]).toEqual(["passed", ["deadlock"]])
})

it.each([{ rows: [2, 1], expected: ["deadlock"] }, ...all ? [{ rows: [1, 2], expected: undefined }] : []])(
  "warns if a batch of the rows $rows can deadlock with a sorted one",
  async ({ expected, rows }) => {
    const add = "insert into accounts select unnest($1::int[]), $2 on conflict (id) do update " +
      "set balance = accounts.balance + $2"
    const { verdict, warnings } = await checkOptimisticLock(
      {
        store: () => reset().then(() => pool),
        client: (db, id) => ({
          read: () => balanceIn(db),
          update: (change) => db.query(add, [id === "b" ? rows : [1, 2], change(0)]).then(() => true),
        }),
      },
      { effort: 0.02, without: ["lost", "late", "crash"] },
    )
    expect([verdict, warnings?.map(({ kind }) => kind)]).toEqual(["passed", expected])
  },
)

it.each<[string, StoreOptions, RegExp, number]>([
  ["postgres", {}, /^checkLock passed.*\n {2}properties/, 2],
  ["postgres", { virtualTime: false }, /^checkLock is incomplete.*virtualTime/, 0],
  ["app", {}, /^checkLock is incomplete.*\n.*the default of leases.until/, 0],
])("a lease that ends at a default, as %s with %o", async (user, remote, expected, changes) => {
  const own = newPool({ user })
  await pool.query("delete from changes")
  const { report } = await checkLock(
    {
      sharedClient: false,
      lease: 100_000,
      remote,
      store: () => reset().then(() => own),
      client: (db) => ({
        async tryAcquire() {
          const owner = crypto.randomUUID()
          const claim = `insert into leases (owner) values ($1)
          on conflict (id) do update set owner = $1, until = excluded.until where leases.until <= now()`
          return (await db.query(claim, [owner])).rowCount === 1 && owner
        },
        release: (owner: string) => db.query("delete from leases where owner = $1", [owner]),
      }),
    },
    { ...BRIEF, without: ["pause"] },
  )
  expect(report).toMatch(expected)
  expect((await pool.query("select from changes")).rowCount).toBe(changes)
})
