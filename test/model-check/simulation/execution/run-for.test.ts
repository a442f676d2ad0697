import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../../model-check/simulation/index.ts"
import { slow } from "../../../support/slow.ts"

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000]

type World = Parameters<Scenario>[0]

/** The times at which `note` is called, and then that of the final check, in the plain schedule. */
const timesOf = async (setup: (world: World, note: () => void) => unknown, body = () => sleep(5)) => {
  let times: Array<number> = []
  await simulate((world) => {
    times = []
    setup(world, () => times.push(world.now))
    world.process("ann", body)
    return () => void times.push(world.now)
  }, { maxExecutions: 1 })
  return times
}

describe("world.runFor", () => {
  it("fires the timers that are due after the processes have returned, unreferenced or not, and no later one", async () => {
    expect(
      await timesOf((world, note) => {
        setInterval(note, 40).unref()
        setTimeout(note, 105)
        setTimeout(note, 106)
        world.runFor(100)
      }),
    ).toEqual([40, 80, 105, 105])
  })

  it("delivers the messages in flight, but fires no timer, if the time is 0", async () => {
    expect(
      await timesOf((world, note) => {
        const db = world.remote("db", { write: async () => note() })
        world.runFor(0)
        setTimeout(() => void db.write(), 5)
        setTimeout(note, 6)
      }),
    ).toEqual([5, 5])
  })

  it("does not let a slow final check fire a later timer", async () => {
    const { verdict } = await simulate((world) => {
      let hasFired = false
      world.runFor(0)
      setTimeout(() => hasFired = true, 10)
      world.process("ann", () => {})
      return () => sleep(20).then(() => !hasFired)
    })
    expect(verdict).toBe("holds")
  })

  it("skips time: an interval keeps its phase, and another overdue timer fires first", async () => {
    expect(
      await timesOf((world, note) => {
        world.runFor(2_000, { after: DAY })
        setInterval(note, 1_000)
        setTimeout(note, HOUR)
      }),
    ).toEqual([DAY + 7, DAY + 1_000, DAY + 2_000, DAY + 2_005])
  })

  it("fires an overdue interval once if the period has none of its rounds", async () => {
    const daily = (world: World, note: () => void) => (world.runFor(100, { after: 2 * DAY }), setInterval(note, DAY))
    expect(await timesOf(daily)).toEqual([2 * DAY + 6, 2 * DAY + 105])
  })

  it("adds a period with each call", async () => {
    expect(
      await timesOf((world, note) => {
        world.runFor(MINUTE)
        world.runFor(MINUTE)
        world.runFor(MINUTE, { after: HOUR })
        setInterval(note, MINUTE)
      }),
    ).toEqual([MINUTE, 2 * MINUTE, HOUR + 3 * MINUTE, HOUR + 3 * MINUTE + 5])
  })

  it.each([{ lost: 1 }, { late: 1 }])("starts the time again after the fault %o", async (faults) => {
    const result = await simulate((world) => {
      let isSent = false
      const mail = world.remote("mail", { send: async () => void (isSent = true) })
      const send = () => void setTimeout(() => mail.send().catch(send), 900)
      world.runFor(1_000)
      world.process("ann", send)
      return () => isSent
    }, { faults })
    expect(result).toMatchObject({ verdict: "holds", faults: { [Object.keys(faults)[0]]: expect.any(Number) } })
  })

  it.each([
    [(world: World) => world.runFor(-1), /the length of world.runFor is -1/],
    [(world: World) => world.runFor(1, { after: "1 day" as never }), /option after of world.runFor is "1 day"/],
    [(world: World) => world.runFor(1, { skip: 1 } as never), /unknown key skip in/],
    [(world: World) => world.runFor(1, DAY as never), /expected an object with after/],
    [(world: World) => world.process("bob", () => world.runFor(1)), /call it in the setup/],
  ])("rejects a wrong call (%#)", async (call, message) => {
    await expect(simulate((world) => (call(world), world.process("ann", () => {})))).rejects.toThrow(message)
  })

  it("may follow a choice, and needs no process", async () => {
    const checked: Array<number> = []
    const { verdict } = await simulate((world) => {
      world.runFor(world.choose("time", [10, 20]))
      return () => void checked.push(world.now)
    })
    expect([verdict, checked]).toEqual(["holds", [10, 20]])
  })

  it.each([[0, []], [MINUTE, ["noJob"]], [HOUR, []]])("warns if no job runs in %d ms: %j", async (time, kinds) => {
    const { warnings = [] } = await simulate((world) => {
      const db = world.remote("db", { write: async () => {} })
      world.runFor(time)
      setTimeout(() => {}, 1_000)
      setTimeout(() => db.write(), HOUR)
      world.process("ann", () => sleep(5).then(() => db.write()))
    })
    expect(warnings.map(({ kind }) => kind)).toEqual(kinds)
    // That advice would hide a timer that a shutdown leaks.
    for (const { message } of warnings) expect(message).not.toContain("runFor(0)")
  })

  it("needs no job in a scenario without a remote", async () => {
    const result = await simulate((world) => (world.runFor(MINUTE), world.process("ann", () => sleep(5))))
    expect(result.warnings).toBeUndefined()
  })

  it.each([[30_000, false], [Infinity, true]])(
    "lets a teardown poll for a minute at most: %d ms",
    async (duration, isAbandoned) => {
      const { verdict, warnings = [] } = await simulate((world) => {
        world.runFor(0)
        world.teardown(async () => {
          for (let waited = 0; waited < duration; waited += 100) await sleep(100)
        })
      })
      expect([verdict, warnings.some(({ kind }) => kind === "abandonedTeardown")]).toEqual(["holds", isAbandoned])
    },
  )

  it("names an abandoned teardown, in a pass and in the error that its skipped clean-up causes", async () => {
    const run = (cleanup: "separate" | "after the stop") => {
      let rows = 0
      return simulate((world) => {
        const db = world.remote("db", { insert: async () => ++rows })
        const stopped = sleep(1_000)
        world.runFor(0)
        if (cleanup === "separate") world.teardown(() => rows = 0)
        world.teardown(() => stopped.then(() => rows = 0))
        for (const name of "ab") world.process(name, () => db.insert())
      })
    }
    expect(await run("separate")).toMatchObject({ verdict: "holds", warnings: [{ kind: "abandonedTeardown" }] })
    await expect(run("after the stop")).rejects.toThrow(/different execution[^]*separate world\.teardown/)
  })

  it("is the advice for an endless interval", async () => {
    const endless: Scenario = (world) => world.process("ann", () => void setInterval(() => {}, 1_000))
    expect((await simulate(endless, { maxSteps: 20 })).reason).toMatch(/still has a timer.*world\.runFor/)
  })

  it("names the limit if the timers keep having work", async () => {
    const { reason } = await simulate((world) => {
      let count = 0
      const db = world.remote("db", { next: async () => count++ })
      world.runFor(HOUR)
      world.process("ann", () => void setInterval(() => db.next(), 1_000))
    }, { maxSteps: 20 })
    expect(reason).toMatch(/after 20 steps \(maxSteps\).*shorten world\.runFor/)
  })

  it("reports a deadlock behind an unreferenced interval", async () => {
    const { violation } = await simulate((world) => {
      world.runFor(0)
      setInterval(() => {}, 1_000).unref()
      world.process("ann", () => new Promise(() => {}))
    }, { maxSteps: 40 })
    expect(violation?.message).toMatch(/^deadlock\n {2}ann waits/)
  })
})

describe.each([{}, { isolated: true }])("idle rounds with %o", (options) => {
  /** Two relays poll each second for an event that is due after 20. */
  const relaying = (isAtomic: boolean): Scenario => (world) => {
    let [isSent, sends] = [false, 0]
    const isDue = () => !isSent && performance.now() > 20_000
    const db = world.remote("db", {
      isDue: async () => isDue(),
      claim: async () => isDue() && (isSent = true),
    })
    const relay = async () => {
      if (!await (isAtomic ? db.claim() : db.isDue())) return
      sends++
      if (!isAtomic) await db.claim()
    }
    world.runFor(40_000)
    world.process("relays", () => void [1, 2].map(() => setInterval(relay, 1_000)))
    return () => sends <= 1
  }

  slow("do not multiply the schedules, or use up maxSteps", async () => {
    const { report } = await simulate(relaying(true), { ...options, maxSteps: 40, maxExecutions: 500 })
    expect(report).toMatch(/^holds[^]*A round of timers runs in one order/)
  })

  it("do not hide a race, and are left out of its report and its replay", async () => {
    const { replay, report, schedule } = await simulate(relaying(false), options)
    expect(report).toMatch(/^violated[^]*find nothing new are not shown/)
    expect(schedule!.length).toBeLessThan(25)
    expect(await simulate(relaying(false), { ...options, replay: replay! })).toMatchObject({ replay, schedule })
  })

  it("include neither the first nor the last of the rounds that repair each other's damage", async () => {
    const { report } = await simulate((world) => {
      let rows = 0
      const db = world.remote("db", { clear: async () => void (rows = 0), insert: async () => void rows++ })
      world.runFor(3 * HOUR)
      for (const name of "ab") {
        world.process(name, () => void setInterval(() => db.clear().then(() => db.insert()), HOUR))
      }
      return () => rows === 1
    }, options)
    expect(report).toMatch(/^violated[^]*10800000 ms {2}b → db.clear/)
  })

  it("do not include timers that race in memory, even in a later round", async () => {
    const { report } = await simulate((world) => {
      let seat = "held"
      const whenDue = (state: string) => () => world.now >= 4_000 && seat === "held" && (seat = state)
      world.runFor(4_000)
      setInterval(whenDue("sold"), 2_000)
      setInterval(whenDue("free"), 1_000)
      world.process("ann", () => {})
      return () => seat === "sold"
    }, options)
    expect(report).toMatch(/^violated.*with 1 deviation/)
  })
})

it("accepts world.stop under isolated, and tries it before the steps of others", async () => {
  const { verdict } = await simulate((world) => {
    let isWritten = false
    const db = world.remote("db", { write: async () => void (isWritten = true) })
    world.process("ann", () => db.write())
    world.process("end", () => world.stop())
    return () => isWritten
  }, { isolated: true })
  expect(verdict).toBe("violated")
})
