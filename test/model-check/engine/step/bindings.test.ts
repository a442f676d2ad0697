import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { bind } from "../../../../model-check/engine/step/bindings.ts"
import { range, set, variables } from "../../../../src/index.ts"
import { encode } from "../../../../src/model/values/encoding.ts"
import { slots } from "../../../../src/model/variables/slot.ts"

const domains = { low: set(range(0, 9)), high: set(range(0, 9)), n: Schema.Int }
const { each } = variables(domains)

/** Elements to discover in one of the sets. */
const seen = fc.array(fc.tuple(fc.constantFrom("low" as const, "high" as const), fc.nat(9)), { maxLength: 12 })

it("binds each combination of arguments once, however late an element is discovered", async () => {
  await fc.assert(
    fc.property(seen, seen, (before, after) => {
      const layout = new Layout(slots(domains), 0)
      const discover = ([slot, element]: readonly ["low" | "high", number]) =>
        layout.element(layout.slots.findIndex(({ name }) => name === slot), element)
      before.forEach(discover)
      const bound: Array<string> = []
      const parameters = { a: each("low"), b: [1, 2], c: ({ a }: { a: number }) => a > 5 ? [a] : each("high") }
      bind(layout, "a test", parameters, (args, members) => {
        const { a, b, c } = args as { readonly a: number; readonly b: number; readonly c: number }
        bound.push(encode([a, b, c]))
        // The required elements, in parameter order.
        expect(members.map((field) => layout.elementOf(field))).toEqual(a > 5 ? [a] : [a, c])
      })
      after.forEach(discover)
      const all = [...before, ...after]
      const elementsOf = (
        name: "low" | "high",
      ) => [...new Set(all.filter(([slot]) => slot === name).map(([, element]) => element))]
      const [low, high] = [elementsOf("low"), elementsOf("high")]
      const expected = low.flatMap((a) => [1, 2].flatMap((b) => (a > 5 ? [a] : high).map((c) => encode([a, b, c]))))
      expect(bound.toSorted()).toEqual(expected.toSorted())
    }),
    { numRuns: 200 },
  )
})
