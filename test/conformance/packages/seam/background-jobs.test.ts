/**
 * Background jobs that delete old data run only for the time that the test states.
 *
 * @module
 */
import * as fc from "fast-check"
import { existsSync, rmSync } from "node:fs"
import { get } from "node:http"
import { join } from "node:path"
import { runInThisContext } from "node:vm"
import { Client, Pool } from "pg"
import { describe, expect, it, onTestFinished } from "vitest"
import {
  type Scenario,
  simulate,
  type SimulationOptions,
  type World,
} from "../../../../model-check/simulation/index.ts"
import { bodyOf, listening } from "../../../model-check/simulation/loopback.ts"
import { project } from "../../../model-check/simulation/project.ts"
import { reaching } from "../../../support/reaching.ts"
import { LIMITS } from "../../postgres/database.ts"
import { increment, readAndWrite, useServers } from "./servers.ts"

const HOLDS = "create table holds (id int primary key, until timestamptz); create table releases ()"

const { count, newPool, newRedis, real } = useServers(`${HOLDS};
  create table orders (id int primary key, at timestamptz, state text);
  create table uploads (at float)`)

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000]

/** Its frames are those of an installed package. */
const every: (period: number, run: () => unknown) => void = runInThisContext(
  "(period, run) => void setInterval(run, period)",
  join(import.meta.dirname, "node_modules", "jobs", "index.js"),
)

const seed = async (): Promise<void> => {
  await real.sql.query(
    `delete from orders; insert into orders select id, now(), 'open' from generate_series(1, 5) as id;
    delete from uploads; insert into uploads values (extract(epoch from now()) * 1000)`,
  )
  await real.keys.multi().flushall().zadd("sessions", Date.now(), "ann").exec()
}

const data = async (): Promise<unknown> => [
  (await real.sql.query("select * from orders order by id")).rows,
  (await real.sql.query("table uploads")).rows,
  await real.keys.zrange("sessions", "0", "-1"),
]

/** Each returns a job that removes what is older than an age, in milliseconds. */
const JOBS = {
  deletes: (age: number, pool = newPool()) => () =>
    pool.query("delete from orders where at < now() - $1 * interval '1 ms' returning id", [age]),
  updates: (age: number, pool = newPool()) => () =>
    pool.query("update orders set state = 'old' where state = 'open' and at < now() - $1 * interval '1 ms'", [age]),
  trims: (age: number, redis = newRedis()) => async () => {
    for (const name of await redis.zrangebyscore("sessions", 0, Date.now() - age)) await redis.zrem("sessions", name)
  },
}

/** The report, or the message of the error, and whether the data is still as it was seeded. */
const run = async (scenario: Scenario, options?: SimulationOptions): Promise<[outcome: string, isIntact: boolean]> => {
  await seed()
  const before = JSON.stringify(await data())
  const outcome = await simulate(scenario, { ...LIMITS, isolated: true, ...options })
    .then(({ report }) => report, ({ message, reason }) => `${reason}: ${message}`)
  return [outcome, JSON.stringify(await data()) === before]
}

/** For a scenario that must leave the data as it was. */
const outcomeOf = async (scenario: Scenario, options?: SimulationOptions): Promise<string> => {
  const [outcome, isIntact] = await run(scenario, options)
  expect({ outcome, isIntact }).toEqual({ outcome, isIntact: true })
  return outcome
}

const ASKS = /^invalid: .*a background job may still be due[^]*world\.runFor\(1_000\)/

it("runs a retention job only under world.runFor, and undoes it only under reset", async () => {
  const seen = { asked: 0, passes: 0, fails: 0, races: 0, restored: 0, lost: 0 }
  const tests = fc.noBias(fc.record({
    job: fc.constantFrom("deletes", "updates", "trims"),
    period: fc.constantFrom(30_000, HOUR, DAY),
    age: fc.constantFrom(10 * MINUTE, 3 * DAY, 365 * DAY),
    // `fails` is wrong in every schedule, and `races` in some.
    check: fc.constantFrom("passes", "fails", "races"),
    reset: fc.boolean(),
    isTimed: fc.boolean(),
  }))
  await fc.assert(
    fc.property(tests, async ({ age, check, isTimed, job, period, reset }) => {
      let runs = 0
      const [outcome, isIntact] = await run(async (world) => {
        for (const url of [real.postgresUrl, real.redisUrl]) world.server(url, { reset })
        await real.sql.query("update counter set n = 0")
        if (isTimed) world.runFor(period, { after: age + MINUTE })
        const sweep = JOBS[job](age)
        every(period, () => (runs++, sweep()))
        world.process("ann", () => (check === "races" ? readAndWrite : increment)(newPool()))
        if (check === "races") world.process("bob", () => readAndWrite(newPool()))
        return async () => await count() === (check === "passes" ? 1 : 2)
      })
      expect(outcome).toMatch(isTimed ? check === "passes" ? /^holds/ : /^violated/ : ASKS)
      expect({ hasRun: runs > 0, isIntact }).toEqual({ hasRun: isTimed, isIntact: !isTimed || reset })
      seen[isTimed ? check : "asked"]++
      if (isTimed) seen[reset ? "restored" : "lost"]++
    }),
    reaching(16, { asked: 2, passes: 1, fails: 1, races: 1, restored: 1, lost: 1 }, () => seen),
  )
})

describe("a retention job", () => {
  it.each<[string, (world: World, purge: () => unknown) => unknown]>([
    ["on the scenario's own interval", (_, purge) => setInterval(purge, DAY)],
    ["on an unreferenced interval", (_, purge) => setInterval(purge, DAY).unref()],
    [
      "in a loop that a process has started",
      (world, purge) => {
        const loop = (): void => void setTimeout(() => (purge(), loop()), DAY)
        world.process("worker", loop)
      },
    ],
    ["of a daemon", (world, purge) => world.process("worker", () => setInterval(purge, DAY), { daemon: true })],
  ])("%s does not run, and the error names its line", async (_, setup) => {
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl)
      setup(world, JOBS.deletes(HOUR))
      world.process("ann", () => newPool().query("select"))
    })
    expect(outcome).toMatch(ASKS)
    expect(outcome).toMatch(/ of 86,400,000 ms, set by \S*background-jobs\.test\.ts:\d+\n/)
  })

  it("does not run in a teardown that waits", async () => {
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl)
      const purge = JOBS.deletes(HOUR)
      const { promise: hasRun, resolve } = Promise.withResolvers()
      world.teardown(() => hasRun)
      setInterval(() => purge().then(resolve), DAY)
      world.process("ann", () => Promise.reject(new Error("a bug")))
    })
    expect(outcome).toMatch(/^violated/)
  })

  it("does not run in the teardown after a violation under world.runFor", async () => {
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl)
      world.runFor(1_000, { after: DAY })
      const purge = JOBS.deletes(HOUR)
      const hasRun = new Promise((resolve) => setTimeout(() => purge().then(resolve), DAY + 500))
      world.teardown(() => hasRun)
      setTimeout(() => world.fail("works", "a bug"), DAY + 100)
    })
    expect(outcome).toMatch(/^violated/)
  })

  it("does not reach an unmarked server that only the job calls", async () => {
    const mark = (comment: string) => real.sql.query(`comment on database postgres is ${comment}`)
    await mark("null")
    onTestFinished(async () => void await mark("'disposable'"))
    const outcome = await outcomeOf((world) => {
      world.server(real.redisUrl)
      const store = world.remote("store", async (before: number) => {
        const client = new Client(real.postgresUrl)
        await client.connect()
        await client.query("delete from uploads where at < $1", [before]).finally(() => client.end())
      })
      every(DAY, async () => void await store(Date.now() - HOUR))
      world.runFor(DAY)
    })
    expect(outcome).toMatch(/^invalid: .* the database postgres, which is not marked as disposable/)
  })

  it("deletes no file before the error", async () => {
    const file = project({ upload: "" })
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl)
      every(DAY, () => rmSync(file, { force: true }))
      world.process("ann", () => increment(newPool()))
      return () => !existsSync(file)
    })
    expect([outcome, existsSync(file)]).toEqual([expect.stringMatching(ASKS), true])
  })
})

describe("a sweep at start-up finds fresh data fresh", () => {
  it.each(["declares Redis", "reads the date first"])("if the setup %s", async (start) => {
    const outcome = await outcomeOf(async (world) => {
      if (start === "reads the date first") Date.now()
      world.server(real.redisUrl)
      await JOBS.trims(30 * DAY)()
      world.process("sweeper", JOBS.trims(30 * DAY))
    })
    expect(outcome).toMatch(/^holds/)
  })

  it("if its cutoff is from before the declaration of PostgreSQL", async () => {
    const outcome = await outcomeOf((world) => {
      const cutoff = Date.now() - 30 * DAY
      world.server(real.postgresUrl)
      world.process("sweeper", () => newPool().query("delete from uploads where at < $1", [cutoff]))
    })
    expect(outcome).toMatch(/^holds/)
  })
})

describe("a process that polls with its own interval", () => {
  const polling = (period: number, poll: () => Promise<unknown>) => () =>
    new Promise((resolve) => {
      const timer = setInterval(() => (clearInterval(timer), resolve(poll())), period)
    })

  it.each(["directly", "through a handler"])(
    "reaches a server without a mark %s, but not after a minute",
    async (how) => {
      await using server = await listening()
      const after = (period: number): Promise<string> =>
        outcomeOf((world) => {
          const store = world.remote("store", { count: () => bodyOf(get(server.origin, { agent: false })) })
          const request = world.fetch(async () => Response.json(await store.count()))
          const poll = (): Promise<unknown> => how === "directly" ? store.count() : request("http://shop.test")
          world.process("ann", () => poll().then(polling(period, () => (Date.now(), poll()))))
        })
      expect(await after(HOUR)).toMatch(/^escaped: the code reaches /)
      expect(await after(60_000)).toMatch(/^holds/)
    },
  )

  it("needs no world.runFor", async () => {
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl, { reset: true })
      world.process("ann", polling(DAY, JOBS.deletes(HOUR)))
      return async () => (await real.sql.query("table orders")).rowCount === 0
    })
    expect(outcome).toMatch(/^holds/)
  })
})

it.each([false, true])("notices whether a late job fills a cache that outlives it: %s", async (hasCache) => {
  const url = project({ "main.js": "" })
  let cached: Promise<unknown> | undefined
  const outcome = await outcomeOf(async (world) => {
    world.server(real.postgresUrl, { reset: true })
    world.runFor(HOUR)
    await world.load(url)
    const job = (pool: Pool): Promise<unknown> => hasCache ? cached ??= increment(pool) : increment(pool)
    for (const pool of [newPool(), newPool()]) setTimeout(job, HOUR, pool)
  })
  expect(outcome).toMatch(hasCache ? /^unrepeatable: the same schedule led to other requests/ : /^holds/)
})

describe("a sweeper that changes only the test's own rows", () => {
  const sweeping = (urlOf: () => Promise<string>): Scenario => async (world) => {
    const url = await urlOf()
    world.server(url)
    world.runFor(2 * HOUR)
    const pool = new Pool({ connectionString: url })
    await pool.query("insert into holds values (1, now() + '1 hour')")
    world.teardown(() => pool.query("delete from holds; delete from releases"))
    every(HOUR, async () => {
      if (
        (await pool.query("table holds")).rowCount &&
        (await pool.query("delete from holds where until <= now()")).rowCount
      ) {
        await pool.query("insert into releases default values")
      }
    })
    world.process("ann", () => pool.query("select"))
    return async () => (await pool.query("table releases")).rowCount === 1
  }

  it("holds without reset, and gets no warning", async () => {
    const { verdict, warnings } = await simulate(sweeping(async () => real.postgresUrl), LIMITS)
    expect([verdict, warnings]).toEqual(["holds", undefined])
  })

  it("holds in a database that each setup creates", async () => {
    await real.sql.query("create database shop")
    const template = new Client(real.postgresUrl.replace(/postgres$/, "shop"))
    await template.connect()
    await template.query(`${HOLDS}; create table plans as select 1`)
    await template.end()
    let databases = 0
    const create = async (): Promise<string> => {
      await real.sql.query(`create database shop_${++databases} template shop`)
      await real.sql.query(`comment on database shop_${databases} is 'disposable'`)
      return real.postgresUrl.replace(/postgres$/, `shop_${databases}`)
    }
    expect((await simulate(sweeping(create), LIMITS)).report).toMatch(/^holds/)
  })
})

it("states once that timers are left, although the executions leave different ones", async () => {
  const { assumptions } = await simulate((world) => {
    world.server(real.postgresUrl)
    world.runFor(0)
    const start = world.choose("owner", [() => every(DAY, () => {}), () => void setInterval(() => {}, DAY)])
    world.process("ann", start)
  }, LIMITS)
  expect(assumptions!.filter((sentence) => sentence.startsWith("Timers that are due"))).toEqual([
    "Timers that are due after the time of world.runFor, such as those of jobs, do not fire.",
  ])
})
