import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Memory } from "../../../../model-check/engine/memory.ts"
import { snapshot } from "../../../../model-check/engine/state/snapshot.ts"
import { encode, UnencodableValue } from "../../../../src/index.ts"
import { HashConser } from "../../../../src/model/values/hash-consing.ts"
import { endless } from "../../../support/endless.ts"

/** Random values, many of which are equal but constructed differently. */
const values = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<unknown>(0, -0, 1, NaN, 1n, "1", "", true, null, undefined),
    fc.array(tie("value"), { maxLength: 2 }),
    fc.dictionary(fc.constantFrom("a", "b", "1", "__proto__"), tie("value"), { maxKeys: 2 }),
    tie("value").map((value) => new Set([value])),
    fc.array(fc.tuple(tie("value"), fc.boolean()), { maxLength: 3 }).map((entries) => new Map(entries)),
    fc.constantFrom(0, 1).map((time) => new Date(time)),
  ),
})).value

it("gives two values the same ID if and only if they have the same encoding, snapshots included", async () => {
  await fc.assert(
    fc.property(fc.array(values, { maxLength: 30 }), endless(fc.boolean()), (all, coinFlips) => {
      const table = new HashConser(new Memory())
      const other = new HashConser(new Memory())
      const names = new Map<string, number>()
      const taken = new Set<number>()
      for (const value of all) {
        const given = coinFlips.next().value === true ? snapshot([value])[0] : value
        // An interner must ignore the ID that another one has cached on the value.
        if (coinFlips.next().value === true) other.name(given, encode)
        const encoded = encode(value)
        const name = table.name(given, encode)
        const known = names.get(encoded)
        expect(known ?? (taken.has(name) ? "that of another" : name)).toBe(name)
        names.set(encoded, name)
        taken.add(name)
      }
    }),
  )
})

it.each([2, 40])("identifies a Map of %i equal object keys by its entries, in any order", (size) => {
  const table = new HashConser(new Memory())
  const idOf = (items: ReadonlyArray<number>) => table.name(new Map(items.map((item) => [{ key: 1 }, item])), encode)
  const items = Array.from({ length: size }, (_, index) => index)
  expect(idOf(items.toReversed())).toBe(idOf(items))
  expect(idOf(items.with(0, 1))).not.toBe(idOf(items))
})

it("rejects unencodable values", () => {
  const cycle: Array<unknown> = []
  cycle.push([cycle])
  const hidden = Object.defineProperty({ a: 1 }, "b", { value: 1 })
  const more = Object.assign([1], { b: 1 })
  const table = new HashConser(new Memory())
  for (const given of [{ a: 1 }, [1]]) table.name(given, encode)
  for (const value of [Symbol(), () => 1, { [Symbol()]: 1 }, hidden, more, new URL("a:b"), cycle]) {
    expect(() => table.name(value, encode)).toThrow(UnencodableValue)
    expect(() => table.name([{ value }], encode)).toThrow(UnencodableValue)
  }
})
