import assert from "node:assert"
import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it, vi } from "vitest"
import { WITHOUT_STORE } from "../../../model-check/conformance/kit/remedies.ts"
import { Deadline } from "../../../model-check/simulation/base/deadline.ts"
import { currentExecution } from "../../../model-check/simulation/execution/execution.ts"
import { type Scenario, simulate, type SimulationOptions } from "../../../model-check/simulation/index.ts"
import { lenientOutcome } from "./outcomes.ts"

const QUESTION = /^incomplete: the verdict depends on whether a call can take up to 100 ms/

/** An edit comes some time after a save has started. The faulty editor clears its flag when that save returns. */
const autosave = (gap: number, clears: "before" | "after" = "after"): Scenario => (world) => {
  const editor = { text: "a", isDirty: true }
  let saved = ""
  const server = world.remote("server", { put: async (text: string) => void (saved = text) })
  const save = async (): Promise<void> => {
    if (!editor.isDirty) return
    if (clears === "before") editor.isDirty = false
    await server.put(editor.text)
    if (clears === "after") editor.isDirty = false
  }
  world.process("editor", async () => {
    await Promise.all([save(), sleep(gap).then(() => Object.assign(editor, { text: "ab", isDirty: true }))])
    await save()
  })
  return () => assert.equal(saved, "ab")
}

const setupsOf = async (scenario: Scenario, options?: SimulationOptions): Promise<number> => {
  let setups = 0
  await simulate((world) => (setups++, scenario(world)), options)
  return setups
}

describe("a program that fails if a call outlasts a timer", () => {
  it.each([{}, { isolated: true }, { search: "random", maxExecutions: 5 }, { faults: { pause: 0 } }] as const)(
    "is asked about its latency, and shown the schedule and both answers: %j",
    async (options) => {
      const outcome = await lenientOutcome(autosave(7), options)
      expect(outcome).toMatch(QUESTION)
      expect(outcome).toMatch(/late: 1, maxDelay: 100 .*late: 0 [^]*FAULT late[^]* 7 ms .*server\.put/)
    },
  )

  it.each([1, 100])("is asked if that timer is due in %i ms, and then gets the verdict of its answer", async (gap) => {
    expect((await simulate(autosave(gap))).report).toMatch(QUESTION)
    expect((await simulate(autosave(gap), { faults: { late: 1, maxDelay: 100 } })).verdict).toBe("violated")
    expect((await simulate(autosave(gap), { faults: { late: 0 } })).verdict).toBe("holds")
  })

  it("is asked if another process sets that timer after the call", async () => {
    const { report } = await simulate((world) => {
      const rows: Array<string> = []
      const db = world.remote("db", { add: async (row: string) => void rows.push(row) })
      world.process("first", () => db.add("first"))
      world.process("second", () => sleep(5).then(() => db.add("second")))
      return () => assert.deepEqual(rows, ["first", "second"])
    }, { isolated: true })
    expect(report).toMatch(QUESTION)
  })

  it("is asked if the main search has used up maxSeconds", async () => {
    using asked = vi.spyOn(Deadline.prototype, "hasPassed", "get")
    let isSpent = false
    const slow: Scenario = (world) => {
      const [deadline] = asked.mock.contexts as Array<Deadline | undefined>
      if (!isSpent) deadline?.extend(-deadline.remaining)
      isSpent = deadline !== undefined
      world.process("other", () => {})
      return autosave(7)(world)
    }
    expect(await lenientOutcome(slow, { maxSeconds: 10_000 })).toMatch(QUESTION)
    expect(isSpent).toBe(true)
  })

  it("is not told to shorten its pauses", async () => {
    const { reason } = await simulate((world) => {
      let isSaved = false
      const server = world.remote("server", { put: async () => void (isSaved = true) })
      world.process("editor", () => Promise.race([server.put(), sleep(5)]).then(() => assert(isSaved)))
    }, { faults: { pause: 1 } })
    expect(reason).toMatch(/a call can take.*If so, add late: 1 to your faults, and otherwise late: 0$/)
  })

  it("holds once it is repaired, with the executions of the main search", async () => {
    expect(await simulate(autosave(7, "before"))).toEqual({
      ...await simulate(autosave(7, "before"), { faults: { late: 0 } }),
      verdict: "holds",
    })
  })

  it("is not asked in a kit", async () => {
    const ofKit: Scenario = (world) => (currentExecution().kit = WITHOUT_STORE, autosave(7)(world))
    expect((await simulate(ofKit)).verdict).toBe("holds")
  })
})

const polling: Scenario = (world) => {
  const db = world.remote("db", { get: async () => 0 })
  world.process("poller", () => db.get().then(() => sleep(5)).then(() => db.get()))
}

const withSlowFake: Scenario = (world) => {
  const db = world.remote("db", { get: () => sleep(5) })
  for (const name of "ab") world.process(name, () => db.get())
}

it.each([
  ["is due later", autosave(101)],
  ["only follows a call", polling],
  ["belongs to a fake", withSlowFake],
])("runs no further execution for a timer that %s", async (_, scenario) => {
  expect(await setupsOf(scenario)).toBe(await setupsOf(scenario, { faults: { late: 0 } }))
})
