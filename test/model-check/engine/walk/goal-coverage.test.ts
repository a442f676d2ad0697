import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { fair, variables } from "../../../../src/index.ts"

describe("the remark on a goal that no walk met", () => {
  const { action, always, eventually, leadsTo, model } = variables({ n: Schema.Int })
  const fuzzed = (properties: NonNullable<Parameters<typeof model>[0]["properties"]>, options: CheckOptions = {}) => {
    const actions = { retry: fair(action((s) => ({ n: s.n + 1 })), "weak") }
    const counter = model({ name: "counter", initial: { n: 0 }, actions, properties })
    return Effect.runSync(check(counter, { search: "walk", walks: 20, depth: 20, ...options }))
  }
  const never = eventually((s) => s.n < 0)

  it.each([
    ["never holds", never],
    ["holds only before its trigger", leadsTo((s) => s.n === 1, (s) => s.n === 0)],
  ])("names a goal that %s, and leaves the verdict incomplete", (_, answered) => {
    expect(fuzzed({ answered })).toMatchObject({
      verdict: "incomplete",
      remarks: ["no walk met the goal of answered; look for a livelock that repeats no state, or try a larger depth"],
    })
  })

  it("is absent if the goal is met or never due, after a violation, and in a replay", () => {
    const reports = [
      fuzzed({ met: eventually((s) => s.n === 3), idle: leadsTo((s) => s.n < 0, () => false) }),
      fuzzed({ never, small: always((s) => s.n < 2) }),
      fuzzed({ never }, { replay: [0, 0] }),
    ]
    expect(reports.flatMap(({ remarks = [] }) => remarks)).toEqual([])
  })
})
