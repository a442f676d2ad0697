import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { Gates } from "../../../../model-check/engine/step/gates.ts"
import { bag, range, set } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"

/** A sequence of operations, each of which adds an instance or scans a state. */
const operations = fc.array(
  fc.oneof(
    fc.record({ add: fc.option(fc.nat(60), { nil: undefined }) }),
    fc.record({
      present: fc.uniqueArray(fc.nat(60), { maxLength: 10 }),
      copies: fc.integer({ min: 1, max: 3 }),
      closed: fc.array(fc.nat(60)),
    }),
  ),
  { maxLength: 40 },
)

it.each(["set", "bag"] as const)("selects the instances whose element of a %s is present", async (kind) => {
  await fc.assert(
    fc.property(operations, (steps) => {
      const layout = new Layout(slots({ n: Schema.Int, sent: kind === "set" ? set(Schema.Int) : bag(Schema.Int) }), 0)
      const gates = new Gates(layout)
      const gateOf = new Map<number, number | undefined>()
      for (const step of steps) {
        if ("add" in step) {
          const instance = gateOf.size
          gateOf.set(instance, step.add)
          gates.add(step.add === undefined ? undefined : layout.element(1, step.add), instance)
          continue
        }
        const copies = kind === "set" ? 1 : step.copies
        const fields = step.present.map((element) => layout.element(1, element))
        if (kind === "bag") { for (const field of fields) layout.count(field, copies) }
        layout.settle()
        const words = new Int32Array(layout.stride + 1)
        for (const field of fields) layout.set(words, 1, field, copies)
        const open = gates.scan(words, 1)
        const found = new Map(range(0, open - 1).map((at) => [gates.instances[at], gates.copies[at]]))
        const expected = [...gateOf].filter(([, gate]) => gate === undefined || step.present.includes(gate))
        expect(found.size).toBe(open)
        expect(found).toEqual(new Map(expected.map(([instance, gate]) => [instance, gate === undefined ? 1 : copies])))
        // A closed gate hides its instances if the element's count is 1.
        const mayOpen = new Int32Array(layout.stride).fill(-1)
        for (const element of step.closed.filter((element) => step.present.includes(element))) {
          const field = layout.element(1, element)
          const at = layout.word[field]
          mayOpen[at] = mayOpen[at] & ~(1 << layout.shift[field])
        }
        const left = [...gates.instances.slice(0, gates.scan(words, 1, { open: (word) => mayOpen[word] }))]
        const hidden = (gate: number | undefined) => copies === 1 && gate !== undefined && step.closed.includes(gate)
        expect(new Set(left)).toEqual(new Set(expected.flatMap(([instance, gate]) => hidden(gate) ? [] : [instance])))
      }
    }),
    { numRuns: 200 },
  )
})
