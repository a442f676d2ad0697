import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { renderOutcome } from "../../../model-check/report/outcome/rendered.ts"
import { strictGaps } from "../../../model-check/report/outcome/strict-gaps.ts"
import { textRenderer } from "../../../model-check/report/reporters/outcome-text.ts"
import { suite } from "../../../model-check/suite-definition/suite.ts"
import { checkSuite, fuzz } from "../../../model-check/testing/testing.ts"
import { type AnyModel, variables } from "../../../src/index.ts"
import { capturedWarnings } from "../../support/warnings.ts"

const { action, always, model, reachable } = variables({ n: Schema.Int })
const below = (limit: number, n = 0) =>
  model({
    name: `below ${limit}`,
    initial: { n },
    actions: { up: action((s) => s.n >= 0 && s.n < 5 && { n: s.n + 1 }) },
    properties: { low: always((s) => s.n < limit) },
  })
const failureOf = (test: Effect.Effect<unknown, Error>): string => Effect.runSync(Effect.flip(test)).message

describe("a replayed walk that no longer fails", () => {
  const replay = [0, 0, 0]

  it("is followed by a search, which finds the bug that an edit has moved", () => {
    expect(failureOf(fuzz(below(2), { replay }))).not.toContain("the walk has changed")
    expect(failureOf(fuzz(below(4), { replay }))).toMatch(/violated \(low\)[^]*the walk has changed/)
  })

  it("passes with a warning once the bug is fixed", async () => {
    const warnings = capturedWarnings()
    expect((await fuzz(below(6), { replay, walks: 9 })).walks).toBe(9)
    expect(warnings).toEqual([expect.stringContaining("below 6: the replayed walk does not fail")])
  })

  it("keeps the witness that it has reached", async () => {
    const warnings = capturedWarnings()
    const far = { ...below(7), properties: { ...below(7).properties, far: reachable((s) => s.n === 2) } }
    const { properties } = await fuzz(far, { replay, walks: 1, depth: 1, mustReach: true })
    expect(properties[1]).toMatchObject({ verdict: "holds", reachedBy: 1 })
    expect(warnings).toHaveLength(1)
  })
})

describe("walks that never change the state", () => {
  const stuck = below(9, -1)
  const idle: AnyModel = { ...stuck, actions: { wait: action((s) => ({ n: s.n })) } }

  it.each([undefined, "swarm", "uniform"] as const)("fail a test with the scheduler %s", (scheduler) => {
    for (const one of [stuck, idle]) {
      expect(failureOf(fuzz(one, { walks: 9, ...scheduler && { scheduler } }))).toContain("no walk changed the state")
    }
  })

  it("pass if the model has no action", async () => {
    expect((await fuzz({ ...stuck, actions: {} }, { walks: 9 })).walks).toBe(9)
  })

  it("fail a suite", () => {
    const expected = { verdict: "holds", fuzz: { walks: 9, depth: 5 } } as const
    const configurations = [{ name: "one", constants: {}, model: () => stuck, expected }]
    const queue = suite({ name: "queue", description: "d", source: "s", constants: {}, configurations })
    expect(failureOf(checkSuite(queue))).toContain("queue/one: no walk changed the state")
  })

  it("fail a strict check", async () => {
    const report = await check(stuck, { search: "walk", walks: 9 })
    const about = { suite: "queue.ts", configuration: "queue", constants: {}, expected: { verdict: "holds" } } as const
    expect(strictGaps([renderOutcome({ ...about, model: stuck, report }, textRenderer)], []))
      .toEqual([expect.stringContaining("queue.ts/queue: no walk changed the state")])
  })
})
