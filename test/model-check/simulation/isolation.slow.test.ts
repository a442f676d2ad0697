import assert from "node:assert"
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import { assertSimulation, type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { Forecast } from "../../../model-check/simulation/search/forecast.ts"

const QUESTION = "the code holds if its processes share no variables. If so, add { isolated: true }"

/** Each execution seems to take this much CPU time, so that the periods of the forecast are the same on any machine. */
const MILLISECONDS = 50

let executions = 0

beforeEach(() => {
  executions = 0
  vi.spyOn(process, "threadCpuUsage").mockImplementation(() => ({ user: executions * MILLISECONDS * 1_000, system: 0 }))
})

afterEach(() => void vi.restoreAllMocks())

/** Two processes that each send some calls. The check receives their order of arrival. */
const calling = (calls: number, check: (order: string) => void = () => {}): Scenario => (world) => {
  executions++
  let order = ""
  const db = world.remote("db", { write: async (name: string) => void (order += name) })
  for (const name of "ab") {
    world.process(name, async () => {
      for (let call = 0; call < calls; call++) await db.write(name)
    })
  }
  return () => check(order)
}

/** The forecast of a scenario that the tests can afford to search whole. */
const exaggerate = () => vi.spyOn(Forecast.prototype, "schedules", "get").mockReturnValue(1e12)

describe("a search that cannot finish", () => {
  it("asks for isolated after two deviations, and then holds", async () => {
    const scenario: Scenario = (world) => {
      executions++
      const db = world.remote("db", { write: async () => {} })
      for (const name of "ab") {
        world.process(name, async () => {
          await db.write()
          for (let step = 0; step < 14; step++) await new Promise(setImmediate)
        })
      }
    }
    const { bound, reason, report, verdict } = await simulate(scenario)
    expect({ bound, reason, verdict }).toEqual({ bound: 2, reason: QUESTION, verdict: "incomplete" })
    const reduced = await assertSimulation(scenario, { isolated: true })
    expect(report).toContain(`${QUESTION}, which needs ${reduced.executions} executions.`)
  })

  it("fails an assertion", async () => {
    exaggerate()
    await expect(assertSimulation(calling(2))).rejects.toThrow(QUESTION)
  })

  it("finds a race on a variable that needs two deviations", async () => {
    exaggerate()
    const { report } = await simulate((world) => {
      executions += 100
      let order = ""
      const db = world.remote("db", { read: async () => {} })
      for (const name of "ab") {
        world.process(name, async () => {
          for (let call = 0; call < 2; call++) {
            await db.read()
            order += name
          }
        })
      }
      return () => assert.notEqual(order, "baab")
    })
    expect(report).toMatch(/^violated in execution \d+, with 2 deviations/)
  })

  it("reports a violation of the reduced search, with a token that does not assume isolation", async () => {
    exaggerate()
    const faulty = calling(3, (order) => assert.notEqual(order, "ababab"))
    const whole = await simulate(faulty, { isolated: false })
    const { executions, replay, verdict } = await simulate(faulty)
    expect(verdict).toBe("violated")
    expect(executions).toBeLessThan(whole.executions)
    expect((await simulate(faulty, { replay: replay! })).verdict).toBe("violated")
    const repaired = await simulate(calling(2), { replay: replay! })
    expect(repaired.verdict).toBe("holds")
    expect(repaired.report).not.toContain("isolated")
  })
})

describe("the whole search runs", () => {
  it.for([{ isolated: false }, { allowIncomplete: true }, { maxExecutions: 1_000 }])("with %j", async (options) => {
    exaggerate()
    expect(await assertSimulation(calling(2), options)).toMatchObject({ verdict: "holds", executions: 252 })
  })

  it("if it can finish, although it takes several periods", async () => {
    const forecasts = vi.spyOn(Forecast.prototype, "schedules", "get")
    expect(await simulate(calling(2))).toMatchObject({ verdict: "holds", executions: 252 })
    const schedules = forecasts.mock.results.map(({ value }) => value)
    expect(Math.max(...schedules)).toBe(252)
  })

  it("if the scenario uses a feature that isolated rejects", async () => {
    exaggerate()
    const setups = async (options: object): Promise<number> => {
      executions = 0
      await assertSimulation((world) => (world.invariant("true", () => true), calling(2)(world)), options)
      return executions
    }
    expect(await setups({})).toBe(await setups({ isolated: false }))
  })

  it("if one process wakes another through memory", async () => {
    exaggerate()
    const scenario: Scenario = (world) => {
      const { promise, resolve } = Promise.withResolvers<void>()
      world.process("waiter", () => promise)
      world.process("waker", async () => resolve())
      return calling(1)(world)
    }
    const whole = await assertSimulation(scenario, { isolated: false })
    expect(whole.executions).toBeGreaterThan(200)
    expect(await assertSimulation(scenario)).toEqual(whole)
  })
})
