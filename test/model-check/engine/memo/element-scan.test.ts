import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ElementScan } from "../../../../model-check/engine/memo/element-scan.ts"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { bag, set } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"
import { models, replay } from "../../../support/replay.ts"

/** Sets an element's count. A high count widens the field of a bag's element, and so moves it. */
const write = fc.record({ slot: fc.nat(1), element: fc.nat(60), count: fc.constantFrom(0, 1, 2, 70) })

it("finds the fields that are not 0, while elements are discovered and their fields move", async () => {
  await fc.assert(
    fc.property(fc.array(write, { maxLength: 100, size: "max" }), (writes) => {
      const layout = new Layout(slots({ sent: set(Schema.Int), flying: bag(Schema.Int) }), 0)
      const scans = layout.elementFields.map((fields) => new ElementScan(layout, fields))
      const counts = new Map<number, number>()
      const expectMembers = (): void => {
        const vector = new Int32Array(layout.stride)
        for (const [field, count] of counts) layout.set(vector, 0, field, count)
        const members = layout.elementFields.map((fields) => fields.filter((field) => counts.get(field)))
        expect(scans.map((scan) => scan.present(vector))).toEqual(members)
      }
      for (const { count, element, slot } of writes) {
        const field = layout.element(slot, element)
        const copies = slot === 0 ? Math.min(1, count) : layout.count(field, count)
        expectMembers()
        layout.settle()
        counts.set(field, copies)
        expectMembers()
      }
    }),
    { numRuns: models(40), ...replay },
  )
})
