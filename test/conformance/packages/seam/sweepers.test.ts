import type { Redis } from "ioredis"
import assert from "node:assert"
import { join } from "node:path"
import { runInThisContext } from "node:vm"
import type { Pool } from "pg"
import { describe, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../../model-check/simulation/index.ts"
import { ignore, increment, readAndWrite, useServers } from "./servers.ts"

const { count, explore, newPool, newRedis, real } = useServers(`
  create table holds (id serial, until timestamptz); create unique index on holds (id) where id = 0;
  create table payments (status text, at timestamptz default now());
  create schema shop;
  create table shop.accounts (id int primary key, plan text, until timestamptz);
  create table shop.orders (account int references shop.accounts on delete cascade)`)

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000]

const HOLD = "insert into holds (until) select now() + $1"
const holds = async (): Promise<number> => (await real.sql.query("table holds")).rows.length

/** Schedulers, and a queue that retries a job until it succeeds. Their frames are those of an installed package. */
const { addJob, cron, every, work }: Record<string, (...args: Array<unknown>) => Promise<void>> = runInThisContext(
  `({
    every: (period, run) => void setInterval(run, period),
    cron: (period, run, start = Date.now(), last = 0) => void setInterval(() => {
      if (last < (last = Math.floor((Date.now() - start) / period))) run()
    }, 1_000),
    addJob: (redis, delay) => redis.zadd("jobs", Date.now() + delay, "job"),
    work: (redis, period, handle) => void setInterval(async () => {
      if (await redis.zremrangebyscore("jobs", 0, Date.now()) === 0) return
      await handle().catch(() => redis.zadd("jobs", Date.now(), "job"))
    }, period),
  })`,
  join(import.meta.dirname, "node_modules", "jobs", "index.js"),
)

describe("the look-ahead", () => {
  const EXPIRE = "update accounts set plan = 'free' where until < now()"
  const inTransaction = async (pool: Pool): Promise<void> => {
    const client = await pool.connect()
    await client.query("begin isolation level serializable")
    await client.query("savepoint attempt")
    await client.query("select 1 / 0").catch(() => client.query("rollback to attempt"))
    await client.query({ name: "expire", text: EXPIRE })
    assert.equal((await client.query("commit")).command, "COMMIT")
    client.release()
  }

  it.each<[string, (pool: Pool) => Promise<unknown>]>([
    ["an update", (pool) => pool.query(EXPIRE)],
    ["a cascade", (pool) => pool.query("delete from accounts where until < now() returning id")],
    ["a script", (pool) => pool.query(`begin; ${EXPIRE}; commit; ${EXPIRE}`)],
    ["a transaction", inTransaction],
    ["an update after an error", (pool) => pool.query("select 1 / 0").catch(() => pool.query(EXPIRE))],
  ])("sees %s on another connection, and rolls it back", async (_, sweep) => {
    await real.sql.query(`delete from shop.accounts; insert into shop.accounts values (1, 'paid', now() + '30 days');
      insert into shop.orders values (1)`)
    const PAID = "select count(*)::int as n from shop.accounts, shop.orders where plan = 'paid'"
    const seen = new Set<number>()
    const { verdict } = await explore((world) => {
      const [shop, other] = [newPool({ options: "-c search_path=shop" }), newPool()]
      void every(DAY, async () => seen.add((await other.query(PAID)).rows[0].n) && await sweep(shop))
      world.process("a", () => increment(other))
    })
    expect([verdict, [...seen], (await real.sql.query(PAID)).rows]).toEqual(["holds", [1, 0], [{ n: 1 }]])
  })

  const SCRIPT = "redis.call('del', 'sessions', 'token') redis.call('set', 'swept', 1)"

  it.each<[string, (redis: Redis) => Promise<unknown>]>([
    ["a command", (redis) => redis.zremrangebyscore("sessions", 0, Date.now())],
    ["a transaction", (redis) => redis.multi().del("token", "sessions").set("swept", 1, "EX", 60).exec()],
    ["a script", (redis) => redis.eval(SCRIPT, 0)],
    ["a flush", (redis) => redis.flushdb()],
  ])("undoes %s in Redis", async (_, sweep) => {
    const seen = new Set<number>()
    const { verdict } = await explore(async (world) => {
      await real.keys.zadd("sessions", 1, "ann")
      const redis = newRedis()
      void every(DAY, async () => seen.add(await redis.zcard("sessions")) && await sweep(redis))
      world.process("a", () => newRedis().set("token", "t", "PX", 3 * DAY))
    })
    expect([verdict, [...seen], (await real.keys.keys("*")).toSorted()]).toEqual(["holds", [1, 0], [
      "sessions",
      "token",
    ]])
    expect(Math.round(await real.keys.pttl("token") / DAY)).toBe(3)
  })
})

describe("an hourly sweeper", () => {
  const racy = async (pool: Pool, time: string) =>
    (await pool.query("select from holds")).rowCount || pool.query(HOLD, [time])
  const atomic = (pool: Pool, time: string) =>
    pool.query("insert into holds values (0, now() + $1) on conflict do nothing", [time])

  const booking = (
    book: typeof racy,
    isRight: (holds: number, refunds: number) => boolean,
    { isConcurrent = false, schedule = every, sweepers = 1, time = "2 days" } = {},
  ): Scenario =>
  async (world) => {
    await real.sql.query("delete from holds; select setval('holds_id_seq', 1)")
    let refunds = 0
    for (const pool of Array.from({ length: sweepers }, () => newPool())) {
      void schedule(HOUR, async () => {
        for (const { id } of (await pool.query("select id from holds where until < now() order by id")).rows) {
          await pool.query("delete from holds where id = $1", [id])
          refunds++
        }
      })
    }
    const request = () => book(newPool(), time)
    if (isConcurrent) world.process("both", () => Promise.all([request(), request()]))
    else for (const name of "ab") world.process(name, request)
    return async () => isRight(await holds(), refunds)
  }

  describe.each([
    ["on an interval", {}],
    ["on the ticks of a scheduler", { schedule: cron, time: "15 minutes" }],
    ["in two instances", { sweepers: 2 }],
    ["beside concurrent requests", { isConcurrent: true }],
  ])("%s", (_, options) => {
    it("does not fail a check of the state before it", async () => {
      expect((await explore(booking(atomic, (n) => n === 1, options), { isolated: true })).report).toMatch(/^holds/)
    })

    it("does not hide a race of requests", async () => {
      const { report } = await explore(booking(racy, (n) => n <= 1, options), { maxDeviations: 2, maxExecutions: 40 })
      expect(report).toMatch(/^violated/)
    })
  })

  it("does not run either of two tasks under a check of the state before them", async () => {
    const { report } = await explore(async (world) => {
      await real.sql.query("delete from holds")
      const pool = newPool()
      void every(HOUR, async () => {
        const isDue = async (time: string) =>
          (await pool.query("select from holds where until < now() + $1", [time])).rowCount
        if (await isDue("0 hours")) await pool.query("delete from holds")
        else if (await isDue("1 hour")) await increment(pool)
      })
      world.process("a", () => newPool().query(HOLD, ["150 minutes"]))
      return async () => await holds() === 1 && await count() === 0
    })
    expect(report).toMatch(/^holds/)
  })

  it("is awaited if the check needs it", async () => {
    for (const isRight of [(_: number, refunds: number) => refunds === 1, (n: number) => n === 0]) {
      expect((await explore(booking(atomic, isRight), { isolated: true })).report).toMatch(/^holds[^]*The clock leaps/)
    }
  })

  it.each([
    ["loses an update among its own calls", readAndWrite, 0, "violated"],
    ["loses a statement between two writes", increment, 1, "violated"],
    ["is correct", increment, 0, "holds"],
  ])("is explored under a check that tolerates it, if it %s", async (_, restock, lost, expected) => {
    const { verdict } = await explore(async (world) => {
      await real.sql.query("delete from holds")
      const pool = newPool()
      const sweep = async (): Promise<void> => {
        const { rows } = await pool.query("delete from holds where until < now() returning 1")
        await Promise.all(rows.map(() => restock(pool)))
      }
      void every(HOUR, () => sweep().catch(ignore))
      world.process("a", () => newPool().query(`${HOLD} from generate_series(1, 2)`, ["15 minutes"]), {
        reliable: true,
      })
      return async () => await holds() + await count() === 2
    }, { faults: { lost } })
    expect(verdict).toBe(expected)
  })

  it.each([
    ["15 minutes", false],
    ["2 days", true],
  ])("races with another after %s (reset: %s)", async (time, reset) => {
    const { report } = await simulate((world) => {
      world.server(real.postgresUrl, { reset })
      return booking(atomic, (_, refunds) => refunds <= 1, { sweepers: 2, time })(world)
    })
    expect(report).toMatch(/^violated[^]*the clock leaps/)
  })

  it.each([1, 2])("keeps rows that expire in 300 days and that nothing restores, in %d instances", async (length) => {
    await real.sql.query("delete from holds; insert into holds (until) values (now() + '300 days')")
    const { report } = await explore((world) => {
      for (const pool of Array.from({ length }, () => newPool())) {
        void every(HOUR, () => pool.query("delete from holds where until < now() returning id"))
      }
      world.process("a", () => increment(newPool()))
    })
    expect(await holds()).toBe(1)
    expect(report).toMatch(/^holds[^]*more than a day away.*reset: true/)
  })
})

describe("sweepers with different periods", () => {
  const refunding = (time: string, claim: string, isRight: (refunds: number) => boolean): Scenario => async (world) => {
    await real.sql.query("delete from holds")
    let refunds = 0
    for (const period of [MINUTE, 5 * MINUTE]) {
      const pool = newPool()
      void every(period, async () => {
        if ((await pool.query(claim)).rowCount === 0) return
        refunds++
        await pool.query("delete from holds")
      })
    }
    world.process("a", () => newPool().query(HOLD, [time]), { reliable: true })
    return () => isRight(refunds)
  }
  const [RACY, ATOMIC] = ["select from holds where until < now()", "delete from holds where until < now() returning 1"]

  it.each([
    ["needs", (refunds: number) => refunds === 1],
    ["tolerates", (refunds: number) => refunds <= 1],
  ])("race if they are due together, under a check that %s the sweep", async (_, isRight) => {
    const racy = refunding("14.5 minutes", RACY, isRight)
    const { replay, schedule, verdict } = await explore(racy)
    expect([verdict, replay]).toEqual(["violated", expect.stringMatching(/^10:\w*:8:/)])
    expect(await explore(racy, { replay: replay! })).toMatchObject({ verdict, schedule, replay })
    expect((await explore(refunding("14.5 minutes", ATOMIC, isRight))).report).toMatch(/^holds/)
  })

  it("otherwise race only if a message is late", async () => {
    const racy = refunding("13.5 minutes", RACY, (refunds) => refunds <= 1)
    expect((await explore(racy)).verdict).toBe("holds")
    expect((await explore(racy, { faults: { late: 1 } })).report).toMatch(/^violated[^]*900000 ms .*timer of 300000 ms/)
  })
})

describe("a reconciler that also works without faults", () => {
  /** Each minute, it archives the settled payments, and completes those that a lost message has left pending. */
  const reconciling = (
    { afterLoss = ["pending"], instances = 1, repairAfter = "1 hour" },
  ): Scenario =>
  async (world) => {
    await real.sql.query("delete from payments")
    for (const pool of Array.from({ length: instances }, () => newPool())) {
      void every(MINUTE, async () => {
        try {
          const { rows } = await pool.query(
            "select status from payments where at < now() - (case status when 'paid' then $1 else $2 end)::interval",
            ["1 hour", repairAfter],
          )
          if (rows[0]?.status === "paid") await pool.query("delete from payments")
          if (rows[0]?.status === "pending") await pool.query("update payments set status = 'paid', at = now()")
          if (rows[0]?.status === "pending") await increment(pool)
        } catch {}
      })
    }
    const pool = newPool()
    const record = (statuses: Array<string>) => pool.query("insert into payments select unnest($1::text[])", [statuses])
    const bank = world.remote("bank", { pay: async () => ["paid"] })
    world.process("a", () => bank.pay().catch(() => afterLoss).then(record).catch(ignore))
    return async () => {
      const { rows } = await real.sql.query("select status from payments")
      return await count() <= 1 && rows.length <= 1 && rows[0]?.status !== "pending"
    }
  }
  const faults = { lost: 1 }

  it.each(["40 minutes", "1 hour", "2 hours"])("holds if it repairs after %s", async (repairAfter) => {
    expect((await explore(reconciling({ repairAfter }), { faults })).report).toMatch(/^holds[^]*The clock leaps/)
  })

  it("races with another in the repair", async () => {
    const { report } = await explore(reconciling({ instances: 2 }), { faults })
    expect(report).toMatch(/^violated[^]*the clock leaps[^]*update counter[^]*update counter/)
  })

  it("does not hide the damage of a fault that it merely archives", async () => {
    expect((await explore(reconciling({ afterLoss: ["paid", "paid"] }), { faults })).violation?.kind).toBe("check")
  })
})

describe("a job with many attempts", () => {
  /** It does harm in its last attempt. */
  const retrying = (attempts: number, retry: (redis: Redis) => Promise<void>): Scenario => (world) => {
    const redis = newRedis()
    let made = 0
    void work(redis, HOUR, async () => void (++made < attempts && await retry(redis)))
    world.process("a", () => addJob(newRedis(), 0))
    return () => made < attempts
  }
  const fail = (): Promise<void> => Promise.reject(new Error("the bank is closed"))

  it("is followed to the 30th", async () => {
    expect((await explore(retrying(30, fail))).verdict).toBe("violated")
  })

  it.each([
    ["fails", 1_000, fail],
    ["adds itself again", 100, (redis: Redis) => addJob(redis, 0)],
  ])("is no cron job if it %s %d times, and gets no leap after maxSeconds", async (_, attempts, retry) => {
    const { reason } = await explore(retrying(attempts, retry), { maxSeconds: 1e-6 })
    expect(reason).toMatch(/the timers of jobs still find work after .* \(maxSeconds\)/)
  })
})

describe("a job that only a fault causes", () => {
  const recovering = (isDetour: boolean): Scenario => (world) => {
    const redis = newRedis()
    const state = { order: "", isDirty: false, isPending: false }
    void work(redis, HOUR, async () => Object.assign(state, { isDirty: false, isPending: false }))
    const bank = world.remote("bank", { audit: async () => {}, pay: async () => {} })
    world.process("a", async () => {
      const hasRaced = state.order === "b"
      if (hasRaced && isDetour) await bank.audit().catch(() => {})
      await bank.pay().catch(() => {
        Object.assign(state, { isDirty: hasRaced, isPending: !isDetour })
        return addJob(redis, HOUR)
      })
    })
    world.process("b", () => state.order = "b")
    return () => {
      assert(!state.isDirty, "dirty")
      assert(!state.isPending, "pending")
    }
  }

  it.each([
    ["adds a request before the lost one", true],
    ["fails another assertion than the fault does", false],
  ])("does not hide a race that %s", async (_, isDetour) => {
    expect((await explore(recovering(isDetour), { faults: { lost: 1 } })).report).toMatch(
      /check fails before the clock/,
    )
  })
})
