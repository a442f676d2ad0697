import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { validChange } from "../../../../src/system/process/valid-change.ts"
import { reaching } from "../../../support/reaching.ts"

const Field = Schema.Struct({
  list: Schema.Array(Schema.Struct({ n: Schema.Int, note: Schema.optionalKey(Schema.String) })),
  short: Schema.Array(Schema.Int).check(Schema.isMaxLength(2)),
  table: Schema.Record(Schema.String, Schema.Array(Schema.Int)),
})
const valid = { list: [{ n: 1 }, { n: 2, note: "a" }], short: [1, 2], table: { a: [1], b: [] } }

/** A copy in which one path has another value, or none; everything else is shared. */
const edited = (value: any, [choice, ...path]: ReadonlyArray<number>, leaf: unknown): unknown => {
  if (choice === undefined || typeof value !== "object") return leaf
  const keys = [...Object.keys(value), Array.isArray(value) ? value.length : "note"]
  const key = keys[choice % keys.length]
  const copy = Object.assign(Array.isArray(value) ? [] : {}, value, { [key]: edited(value[key], path, leaf) })
  if (copy[key] === "absent") delete copy[key]
  return copy
}

it("a change is accepted only if the whole value satisfies the Schema", async () => {
  const leaf = fc.constantFrom<unknown>(3, 0.5, "b", "absent", undefined, null, [], [1], {}, { n: 3 })
  const [isValidChange, is] = [validChange(Field), Schema.is(Field)]
  const seen = { valid: 0, invalid: 0 }
  await fc.assert(
    fc.property(fc.array(fc.nat(9), { minLength: 1, maxLength: 3 }), leaf, (path, leaf) => {
      const after = edited(valid, path, leaf)
      seen[is(after) ? "valid" : "invalid"]++
      expect(isValidChange(valid, after)).toBe(is(after))
    }),
    reaching(1_000, { valid: 50, invalid: 50 }, () => seen),
  )
})

it("the parts that a step shares with the previous state are not validated again", () => {
  let checked = 0
  const Log = Schema.Array(Schema.Int.check(Schema.makeFilter(() => ++checked > 0)))
  const log = Array.from({ length: 100 }, (_, index) => index)
  expect([validChange(Log)(log, [...log, 100]), checked]).toEqual([true, 1])
})
