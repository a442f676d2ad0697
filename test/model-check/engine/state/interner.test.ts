import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { LimitReached, Memory } from "../../../../model-check/engine/memory.ts"
import { LocalInterner, OutsideDomain } from "../../../../model-check/engine/state/interner.ts"
import { Layout } from "../../../../model-check/engine/state/layout.ts"
import { encode, range, set, UnencodableValue } from "../../../../src/index.ts"
import { slots } from "../../../../src/model/variables/slot.ts"
import { replay } from "../../../support/replay.ts"

const all = slots({ n: Schema.Int, any: Schema.Unknown, sent: set(Schema.Unknown) })
const [n, any, sent] = [0, 1, 2]

describe("an interner", () => {
  it("numbers distinct values consecutively from 0 in each slot", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.constantFrom(any, sent), fc.jsonValue())), (values) => {
        const interner = new LocalInterner(all, new Memory())
        const known = [new Map<string, number>(), new Map<string, number>(), new Map<string, number>()]
        for (const [slot, value] of [...values, ...values.toReversed()]) {
          const numbers = known[slot]
          const expected = numbers.get(encode(value)) ?? numbers.size
          numbers.set(encode(value), expected)
          const number = interner.number(slot, value)
          expect(number).toBe(expected)
          expect(encode(interner.value(slot, number))).toBe(encode(value))
        }
      }),
      replay,
    )
  })

  it("does not confuse an object with its encoding or its ID", () => {
    const interner = new LocalInterner(all, new Memory())
    const values = [[1], encode([1]), ...range(1, 50)]
    expect([...values, ...values].map((value) => interner.number(any, value))).toEqual([
      ...values.keys(),
      ...values.keys(),
    ])
  })

  it("stores an immutable copy", () => {
    const interner = new LocalInterner(all, new Memory())
    const list = [1, 2]
    const number = interner.number(any, list)
    list.push(3)
    expect(interner.value(any, number)).toEqual([1, 2])
    expect(() => (interner.value(any, number) as Array<number>).push(4)).toThrow(TypeError)
  })

  it("rejects invalid values without interning them", () => {
    const interner = new LocalInterner(all, new Memory())
    expect(() => interner.number(n, "one")).toThrow(OutsideDomain)
    expect(() => interner.number(any, () => 1)).toThrow(UnencodableValue)
    expect([interner.number(n, 1), interner.number(any, 1)]).toEqual([0, 0])
  })

  it("throws at the memory limit without assigning a number", () => {
    const memory = new Memory()
    const interner = new LocalInterner(all, memory)
    interner.number(n, 1)
    memory.limit = memory.held
    expect(() => interner.number(n, 2)).toThrow(LimitReached)
    memory.lift()
    expect([interner.number(n, 1), interner.number(n, 3)]).toEqual([0, 1])
  })

  it("may be shared by layouts, which give the same states the same fingerprints", () => {
    const interner = new LocalInterner(all, new Memory())
    const layouts = [0, 1].map(() => new Layout(all, 0, new Memory(), interner)) as [Layout, Layout]
    const values = [5, 3, 8, 1, 9, 2, 7, 4, 6, 0, 11, 15, 12, 19, 13, 17, 18, 14]
    const fingerprints = [values, values.toReversed()].map((order, which) => {
      const layout = layouts[which]
      // The first layout interns every value before the second starts.
      for (const value of order) {
        layout.number(n, value)
        layout.element(sent, value)
      }
      layout.settle()
      return values.map((value) => {
        const words = new Int32Array(layout.stride)
        layout.set(words, 0, layout.valueField[n], layout.number(layout.valueField[n], value))
        layout.set(words, 0, layout.element(sent, value), 1)
        expect(layout.plain(words, 0)).toEqual({ n: value, any: undefined, sent: [value] })
        const out = new Int32Array(2)
        layout.fingerprint(words, 0, out)
        return [...out]
      })
    })
    expect(fingerprints[0]).toEqual(fingerprints[1])
    expect(new Set(fingerprints[0]?.map(String)).size).toBe(values.length)
  })
})
