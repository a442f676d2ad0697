import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { Deadline } from "../../../../model-check/simulation/base/deadline.ts"
import { currentExecution } from "../../../../model-check/simulation/execution/execution.ts"
import { simulate, type SimulationOptions, type World } from "../../../../model-check/simulation/index.ts"
import { Forecast } from "../../../../model-check/simulation/search/forecast.ts"

const clocks = vi.hoisted(() => ({ cpu: 0, real: 0 }))

vi.mock(import("../../../../model-check/simulation/base/event-loop.ts"), async (importOriginal) => ({
  ...await importOriginal(),
  cpuTime: () => clocks.cpu,
  realTime: () => clocks.real,
}))

/** Its 252 executions take 50 s of CPU time. The machine gives half of a processor to those that are loaded. */
const searching = (isLoaded: (execution: number) => boolean) => {
  let executions = 0
  return simulate((world) => {
    const db = world.remote("db", { write: async () => {} })
    for (const name of "ab") world.process(name, () => db.write().then(() => db.write()))
    return () => {
      clocks.cpu += 200
      clocks.real += isLoaded(executions++) ? 400 : 200
    }
  })
}

it("finishes a search that a passing load has slowed down", async () => {
  const result = await searching((execution) => execution > 150 && execution < 165)
  expect(result).toMatchObject({ verdict: "holds", executions: 252 })
})

it("gives up under a lasting load", async () => {
  expect((await searching(() => true)).reason).toContain("add { isolated: true }")
})

it("finishes a search whose simplest schedules are its longest", async () => {
  const result = await simulate((world) => {
    let isHeld = false
    const db = world.remote("db", {
      tryLock: async () => !isHeld && (isHeld = true),
      write: async () => {},
      unlock: async () => void (isHeld = false),
    })
    for (const name of "ab") {
      world.process(name, async () => {
        if (await db.tryLock()) await db.write().then(() => db.write()).then(() => db.unlock())
      })
    }
    return () => {
      clocks.cpu += 110
      clocks.real += 110
    }
  })
  expect(result).toMatchObject({ verdict: "holds", executions: 492 })
})

describe("a search that has tried isolated in vain", () => {
  /** Each execution takes 100 ms. The order of all calls matters, so the reduction cannot finish either. */
  const writing = (world: World): () => void => {
    const db = world.remote("db", { write: async () => {} })
    for (const name of "abc") world.process(name, () => db.write().then(() => db.write()).then(() => db.write()))
    return () => {
      clocks.cpu += 100
      clocks.real += 100
    }
  }

  it("ends at maxSeconds, with the coverage that it had", async () => {
    const maxSeconds = 60
    const start = clocks.real
    const { bound, executions, reason } = await simulate(writing, { maxSeconds })
    expect(clocks.real - start).toBe(maxSeconds * 1_000)
    expect([bound, reason]).toEqual([2, `the limit of ${maxSeconds} s was reached (maxSeconds)`])
    // The trial has had the others.
    expect(executions).toBeLessThan(maxSeconds * 10 / 2)
  })

  it("continues where it has paused, with the scheduling points that it had found", async () => {
    const forecast = vi.spyOn(Forecast.prototype, "schedules", "get").mockReturnValue(1e12)
    onTestFinished(() => forecast.mockRestore())
    const counting = async (options: SimulationOptions) => {
      let setups = 0
      const result = await simulate((world) => {
        setups++
        const db = world.remote("db", { write: () => new Promise((resolve) => setImmediate(resolve)) })
        // The reduction rejects this promise in its first execution.
        const { promise, resolve } = Promise.withResolvers<void>()
        world.process("waiter", () => promise.then(() => db.write()))
        world.process("waker", () => db.write().then(() => resolve()).then(() => db.write()))
        return () => {
          clocks.cpu += 1_000
          clocks.real += 1
        }
      }, options)
      return { result, setups }
    }
    const whole = await counting({ isolated: false })
    const paused = await counting({})
    expect(paused.result).toEqual(whole.result)
    expect(paused.setups).toBe(whole.setups + 1)
  })
})

describe("after a main search that has used up maxSeconds", () => {
  const maxSeconds = 6
  const EXECUTION = 20

  /** The milliseconds of each pass. The scenario leaves both the order of its calls and their latency open. */
  const timesOf = async (options: SimulationOptions): Promise<Record<string, number>> => {
    const times: Record<string, number> = {}
    await simulate((world) => {
      const { pass } = currentExecution().facts
      times[pass] = (times[pass] ?? 0) + EXECUTION
      clocks.real += EXECUTION
      const db = world.remote("db", { write: async () => {} })
      for (const name of "abc") {
        world.process(name, async () => {
          const lease = setTimeout(() => {}, 3_600_000)
          await Promise.all([db.write(), db.write(), sleep(5)])
          clearTimeout(lease)
        })
      }
    }, { maxSeconds, isolated: false, ...options })
    return times
  }

  it("the passes share a further tenth, and leave a share for confirming a failure", async () => {
    expect(await timesOf({})).toEqual({ main: 6_000, ordered: 200, slowCalls: 200 })
  })

  it("the search with long delays has had time of its own", async () => {
    const { main } = await timesOf({ faults: { pause: 1 } })
    expect(main).toBeGreaterThan(7_000)
    expect(main).toBeLessThanOrEqual(9_000)
  })
})

it("all searches with long delays share one allowance, which only their own executions use up", async () => {
  const deadline = new Deadline(6)
  for (let search = 0; search < 2; search++) {
    await deadline.spare.runningDuring(async () => clocks.real += 1_000)
    clocks.real += 10_000
  }
  expect(deadline.spare.remaining).toBe(4_000)
})
