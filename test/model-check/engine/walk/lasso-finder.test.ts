import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import {
  type AnyModel,
  fair,
  type Fairness,
  fault,
  faultsEnd,
  range,
  system,
  variables,
  view,
} from "../../../../src/index.ts"
import { definitionOf, liveSystem, modelOf, propertiesOf } from "../../../support/random-live-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

const fuzzed = (model: AnyModel, options: CheckOptions = { walks: 50, depth: 40 }) =>
  Effect.runSync(check(model, { search: "walk", keepGoing: true, ...options })).properties
const resultOf = (model: AnyModel, options?: CheckOptions) => fuzzed(model, options)[0]

describe("bounded liveness", () => {
  const { action, eventually, model } = variables({ at: ["a", "network", "b"] })
  const letter = (strength: Fairness) =>
    model({
      name: "letter",
      initial: { at: "a" },
      actions: {
        send: fair(action((s) => s.at === "a" && { at: "network" }), "weak"),
        arrive: fair(action((s) => s.at === "network" && { at: "b" }), strength),
        lose: fault(action((s) => s.at === "network" && { at: "a" })),
      },
      properties: { arrives: eventually((s) => s.at === "b") },
    })

  it("reports a fair cycle, shortened, with the reasons why it is fair, and replays it", () => {
    const found = resultOf(letter("weak"))
    expect(found).toMatchObject({
      verdict: "violated",
      trace: { loop: 0, steps: [{ action: null }, { action: "send" }, { action: "lose" }] },
      fairness: [{ action: "send", kept: "taken", step: 1 }, { action: "arrive", kept: "disabled", step: 0 }],
    })
    expect(resultOf(letter("weak"), { replay: found.replay! })).toEqual(found)
  })

  it("does not report that cycle under strong fairness, or if faults end", () => {
    expect(resultOf(letter("strong")).verdict).toBe("incomplete")
    expect(resultOf(faultsEnd(letter("weak"))).verdict).toBe("incomplete")
  })

  const counting = variables({ n: Schema.Int })
  const counter = (limit: number) =>
    counting.model({
      name: "counter",
      initial: { n: 0 },
      actions: { up: fair(counting.action((s) => s.n < limit && { n: s.n + 1 }), "weak") },
      properties: { large: counting.eventually((s) => s.n === 1_000) },
    })

  it("reports a behaviour that stops short of its goal", () => {
    const { trace } = resultOf(counter(3))
    expect([trace?.steps.map(({ state }) => state["n"]), trace?.loop]).toEqual([range(0, 3), 3])
  })

  it.each<readonly [string, AnyModel]>([
    ["the depth of the walks", counter(2_000)],
    ["the constraint", { ...counter(3), constraint: (s) => s.n < 3 }],
    ["a budget", { ...counter(3), boundOf: (s) => s.n === 3 ? "the budget" : undefined }],
    ["a horizon", { ...counter(3), goesOn: (s) => s.n === 3 }],
  ])("does not report a behaviour that is stopped only by %s", (_, bounded) => {
    expect(resultOf(bounded).verdict).toBe("incomplete")
  })

  slow("finds a cycle that exists only under a view", () => {
    const endless = { ...counter(0), actions: { up: fair(counting.action((s) => ({ n: s.n + 1 })), "weak") } }
    const viewed = view({ ...endless, properties: { never: counting.eventually(() => false) } }, { nothing: ["n"] })
    expect(resultOf(viewed)).toMatchObject({ verdict: "violated", trace: { loop: 0, steps: [{}, { action: "up" }] } })
  })

  slow("agrees with the exhaustive search on random systems", async () => {
    const seen = { holds: 0, incomplete: 0, violated: 0, found: 0 }
    await fc.assert(
      fc.property(liveSystem, (described) => {
        const made = system<any, any, any, any, any>(definitionOf(described))
        const { always: _, deadlockFree: __, refines: ___, ...liveness } = propertiesOf(described, made)
        const live = modelOf(described, made, liveness)
        const { properties, stopped } = Effect.runSync(check(live, { keepGoing: true, maxStates: 2_000 }))
        if (stopped === "max-states") return
        for (const [index, found] of fuzzed(live, { walks: 20, depth: 40 }).entries()) {
          const { verdict } = properties[index]
          seen[verdict]++
          if (found.verdict === "incomplete") continue
          expect([found.name, found.verdict, verdict]).toEqual([found.name, "violated", "violated"])
          seen.found++
        }
      }),
      reaching(15, { holds: 5, mostFound: 1 }, () => ({ ...seen, mostFound: seen.found > 0.7 * seen.violated })),
    )
  })
})
