import { Option, Result, Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { snapshot } from "../../../../model-check/engine/state/snapshot.ts"
import { quickCheck } from "../../../../src/model/validation/quick-check.ts"
import { reaching } from "../../../support/reaching.ts"

/** A Schema, and values that mostly satisfy it. */
interface Described {
  readonly schema: Schema.Top
  readonly values: fc.Arbitrary<unknown>
}

const stray = fc.constantFrom<unknown>(null, undefined, true, 0, -0, 1, 1.5, Number.NaN, "", "a", "b", [], {}, [1], {
  a: 1,
})
const described = (schema: Schema.Top, values: fc.Arbitrary<unknown>): Described => ({
  schema,
  values: fc.oneof({ arbitrary: values, weight: 8 }, stray),
})
const leaf = (schema: Schema.Top, ...values: ReadonlyArray<unknown>) => described(schema, fc.constantFrom(...values))

/** Occasionally adds or removes a key. */
const altered = (values: fc.Arbitrary<object>) =>
  fc.tuple(values, fc.nat(12)).map(([value, how]) =>
    [{ ...value, extra: 1 }, { ...value, [Symbol("extra")]: 1 }, Object.fromEntries(Object.entries(value).slice(1))][
      how
    ] ?? { ...value }
  )

const { any } = fc.letrec<{ any: Described; compound: Described }>((tie) => ({
  any: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(
      leaf(Schema.Int, 0, 7, 0.5),
      leaf(Schema.Number.check(Schema.makeFilter((n: number) => !Object.is(n, -0))), 0, -0),
      leaf(Schema.Number, 1, Number.NaN),
      leaf(Schema.String, "a"),
      leaf(Schema.Boolean, false),
      leaf(Schema.Null, null),
      leaf(Schema.Undefined, undefined),
      leaf(Schema.Unknown, [1]),
      leaf(Schema.Literal(1), 1, "1"),
      leaf(Schema.Literals(["a", 0]), "a", 0),
      leaf(Schema.Option(Schema.Int), Option.some(1), Option.some("a")),
    ),
    tie("compound"),
  ),
  compound: fc.tuple(tie("any"), tie("any")).chain(([a, b]) => {
    const [pairs, arrays] = [fc.tuple(a.values, b.values), fc.array(a.values, { maxLength: 3 })]
    const records = altered(fc.record({ a: a.values, b: b.values }))
    const sets = arrays.map((members) => new Set(members))
    const maps = fc.array(pairs, { maxLength: 3 }).map((entries) => new Map(entries))
    return fc.constantFrom(
      described(Schema.ReadonlySet(a.schema), fc.oneof(sets, maps, arrays)),
      described(Schema.ReadonlySet(a.schema).check(Schema.isMaxSize(1)), sets),
      described(Schema.ReadonlyMap(a.schema, b.schema), fc.oneof(maps, sets)),
      described(Schema.Array(a.schema), arrays),
      described(Schema.Array(a.schema).check(Schema.isMaxLength(1)), arrays),
      described(Schema.Tuple([a.schema, b.schema]), fc.oneof(pairs, arrays)),
      described(Schema.Tuple([a.schema, Schema.optionalKey(b.schema)]), fc.oneof(pairs, arrays)),
      described(Schema.TupleWithRest(Schema.Tuple([a.schema]), [a.schema, b.schema]), fc.oneof(pairs, arrays)),
      described(Schema.Struct({ a: a.schema, b: b.schema }), records),
      described(Schema.Struct({ a: Schema.optionalKey(a.schema), b: b.schema }), records),
      described(Schema.Struct({ a: a.schema, b: b.schema, valueOf: Schema.optionalKey(Schema.Null) }), records),
      described(Schema.Record(Schema.String, a.schema), altered(fc.record({ a: a.values, b: a.values }))),
      described(Schema.Record(Schema.String.check(Schema.isMaxLength(1)), a.schema), records),
      described(Schema.Union([a.schema, b.schema]), fc.oneof(a.values, b.values)),
      described(Schema.Union([a.schema, b.schema], { mode: "oneOf" }), fc.oneof(a.values, b.values)),
    )
  }),
}))

it("accepts no invalid value and nearly all valid ones, also from its cache", async () => {
  const seen = { passed: 0, missed: 0, invalid: 0 }
  const cases = any.chain(({ schema, values }) => fc.tuple(fc.constant(schema), fc.array(values)))
  await fc.assert(
    fc.property(cases, any, ([own, values], other) => {
      const all = [...values, ...values.map((value) => snapshot(value))]
      // The marks that one Schema leaves on a snapshot must mean nothing to another.
      for (const schema of [own, other.schema, own]) {
        const decode = Schema.decodeUnknownResult(Schema.toType(schema), { onExcessProperty: "error" })
        const check = quickCheck(schema)
        for (const value of all) {
          const [isValid, passes] = [Result.isSuccess(decode(value)), check(value)]
          expect(passes && !isValid).toBe(false)
          seen[passes ? "passed" : isValid ? "missed" : "invalid"]++
        }
      }
    }),
    reaching(
      200,
      { passed: 300, invalid: 300, seldomMissed: 1 },
      () => ({ ...seen, seldomMissed: seen.missed <= seen.passed / 20 }),
    ),
  )
})

it("examines a shared immutable part once, and a mutable one each time", () => {
  let examined = 0
  const entry = Schema.Struct({ term: Schema.Int }).check(Schema.makeFilter(() => ++examined > 0))
  const check = quickCheck(Schema.Array(entry))
  const [kept, loose] = [snapshot({ term: 1 }), { term: 1 }]
  expect([check([kept, loose]), check([kept, kept, loose]), examined]).toEqual([true, true, 3])
  loose.term = 0.5
  expect(check([loose])).toBe(false)
})

it("does not fail on a check that throws for another member of a union", () => {
  const first = Schema.Array(Schema.String).check(Schema.makeFilter(([name]) => name.length > 0))
  const check = quickCheck(Schema.Union([
    Schema.Tuple([first, Schema.Literal("named")]),
    Schema.Tuple([Schema.Array(Schema.String), Schema.Literal("any")]),
  ]))
  expect(check([[], "any"])).toBe(true)
})
