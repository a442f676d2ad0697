import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ValueInterner } from "../../../src/history/value-interner.ts"
import { encode } from "../../../src/index.ts"
import { models, replay } from "../../support/replay.ts"

/** The same value with the field order of each record reversed. */
const reversed = (value: unknown): unknown =>
  Array.isArray(value)
    ? value.map(reversed)
    : typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype
    ? Object.fromEntries(Object.entries(value).toReversed().map(([name, item]) => [name, reversed(item)]))
    : value

const { value } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<unknown>(0, 1, "", "a", "0", null, undefined, true, 1n, NaN),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom("a", "b", "1"), tie("value"), { maxKeys: 3 }).map((record) => ({ ...record })),
    // Rows of a database have no prototype.
    fc.dictionary(fc.constantFrom("a", "b", "1"), tie("value"), { maxKeys: 3 })
      .map((record) => Object.assign(Object.create(null), record) as unknown),
    fc.uniqueArray(fc.nat(2)).map((members) => new Set(members)),
  ),
}))

it("values get the same ID if and only if they are equal, regardless of field order", async () => {
  await fc.assert(
    fc.property(fc.array(value, { minLength: 2, maxLength: 30 }), (values) => {
      const numbered = new ValueInterner()
      const numbers = new Map<string, number>()
      for (const value of [...values, ...values.map(reversed)]) {
        const number = numbered.of(value)
        expect(encode(numbered.values[number])).toBe(encode(value))
        expect(numbers.get(encode(value)) ?? number).toBe(number)
        numbers.set(encode(value), number)
      }
    }),
    { numRuns: models(500), ...replay },
  )
})

it("rejects a circular value, and remains usable", () => {
  const endless: Array<unknown> = []
  endless.push(endless)
  const numbered = new ValueInterner()
  expect(() => numbered.of(endless)).toThrow("is circular, or nested too deeply")
  expect(numbered.of([1])).toBe(numbered.of([1]))
})
