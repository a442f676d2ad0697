import { Schema } from "effect"
import { expect, it } from "vitest"
import { CompiledModel } from "../../../../model-check/engine/step/compiled-model.ts"
import { unsplitVariables } from "../../../../model-check/report/diagnosis/unsplit-variables.ts"
import { list, range, record, set, struct, variables } from "../../../../src/index.ts"

/** The suggestions for a variable whose slots of `Schema.Unknown` have taken 300 values. */
const suggested = (variable: any, valueOf: (n: number) => unknown, initial = valueOf(1)): ReadonlyArray<string> => {
  const declared = { v: variable }
  const { model }: any = variables(declared)
  const { layout } = new CompiledModel(model({ name: "idle", initial: { v: initial }, actions: {}, properties: {} }))
  layout.slots.forEach(({ contains }, slot) => {
    for (const value of range(1, 300).map(valueOf).filter(contains)) layout.number(layout.valueField[slot], value)
  })
  return unsplitVariables(declared, layout).map(({ declaration, name }) => `${name}: ${declaration}`)
}

it("declares a whole variable whose collections are inside a record or a struct", () => {
  const node = struct({ "seen by": Schema.Unknown, votes: set([1]), queue: list([1], 1) })
  const initial = () => ({ "seen by": new Set(), votes: [], queue: [] })
  expect(suggested(record(["a", "b"], node), (n) => new Set([n]), initial))
    .toEqual([`v: record(["a", "b"], struct({ "seen by": set(Schema.Int), … }))`])
})

it("keeps the type of the Sets in a Map", () => {
  expect(suggested(Schema.Unknown, (n) => new Map([[n % 2, new Set([n])]])))
    .toEqual(["v: record([1, 0], Schema.NullOr(Schema.ReadonlySet(Schema.Int)))"])
})

it("does not take the tag of a queue's only item for a key", () => {
  expect(suggested(Schema.Unknown, (n) => [{ _tag: "Put", n }]))
    .toEqual(["v: list(Schema.Struct({ _tag: Schema.String, n: Schema.Int }), 1)"])
})
