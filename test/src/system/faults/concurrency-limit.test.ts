/** Limits on the number of processes that a fault affects concurrently. */
import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import {
  type AnyModel,
  type Faults,
  InvalidBudget,
  InvalidDefinition,
  machine,
  named,
  plan,
  system,
  UnknownProcess,
  unordered,
} from "../../../../src/index.ts"
import { distinct, seen, steps } from "../../explored.ts"

const Note = Schema.TaggedStruct("Note", {})
const { input, next, process, reply } = machine({ messages: Note, replies: Schema.Int })
const idle = process({ initial: {} })
/** Replies to every input, so it can crash mid-step. */
const busy = process({ initial: {}, inputs: { ask: input((state) => next(state, reply(1))) } })

const of = (member: typeof idle | typeof busy) => (faults: Faults): AnyModel =>
  system({
    name: "three",
    processes: [named("a", member), named("b", member), named("c", member)],
    network: unordered(),
    faults,
  }).model()
const three = of(idle)

/** The sets of processes that are not up, over all reachable states. */
const failedSets = (model: AnyModel): ReadonlyArray<string> =>
  seen(model, ({ status }) => Object.keys(status).filter((name) => status[name] !== "up").join(""))

describe("maxConcurrent", () => {
  it.each(["crashRecovery", "replacement", "pause", "crashStop"] as const)(
    "limits the processes concurrently affected by %s",
    (fault) => {
      const model = (maxConcurrent: number) => three({ [fault]: { total: "unbounded", maxConcurrent } })
      expect(failedSets(model(0))).toEqual([""])
      expect(failedSets(model(1))).toEqual(["", "a", "b", "c"])
      expect(failedSets(model(2))).toEqual(["", "a", "ab", "ac", "b", "bc", "c"])
      expect(failedSets(model(3))).toEqual(failedSets(three({ [fault]: "unbounded" })))
      // The number of subsets of up to 0, 1, 2 and 3 processes: 1, 1 + 3, 1 + 3 + 3, 8.
      expect([0, 1, 2, 3].map((maxConcurrent) => distinct(model(maxConcurrent)))).toEqual([1, 4, 7, 8])
    },
  )

  it("also limits mid-step crashes", () => {
    const model = of(busy)({ crashRecovery: { total: "unbounded", maxConcurrent: 1 } })
    expect(steps(model)).toContain("a.askAndCrash")
    expect(failedSets(model)).toEqual(["", "a", "b", "c"])
  })

  it("applies to the processes listed in `of`", () => {
    expect(failedSets(three({ pause: { total: "unbounded", of: ["a", "b"], maxConcurrent: 1 } }))).toEqual([
      "",
      "a",
      "b",
    ])
  })

  it("counts each fault separately", () => {
    const model = three({
      crashRecovery: { total: "unbounded", of: ["a", "b"], maxConcurrent: 1 },
      pause: { total: "unbounded", of: ["c"], maxConcurrent: 1 },
    })
    expect(failedSets(model)).toEqual(["", "a", "ac", "b", "bc", "c"])
  })

  it("counts a process in each of its groups, and does not limit one without a group", () => {
    const model = (...domains: ReadonlyArray<{ of: ReadonlyArray<string>; maxConcurrent: number }>) =>
      three({ crashRecovery: { total: "unbounded", domains } })
    expect(failedSets(model({ of: ["a", "b"], maxConcurrent: 1 }))).toEqual(["", "a", "ac", "b", "bc", "c"])
    expect(failedSets(model({ of: ["a", "b"], maxConcurrent: 1 }, { of: ["b", "c"], maxConcurrent: 1 }))).toEqual([
      "",
      "a",
      "ac",
      "b",
      "c",
    ])
    expect(failedSets(model({ of: ["a", "b"], maxConcurrent: 0 }))).toEqual(["", "c"])
  })

  it("combines system-wide and group limits", () => {
    const domains = [{ of: ["a", "b"], maxConcurrent: 1 }]
    expect(failedSets(three({ crashRecovery: { total: "unbounded", maxConcurrent: 2, domains } }))).toEqual([
      "",
      "a",
      "ac",
      "b",
      "bc",
      "c",
    ])
    expect(failedSets(three({ crashRecovery: { total: 1, domains } }))).toEqual(["", "a", "b", "c"])
  })
})

describe("a fault budget rejects", () => {
  const names = ["a", "b", "c"]

  it.each([-1, 0.5, Number.NaN, Infinity])("a maxConcurrent of %s", (maxConcurrent) => {
    expect(() => plan({ pause: { total: 1, maxConcurrent } }, names)).toThrow(InvalidBudget)
    expect(() => three({ crashStop: { total: 1, domains: [{ of: ["a"], maxConcurrent }] } })).toThrow(
      /budget for maxConcurrent of crashStop is/,
    )
  })

  it("a maxConcurrent above the number of affected processes", () => {
    expect(() => three({ crashRecovery: { total: 1, maxConcurrent: 4 } })).toThrow(
      new InvalidDefinition({
        reason: "maxConcurrent is 4, but crashRecovery applies only to: a, b, c; use at most 3",
      }),
    )
    expect(() => plan({ pause: { total: 1, of: ["a"], maxConcurrent: 2 } }, names)).toThrow(
      /applies only to: a; use at most 1/,
    )
    expect(() => plan({ pause: { total: 1, of: ["a"], domains: [{ of: ["b"], maxConcurrent: 1 }] } }, names)).toThrow(
      /applies only to: none; use at most 0/,
    )
    expect(() => three({ pause: { total: 0, maxConcurrent: 4 } })).toThrow(InvalidDefinition)
  })

  it("an unknown process", () => {
    const unknown = () => three({ pause: { total: 1, domains: [{ of: ["a", "d"], maxConcurrent: 1 }] } })
    expect(unknown).toThrow(UnknownProcess)
    expect(unknown).toThrow("the faults of the system: unknown process d; expected one of: a, b, c")
    expect(() => three({ pause: { total: 1, of: ["d"] } })).toThrow(/unknown process d/)
  })

  it("a misspelt key", () => {
    expect(() => three({ pause: { total: 1, atonce: 1 } as {} as { total: 1 } })).toThrow(/unknown key atonce/)
    const group = { of: ["a"], most: 1 } as {} as { of: ReadonlyArray<string>; maxConcurrent: number }
    expect(() => three({ pause: { total: 1, domains: [group] } })).toThrow(/unknown key most in a group of pause/)
    const planned = { of: ["a"], atOnce: 1, totals: 1 }
    expect(() => plan({ pause: { total: 2, groups: [planned] } }, names)).toThrow(/unknown key totals in a group/)
  })
})
