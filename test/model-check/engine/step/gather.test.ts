import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { gathered, gatherer, runsOf } from "../../../../model-check/engine/step/gather.ts"
import { range } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"
import { endless } from "../../../support/endless.ts"

it("gathers different values of some fields into different numbers", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 1, max: 64 }), { minLength: 1, maxLength: 30 }),
      fc.array(fc.array(fc.nat(29), { maxLength: 12 }), { maxLength: 5 }),
      endless(fc.nat()),
      (sizes, chosen, random) => {
        const layout = new Layout(slots(Object.fromEntries(sizes.map((size, at) => [`v${at}`, range(1, size)]))), 0)
        const groups = chosen.map((fields) => {
          const group = new Set<number>()
          let bits = 0
          for (const field of fields) {
            const more = group.has(field) ? 0 : layout.bits(field)
            if (field >= sizes.length || bits + more > 31) continue
            group.add(field)
            bits += more
          }
          return group
        })
        const runs = groups.map((group) => runsOf(layout, group))
        const gather = gatherer(runs)
        const cellIndices = new Int32Array(groups.length)
        const known = groups.map(() => new Map<number, string>())
        for (let round = 0; round < 200; round++) {
          const words = new Int32Array(layout.stride + 2)
          const numbers = sizes.map((size, field) => {
            const number = random.next().value % size
            layout.set(words, 2, field, number)
            return number
          })
          gather(words, 2, cellIndices)
          expect([...cellIndices]).toEqual(runs.map((runs) => gathered(runs, words, 2)))
          groups.forEach((group, at) => {
            const values = Array.from(group, (field) => numbers[field]).join()
            const cellIndex = cellIndices[at]
            expect(known[at]?.get(cellIndex) ?? values).toBe(values)
            known[at]?.set(cellIndex, values)
          })
        }
      },
    ),
    { numRuns: 20 },
  )
})
