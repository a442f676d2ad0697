/** Pins, by counts of calls and of work, the cliffs that `npm run bench -- scaling` measures. */
import { afterEach, expect, it, vi } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { Parts } from "../../../../model-check/engine/explore/parts.ts"
import { DecisionTrees } from "../../../../model-check/engine/memo/decision-tree.ts"
import { JointTrees } from "../../../../model-check/engine/step/joint-trees.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import { TwoPCwithBTM } from "../../../../spec/tla/two-phase-backup.ts"
import type { AnyModel } from "../../../../src/index.ts"
import { orderIndependent } from "../../../../src/model/reduction/order-independent.ts"
import { ChildTable } from "../../../../src/model/values/child-table.ts"
import { dimensions } from "../../../bench/scaling-models.ts"

afterEach(() => void vi.restoreAllMocks())

const modelOf = (name: string, size: number): AnyModel =>
  dimensions.find((dimension) => dimension.name === name)!.model(size)

const report = (model: AnyModel, maxStates = Infinity, parts: Parts = {}) => {
  // The audits would repeat calls.
  const search = new ExplicitSearch(orderIndependent(model), maxStates < Infinity ? { maxStates } : {}, parts)
  while (!search.run(Infinity));
  return search.report()
}

it("keeps trees of one path, though together they exceed the budget of all trees", () => {
  const model = modelOf("disabled instances", 2_000)
  const transitions = compile(model)
  const { layout: { memory }, calls } = transitions
  const words = transitions.initial(model, 0)
  memory.limit = 7_000_000
  for (const instance of transitions.instances.keys()) transitions.outcome(instance, words, 0)
  expect(calls.trees.bytes).toBeGreaterThan(memory.limit / 8)
  expect(transitions.instances.filter(({ call }) => call.direct)).toEqual([])
})

it("calls an action once per state for all instances that share its guard", () => {
  const { distinct, userCalls } = report(modelOf("instances with one guard", 2_000), 100)
  expect(distinct).toBe(100)
  expect(userCalls).toBeLessThan(3 * distinct)
})

it("decides the witnesses of two-phase commit with a backup by their prefixes", () => {
  const { distinct, generated, userCalls } = report(TwoPCwithBTM({ rms: 4, rmMayFail: true, tmMayFail: true }))
  expect([distinct, generated]).toEqual([5_717, 48_820])
  expect(userCalls).toBeLessThan(3_000)
})

it("does not let the kernel sort thousands of steps by insertion", () => {
  const walk = vi.spyOn(JointTrees.prototype, "walk")
  const { distinct, generated } = report(modelOf("enabled instances", 2_000), Infinity, { kernel: 0 })
  expect([distinct, generated]).toEqual([64, 1 + 64 * 3 + 64 * 2_000])
  expect(walk).toHaveBeenCalledTimes(distinct)
})

it("sweeps the entries of all trees only a few times while many trees are abandoned", () => {
  const forget = vi.spyOn(DecisionTrees.prototype, "forget")
  const sweep = vi.spyOn(ChildTable.prototype, "keep")
  report(modelOf("abandoned trees", 100))
  expect(forget).toHaveBeenCalledTimes(100)
  expect(sweep.mock.calls.length).toBeLessThan(30)
})

it("does not regroup all properties whenever one of them learns or is decided", () => {
  const reads = vi.spyOn(DecisionTrees.prototype, "reads")
  const { properties } = report(modelOf("reachability properties", 400), 300)
  expect(properties.filter(({ verdict }) => verdict === "holds").length).toBeGreaterThan(100)
  expect(reads.mock.calls.length).toBeLessThan(100 * 400)
})

it.each(["variables with invariants", "set elements with invariants"])(
  "re-examines only the trees that have changed, for %s",
  (name) => {
    const size = 300
    const reads = vi.spyOn(DecisionTrees.prototype, "reads")
    report(modelOf(name, size), 2 * size)
    expect(reads.mock.calls.length).toBeLessThan(30 * size)
  },
)
