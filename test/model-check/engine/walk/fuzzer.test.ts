import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { checkResult, outcomeText } from "../../../../model-check/index.ts"
import { fuzz } from "../../../../model-check/testing/testing.ts"
import { type AnyModel, fault, range, variables } from "../../../../src/index.ts"
import { slow } from "../../../support/slow.ts"
import { capturedWarnings } from "../../../support/warnings.ts"

const fuzzed = (model: AnyModel, options: CheckOptions) => Effect.runSync(check(model, { search: "walk", ...options }))

describe("a long protocol that any of many faults and timeouts aborts", () => {
  const { action, model, reachable } = variables({ done: range(0, 40), isAborted: Schema.Boolean })
  const abort = action({ process: range(1, 20) }, (s) => !s.isAborted && { isAborted: true })
  const fragile = model({
    name: "fragile",
    initial: { done: 0, isAborted: false },
    actions: {
      work: action((s) => !s.isAborted && s.done < 40 && { done: s.done + 1 }),
      crash: fault(abort),
      timeout: abort,
    },
    properties: {
      completes: reachable((s) => s.done === 40),
      abortsLate: reachable((s) => s.isAborted && s.done > 30 && s.done < 40),
    },
  })

  it("is completed by swarm walks, and aborted late; uniform walks do neither", () => {
    const counts = (scheduler: "swarm" | "uniform") =>
      fuzzed(fragile, { walks: 200, scheduler }).properties.map(({ reachedBy }) => reachedBy!)
    expect(Math.min(...counts("swarm"))).toBeGreaterThan(1)
    expect(counts("uniform")).toEqual([0, 0])
  })
})

describe("the walks that reach a property", () => {
  const { action, always, model, reachable } = variables({ n: Schema.Int })
  const counter = model({
    name: "counter",
    initial: { n: 0 },
    actions: { up: action((s) => ({ n: s.n + 1 })) },
    properties: { natural: always((s) => s.n >= 0), zero: reachable((s) => s.n === 0), far: reachable((s) => s.n > 5) },
  })
  const report = fuzzed(counter, { walks: 7, depth: 5 })
  const expected = { verdict: "holds" } as const
  const outcome = { suite: "counter", configuration: "", constants: {}, model: counter, expected, report }

  it("are counted in the report and in its JSON", () => {
    for (const { properties } of [report, checkResult(outcome)]) {
      expect(properties.map(({ reachedBy }) => reachedBy)).toEqual([undefined, 7, 0])
    }
  })

  slow("include every walk if the first step reaches the property", () => {
    const started = { ...counter, properties: { started: reachable((s) => s.n > 0) } }
    expect(fuzzed(started, { walks: 2_000, depth: 10 }).properties[0].reachedBy).toBe(2_000)
  })

  it("are printed, with a warning if there are none", () => {
    const text = outcomeText(outcome, (_, text) => text)
    expect(text).toContain("zero (reachable, 0 steps, reached by 7 of 7 walks)")
    expect(text).toContain("warning: no walk reached far; try more --walks or a larger --depth")
  })

  it("cause a warning from a fuzz test if they are missing", () => {
    const warnings = capturedWarnings()
    expect(Effect.runSync(fuzz(counter, { walks: 7, depth: 5 })).walks).toBe(7)
    expect(warnings).toEqual(["touchstone: warning: counter: no walk reached far; try more walks or a larger depth"])
  })

  it("must exist for a fuzz test with mustReach to pass, even with a replay", () => {
    const { message } = Effect.runSync(Effect.flip(fuzz(counter, { walks: 7, depth: 5, mustReach: true })))
    expect(message).toBe("counter: no walk reached far; try more walks or a larger depth")
    expect(Effect.runSync(fuzz(counter, { walks: 7, depth: 20, mustReach: true })).walks).toBe(7)
    const replaying = fuzz(counter, { walks: 7, depth: 5, replay: [0, 0], mustReach: true })
    expect(Effect.runSync(Effect.flip(replaying)).message).toContain(message)
  })
})

it("rejects an unknown scheduler, and any scheduler unless the search is by walks", () => {
  const { model } = variables({ n: Schema.Int })
  const still = model({ name: "still", initial: { n: 0 }, actions: {} })
  // @ts-expect-error
  expect(() => fuzzed(still, { scheduler: "fair" })).toThrow(/scheduler.*swarm, uniform/)
  expect(() => Effect.runSync(check(still, { scheduler: "swarm" }))).toThrow(`scheduler requires search: "walk"`)
})
