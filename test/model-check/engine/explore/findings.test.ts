import { describe, expect, it } from "vitest"
import type { Checks, Found } from "../../../../model-check/engine/check/checks.ts"
import type { GraphProperties } from "../../../../model-check/engine/check/graph-properties.ts"
import { Findings } from "../../../../model-check/engine/explore/findings.ts"
import type { LivenessChecker } from "../../../../model-check/engine/liveness/liveness.ts"
import { variables } from "../../../../src/index.ts"

const { action, always, model, reachable } = variables({ n: [0, 1] })
const counting = {
  ...model({
    name: "counting",
    initial: { n: 0 },
    actions: { go: action(() => ({ n: 1 })), wait: action(() => false) },
    properties: { low: always((s) => s.n === 0), one: reachable((s) => s.n === 1) },
  }),
  milestones: [{ name: "first", otherwise: "nobody came first" }, { name: "last", otherwise: "nobody came last" }],
}

/** The findings of a search in which these properties are decided. */
const findings = (decided: ReadonlyArray<string>, violated: ReturnType<GraphProperties["violated"]> = []) => {
  const found = new Map(decided.map((name): [string, Found] => [name, { parameters: {}, state: 1, instance: 0 }]))
  const checks = { found, predicates: { vacuity: (name: string) => name === "low" ? "it says nothing" : undefined } }
  let traces = 0
  const followers = { violated: () => violated } as GraphProperties
  const liveness = {} as LivenessChecker
  const subject = new Findings(counting, checks as unknown as Checks, followers, liveness, {
    trace: () => ({ steps: Array.from({ length: ++traces }, () => ({ action: "go", parameters: {}, state: {} })) }),
    prepare: () => {},
  })
  return { told: subject, traces: () => traces }
}

describe("the verdict", () => {
  it.each([
    { decided: [], complete: true, outside: 0, verdicts: ["holds", "violated"], verdict: "violated" },
    // An example may exist beyond the constraint.
    { decided: [], complete: true, outside: 3, verdicts: ["holds", "incomplete"], verdict: "incomplete" },
    { decided: [], complete: false, outside: 0, verdicts: ["incomplete", "incomplete"], verdict: "incomplete" },
    { decided: ["one"], complete: true, outside: 3, verdicts: ["holds", "holds"], verdict: "holds" },
    { decided: ["one"], complete: false, outside: 0, verdicts: ["incomplete", "holds"], verdict: "incomplete" },
    { decided: ["low"], complete: false, outside: 0, verdicts: ["violated", "incomplete"], verdict: "violated" },
  ])("is $verdict where $decided are decided, complete: $complete, $outside states outside", (row) => {
    const { properties, verdict } = findings(row.decided).told.verdicts(
      row.complete ? "complete" : "partial",
      row.outside,
    )
    expect([properties.map(({ verdict }) => verdict), verdict]).toEqual([row.verdicts, row.verdict])
  })
})

it("caches a rebuilt trace until paths change", () => {
  const { told, traces } = findings(["low", "one"])
  const first = told.verdicts("partial", 0)
  expect([told.verdicts("complete", 0).properties, traces()]).toEqual([first.properties, 2])
  told.forgetTraces()
  told.verdicts("complete", 0)
  expect(traces()).toBe(4)
})

it("reports vacuous properties, actions and milestones", () => {
  const coverage = [{ name: "go", enabled: 1, fresh: 1 }, { name: "wait", enabled: 0, fresh: 0 }]
  expect(findings([]).told.tested(coverage, new Set(["last"]))).toEqual({
    reached: ["last"],
    vacuous: [
      { kind: "property", name: "low", reason: "it says nothing" },
      { kind: "action", name: "wait", reason: "it was never enabled" },
      { kind: "milestone", name: "first", reason: "nobody came first" },
    ],
  })
})

it("reports the violation that a graph property's follower finds", () => {
  const { told } = findings([], [["low", 5]])
  expect([told.isSafetyChecked, [...told.checkGraph()], told.isSafetyChecked]).toEqual([false, [], true])
  expect(told.verdicts("complete", 0).properties[0]).toMatchObject({ name: "low", verdict: "violated" })
})
