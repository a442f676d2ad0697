/**
 * The second search finds the victims of a slow commit, and never passes a failure that it has seen.
 *
 * @module
 */
import assert from "node:assert"
import { Pool } from "pg"
import { beforeAll, describe, expect, it } from "vitest"
import { runKit } from "../../../model-check/conformance/kit/kit.ts"
import { settingsOf } from "../../../model-check/conformance/kit/options.ts"
import { currentExecution } from "../../../model-check/simulation/execution/execution.ts"
import { assertSimulation, type Scenario, simulate, type World } from "../../../model-check/simulation/index.ts"
import { splitsWrites } from "../../../model-check/simulation/scheduling/facts.ts"
import { LIMITS, urlOf, usePostgres } from "./database.ts"

const newPool = usePostgres("create table hits as select 0 as count; create table events (id serial, author text)")
let admin: Pool
beforeAll(() => void (admin = newPool()))

/** Resets the data, and returns a simulated pool. */
const open = async (world: World): Promise<Pool> => {
  await admin.query("delete from events; select setval('events_id_seq', 1, false); drop table if exists settings")
  world.server(urlOf(admin))
  return new Pool({ connectionString: urlOf(admin) })
}

const countEvents = async (): Promise<number> => (await admin.query("table events")).rowCount!

const COMPLETE = { ...LIMITS, isolated: true }
const SHORT = { ...LIMITS, maxExecutions: 2 }
const APPEND = "insert into events default values"

describe("a poller on id > last", () => {
  const polling = (order: string, append: string, isOneProcess = false): Scenario => async (world) => {
    const pool = await open(world)
    const seen: Array<number> = []
    const poll = async (db: Pool): Promise<void> => {
      const { rows } = await db.query("select id from events where id > $1 order by id", [seen.at(-1) ?? 0])
      seen.push(...rows.map(({ id }) => id))
    }
    const act = (name: string) => name === "r" ? poll(pool) : pool.query("select").then(() => pool.query(append))
    if (isOneProcess) world.process("app", () => Promise.all([...order].map(act)))
    else for (const name of order) world.process(name, () => act(name))
    return () => poll(admin).then(() => seen.length === 2)
  }

  it.each(["abr", "arb", "rab"])("skips a slow commit if the processes are declared as %s", async (order) => {
    expect((await simulate(polling(order, APPEND), COMPLETE)).verdict).toBe("violated")
  })

  it("skips it if one process sends all requests", async () => {
    const { verdict } = await simulate(polling("rab", APPEND, true), { ...LIMITS, maxExecutions: 20 })
    expect(verdict).toBe("violated")
  })

  it("holds if the writers take turns", async () => {
    const append = "insert into events (author) select '' from pg_advisory_xact_lock(1)"
    const { verdict, warnings } = await simulate(polling("arb", append), COMPLETE)
    expect([verdict, warnings]).toEqual(["holds", undefined])
  })
})

const sending = (...queries: ReadonlyArray<string>): Scenario => async (world) => {
  const pool = await open(world)
  for (const name of "ab") {
    world.process(name, async () => {
      for (const query of queries) await pool.query(query)
    })
  }
}

describe("concurrent definitions", () => {
  const CREATE = "create table if not exists settings (name text)"

  it.each([CREATE, `set search_path = public; ${CREATE}; grant select on settings to public`])(
    "collide in %s",
    async (query) => {
      const { replay, violation } = await simulate(sending(query), SHORT)
      expect(violation?.error).toMatchObject({ code: "23505" })
      expect(await simulate(sending(query), { replay: replay! })).toMatchObject({ verdict: "violated", replay })
    },
  )

  it("pass under a lock, and so do those that refuse a transaction block", async () => {
    const refusing = ["drop index concurrently if exists old", "drop database if exists old"]
    const { splitWrites, violation } = await simulate(
      sending(...refusing, `select pg_advisory_xact_lock(1); ${CREATE}`),
      SHORT,
    )
    expect([violation, splitWrites]).toEqual([undefined, { executions: 1 }])
  })
})

describe("a statement that waits for a lock", () => {
  const booking = (names: string, first: string, standby?: string): Scenario => async (world) => {
    const pool = await open(world)
    if (standby !== undefined) world.process("standby", () => pool.query(standby), { daemon: true })
    for (const name of names) {
      world.process(name, async () => {
        await pool.query(first)
        await pool.query("insert into events (author) select '' where not exists (table events)")
      })
    }
    return async () => await countEvents() < 2
  }

  it("gets the commit before another one waits too, so that the race repeats", async () => {
    const { report } = await simulate(booking("abc", "update hits set count = count + 1"), SHORT)
    expect(report).toMatch(/^violated[^]*commits the statement of a[^]*c starts/)
  })

  it("hurries no commit that it does not wait for", async () => {
    await admin.query("select pg_advisory_lock(1)")
    const { verdict } = await simulate(booking("ab", "select", "select pg_advisory_lock(1)"), SHORT)
      .finally(() => admin.query("select pg_advisory_unlock(1)"))
    expect(verdict).toBe("violated")
  })
})

describe("under repeatable read", () => {
  const INSERT = "insert into events (author) select '' where not exists (table events)"

  it.each([[`lock table events in exclusive mode; ${INSERT}`, "holds"], [INSERT, "violated"]])(
    "%s %s",
    async (query, expected) => {
      const options = "-c default_transaction_isolation=repeatable\\ read"
      const { splitWrites, verdict } = await simulate(async (world) => {
        await open(world)
        const pool = new Pool({ connectionString: urlOf(admin), options })
        for (const name of "ab") world.process(name, () => pool.query(query))
        return async () => await countEvents() === 1
      }, COMPLETE)
      expect([verdict, splitWrites!.executions > 0]).toEqual([expected, true])
    },
  )
})

describe("a failure of the second search is no pass", () => {
  const isSplit = (): boolean => splitsWrites(currentExecution().facts)

  const failingOnce = (): Scenario => {
    let failures = 0
    return async (world) => {
      await sending(APPEND)(world)
      return () => assert.ok(!isSplit() || failures++ > 0, "sold twice")
    }
  }

  it("if it does not repeat", async () => {
    await expect(assertSimulation(failingOnce(), { ...COMPLETE, allowIncomplete: true }))
      .rejects.toThrow(/^incomplete.*could not be repeated.*sold twice/)
  })

  it("if it leaves rows behind, which fail every later execution", async () => {
    await admin.query("delete from events")
    const locking: Scenario = (world) => {
      world.server(urlOf(admin))
      const pool = new Pool({ connectionString: urlOf(admin) })
      for (const name of "ab") {
        world.process(name, async () => {
          await pool.query("insert into events (author) select $1::text where not exists (table events)", [name])
          assert.ok((await pool.query("select from events")).rowCount! < 2, "two holders")
          await pool.query("delete from events where author = $1", [name])
        })
      }
    }
    await expect(assertSimulation(locking, { ...COMPLETE, allowIncomplete: true }))
      .rejects.toThrow(/^incomplete.*two holders[^]*leaves data behind/)
  })

  it("nor in a kit", async () => {
    const kit = { name: "checkSeats", properties: {}, faults: [], cases: {}, reference: "" }
    const search = { scenario: failingOnce(), options: SHORT, workloads: "" }
    expect(await runKit(kit, settingsOf(kit.name, {}), search))
      .toMatchObject({ verdict: "incomplete", report: expect.stringContaining("sold twice") })
  })

  it("if a later timer would have hidden it", async () => {
    const hiding: Scenario = async (world) => {
      await sending(APPEND)(world)
      world.runFor(0)
      const state = { isBroken: isSplit() }
      setInterval(() => state.isBroken = false, 1_000)
      return () => !state.isBroken
    }
    await expect(assertSimulation(hiding, { ...SHORT, allowIncomplete: true }))
      .rejects.toThrow(/^violated in execution 1 of the second search/)
  })

  it("and one that the code catches is a warning", async () => {
    const validate = (): void => assert.ok(!isSplit())
    const catching: Scenario = async (world) => {
      await sending(APPEND)(world)
      world.process("c", () => Promise.resolve().then(validate).catch(() => {}))
    }
    expect((await simulate(catching, SHORT)).warnings).toMatchObject([{ kind: "caughtAssertion" }])
  })
})
