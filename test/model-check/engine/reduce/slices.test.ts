import { Schema } from "effect"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { names, record, symmetric, variables } from "../../../../src/index.ts"

it("makes progress in zero-length slices when an example is found under a permutation", () => {
  const PROCESSES = symmetric(names("p", 2))
  const { action, always, model, reachable } = variables({ isUp: record(PROCESSES, Schema.Boolean) })
  const search = new ExplicitSearch(model({
    name: "up",
    initial: { isUp: () => false },
    actions: { rise: action({ p: PROCESSES }, (s, { p }) => !s.isUp[p] && { isUp: { [p]: true } }) },
    properties: {
      second: reachable((s) => !s.isUp["p1"] !== !s.isUp["p2"] && s.isUp["p2"] === true),
      few: always((s) => PROCESSES.filter((p) => s.isUp[p]).length <= 2),
    },
  }))
  let slices = 0
  while (!search.run(0) && slices < 1_000) slices++
  expect(search.report()).toMatchObject({ verdict: "holds", distinct: 3 })
})
