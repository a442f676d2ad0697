import { describe, expect, it } from "vitest"
import { LockContinuity } from "../../../model-check/conformance/lock/lock-continuity.ts"
import { all } from "../../support/replay.ts"
import { revivedLeases } from "./subjects/revived-leases.ts"

const effort = all ? 1 : 0.1

describe.each(revivedLeases)("$name", ({ bugs, check }) => {
  it("may renew an expired lease that no other client has needed", async () => {
    expect((await check(undefined, { effort })).report).toMatch(/^checkLock passed/)
  })

  it.each(Object.keys(bugs))("is violated if it %s, and replays", async (bug) => {
    const { replay, report } = await check(bug, { effort })
    expect(report).toMatch(/mutualExclusion is violated[^]*(extend|isHeld) of a returns true .* had the lock at/)
    expect((await check(bug, { replay: replay! })).report).toBe(report)
  })
})

it("a renewed lock passes with a small budget that sufficed in 0.15.0", async () => {
  const { check } = revivedLeases.find(({ name }) => name === "a renewed lock with isHeld")!
  expect((await check(undefined, { effort: 0.022 })).report).toMatch(/^checkLock passed/)
})

it("a spare permit excuses only one of two expired holders", () => {
  const continuity = new LockContinuity(2)
  continuity.granted("a", false, 0, [])
  continuity.granted("b", false, 0, ["a"])
  continuity.granted("c", false, 110, [])
  expect(continuity.confirmed("a", 150)).toBeUndefined()
  expect(continuity.confirmed("b", 150)).toEqual({ time: 110, owners: new Set(["c", "a"]) })
})

it("a grant does not count against a call that had already started, or between readers", () => {
  const continuity = new LockContinuity(1)
  continuity.granted("a", true, 0, [])
  continuity.granted("b", true, 110, [])
  continuity.granted("c", false, 300, [])
  expect([300, 301].map((called) => continuity.confirmed("a", called)?.time)).toEqual([undefined, 300])
})
