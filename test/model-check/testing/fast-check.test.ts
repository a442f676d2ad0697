import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { behaviours, commands, type FuzzedBehaviour } from "../../../model-check/testing/fast-check/index.ts"
import { fuzz } from "../../../model-check/testing/testing.ts"
import { type AnyModel, encode, fair, range, variables } from "../../../src/index.ts"
import { naiveReplay } from "../../support/naive-twin.ts"
import { randomSystem, systemDescription } from "../../support/random-system.ts"
import { reaching } from "../../support/reaching.ts"
import { runDetails } from "../../support/run-details.ts"

const { action, always, deadlockFree, eventually, model, reachable } = variables({ n: Schema.Int, noise: range(0, 2) })
const actions = {
  up: action((s) => ({ n: s.n + 1 })),
  down: action((s) => ({ n: s.n - 1 })),
  stir: action({ to: range(0, 2) }, (_, { to }) => ({ noise: to })),
}
const counter = model({
  name: "counter",
  initial: { n: 0, noise: 0 },
  actions,
  properties: { low: always((s) => s.n < 3), negative: reachable((s) => s.n < 0), far: reachable((s) => s.n > 3) },
})
const isCorrect = ({ violation }: FuzzedBehaviour<unknown>): boolean => violation === undefined
const failureOf = async (checked: AnyModel, guided = false) =>
  (await runDetails(fc.property(behaviours(checked, { guided }), isCorrect), { seed: 1 })).counterexample![0]

describe("behaviours", () => {
  it.each([false, true])(
    "shrink to the steps that a violation needs, and print as these (guided: %s)",
    async (guided) => {
      expect(fc.stringify(await failureOf(counter, guided)).split("\n").map((line) => line.trim())).toEqual([
        "",
        "0 initial state",
        "1 up",
        "2 up",
        "3 up",
        "violates low",
        expect.stringMatching(/^reproduce with: { replay: \[0, \d+, \d+, \d+] }$/),
        "",
      ])
    },
  )

  it("shrink for a custom predicate on typed states", async () => {
    const staysAbove = fc.property(behaviours(counter), ({ steps }) => steps.every(({ state }) => state.n > -2))
    const [{ steps }] = (await runDetails(staysAbove, { seed: 1 })).counterexample!
    expect(steps.map(({ action }) => action)).toEqual([null, "down", "down"])
  })

  const halting = { ...counter, actions: { up: fair(action((s) => s.n < 2 && { n: s.n + 1 }), "weak") } }
  it.each([
    ["low", counter, undefined],
    ["runs", { ...halting, properties: { runs: deadlockFree(() => false) } }, undefined],
    ["grows", { ...halting, properties: { grows: eventually((s) => s.n === 3) } }, 2],
  ])("that violate %s are replayed by fuzz", async (property, checked, loop) => {
    const failure = await failureOf(checked)
    expect([failure.violation?.property, failure.loop]).toEqual([property, loop])
    const { message } = Effect.runSync(Effect.flip(fuzz(checked, { replay: failure.replay })))
    expect(message).toContain(`violated   ${property}`)
  })

  it("are replayed by the seed and the path of fast-check", async () => {
    const endsElsewhere = ({ steps }: FuzzedBehaviour<{ readonly n: number }>) => steps.at(-1)!.state.n !== -2
    const first = await runDetails(fc.property(behaviours(counter), endsElsewhere), { seed: 1 })
    expect(first.numRuns).toBeGreaterThan(1)
    const again = await runDetails(fc.property(behaviours(counter), endsElsewhere), {
      seed: 1,
      path: first.counterexamplePath!,
    })
    expect([again.numRuns, String(again.counterexample)]).toEqual([1, String(first.counterexample)])
  })

  it("count how often each reachable property is reached", async () => {
    const arbitrary = behaviours(counter, { depth: 10 })
    const negative = (await fc.sample(arbitrary, { numRuns: 40, seed: 1 }))
      .filter(({ steps }) => steps.some(({ state }) => state.n < 0)).length
    expect(negative).toBeGreaterThan(0)
    expect(arbitrary.reachedBy).toEqual({ negative, far: 0 })
  })

  it("are behaviours of random systems, within the depth, and independent of earlier ones", async () => {
    let steps = 0
    await fc.assert(
      fc.property(systemDescription, fc.nat(), async (description, seed) => {
        const random = { ...randomSystem(description), properties: {} }
        const used = behaviours(random, { depth: 15 })
        const last = (await fc.sample(used, { numRuns: 4, seed })).at(-1)!
        const [alone] = await fc.sample(behaviours(random, { depth: 15 }), { numRuns: 1, seed, path: "3" })
        expect(encode(alone.steps)).toBe(encode(last.steps))
        expect(naiveReplay(random, { steps: last.steps }, "")).toBe("there is no ")
        expect(last.steps.length).toBeLessThanOrEqual(16)
        steps += last.steps.length - 1
      }),
      reaching(30, { steps: 30 }, () => ({ steps })),
    )
  })

  it("reject invalid arguments", () => {
    expect(() => behaviours(counter, { depth: 0 })).toThrow("depth")
    // @ts-expect-error
    expect(() => behaviours(counter, { steps: 5 })).toThrow("steps")
    // @ts-expect-error
    expect(() => behaviours(counter, { guided: "no" })).toThrow("guided must be true or false")
    // @ts-expect-error
    expect(() => behaviours({ model: () => counter })).toThrow("for a system, pass system.model(properties)")
  })
})

describe("commands", () => {
  const { action, model } = variables({ free: range(0, 3) })
  const seats = model({
    name: "seats",
    initial: [{ free: 3 }, { free: 2 }],
    actions: {
      book: action((s) => ({ free: Math.max(0, s.free - 1) })),
      cancel: action((s) => s.free < 3 && { free: s.free + 1 }),
    },
  })
  const checked = (least: number) => {
    const sequences = commands(seats, {
      book: (hall: { free: number }) => ({ free: hall.free = Math.max(least, hall.free - 1) }),
      cancel: async (hall) => ({ free: ++hall.free }),
    })
    const conforms = fc.property(
      sequences,
      (sequence) => fc.asyncModelRun(() => ({ model: {}, real: { ...sequence.initial } }), sequence),
    )
    return runDetails(conforms, { seed: 1, numRuns: 30 })
  }

  it("pass a correct system from each initial state", async () => {
    expect(await checked(0)).toMatchObject({ failed: false, numRuns: 30 })
  })

  it("find a bug in a step that should change nothing, and shrink", async () => {
    const { counterexample, errorInstance } = await checked(-1)
    const [sequence] = counterexample!
    expect([...sequence].map(String)).toEqual(Array.from({ length: sequence.initial.free + 1 }, () => "book"))
    expect(fc.stringify(sequence)).toContain("\n  3 book\n")
    expect(String(errorInstance)).toMatch(/seats: the system diverges from the model.*free is -1, expected 0/s)
  })

  it("reject functions that do not match the model's actions", () => {
    // @ts-expect-error
    expect(() => commands(seats, { book: () => ({}) })).toThrow("needs a function for the action cancel of seats")
    // @ts-expect-error
    expect(() => commands(seats, { book: () => ({}), cancel: () => ({}), sell: () => ({}) })).toThrow("sell")
  })
})
