import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Memory } from "../../../../model-check/engine/memory.ts"
import { Outcomes, Writes } from "../../../../model-check/engine/step/outcomes.ts"

it("numbers outcomes from 1 by their writes and fault flag, regardless of write order", async () => {
  const step = new Writes()
  const writes = fc.uniqueArray(fc.tuple(fc.nat(30), fc.nat(5)), { selector: ([field]) => field, maxLength: 12 })
  await fc.assert(fc.property(fc.array(fc.tuple(writes, fc.boolean()), { minLength: 1, maxLength: 200 }), (all) => {
    const outcomes = new Outcomes(new Memory())
    const known = new Map<string, number>()
    for (const [some, isFault] of all) {
      step.clear()
      // The last write to a field wins.
      for (const [field, number] of some) step.set(field, number + 1)
      for (const [field, number] of some) step.set(field, number)
      expect(some.map(([field]) => step.get(field))).toEqual(some.map(([, number]) => number))
      const list = some.toSorted(([one], [other]) => one - other).flat()
      const number = outcomes.number(step, isFault)
      const name = [isFault, ...list].join()
      expect(number).toBe(known.get(name) ?? known.size + 1)
      expect([...outcomes.lists[number] ?? []]).toEqual(list)
      expect(outcomes.faults[number]).toBe(isFault)
      known.set(name, number)
    }
  }))
})
