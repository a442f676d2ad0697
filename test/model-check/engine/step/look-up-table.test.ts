import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { denseBits, LookUpTable } from "../../../../model-check/engine/step/look-up-table.ts"
import { range, set } from "../../../../src/index.ts"
import { encode } from "../../../../src/model/values/encoding.ts"
import { slots } from "../../../../src/model/variables/slot.ts"
import { endless } from "../../../support/endless.ts"

describe("a look-up table", () => {
  it("has a cell of its own for each combination of values", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 30 }),
        endless(fc.nat()),
        (sizes, random) => {
          const variables = Object.fromEntries(sizes.map((size, at) => [`v${at}`, Schema.Literals(range(1, size))]))
          const layout = new Layout(slots(variables), 0)
          const fields = new Set<number>()
          for (const field of range(0, layout.fieldCount - 1)) {
            const isWanted = random.next().value % 2 === 0
            if (isWanted && denseBits(layout, fields) + layout.bits(field) <= 12) fields.add(field)
          }
          const table = new LookUpTable(layout, fields, (size) => new Int32Array(size))
          const seen = new Map<string, number>()
          for (let round = 0; round < 20; round++) {
            const words = new Int32Array(layout.stride + 3)
            const numbers = sizes.map((size, field) => {
              const number = random.next().value % size
              layout.set(words, 3, field, number)
              return number
            })
            const at = table.at(words, 3)
            expect(table.cells[at]).toBe(0)
            const name = encode(Array.from(fields, (field) => numbers[field]))
            expect(seen.get(name) ?? at).toBe(at)
            seen.set(name, at)
          }
          expect(new Set(seen.values()).size).toBe(seen.size)
        },
      ),
      { numRuns: 100 },
    )
  })

  it("rejects fields that may move or have no position yet", () => {
    const layout = new Layout(slots({ n: Schema.Int, sent: set(Schema.Int) }), 0)
    for (const field of [0, layout.element(1, 7)]) {
      expect(() => new LookUpTable(layout, new Set([field]), (size) => new Int32Array(size))).toThrow(
        "are dense, and have positions",
      )
    }
  })
})
