import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { configurationsAt, type SizedCheck, type Sizing } from "../../../model-check/suite-definition/sizing.ts"
import { type Suite, suite } from "../../../model-check/suite-definition/suite.ts"
import { variables } from "../../../src/index.ts"
import { staysPossible } from "../../support/custom-property.ts"

const { always, model } = variables({ n: Schema.Int })
const build = () =>
  model({
    name: "Nothing happens",
    initial: { n: 0 },
    actions: {},
    properties: {
      zero: always((s) => s.n === 0),
      whole: staysPossible((s) => s.n === 0),
    },
  })

const sized = (size: string | Sizing) =>
  suite({
    name: "mine",
    description: "",
    source: "",
    constants: { nodes: Schema.Int },
    configurations: [
      { name: "small", constants: { nodes: 1 }, model: build, expected: { verdict: "holds", distinct: 1 } },
      { name: "large", constants: { nodes: 2 }, model: build, expected: { verdict: "holds" } },
      { name: "bug", constants: { nodes: 1 }, model: build, expected: { verdict: "violated", property: "zero" } },
    ],
    size: size as Sizing,
  })

const withCheck = (check: Partial<SizedCheck>) =>
  sized({ constant: "nodes", checks: { main: { configuration: "small", ...check } } })

const at = (defined: Suite, size: number) => configurationsAt(defined, defined.size!, size)

describe("the size of a suite", () => {
  it("searches each model once, with all reductions, and without the counts of another size", () => {
    expect(at(sized("nodes"), 4)).toMatchObject([{ name: "small", constants: { nodes: 4 } }])
    expect(at(sized("nodes"), 4)[0].expected).toEqual({ verdict: "holds", reduceAll: true })
  })

  it("leaves a property of the whole graph out of the walks, which cannot test it", () => {
    const rows = at(withCheck({ largest: 2 }), 4)
    expect(rows.map(({ constants, model }) => [constants.nodes, ...Object.keys(model(constants).properties)]))
      .toEqual([[2, "zero", "whole"], [4, "zero"]])
  })

  it.each([
    ["has no constant node for its size; use one of: nodes", () => sized("node")],
    ["checks bug at other sizes", () => withCheck({ configuration: "bug" })],
    ["size.checks.main.largest is 0", () => withCheck({ largest: 0 })],
    ["nothing to check", () => sized({ constant: "nodes", checks: {} })],
    ["small has no property one", () => at(withCheck({ properties: ["one"] }), 2)[0].model({ nodes: 2 })],
  ])("rejects a mistake: %s", (message, define) => {
    expect(define).toThrow(message)
  })
})
