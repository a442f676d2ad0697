/**
 * Applications with the cron schedulers of npm, which drop, repeat or log the runs that a leap of the clock skips.
 *
 * @module
 */
import { writeFileSync } from "node:fs"
import { afterEach, describe, expect, it, vi } from "vitest"
import type { SimulationOptions } from "../../../model-check/simulation/index.ts"
import { useServers } from "../packages/seam/servers.ts"
import { application, POOL } from "./started-project.ts"

const { count, explore, real } = useServers("create table holds (until timestamptz); create table invoices (day text)")

const SCHEDULERS = {
  "node-cron": `import { schedule } from "node-cron"`,
  "node-cron 3": `import { schedule } from "node-cron3"`,
  "node-schedule": `import { scheduleJob as schedule } from "node-schedule"`,
  cron: `import { CronJob } from "cron"\nconst schedule = (time, run) => new CronJob(time, run, null, true)`,
  croner: `import { Cron } from "croner"\nconst schedule = (time, run) => new Cron(time, run)`,
}

/** A time that is hours away, so that no test depends on when it runs. */
const distantHour = (): number => (new Date().getHours() + 6) % 24

const REFUND = `await pool.query("update counter set n = n + 1")`
const RACY = `if ((await pool.query("select from holds where until < now()")).rowCount) {
  await pool.query("delete from holds"); ${REFUND} }`
const ATOMIC = `if ((await pool.query("delete from holds where until < now() returning 1")).rowCount) ${REFUND}`

const shop = (scheduler: string, sweep: string, bills = true): URL =>
  application(
    `${POOL}
${scheduler}
schedule("${(new Date().getMinutes() + 30) % 60} * * * *", async () => { ${sweep} })
if (${bills}) schedule("0 ${distantHour()} * * *", async () => {
  console.warn("billing")
  await pool.query("insert into invoices values ($1)", [new Date().toDateString()])
})`,
    `await pool.query("insert into holds values (now() + '3 days')")`,
  )

const booking = (url: URL, instances: number, check: () => Promise<boolean>, options?: SimulationOptions) =>
  explore(async (world) => {
    await real.sql.query("delete from holds; delete from invoices")
    world.fetch(await world.start(url))
    if (instances > 1) await world.start(url)
    world.process("ann", () => fetch("http://shop.test"))
    return check
  }, options)

const isRefundedOnce = async (): Promise<boolean> => await count() === 1

afterEach(() => void vi.restoreAllMocks())

describe.each(Object.entries(SCHEDULERS))("%s", (name, scheduler) => {
  const ticks = name === "croner" || name === "node-cron 3"

  it("finds the race of two instances on a hold that expires in three days, and logs nothing", async () => {
    const warn = vi.spyOn(console, "warn")
    const url = shop(scheduler, RACY)
    const { replay, report } = await booking(url, 2, isRefundedOnce)
    expect(report).toMatch(/^violated[^]*the clock leaps/)
    expect(replay).toMatch(ticks ? /^10:\w*:[78]:/ : /^10:\w*:9:/)
    expect((await booking(url, 2, isRefundedOnce, { replay: replay! })).verdict).toBe("violated")
    expect(warn.mock.calls.filter(([text]) => /miss/i.test(text))).toEqual([])
  })

  it("accepts the fix", async () => {
    // All jobs of such a scheduler tick alike, so a leap wakes them together, and four jobs have too many orders.
    const url = shop(scheduler, ATOMIC, !ticks)
    expect((await booking(url, 2, isRefundedOnce)).verdict).toBe("holds")
  })

  it("does not blame an application whose nightly job has not run yet", async () => {
    const isBilled = async (): Promise<boolean> => (await real.sql.query("table invoices")).rowCount === 1
    expect((await booking(shop(scheduler, ""), 1, isBilled)).reason)
      .toContain(`passes only after the ${name === "node-schedule" ? "timers of" : "next run of a periodic job"}`)
  })
})

it("reports the bug of a loaded module, although a nightly job would remove its evidence", async () => {
  const url = new URL("jobs.js", application("", ""))
  writeFileSync(
    url,
    `${POOL}\n${SCHEDULERS.croner}
schedule("0 ${distantHour()} * * *", async () => { await pool.query("update counter set n = 0") })
export const leak = () => pool.query("update counter set n = 1")`,
  )
  const { verdict } = await explore(async (world) => {
    world.process("ann", (await world.load(url)).leak)
    return async () => await count() === 0
  })
  expect(verdict).toBe("violated")
})

it.each([
  ["weekly", `import { schedule as at } from "node-cron3"\nconst schedule = (_, run) => at("0 3 * * 1", run)`],
  [
    "after some jitter",
    `import { schedule as at } from "node-cron3"\nconst schedule = (time, run) => at(time, () => void setTimeout(run, 500))`,
  ],
])("finds the race in a job of node-cron 3 that runs %s", async (_, scheduler) => {
  const { report } = await booking(shop(scheduler, RACY, false), 2, isRefundedOnce)
  expect(report).toMatch(/^violated[^]*the clock leaps/)
})

it("reports a race of the plain schedule, although a nightly job would remove its evidence", async () => {
  const url = application(
    `${POOL}\n${SCHEDULERS["node-cron"]}
schedule("0 ${distantHour()} * * *", async () => { await pool.query("update counter set n = 0") })`,
    `const { rowCount } = await pool.query("select from counter where n = 0")
    if (rowCount) ${REFUND}`,
  )
  const run = (options?: SimulationOptions) =>
    explore(async (world) => {
      world.fetch(await world.start(url))
      for (const name of ["ann", "bob"]) world.process(name, () => fetch("http://shop.test"))
      return async () => await count() <= 1
    }, options)
  const { replay, report } = await run()
  expect(report).toMatch(/^violated/)
  expect((await run({ replay: replay! })).verdict).toBe("violated")
})

it("leaves a sweep that the check does not need alone after a crash too", async () => {
  const url = shop(SCHEDULERS["node-cron"], ATOMIC)
  const { report } = await explore(async (world) => {
    await real.sql.query("delete from holds; insert into holds values (now() + '3 days')")
    world.fetch(await world.start(url))
    world.process("ann", () => fetch("http://shop.test").catch(() => {}), { reliable: true })
    return async () => await count() === 0
  }, { faults: { crash: 1 } })
  expect(report).toMatch(/^holds.*crash: 1[^]*more than a day away does not run/)
})

it("spares a scheduler that ticks each second the seconds that the look-ahead skips", async () => {
  const url = shop(`import { schedule } from "node-cron3"`, ATOMIC)
  const dates = vi.spyOn(Date.prototype, "getTime")
  expect((await booking(url, 1, async () => true)).verdict).toBe("holds")
  // Each year that is skipped has 30 million.
  expect(dates.mock.calls.length).toBeLessThan(1_000_000)
})
