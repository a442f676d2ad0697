import { Clock, Effect } from "effect"
import assert from "node:assert"
import { AsyncResource } from "node:async_hooks"
import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { type FaultBudgets, type Scenario, simulate, type World } from "../../../model-check/simulation/index.ts"
import { lenientOutcome, logsOf } from "./outcomes.ts"
import { project } from "./project.ts"

const SKEW = { skew: 1, maxSkew: 500 }
const JUMP = { jump: 1, maxSkew: 500 }

/** Returns a function that measures the error of the caller's clock against that of a fake. */
const errorsIn = (world: World): (read?: () => number) => Promise<number> => {
  const rightTime = world.remote("time", async () => Date.now())
  return async (read = Date.now) => read() - await rightTime()
}

describe("skew", () => {
  const format = (): number => {
    const options = { timeZone: "UTC", dateStyle: "short", timeStyle: "medium" } as const
    return Date.parse(`${new Intl.DateTimeFormat("sv", options).format()}Z`)
  }

  it.each<[string, () => number]>([
    ["Date.now", () => Date.now()],
    ["new Date", () => new Date().getTime()],
    ["Temporal", () => Temporal.Now.instant().epochMilliseconds],
    ["Intl", format],
    ["Effect", () => Effect.runSync(Clock.currentTimeMillis)],
    ["timeOrigin", () => performance.timeOrigin + performance.now()],
  ])("shifts %s in both directions", async (_, read) => {
    const logs = await logsOf({ skew: 1, maxSkew: 2_000 }, (world, log) => {
      const error = errorsIn(world)
      world.process("a", async () => log(await error(read)))
    })
    expect(logs).toEqual(["-2000", "0", "2000"])
  })

  it("shifts a date that a module has saved, and advances with hrtime", async () => {
    const [date, start] = [Date.now(), process.hrtime.bigint()]
    const now = (): number => date + Number((process.hrtime.bigint() - start) / 1_000_000n)
    const logs = await logsOf({ skew: 1, maxSkew: 2_000_000 }, (world, log) => {
      const rightTime = world.remote("time", async () => now())
      world.process("a", async () => log(Math.round((now() - await rightTime()) / 1_000)))
    })
    expect(logs).toEqual(["-2000", "0", "2000"])
  })

  it("keeps hrtime positive, and its durations right", async () => {
    const logs = await logsOf({ skew: 1, jump: 2, maxSkew: 60_000 }, (world, log) =>
      world.process("a", async () => {
        const start = process.hrtime()
        await sleep(100).then(() => Date.now())
        log(`${start[0] > 0} ${process.hrtime(start)}`)
      }))
    expect(logs).toEqual(["true 0,100000000"])
  })

  it("shifts the nanoseconds of Effect's default clock, which would smooth a small error away", async () => {
    const logs = await logsOf(SKEW, (world, log) => {
      const error = errorsIn(world)
      world.process(
        "a",
        async () => log(await error(() => Number(Effect.runSync(Clock.currentTimeNanos) / 1_000_000n))),
      )
    })
    expect(logs).toEqual(["-500", "0", "500"])
  })

  it("never lets two clocks err in opposite directions", async () => {
    const logs = await logsOf({ ...SKEW, skew: 2 }, (world, log) => {
      const error = errorsIn(world)
      for (const time of [1, 2]) world.process(`p${time}`, async () => log(await sleep(time).then(() => error())))
    })
    expect(logs).toEqual(["-500 -500", "-500 0", "0 -500", "0 0", "0 500", "500 0", "500 500"])
  })

  it("stays with a process that restarts", async () => {
    const logs = await logsOf({ ...SKEW, crash: 1 }, (world, log) => {
      const error = errorsIn(world)
      world.process("a", () => error().then(log).then(() => sleep(1)), { restart: true })
    })
    expect(logs).toEqual(["-500", "-500 -500", "0", "0 0", "500", "500 500"])
  })

  it("hits nodes and handlers, but no reliable process or handler", async () => {
    const logs = await logsOf(SKEW, (world, log) => {
      const node = world.node("node", () => ({ now: () => Date.now() }))
      world.fetch(() => Response.json(Date.now()), { origin: "http://app" })
      world.fetch(() => Response.json(Date.now()), { origin: "http://fake", reliable: true })
      const ask = async (url: string) => await (await fetch(url)).json() as number
      world.process("driver", async () => {
        for (const time of [await node.remote.now(), await ask("http://app"), await ask("http://fake")]) {
          log(time - Date.now())
        }
      }, { reliable: true })
    })
    expect(logs).toEqual(["-500 0 0", "0 -500 0", "0 0 0", "0 500 0", "500 0 0"])
  })

  it("gives a started program one clock for its start and its requests", async () => {
    const url = project({
      "main.js": `import { createServer } from "node:http"
        const started = Date.now() - performance.now()
        createServer((_, response) => response.end(JSON.stringify([started, Date.now() - performance.now()]))).listen(0)`,
    })
    const logs = await logsOf(SKEW, async (world, log) => {
      world.fetch(await world.start(url), { stateless: true })
      world.process("driver", async () => {
        const times = await (await fetch("http://app")).json() as Array<number>
        for (const time of times) log(time - (Date.now() - performance.now()))
      }, { reliable: true })
    })
    expect(logs).toEqual(["-500 -500", "0 0", "500 500"])
  })

  it("gives all users of a loaded module one clock, even if a package reads the date only once", async () => {
    const url = project({
      "watch.js": `import "dated"; const start = Date.now(); export const elapsed = () => Date.now() - start`,
      "node_modules/dated/index.js": "Date.now()",
    })
    const { assumptions, faults, verdict } = await simulate(async (world) => {
      const { elapsed } = await world.load(url)
      for (const time of [1, 2]) world.process(`p${time}`, () => sleep(time).then(() => assert.equal(elapsed(), time)))
    }, { faults: SKEW })
    expect([verdict, faults.skew]).toEqual(["holds", expect.any(Number)])
    expect(assumptions).toContainEqual(expect.stringContaining("share one clock"))
  })
})

describe("jump", () => {
  const lengths = (faults: FaultBudgets, read: () => number) =>
    logsOf(faults, (world, log) =>
      world.process("a", async () => {
        const start = (Date.now(), read())
        log(await sleep(100).then(read) - start)
      }))

  it("changes a duration that is measured with the date, which skew does not", async () => {
    expect(await lengths(JUMP, () => Date.now())).toEqual(["-400", "100", "600"])
    expect(await lengths(SKEW, () => Date.now())).toEqual(["100"])
  })

  it("leaves monotonic time alone", async () => {
    expect(await lengths({ ...JUMP, jump: 2 }, () => performance.timeOrigin + performance.now())).toEqual(["100"])
  })

  it.each(["exhaustive", "random"] as const)("is found by the %s search, named, and replayed", async (search) => {
    const scenario: Scenario = (world) =>
      world.process("a", async () => {
        const start = Date.now()
        world.note(() => `it is ${Date.now()}`)
        await sleep(100)
        assert(Date.now() >= start)
      })
    const { replay, report, schedule } = await simulate(scenario, { faults: JUMP, search })
    expect(report).toMatch(/FAULT the clock of a jumps back by 500 ms {2}\S*wall-clocks.test.ts:\d+/)
    expect(await simulate(scenario, { replay: replay! })).toMatchObject({ verdict: "violated", replay, schedule })
  })
})

describe("a failure with a wrong clock", () => {
  const watched = (bind: (read: () => number) => () => number): Scenario => (world) => {
    let age = (): number => 0
    world.process("a", async () => {
      const start = Date.now()
      age = bind(() => Date.now() - start)
      await sleep(1)
    })
    world.invariant("young", () => age() < 100)
  }

  it("is incomplete if the scenario has read the date on the right one", async () => {
    expect(await lenientOutcome(watched((read) => read), { faults: SKEW }))
      .toMatch(/^incomplete: .* an invariant .* reads the date at \S*wall-clocks.test.ts:\d+/)
    expect((await simulate(watched((read) => AsyncResource.bind(read)), { faults: SKEW })).verdict).toBe("holds")
  })

  it("is incomplete if the setup has started a stopwatch with hrtime, until its process starts it", async () => {
    const timed = (startsInSetup: boolean): Scenario => (world) => {
      const early = startsInSetup ? process.hrtime.bigint() : undefined
      world.process("a", async () => {
        const start = early ?? process.hrtime.bigint()
        assert(start <= await sleep(1).then(() => process.hrtime.bigint()))
      })
    }
    expect(await lenientOutcome(timed(true), { faults: SKEW }))
      .toMatch(/^incomplete: .* the setup reads process.hrtime .* move that reading into a process/)
    expect((await simulate(timed(false), { faults: SKEW })).verdict).toBe("holds")
  })

  it("says that each process is a machine, even under isolated", async () => {
    const { report, verdict } = await simulate((world) => {
      let last = 0
      const stamp = world.remote("db", async (time: number) => time >= last && (last = time))
      for (const time of [1, 2]) {
        world.process(`p${time}`, async () => assert(await sleep(time).then(() => stamp(Date.now()))))
      }
    }, { faults: SKEW, isolated: true })
    expect(verdict).toBe("violated")
    expect(report).toContain("Each process counts as a machine")
  })
})

describe("a budget", () => {
  const undated: Scenario = (world) => world.process("a", () => sleep(1))

  it("for clocks passes code that no longer reads the date, even with the token of its violation", async () => {
    const timed = (now: () => number): Scenario => (world) =>
      world.process("a", async () => assert(now() <= await sleep(1).then(now)))
    const faults = { ...SKEW, jump: Number.MAX_SAFE_INTEGER }
    const { replay } = await simulate(timed(() => Date.now()), { faults })
    for (const options of [{ faults }, { replay: replay! }]) {
      const { report, verdict } = await simulate(timed(() => performance.now()), options)
      expect(verdict).toBe("holds")
      expect(report).toMatch(/Warning: the fault of faults.jump happened in no execution. It affects only .* the date/)
    }
  })

  it.each<[FaultBudgets, RegExp]>([
    [{ failover: 1 }, /faults.failover happened in no execution. It needs a Redis server/],
    [{ skew: 1 }, /need faults.maxSkew/],
    [{ maxSkew: 5 }, /maxSkew has no effect on its own/],
    [{ jump: 1, maxSkew: 0.5 }, /faults.maxSkew is 0.5/],
  ])("that cannot be used fails the test: %o", async (faults, message) => {
    expect(await lenientOutcome(undated, { faults })).toMatch(message)
  })
})
