import { describe, expect, it } from "vitest"
import { type Baseline, coverageKillOf, type Kill, killOf, type Observed, stronger } from "./kill.ts"

const holding: Baseline = {
  name: "suite/holds",
  expected: { verdict: "holds", distinct: 10, generated: 20, depth: 3 },
  distinct: 10,
  reached: ["commits"],
  unreachable: {},
  differing: [],
}
const broken: Baseline = {
  name: "suite/sabotage",
  expected: { verdict: "violated", property: "agreement", steps: 4 },
  distinct: 7,
  reached: [],
  unreachable: {},
  differing: [],
}

type Reported = Extract<Observed, { readonly _tag: "Reported" }>

const reported = (what: Partial<Reported>): Reported => ({
  _tag: "Reported",
  verdict: "holds",
  distinct: 10,
  violated: [],
  reached: ["commits"],
  differences: [],
  ...what,
})
const violating = (name: string, kind = "always") => ({ verdict: "violated", violated: [{ name, kind }] }) as const

describe("a mutant", () => {
  it("survives if the results are unchanged", () => {
    expect(killOf(holding, reported({}))).toBeUndefined()
    expect(killOf(broken, reported(violating("agreement")))).toBeUndefined()
  })

  it.each<[string, Baseline, Observed, Kill["how"], string]>([
    ["a property that is violated", holding, reported(violating("agreement")), "property", "agreement"],
    ["another property of a broken variant", broken, reported(violating("validity")), "property", "validity"],
    ["an unreachable witness", holding, reported(violating("commits", "reachable")), "reachable", "commits"],
    ["a broken variant that holds", broken, reported({}), "sabotage", "agreement is not violated"],
    ["what throws", holding, { _tag: "Failed", reason: "no such field" }, "error", "no such field"],
    ["a count", holding, reported({ differences: ["11 levels"] }), "count", "11 levels"],
    [
      "a longer counterexample",
      broken,
      reported({ ...violating("agreement"), differences: ["5 steps"] }),
      "count",
      "5 steps",
    ],
    ["a search without an end", broken, reported({ verdict: "incomplete" }), "unended", "more than 10 states"],
    ["a function that does not return", holding, { _tag: "Silent" }, "error", "a function does not return"],
  ])("is killed by %s", (_, baseline, observed, how, detail) => {
    expect(killOf(baseline, observed)).toEqual({ how, by: baseline.name, detail })
  })

  it("is killed by a search that exceeds the pinned count, which lists the unreached goals", () => {
    const kill = killOf(holding, reported({ verdict: "incomplete", distinct: 10, reached: [] }))
    expect(kill?.detail).toBe("more than 10 states, until then not reached: commits")
  })

  it("is killed by a new coverage gap in a suite", () => {
    const testing = (name: string, ...reached: ReadonlyArray<string>): Baseline => ({
      ...holding,
      name,
      tested: { coverage: [], properties: [], reached },
    })
    const vacuous = [{ kind: "milestone", name: "c receives Ping", reason: "it never did" }] as const
    const without = reported({ tested: { coverage: [], properties: [], reached: [], vacuous } })
    const [one, other] = [testing("s/one", "c receives Ping"), testing("s/other", "c receives Ping")]
    const seen = (...names: ReadonlyArray<string>) => new Map(names.map((name) => [name, without] as const))
    expect(coverageKillOf([one, other], seen("s/one"))).toBeUndefined()
    expect(coverageKillOf([one, other], seen("s/one", "s/other"))).toEqual({
      how: "untested",
      by: "s",
      detail: "s: c receives Ping is not exercised by any configuration that holds: it never did",
    })
    // Coverage in another suite does not count.
    expect(coverageKillOf([one, testing("t/other", "c receives Ping")], seen("s/one"))).toMatchObject({ by: "s" })
  })

  it("keeps the stronger of two kills, preferring a verdict to a count", () => {
    const property: Kill = { how: "property", by: "a", detail: "" }
    const count: Kill = { how: "count", by: "b", detail: "" }
    expect(stronger(count, property)).toBe(property)
    expect(stronger(property, count)).toBe(property)
    expect(stronger(undefined, count)).toBe(count)
    expect(stronger(count, undefined)).toBe(count)
    // The first wins a tie.
    expect(stronger(count, { ...count, by: "c" })).toBe(count)
  })
})
