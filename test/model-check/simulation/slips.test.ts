import { setImmediate as immediate } from "node:timers/promises"
import { assert, describe, expect, it } from "vitest"
import {
  assertSimulation,
  holdsInSimulation,
  type Scenario,
  simulate,
  type World,
} from "../../../model-check/simulation/index.ts"
import "../../../model-check/testing/vitest.ts"
import { register } from "../../../src/history/sequential-object.ts"
import { lenientOutcome } from "./outcomes.ts"

const checkedBy = (check?: () => unknown): Scenario => (world) => {
  world.process("a", () => immediate())
  return check
}

describe("the result of a final check", () => {
  const isPaid = (): boolean => false

  it.each<[string, () => unknown]>([
    ["[ true, false ]", () => [2, 1].map((count) => count === 2)],
    ["[ false ]", () => Promise.all([1].map(async (count) => count === 2))],
    ["[ Promise { false } ]", () => [1].map(async (count) => count === 2)],
    ["[Function: isPaid]", () => isPaid],
    ["Error: lost", () => isPaid() || new Error("lost")],
    ["RangeError: lost", async () => isPaid() || new RangeError("lost")],
  ])("is no pass if it is %s", async (text, check) => {
    expect(await lenientOutcome(checkedBy(check))).toContain(`the final check returns ${text}, which may mean a pass`)
  })

  it.each<[string, () => unknown]>([
    // oxlint-disable-next-line vitest/valid-expect -- this is the syntax of chai
    ["an assertion of chai", () => expect([1]).to.include(1)],
    ["the error that an assertion has caught", () => assert.throws(() => JSON.parse(""), SyntaxError)],
    ["the result of rejects", () => expect(Promise.reject(new Error("no"))).rejects.toThrow("no")],
    ["a list of assertions", () => Promise.all([1, 1].map(async (count) => expect(count).toBe(1)))],
    ["a list without false", () => [true, true]],
    ["a row", () => [1, false]],
    ["an empty list", () => []],
    ["a count", () => 2],
  ])("is a pass if it is %s", async (_, check) => {
    expect((await simulate(checkedBy(check))).verdict).toBe("holds")
  })
})

describe("a pass", () => {
  const SENTENCE = "only errors and deadlocks were checked"

  it("says that the scenario has no check", async () => {
    const naming = expect.stringContaining(SENTENCE)
    expect(await assertSimulation(checkedBy())).toMatchObject({ verdict: "holds", report: naming, limits: [naming] })
  })

  it.each<[string, Scenario]>([
    ["a final check", checkedBy(() => {})],
    ["an invariant", (world) => world.process("a", () => world.invariant("sound", () => true))],
    ["a history", (world) => {
      const record = world.record(register(0))
      world.process("a", () => record({ _tag: "Read" }, async () => ({ _tag: "ReadOk", value: 0 })))
    }],
  ])("does not say so if it has %s", async (_, scenario) => {
    const result = await simulate(scenario)
    expect(result.verdict).toBe("holds")
    expect(JSON.stringify(result)).not.toContain(SENTENCE)
  })
})

describe("an extra argument", () => {
  const faults = { faults: { lost: 1 } }
  const url = new URL("../../../model-check/simulation/base/kit-wording.ts", import.meta.url)

  it.each<[string, Function]>([
    ["simulate", simulate],
    ["assertSimulation", assertSimulation],
    ["holdsInSimulation", holdsInSimulation],
    ["toHoldInSimulation", (scenario: Scenario, ...rest: []) => expect(scenario).toHoldInSimulation(...rest)],
  ])("of %s is an error", async (_, run) => {
    await expect(async () => await run(checkedBy(), {}, faults)).rejects
      .toThrow("a simulation got the extra argument { faults: { lost: 1 } }; put all options in one object")
  })

  it.each(["start", "load"] as const)("of world.%s is an error", async (method) => {
    const scenario = async (world: World) => void await (world[method] as Function)(url, { env: { A: "1" } })
    await expect(simulate(scenario)).rejects.toThrow(
      new RegExp(`^world.${method} got the extra.*set process.env before`),
    )
  })

  it("is allowed if map passes it", async () => {
    const { verdict } = await simulate(async (world) => {
      await Promise.all([url].map(world.load))
      return checkedBy()(world)
    })
    expect(verdict).toBe("holds")
  })
})

it.each([true, false])("advises the origin for an uncalled handler; another is called: %s", async (callsAnother) => {
  const { report } = await simulate((world) => {
    world.fetch(() => new Response(), { origin: "https://bank.example" })
    if (callsAnother) world.process("a", world.remote("db", async () => {}))
    else world.process("a", () => immediate())
  })
  expect(report).toContain("the origin that world.fetch is given")
  expect(report).not.toContain("world.remote")
})
