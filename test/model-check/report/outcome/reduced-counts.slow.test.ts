import { Effect } from "effect"
import { afterEach, describe, expect, it, vi } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { cliServices } from "../../../../model-check/cli/cli-services.ts"
import { select } from "../../../../model-check/cli/load/selection.ts"
import { differences, isAsExpected } from "../../../../model-check/report/outcome/judgement.ts"
import { checkSuite, holds, violates } from "../../../../model-check/testing/testing.ts"
import { below, outdated } from "../../fixtures/outdated-counts.ts"
import { touchstone } from "../../touchstone.ts"

const FILE = "test/model-check/fixtures/outdated-counts.ts"
const STATES = "10 distinct states, expected 11"
const STEPS = "low violated in 3 steps, expected 4"

afterEach(() => vi.restoreAllMocks())

describe("an outdated count under reduceAll", () => {
  it.each(
    [
      ["the summary", "stderr", []],
      ["the full report", "stdout", ["--verbose"]],
      ["JSON", "stdout", ["--json"]],
      ["JUnit", "stdout", ["--reporter", "junit"]],
    ] as const,
  )("passes with a note in %s", async (_, stream, flags) => {
    const run = await touchstone("check", FILE, "--workers", "1", ...flags)
    expect(run[stream]).toContain(STATES)
    expect(run[stream]).toContain(STEPS)
    expect(run.status).toBe(0)
  })

  it("passes the assertions with a warning", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {})
    await Effect.runPromise(holds(below(10), { reduceAll: true, distinct: 11 }))
    await Effect.runPromise(violates(below(3), "low", { reduceAll: true, steps: 4 }))
    const outcomes = await Effect.runPromise(checkSuite(outdated))
    expect(outcomes.map(isAsExpected)).toEqual([true, true])
    expect(warn.mock.calls).toEqual([STATES, STEPS, STATES, STEPS].map((text) => [expect.stringContaining(text)]))
  })

  it("does not excuse a wrong verdict or property", async () => {
    const failure = await Effect.runPromise(Effect.flip(holds(below(3), { reduceAll: true, distinct: 11 })))
    expect(failure.message).toContain("verdict violated (low), expected holds")
    const report = Effect.runSync(check(below(3), { reduceAll: true }))
    expect(differences(report, { verdict: "violated", reduceAll: true, property: "high", steps: 4 }))
      .toEqual(["violated: low, expected high"])
  })

  it("fails in a built-in suite", async () => {
    const { selected } = await Effect.runPromise(Effect.provide(select([outdated], [], {}, false), cliServices))
    const found = selected.flatMap(({ expected, model }) =>
      differences(Effect.runSync(check(model, { reduceAll: true })), expected)
    )
    expect(found).toEqual([STATES, STEPS])
  })
})
