import { Schema } from "effect"
import * as fc from "fast-check"
import { beforeEach, expect, it } from "vitest"
import { FactPermutation } from "../../../../model-check/engine/reduce/fact-permutation.ts"
import { Orbits } from "../../../../model-check/engine/reduce/orbits.ts"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { SymmetricNames } from "../../../../model-check/engine/state/symmetric-names.ts"
import { record, set } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"
import { models, replay } from "../../../support/replay.ts"
import { lower } from "../../../support/thresholds.ts"

// Small caches, so that signatures and deltas are evicted often.
beforeEach(() => lower({ SIGNATURE_CACHE: 64, DELTA_CACHE: 1_024 }))

const P = ["p1", "p2", "p3"] as const
const ORDERS = [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] as const

/** Many distinct values, so that fields widen and move between look-ups. */
const state = fc.record({
  count: fc.tuple(fc.nat(40), fc.nat(40), fc.nat(40)),
  seen: fc.subarray([0, 1, 2]),
  told: fc.array(fc.tuple(fc.nat(2), fc.nat(2)), { maxLength: 2 }),
})

it("gives all permutations of a state one fingerprint, regardless of cache contents and layout", async () => {
  await fc.assert(
    fc.property(fc.array(state, { minLength: 1, maxLength: 20 }), (states) => {
      const layout = new Layout(
        slots({
          count: record(P, Schema.Int),
          seen: set(P),
          told: set(Schema.Struct({ from: Schema.String, to: Schema.String })),
        }),
        0,
      )
      const orbits = new Orbits(new FactPermutation(layout, new SymmetricNames([P])))
      const found = (by: Orbits, { count, seen, told }: typeof states[number], order: typeof ORDERS[number]) => {
        const named = (place: number) => P[order[place] as number] as string
        const values = count.map((value, place) => {
          const field = layout.valueField[order[place] as number]
          return [field, layout.number(field, value)] as const
        })
        const elements = [
          ...seen.map((one) => layout.element(3, named(one))),
          ...told.map(([from, to]) => layout.element(4, { from: named(from), to: named(to) })),
        ]
        layout.settle()
        const words = new Int32Array(layout.stride)
        for (const [field, number] of values) layout.set(words, 0, field, number)
        for (const field of elements) layout.set(words, 0, field, 1)
        const own = new Int32Array(2)
        layout.fingerprint(words, 0, own)
        by.find(words, own[0], own[1])
        return [by.lo, by.hi]
      }
      for (const one of states) {
        const all = ORDERS.map((order) => found(orbits, one, order))
        expect(all).toEqual(ORDERS.map(() => all[0]))
        const fresh = new Orbits(new FactPermutation(layout, new SymmetricNames([P])))
        expect(found(fresh, one, ORDERS[0])).toEqual(all[0])
      }
    }),
    { numRuns: models(60), ...replay },
  )
}, 7_200_000)
