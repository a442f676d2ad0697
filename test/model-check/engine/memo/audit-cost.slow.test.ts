/** A report says so if the order audit was a large share of the search, and each remedy that it names works. */
import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { type AnyModel, names, set, variables } from "../../../../src/index.ts"

const Names = Schema.ReadonlySet(Schema.String)

/** Workers join in any order. The order of `founders` never varies. */
const joining = (size: number, add: (members: ReadonlySet<string>, worker: string) => ReadonlySet<string>) => {
  const { action, always, model } = variables({ members: Names, founders: Names })
  return model({
    name: "joining",
    initial: { members: new Set(), founders: new Set("ab") },
    actions: { join: action({ worker: names("w", size) }, (s, { worker }) => ({ members: add(s.members, worker) })) },
    properties: { few: always((s) => s.members.size + s.founders.size <= size + 2) },
  })
}

const appended = (members: ReadonlySet<string>, worker: string) => new Set(members).add(worker)
const reportOf = (model: AnyModel) => Effect.runSync(check(model))
const costly = reportOf(joining(12, appended))

it("names the variable and the remedies", () => {
  expect(costly.auditCost).toEqual({
    trials: expect.toSatisfy((n) => n > costly.userCalls),
    variables: ["members"],
  })
  expect(costly.remarks).toContainEqual(
    expect.stringMatching(/^the insertion order of members varies, .* use a set\(…\) .* or insert in sorted order$/),
  )
})

it("has no such cost with a set variable", () => {
  const workers = names("w", 12)
  const { action, model } = variables({ members: set(workers) })
  const join = action({ worker: workers }, (_, { worker }) => ({ members: { add: [worker] } }))
  const report = reportOf(model({ name: "joining", initial: { members: [] }, actions: { join } }))
  expect([report.distinct, report.auditCost, report.remarks]).toEqual([costly.distinct, undefined, undefined])
})

it("has no such cost if members are inserted in sorted order", () => {
  let runs = 0
  const report = reportOf(joining(12, (members, worker) => (runs++, new Set([...members, worker].toSorted()))))
  expect([report.distinct, report.auditCost]).toEqual([costly.distinct, undefined])
  expect(report.sampledAudits?.map(({ audit }) => audit)).not.toContain("order")
  expect(runs - report.userCalls).toBeLessThan(costly.auditCost!.trials / 4)
})

it("says nothing about a short search", () => {
  expect(reportOf(joining(6, appended))).not.toHaveProperty("auditCost")
})
