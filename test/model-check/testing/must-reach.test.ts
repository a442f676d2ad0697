import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import "../../../model-check/testing/vitest.ts"
import { behaviours, commands, stepsOf } from "../../../model-check/testing/fast-check/index.ts"
import { assertConforms, assertRefines, commandsOf, NotAsExpected } from "../../../model-check/testing/testing.ts"
import { TwoPhase } from "../../../spec/tla/two-phase.ts"
import { twoPhaseCommit } from "../../../src/commit/index.ts"
import { type Faults, unordered } from "../../../src/index.ts"

const commit = (faults: Faults = {}) =>
  twoPhaseCommit({ participants: 1, maxDecisionRequests: 1, network: unordered(), faults })
const model = commit().model()
const idle = Object.fromEntries(Object.keys(model.actions).map((action) => [action, () => ({})]))

describe("a trace", () => {
  const spec = TwoPhase({ rms: 1 })
  const log = [{ action: "rmPrepare" }, { action: "tmRcvPrepared" }, { action: "tmAbort" }]

  it("has its gaps in the result", () => {
    expect(assertRefines(spec, log).unseen).toEqual({
      actions: ["tmCommit", "rmChooseToAbort", "rmRcvCommit", "rmRcvAbort"],
      milestones: [],
    })
  })

  it("fails if it misses a goal, even with `not`", () => {
    const message = "the trace is consistent, but never reached: tmCommit;"
    expect(log).toRefine(spec, { mustReach: ["tmAbort"] })
    expect(() => assertRefines(spec, log, { mustReach: ["tmAbort", "tmCommit"] })).toThrow(message)
    expect(() => expect(log).not.toRefine(spec, { mustReach: ["tmCommit"] })).toThrow(message)
    expect(() => assertRefines(spec, log, { mustReach: true })).toThrow("tmCommit, rmChooseToAbort")
    expect(() => assertRefines(model, [{ action: "deliver" }], { mustReach: ["Commit is sent"] }))
      .toThrow("never reached: Commit is sent")
  })

  it("rejects a misspelt goal, and a goal outside an array", () => {
    expect(() => assertRefines(spec, log, { mustReach: ["tmcommit"] })).toThrow(/unknown goal .*tmcommit.*tmCommit/)
    expect(() => assertRefines(spec, log, { mustReach: "tmCommit" as never })).toThrow("true, false or an array")
  })
})

describe("an arbitrary", () => {
  // In one step, a walk tries the timer of the coordinator, the timer of p1 and the delivery, but takes one of them.
  const FIRST = ["coordinator: timer p1", "p1: timer coordinator", "p1 receives Prepare"]

  it.each([
    ["behaviours", (options: object) => behaviours(model, options)],
    ["commands", (options: object) => commands(model, idle, options)],
  ])("of %s counts only the steps that were taken", async (_, arbitraryOf) => {
    const runs = arbitraryOf({ depth: 1, mustReach: ["deliver"] })
    expect(runs.unseen.milestones).toEqual(expect.arrayContaining(FIRST))
    await fc.sample<unknown>(runs, { numRuns: 1 })
    expect(runs.unseen.milestones.filter((name) => FIRST.includes(name))).toHaveLength(2)
    expect(runs.unseen.actions).toContain("p1.vote")
    expect(() => arbitraryOf({ depth: 1, mustReach: ["p1.vote"] })).toThrow(NotAsExpected)
  })

  it("of a role's steps has the goals of that role", async () => {
    const runs = stepsOf(commit({ crashRecovery: { total: 1, of: ["p1"] } }), "coordinator", { depth: 12 })
    expect(runs.unseen.milestones).toContain("Commit is sent")
    expect(runs.unseen.milestones).not.toContain("p1 receives Prepare")
    await fc.sample(runs, { seed: 1, numRuns: 30 })
    expect(runs.unseen.actions).toEqual(["restart"])
    expect(runs.unseen.milestones).not.toContain("Commit is sent")
  })

  it("says which fault a goal needs", () => {
    const advice = "In a system, restart needs faults: { crashRecovery: 1 }"
    expect(stepsOf(commit(), "p1").unseen.actions).toContain("restart")
    expect(() => stepsOf(commit(), "p1", { depth: 1, mustReach: ["restart"] })).toThrow(advice)
    expect(() => behaviours(model, { mustReach: ["restart"] })).toThrow(advice)
  })

  it("fails if its depth cannot reach a goal, and otherwise generates the same runs", async () => {
    const mustReach = ["Commit is sent", "p1.vote"]
    expect(() => stepsOf(commit(), "p1", { depth: 2, mustReach }))
      .toThrow("100 runs of 2 steps never reached: Commit is sent; raise depth")
    const sample = (options: object) => fc.sample(stepsOf(commit(), "p1", options), { seed: 1, numRuns: 3 })
    expect(await sample({ mustReach })).toEqual(await sample({}))
  })
})

it("commandsOf reports the gaps of the commands that have run", async () => {
  const { begin, command, unseen } = commandsOf(model, idle)
  const before = unseen()
  await command(0).run(begin(), {})
  expect(unseen().actions).toHaveLength(before.actions.length - 1)
  expect(unseen().milestones.length).toBeLessThan(before.milestones.length)
  expect(unseen().milestones).toContain("Commit is sent")
})

it("a model-based test reports a handler that never ran, although every action was taken", async () => {
  const test = (options: object) =>
    assertConforms(model, { system: () => 0, actions: idle, observe: () => ({}), depth: 2, walks: 40, ...options })
  expect((await test({ mustReach: ["p1 receives Prepare"] })).unseen)
    .toEqual({ actions: [], milestones: expect.arrayContaining(["Commit is sent"]) })
  await expect(test({ mustReach: true })).rejects.toThrow("no walk reached Commit is sent")
})
