/**
 * The outbox and saga kits on a real PostgreSQL.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { Pool } from "pg"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { checkOutbox, checkSaga, type OutboxSubject, type Publish } from "../../model-check/conformance/index.ts"
import { all } from "../support/replay.ts"
import { postgresServer } from "./servers/postgres.ts"

const effort = all ? 1 : 0.2

const used = new AsyncDisposableStack()
let pool: Pool
beforeAll(async () => {
  const { port } = used.use(await postgresServer())
  pool = used.adopt(new Pool({ host: "127.0.0.1", port, user: "postgres" }), (own) => own.end())
  await pool.query(`
    create table orders (id text primary key);
    create table outbox (id serial primary key, payload text, sent boolean default false);
    create table schedule (payload text primary key, created timestamptz default now());
    create table sagas (id text primary key, step int)`)
})
afterAll(() => used.disposeAsync())

const transaction = async (
  db: Pool,
  body: (query: (text: string, values?: Array<unknown>) => Promise<any>) => Promise<void>,
) => {
  const client = await db.connect()
  try {
    await client.query("begin")
    await body((text, values) => client.query(text, values))
    await client.query("commit")
    client.release()
  } catch (error) {
    client.release(true)
    throw error
  }
}

const outbox: Omit<OutboxSubject<Pool>, "relay"> = {
  async store() {
    await pool.query("delete from orders; delete from outbox; select setval('outbox_id_seq', 1, false)")
    return pool
  },
  service: (db) => (order) =>
    transaction(db, async (query) => {
      await query("insert into orders values ($1)", [order])
      await query("insert into outbox (payload) values ($1)", [order])
    }),
  committed: async (db) => (await db.query("select id from orders order by id")).rows.map(({ id }) => id),
}

describe("an outbox", () => {
  const relay = (db: Pool, publish: Publish) => () =>
    transaction(db, async (query) => {
      const { rows } = await query("select * from outbox where not sent order by id limit 50 for update skip locked")
      for (const { id, payload } of rows) {
        await publish(payload)
        await query("update outbox set sent = true where id = $1", [id])
      }
    })

  it("passes with two relays that lock the unsent rows", async () => {
    expect((await checkOutbox({ ...outbox, relay, relays: 2 }, { effort })).report).toMatch(/^checkOutbox passed/)
  })

  it("is incomplete if the service keeps its connection after one of its orders", async () => {
    const { verdict, warnings } = await checkOutbox(
      {
        ...outbox,
        relays: 1,
        relay,
        service: (db) => async (order) => {
          const client = await db.connect()
          await client.query(
            "with placed as (insert into orders values ($1)) insert into outbox (payload) values ($1)",
            [
              order,
            ],
          )
          if (order !== "a2") client.release()
        },
      },
      { effort: 0.05, without: ["lost", "late", "crash"] },
    )
    expect([verdict, warnings?.map(({ kind }) => kind)]).toEqual(["incomplete", ["leakedConnection"]])
  })

  it("does not take the connection of a running poll for a leak", async () => {
    const { report } = await checkOutbox(
      {
        ...outbox,
        relays: 1,
        // The relay limits its rate: it waits after each event, but for the first.
        relay: (db, publish) => {
          let sent = 0
          return relay(db, (order) => publish(order).then(() => sent++ > 0 ? sleep(10) : undefined))
        },
      },
      { effort: 0.02, without: ["lost", "late", "crash"] },
    )
    expect(report).toMatch(/^checkOutbox passed/)
  })

  it("violates noLeakedSession if its transaction goes through pool.query", async () => {
    const { report, verdict } = await checkOutbox(
      {
        ...outbox,
        service: (db) => async (order) => {
          await db.query("begin")
          await db.query("insert into orders values ($1)", [order])
          await db.query("insert into outbox (payload) values ($1)", [order])
          await db.query("commit")
        },
        relay,
      },
      { without: ["lost"], effort },
    )
    expect(report).toMatch(/^checkOutbox: noLeakedSession is violated[^]*keep one client from pool.connect/)
    expect(verdict).toBe("violated")
  })

  it("loses an event whose id commits late, if the relay polls above the last id", async () => {
    const subject = {
      ...outbox,
      relay: (_: Pool, publish: Publish) => {
        let last = 0
        return async () => {
          for (
            const { id, payload } of (await pool.query("select * from outbox where id > $1 order by id", [last])).rows
          ) {
            await publish(payload)
            last = id
          }
        }
      },
    }
    const { property, replay } = await checkOutbox(subject)
    expect(property).toBe("noLostEvent")
    expect((await checkOutbox(subject, { replay: replay! })).property).toBe("noLostEvent")
  })

  it("passes if its events are stamped by a default", async () => {
    const { verdict, warnings } = await checkOutbox(
      {
        relays: 1,
        store: () => pool.query("delete from schedule").then(() => pool),
        service: (db) => (order) => db.query("insert into schedule (payload) values ($1)", [order]),
        relay: (db, publish) => async () => {
          const recent =
            "select payload from schedule where created between now() - interval '1 day' and now() order by 1"
          for (const { payload } of (await db.query(recent)).rows) {
            await publish(payload)
            await db.query("update schedule set created = null where payload = $1", [payload])
          }
        },
        committed: async (db) =>
          (await db.query("select payload from schedule order by 1")).rows.map(({ payload }) => payload),
      },
      { effort },
    )
    expect([verdict, warnings]).toEqual(["passed", undefined])
  })
})

describe("a saga", () => {
  it("is incomplete if it keeps its connection when a step is rejected", async () => {
    const { verdict, warnings } = await checkSaga(
      {
        store: () => pool,
        orchestrator: (db, steps) => ({
          async run(id) {
            const client = await db.connect()
            for (const [at, step] of steps.entries()) {
              if (await step.execute(id)) continue
              for (const done of steps.slice(0, at).toReversed()) await done.compensate(id)
              return false
            }
            client.release()
            return true
          },
        }),
      },
      { effort: 0.05, without: ["lost", "late", "crash"] },
    )
    expect([verdict, warnings?.map(({ kind }) => kind)]).toEqual(["incomplete", ["leakedConnection"]])
  })

  it.each([["before", "passed", undefined], ["after", "violated", "progress"]])(
    "that logs %s each step has the verdict %s",
    async (when, expected, violated) => {
      const { property, verdict } = await checkSaga(
        {
          store: () => pool.query("delete from sagas").then(() => pool),
          orchestrator: (db, steps) => {
            const save = (id: string, step: number) =>
              db.query("insert into sagas values ($1, $2) on conflict (id) do update set step = $2", [id, step])
            const finish = (id: string) => db.query("delete from sagas where id = $1", [id])
            const abort = async (id: string, last: number) => {
              for (let step = last; step >= 0; step--) await steps[step].compensate(id)
              await finish(id)
              return false
            }
            return {
              async run(id) {
                for (const [index, step] of steps.entries()) {
                  if (when === "before") await save(id, index)
                  const isDone = await step.execute(id).catch(() => false)
                  if (when === "after") await save(id, index)
                  if (!isDone) return abort(id, index)
                }
                await finish(id)
                return true
              },
              async recover() {
                for (const { id, step } of (await db.query("select * from sagas order by id")).rows) {
                  await abort(id, step)
                }
              },
            }
          },
        },
        { effort },
      )
      expect({ property, verdict }).toEqual({ property: violated, verdict: expected })
    },
  )
})
