/**
 * Background jobs destroy no data, whether their time is guessed or given.
 *
 * @module
 */
import * as fc from "fast-check"
import { Redis } from "ioredis"
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { runInThisContext } from "node:vm"
import { Client, Pool } from "pg"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { type Scenario, simulate, type SimulationOptions } from "../../../../model-check/simulation/index.ts"
import { project } from "../../../model-check/simulation/project.ts"
import { reaching } from "../../../support/reaching.ts"
import { LIMITS } from "../../postgres/database.ts"
import { ignore, increment, readAndWrite, useServers } from "./servers.ts"

const HOLDS = "create table holds (id int primary key, until timestamptz); create table releases ()"

const { count, newPool, newRedis, real } = useServers(`${HOLDS};
  create table orders (id int primary key, at timestamptz, state text);
  create table uploads (at float);
  create role clerk login;
  grant all on counter, orders to clerk`)

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000]

const SCHEDULER = "(period, run) => void setInterval(run, period)"

/** Its frames are those of an installed package. */
const every: (period: number, run: () => unknown) => void = runInThisContext(
  SCHEDULER,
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

const ownSchemas = async (): Promise<Array<string>> =>
  (await real.sql.query("select nspname from pg_namespace where nspname like 'touchstone%'")).rows
    .map(({ nspname }) => nspname)

const dropOwnSchemas = async (): Promise<void> => {
  for (const name of await ownSchemas()) await real.sql.query(`drop schema ${name} cascade`)
}

type World = Parameters<Scenario>[0]

/** Each returns a job that removes what is older than an age, in milliseconds. */
const JOBS = {
  deletes: (_: World, age: number, pool = newPool()) => () =>
    pool.query("delete from orders where at < now() - $1 * interval '1 ms' returning id", [age]),
  updates: (_: World, age: number, pool = newPool()) => () =>
    pool.query("update orders set state = 'old' where state = 'open' and at < now() - $1 * interval '1 ms'", [age]),
  trims: (_: World, age: number, redis = newRedis()) => async () => {
    for (const name of await redis.zrangebyscore("sessions", 0, Date.now() - age)) await redis.zrem("sessions", name)
  },
  purges: (world: World, age: number) => {
    const store = world.remote("store", {
      ping: () => real.sql.query("select"),
      purge: (before: number) => real.sql.query("delete from uploads where at < $1", [before]).then(() => {}),
    })
    world.process("visitor", () => store.ping().then(() => {}))
    return async () => void await store.purge(Date.now() - age)
  },
}

interface Test {
  readonly job: keyof typeof JOBS
  readonly period?: number
  readonly age?: number
  /** `fails` is wrong in every schedule, and `races` in some. */
  readonly check: "passes" | "fails" | "races"
  readonly reset?: "none" | "postgres" | "redis"
  readonly user?: string
  /** Whether `world.runFor` lets the job run once all data has its age. */
  readonly isTimed?: boolean
}

const scenarioOf =
  ({ age = 365 * DAY, check, isTimed, job, period = DAY, reset, user }: Test): Scenario => async (world) => {
    const connectionString = real.postgresUrl.replace("postgres@", `${user ?? "postgres"}@`)
    world.server(connectionString, { reset: reset === "postgres" })
    world.server(real.redisUrl, { reset: reset === "redis" })
    await real.sql.query("update counter set n = 0")
    if (isTimed) world.runFor(period, { after: age })
    const pool = () => newPool({ connectionString })
    every(period, user === undefined ? JOBS[job](world, age) : JOBS.deletes(world, age, pool()))
    world.process("ann", () => (check === "races" ? readAndWrite : increment)(pool()))
    if (check === "races") world.process("bob", () => readAndWrite(pool()))
    return async () => await count() === (check === "passes" ? 1 : 2)
  }

/** The report, or the message of the error. The data must be as before. */
const outcomeOf = async (scenario: Scenario, options?: SimulationOptions): Promise<string> => {
  await seed()
  const before = await data()
  const outcome = await simulate(scenario, { ...LIMITS, isolated: true, ...options })
    .then(({ report }) => report, ({ message, reason }) => `${reason}: ${message}`)
  expect(await data()).toEqual(before)
  expect(await ownSchemas()).not.toContain("touchstone_reset")
  await dropOwnSchemas()
  return outcome
}

it("keeps the data that existed before, whatever the job, its time, the check and the server with reset", async () => {
  const seen = { passes: 0, fails: 0, races: 0, restored: 0, withheld: 0, timedRows: 0, timedKeys: 0 }
  const tests = fc.noBias(fc.record<Test>({
    job: fc.constantFrom("deletes", "deletes", "updates", "trims", "purges"),
    period: fc.constantFrom(30_000, HOUR, DAY),
    age: fc.constantFrom(10 * MINUTE, 3 * DAY, 365 * DAY),
    check: fc.constantFrom("passes", "fails", "races"),
    reset: fc.constantFrom("none", "postgres", "redis"),
    isTimed: fc.boolean(),
  })).map((test) => ({ ...test, isTimed: test.isTimed! && test.job !== "purges" }))
  await fc.assert(
    fc.asyncProperty(tests, async (test) => {
      const outcome = await outcomeOf(scenarioOf(test))
      const isUndecided = test.job === "purges" && test.check === "fails"
      expect(outcome).toMatch(isUndecided ? /^invalid[^]*runFor/ : test.check === "passes" ? /^holds/ : /^violated/)
      seen[test.check]++
      seen.restored += Number(outcome.includes("The database is restored"))
      seen.withheld += Number(outcome.includes("does no real I/O"))
      seen.timedRows += Number(test.isTimed && outcome.includes("The database is restored"))
      seen.timedKeys += Number(test.isTimed && test.job === "trims" && test.reset !== "redis")
    }),
    reaching(26, { passes: 2, fails: 2, races: 2, restored: 1, withheld: 1, timedRows: 1, timedKeys: 1 }, () => seen),
  )
})

describe("a retention job", () => {
  it.each<Test>([
    { job: "deletes", check: "fails" },
    { job: "deletes", check: "passes", reset: "redis" },
    { job: "deletes", check: "passes", isTimed: true },
  ])("has its rows restored, and the result says so: %o", async (test) => {
    expect(await outcomeOf(scenarioOf(test))).toMatch(/restored.*schema touchstone_replaced_\d+.*world\.runFor/)
  })

  it.each<[string, (world: World, purge: () => unknown) => unknown, SimulationOptions?]>([
    ["whose rows the setup updates", (_, purge) => (every(DAY, purge), real.sql.query("update orders set at = at"))],
    ["on the scenario's own interval", (_, purge) => setInterval(purge, DAY)],
    [
      "beside a process that hangs",
      (world, purge) => (every(DAY, purge), world.process("bob", () => new Promise(ignore))),
    ],
    [
      "in a loop that a process has started",
      (world, purge) => {
        const loop = (): void => void setTimeout(() => (purge(), loop()), DAY)
        world.process("worker", loop)
      },
    ],
    ["that is due during a fault", (_, purge) => setInterval(purge, HOUR).unref(), { faults: { late: 1 } }],
    ["for which a late message waits", (_, purge) => every(DAY, purge), { faults: { late: 1 } }],
  ])("%s has its rows restored", async (_, setup, options) => {
    // If the search ends with an error, its warning is emitted.
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(ignore)
    onTestFinished(() => warn.mockRestore())
    const outcome = await outcomeOf(async (world) => {
      world.server(real.postgresUrl)
      await setup(world, JOBS.deletes(world, HOUR / 2))
      world.process("ann", () => newPool().query("select"))
      return () => options !== undefined
    }, { maxSteps: 30, maxExecutions: 10, ...options })
    expect(outcome + warn.mock.calls.join()).toContain("The database is restored")
  })

  it.each(["a command", "a script"])("does not write to Redis in %s, if its user cannot undo that", async (how) => {
    await real.keys.call("ACL", "SETUSER", "clerk", "on", ">secret", "~*", "+@all", "-restore")
    const url = real.redisUrl.replace("//", "//clerk:secret@")
    const outcome = await outcomeOf((world) => {
      world.server(url)
      const redis = new Redis(url)
      every(DAY, () => how === "a command" ? redis.del("sessions") : redis.eval("redis.call('del', 'sessions')", 0))
      world.process("ann", () => redis.ping())
    })
    expect(outcome).toMatch(/^invalid.*RESTORE.*world\.runFor/)
  })

  it("does not run in a teardown that waits", async () => {
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl)
      const purge = JOBS.deletes(world, HOUR)
      const { promise: hasRun, resolve } = Promise.withResolvers()
      world.teardown(() => hasRun)
      setInterval(() => purge().then(resolve), DAY)
      world.process("ann", () => Promise.reject(new Error("a bug")))
    })
    expect(outcome).toMatch(/^violated/)
  })

  it("does not run under a second role whose tables the first has not copied", async () => {
    await real.sql.query("create role mailer login; grant create on database postgres to mailer")
    const outcome = await outcomeOf((world) => {
      const connectionString = real.postgresUrl.replace("postgres@", "mailer@")
      for (const url of [connectionString, real.postgresUrl]) world.server(url)
      const mails = newPool({ connectionString })
      setInterval(() => mails.query("select"), HOUR)
      setInterval(JOBS.deletes(world, HOUR), 2 * HOUR)
      world.process("ann", () => {})
    }, { maxSteps: 30, maxExecutions: 1 })
    expect(outcome).toMatch(/^invalid.*another role has copied the database, without public\./)
  })

  it("leaves the copy in place if it drops a table", async () => {
    await real.sql.query("create table last_year as select 1 as n")
    const { report } = await simulate((world) => {
      world.server(real.postgresUrl)
      const pool = newPool()
      setInterval(() => pool.query("drop table if exists last_year"), DAY)
      world.process("ann", () => {})
    }, { ...LIMITS, maxSteps: 10, maxExecutions: 1 }).catch(({ message }) => ({ report: message }))
    const { rows } = await real.sql.query("select refill from touchstone_reset.relations where name ~ 'last_year'")
    await dropOwnSchemas()
    expect([report, rows]).toEqual([expect.stringContaining("last_year is gone"), [{ refill: expect.any(String) }]])
  })

  it("has its keys restored", async () => {
    expect(await outcomeOf(scenarioOf({ job: "trims", check: "fails" }))).toMatch(/^violated/)
  })

  it("has its rows restored if the program is killed", async () => {
    await seed()
    const before = await data()
    const program = `import pg from "pg"
      import { runInThisContext } from "node:vm"
      import { simulate } from "${import.meta.resolve("../../../../model-check/simulation/index.ts")}"
      const kill = process.kill.bind(process)
      const every = runInThisContext("${SCHEDULER}", "/node_modules/jobs/index.js")
      await simulate((world) => {
        world.server("${real.postgresUrl}")
        const pool = new pg.Pool({ connectionString: "${real.postgresUrl}" })
        every(${DAY}, () => pool.query("delete from orders where at < now() - interval '3 days' returning id"))
        world.process("ann", () => pool.query("select"))
        return async () => {
          if ((await pool.query("table orders")).rowCount === 0) kill(process.pid, "SIGKILL")
          return false
        }
      }, ${JSON.stringify(LIMITS)})`
    const child = spawn(process.execPath, ["--input-type=module", "-e", program], {
      cwd: import.meta.dirname,
      stdio: "inherit",
    })
    expect(await once(child, "exit")).toEqual([null, "SIGKILL"])
    await expect.poll(ownSchemas, { timeout: 60_000 }).toEqual([expect.stringMatching(/replaced/)])
    expect(await data()).toEqual(before)
    await dropOwnSchemas()
  })

  it("does not run under a role that cannot copy, which is an error only if the verdict depends on it", async () => {
    const as = (check: Test["check"]) => outcomeOf(scenarioOf({ job: "deletes", check, user: "clerk" }))
    expect(await as("passes")).toMatch(/^holds/)
    expect(await as("races")).toMatch(/^violated/)
    expect(await as("fails")).toMatch(/^invalid.*cannot be copied \(permission denied.*world\.runFor/)
  })

  it("does not reach a real store that only the job calls", async () => {
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl)
      const store = world.remote("store", async (before: number) => {
        const client = new Client(real.postgresUrl)
        await client.connect()
        await client.query("delete from uploads where at < $1", [before]).finally(() => client.end())
      })
      every(DAY, async () => void await store(Date.now() - 365 * DAY))
      world.process("ann", () => increment(newPool()))
    })
    expect(outcome).toMatch(/^holds/)
  })

  it("deletes no file", async () => {
    const folder = mkdtempSync(join(tmpdir(), "uploads-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(join(folder, "old"), "")
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl)
      every(DAY, () => rmSync(join(folder, "old"), { force: true }))
      world.process("ann", () => increment(newPool()))
      return () => !existsSync(join(folder, "old"))
    })
    expect([outcome, existsSync(join(folder, "old"))]).toEqual([expect.stringMatching(/^invalid[^]*old.*runFor/), true])
  })
})

describe("a sweep at start-up finds fresh data fresh", () => {
  it.each(["declares Redis", "reads the date first"])("if the setup %s", async (start) => {
    const outcome = await outcomeOf(async (world) => {
      if (start === "reads the date first") Date.now()
      world.server(real.redisUrl)
      await JOBS.trims(world, 30 * DAY)()
      world.process("sweeper", JOBS.trims(world, 30 * DAY))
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

describe("under world.runFor", () => {
  it.each<Test>([
    { job: "deletes", check: "passes", user: "clerk" },
    { job: "purges", check: "passes" },
  ])("a job that nothing can undo runs, with a warning: %o", async (test) => {
    await seed()
    const before = await data()
    const result = await simulate(scenarioOf({ ...test, isTimed: true }), { ...LIMITS, isolated: true })
    expect(result).toMatchObject({ verdict: "holds", warnings: [{ kind: "unprotectedData" }] })
    expect(await data()).not.toEqual(before)
  })

  it.each(["a command", "a script"])("so does %s that Redis cannot undo", async (how) => {
    await seed()
    await real.keys.call("ACL", "SETUSER", "clerk", "on", ">secret", "~*", "+@all", "-restore")
    const url = real.redisUrl.replace("//", "//clerk:secret@")
    const result = await simulate((world) => {
      world.server(url)
      world.runFor(DAY)
      const redis = new Redis(url)
      every(DAY, () => how === "a command" ? redis.del("sessions") : redis.eval("redis.call('del', 'sessions')", 0))
      return async () => await real.keys.exists("sessions") === 0
    }, LIMITS)
    expect(result).toMatchObject({ verdict: "holds", warnings: [{ kind: "unprotectedData" }] })
  })

  it("keys are restored after a minute, also without PostgreSQL", async () => {
    const outcome = await outcomeOf((world) => {
      world.server(real.redisUrl)
      world.runFor(2 * MINUTE)
      every(2 * MINUTE, JOBS.trims(world, MINUTE))
      return async () => await real.keys.exists("sessions") === 0
    })
    expect(outcome).toMatch(/^holds/)
  })

  it("the copy does not make the processes of a single schedule run again", async () => {
    await seed()
    const { verdict, warnings } = await simulate((world) => {
      world.server(real.postgresUrl)
      world.runFor(DAY)
      const pool = newPool()
      every(DAY, () => pool.query("update orders set state = 'sent' where id = 6"))
      world.process("ann", () => pool.query("insert into orders values (6)"))
    }, LIMITS)
    expect([verdict, warnings, await ownSchemas()]).toEqual(["holds", undefined, []])
  })

  it("the copy gives way to a setup that empties the tables of every schema", async () => {
    const result = await simulate(async (world) => {
      const { rows } = await real.sql.query("select relid::regclass::text as name from pg_stat_user_tables")
      await real.sql.query(`truncate ${rows.map(({ name }) => name).join()}; insert into counter values (0)`)
      world.server(real.postgresUrl)
      world.runFor(DAY)
      every(DAY, JOBS.deletes(world, HOUR))
    }, LIMITS)
    expect(result).toMatchObject({ verdict: "holds", warnings: [{ kind: "unprotectedData" }] })
    expect(await ownSchemas()).toEqual([])
  })

  it("a job does not run in the teardown after a violation", async () => {
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl)
      world.runFor(1_000, { after: DAY })
      const purge = JOBS.deletes(world, HOUR)
      const hasRun = new Promise((resolve) => setTimeout(() => purge().then(resolve), DAY + 500))
      world.teardown(() => hasRun)
      setTimeout(() => world.fail("works", "a bug"), DAY + 100)
    })
    expect(outcome).toMatch(/^violated/)
  })
})

describe("a process that polls with its own interval", () => {
  const polling = (poll: () => Promise<unknown>) => () =>
    new Promise((resolve) => {
      const timer = setInterval(() => (clearInterval(timer), resolve(poll())), DAY)
    })

  it.each(["directly", "through a handler"])("reaches a real store %s", async (how) => {
    const outcome = await outcomeOf((world) => {
      const store = world.remote("store", { count })
      const request = world.fetch(async () => Response.json(await store.count()))
      world.process("ann", polling(() => how === "directly" ? store.count() : request("http://shop.test")))
    })
    expect(outcome).toMatch(/^holds/)
  })

  it("still has the rows restored that it destroys", async () => {
    const outcome = await outcomeOf((world) => {
      world.server(real.postgresUrl)
      world.process("ann", polling(JOBS.deletes(world, HOUR)))
    })
    expect(outcome).toMatch(/^holds[^]*The database is restored/)
  })
})

it.each([true, false])("warns of a guess only if a job sends requests, unlike a pool's timeout: %s", async (hasJob) => {
  const { verdict, warnings = [] } = await simulate((world) => {
    world.server(real.postgresUrl)
    const pool = newPool()
    if (hasJob) every(5_000, () => pool.query("table holds"))
    world.process("ann", () => pool.query("select"))
  }, LIMITS)
  expect([verdict, warnings.map(({ kind }) => kind)]).toEqual(["holds", hasJob ? ["guessedJobs"] : []])
})

it("does not take the execution that the gate has abandoned for one with a cache", async () => {
  const url = project({ "main.js": "" })
  const outcome = await outcomeOf(async (world) => {
    world.server(real.postgresUrl, { reset: true })
    await world.load(url)
    const pool = newPool()
    setTimeout(() => pool.query("table orders").then(() => increment(pool)), HOUR)
    for (const name of "ab") world.process(name, () => increment(newPool()))
  })
  expect(outcome).toMatch(/^holds/)
})

it("notices a cache that a job fills only after the gate has abandoned the first execution", async () => {
  const url = project({ "main.js": "" })
  let cached: Promise<unknown> | undefined
  const outcome = await outcomeOf(async (world) => {
    world.server(real.postgresUrl, { reset: true })
    await world.load(url)
    const pool = newPool()
    setTimeout(() => pool.query("table orders").then(() => cached ??= increment(pool)), HOUR)
    for (const name of "ab") world.process(name, () => increment(newPool()))
  })
  expect(outcome).toMatch(/^unrepeatable: the same schedule led to other requests/)
})

describe("a sweeper that changes only the test's own rows", () => {
  const sweeping = (urlOf: () => Promise<string>): Scenario => async (world) => {
    const url = await urlOf()
    world.server(url)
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

  it("leaves no schema, and gets no warning about data", async () => {
    await seed()
    const result = await simulate(sweeping(async () => real.postgresUrl), LIMITS)
    expect([result.verdict, result.warnings, await ownSchemas()]).toMatchObject([
      "holds",
      [{ kind: "guessedJobs" }],
      [],
    ])
  })

  it("gets none either if the setup refills its table", async () => {
    await seed()
    const { verdict, warnings } = await simulate(async (world) => {
      await seed()
      world.server(real.postgresUrl)
      every(HOUR, JOBS.deletes(world, HOUR / 2))
      world.process("ann", () => increment(newPool()))
      return async () => (await real.sql.query("table orders")).rowCount === 0
    }, LIMITS)
    expect([verdict, warnings, await ownSchemas()]).toMatchObject(["holds", [{ kind: "guessedJobs" }], []])
  })

  it("needs no copy of a database that each setup creates", async () => {
    await real.sql.query("create database shop")
    const template = new Client(real.postgresUrl.replace(/postgres$/, "shop"))
    await template.connect()
    await template.query(`${HOLDS}; create table plans as select 1`)
    await template.end()
    let databases = 0
    const create = async (): Promise<string> => {
      await real.sql.query(`create database shop_${++databases} template shop`)
      return real.postgresUrl.replace(/postgres$/, `shop_${databases}`)
    }
    expect((await simulate(sweeping(create), LIMITS)).report).toMatch(/^holds/)
  })
})
