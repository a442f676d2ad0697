/**
 * Races and their fixes behind a day's delay, in the queues and schedulers of npm, under `world.runFor`.
 *
 * @module
 */
import { writeFileSync } from "node:fs"
import { runInThisContext } from "node:vm"
import { Pool } from "pg"
import { afterEach, beforeAll, describe, expect, it, vi } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { LIMITS } from "../postgres/database.ts"
import { admin, DAY, deposits, LIBRARIES, urls, useQueues } from "./queues.ts"
import { application, POOL } from "./started-project.ts"

useQueues()

beforeAll(() => admin.postgres.query("create table subscriptions (due timestamptz); create table charges ()"))

afterEach(() => void vi.restoreAllMocks())

const HOUR = 3_600_000

/** The message of a violation, or else the report. A replay must give the same. */
const failureOf = async (scenario: Scenario): Promise<string> => {
  const { replay, report, violation } = await simulate(scenario, { ...LIMITS, maxExecutions: 100 })
  if (violation === undefined) return report
  expect((await simulate(scenario, { ...LIMITS, replay: replay! })).violation?.message).toBe(violation.message)
  return violation.message
}

describe.each(["BullMQ", "pg-boss"])("a delayed job of %s", (name) => {
  const depositing = (isFixed: boolean): Scenario => (world) => {
    world.runFor(15_000, { after: DAY })
    return deposits(LIBRARIES[name], { delay: DAY, failures: 0 }, isFixed)(world)
  }

  it("loses an update", async () => {
    expect(await failureOf(depositing(false))).toContain("expected 10 to be 20")
  })

  it("holds with the fix", async () => {
    const { report } = await simulate(depositing(true), { ...LIMITS, isolated: true, maxExecutions: 100 })
    expect(report).toMatch(/^holds/)
  })
})

it.each(["BullMQ", "Bull"])("finds the lost update in the retry of a job of %s", async (name) => {
  const retrying: Scenario = (world) => {
    world.runFor(70_000)
    return deposits(LIBRARIES[name], { delay: 0, failures: 1 }, false)(world)
  }
  expect(await failureOf(retrying)).toContain("expected 10 to be 20")
})

const CHARGE = `await pool.query("insert into charges default values")`
const RACY = `if ((await pool.query("select from subscriptions where due <= now()")).rowCount) {
    await pool.query("delete from subscriptions"); ${CHARGE} }`
const FIXED = `if ((await pool.query("delete from subscriptions where due <= now()")).rowCount) ${CHARGE}`

describe.each([
  ["croner", `import { Cron } from "croner"\nconst schedule = (time, run) => new Cron(time, run)`],
  ["node-cron", `import { schedule } from "node-cron"`],
])("an hourly job of %s in two instances", (_, scheduler) => {
  const renewing = (renew: string, after: number): Scenario => {
    // node-cron logs each run that it has missed.
    vi.spyOn(console, "warn").mockImplementation(() => {})
    // No period starts or ends near a run, whatever the time of day.
    const minute = (new Date().getMinutes() + 15) % 60
    const url = application(
      `${POOL}\n${scheduler}\nschedule("${minute} * * * *", async () => { ${renew} })`,
      `await pool.query("insert into subscriptions values (now() + '1 day')")`,
    )
    return async (world) => {
      await admin.postgres.query("delete from subscriptions; delete from charges")
      world.server(urls.postgres)
      world.fetch(await world.start(url))
      await world.start(url)
      world.runFor(HOUR + 1_000, { after })
      world.process("ann", () => fetch("http://shop.test"))
      return async () => expect((await admin.postgres.query("table charges")).rowCount).toBe(1)
    }
  }

  it.each([DAY, DAY + HOUR / 2])("charges twice after %d ms", async (after) => {
    expect(await failureOf(renewing(RACY, after))).toContain("expected 2 to be 1")
  })

  it("holds with the fix", async () => {
    expect((await simulate(renewing(FIXED, DAY), { ...LIMITS, maxExecutions: 500 })).report).toMatch(/^holds/)
  })
})

it("races the cron jobs of two instances if the test seeds a real time, and names both", async () => {
  // Half an hour away, so that the time of day does not matter.
  const minute = (new Date().getMinutes() + 30) % 60
  const url = application(
    `${POOL}\nimport { schedule } from "node-cron"\nschedule("${minute} * * * *", async () => { ${RACY} })`,
    "",
  )
  const seeding: Scenario = async (world) => {
    await admin.postgres.query("truncate subscriptions, charges")
    world.server(urls.postgres)
    await world.start(url)
    await admin.postgres.query("insert into subscriptions values (now() - interval '1 hour')")
    await world.start(url)
    world.runFor(HOUR)
    return async () => (await admin.postgres.query("table charges")).rowCount === 1
  }
  const { diagram, replay, report } = await simulate(seeding, { ...LIMITS, maxExecutions: 100 })
  for (const name of ["main.js", "main.js #2"]) expect(report).toContain(`${name} → postgres: insert into charges`)
  expect(diagram!.lanes.toSorted()).toEqual(["main.js", "main.js #2", "postgres"])
  expect((await simulate(seeding, { ...LIMITS, replay: replay! })).verdict).toBe("violated")
})

it("keeps one date for all executions if the setup writes a virtual time", async () => {
  const dates = new Set<number>()
  await simulate(async (world) => {
    world.server(urls.postgres)
    world.runFor(0)
    const pool = new Pool({ connectionString: urls.postgres })
    await new Promise((resolve) => setTimeout(resolve, 5))
    await pool.query("delete from subscriptions; insert into subscriptions values (now())")
    // The real clock passes that time.
    await admin.postgres.query("select pg_sleep_until(due + '10 ms') from subscriptions")
    for (const name of "ab") world.process(name, () => pool.query("select from subscriptions where due < now()"))
    return () => void dates.add(Date.now())
  }, { ...LIMITS, maxExecutions: 3 })
  expect(dates.size).toBe(1)
})

it("advises a teardown or world.start if a package rejects the second setup of world.load", async () => {
  const url = new URL("worker.js", application("", ""))
  writeFileSync(url, `import { schedule } from "node-cron"\nschedule("* * * * *", () => {})`)
  const loading = simulate(async (world) => {
    await world.load(url)
    world.runFor(world.choose("time", [1, 2]))
  }, LIMITS)
  await expect(loading).rejects.toThrow(/succeeded at first.*already registered[^]*world\.teardown.*world\.start/)
})

describe("a process that leaves its task in the registry of node-cron", () => {
  const scheduling = (time: number, after: (pool: Pool) => unknown, passes: boolean, hasServer = true) => {
    const url = new URL("worker.js", application("", ""))
    writeFileSync(url, `export { schedule } from "node-cron"`)
    // The registry outlives a test too, and the id of a task follows from the name of its process.
    const name = expect.getState().currentTestName!
    return simulate(async (world) => {
      if (hasServer) world.server(urls.postgres)
      world.runFor(time)
      const { schedule } = await world.load<{ schedule: (time: string, run: () => unknown) => unknown }>(url)
      const pool = new Pool({ connectionString: urls.postgres })
      world.process(name, async () => {
        schedule("0 * * * *", () => hasServer && pool.query("delete from charges"))
        await after(pool)
      })
      // A search of one execution repeats nothing.
      world.process("other", () => {})
      return () => passes
    }, LIMITS)
  }
  const THROWS = "already registered[^]*world\\.teardown"

  it("is not blamed in place of a final check that has failed", async () => {
    await expect(scheduling(0, () => {}, false)).rejects.toThrow(RegExp(`final check returns false[^]*${THROWS}`))
  })

  it.each([true, false])("is not blamed in place of its own error (server: %s)", async (hasServer) => {
    const search = scheduling(0, () => expect.fail("own error"), true, hasServer)
    await expect(search).rejects.toThrow(RegExp(`^(?=[^]*own error)[^]*${THROWS}`))
  })

  it("is not blamed if that error only saves a request without data", async () => {
    await expect(scheduling(0, (pool) => pool.query("select 1"), true)).rejects.toThrow(RegExp(THROWS))
  })

  it("is named as the cause of other requests", async () => {
    await expect(scheduling(HOUR, () => {}, true)).rejects.toThrow(RegExp(`other requests[^]*${THROWS}`))
  })
})

it("finds the deadlock of two cron jobs that first meet after each has run alone", async () => {
  await admin.postgres.query("create table a as select 0 as n; create table b as select 0 as n")
  const { report } = await simulate((world) => {
    world.server(urls.postgres)
    world.runFor(6 * HOUR)
    for (const [hours, ...tables] of [[2, "a", "b"], [3, "b", "a"]] as const) {
      const pool = new Pool({ connectionString: urls.postgres, max: 1 })
      const job = async (): Promise<void> => {
        for (const text of ["begin", ...tables.map((table) => `update ${table} set n = 1`), "commit"]) {
          await pool.query(text)
        }
      }
      // Its frames are those of an installed package.
      const every = runInThisContext("(period, run) => void setInterval(run, period)", "/node_modules/jobs/index.js")
      world.process(tables[0], () => every(hours * HOUR, job))
    }
  }, { ...LIMITS, isolated: true })
  expect(report).toMatch(/^violated[^]*deadlock detected/)
})

it.each([true, false])("leaves the connection of the test's own pool open (connected before: %s)", async (isWarm) => {
  const own = new Pool({ connectionString: urls.postgres, allowExitOnIdle: true })
  if (isWarm) await own.query("select")
  const { report } = await simulate(async (world) => {
    world.server(urls.postgres)
    world.runFor(15_000)
    const client = await own.connect()
    await client.query("delete from charges").finally(() => client.release())
    for (const name of "ab") world.process(name, () => new Pool({ connectionString: urls.postgres }).query("select"))
  }, { ...LIMITS, isolated: true })
  await own.on("error", () => {}).end().catch(() => {})
  expect(report).toMatch(/^holds/)
})

it("starts an application between two choices of the setup", async () => {
  const url = application(POOL, `await pool.query("table charges")`)
  const { report } = await simulate(async (world) => {
    world.server(urls.postgres)
    world.runFor(world.choose("time", [0, 1]))
    world.fetch(await world.start(url))
    const path = world.choose("path", ["a", "b"])
    world.process("ann", () => fetch(`http://shop.test/${path}`))
  }, LIMITS)
  expect(report).toMatch(/^holds in all schedules \(4 executions/)
})
