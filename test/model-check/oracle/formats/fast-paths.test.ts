import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { flatStruct } from "../../../../model-check/oracle/formats/flat-struct.ts"
import { TextValues } from "../../../../model-check/oracle/formats/text-values.ts"
import { isCounted } from "../../../../model-check/oracle/histories/recorded-operation.ts"
import { HistoryReader, UnreadableHistory } from "../../../../model-check/oracle/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"

/** The values of a text and the error that ends it, if any. */
const split = (notation: "json" | "edn", pieces: ReadonlyArray<string>): ReadonlyArray<unknown> => {
  const values = new TextValues(notation)
  const found: Array<unknown> = []
  try {
    for (const piece of pieces) found.push(...values.read(piece))
    found.push(...values.end())
  } catch (error) {
    if (!(error instanceof UnreadableHistory)) throw error
    found.push(error.message)
  }
  return found
}

it("splits a text the same way whole (fast path) and character by character", () => {
  const noise = fc.string({ unit: fc.constantFrom(..."{}[]()\"\"\\/;# ,\n\ra1é"), maxLength: 5 })
  const text = fc.array(fc.oneof(noise, noise.map((some) => `{${some}}`), noise.map((some) => `{"${some}"}`)))
  fc.assert(
    fc.property(fc.constantFrom("json", "edn"), text.map((parts) => parts.join("")), (notation, text) => {
      expect(split(notation, [text])).toEqual(split(notation, [...text]))
    }),
    { numRuns: models(1_500), ...replay },
  )
})

it("recognises only values that the Schema accepts", () => {
  const type = fc.constantFrom<Schema.Codec<unknown>>(
    Schema.Unknown,
    Schema.String,
    Schema.NonEmptyString,
    Schema.Number,
    Schema.Int,
    Schema.Boolean,
    Schema.Literal("a"),
    Schema.Union([Schema.String, Schema.Int]),
    Schema.Union([Schema.String, Schema.Literal("a")], { mode: "oneOf" }),
    Schema.Array(Schema.String),
    Schema.optionalKey(Schema.Int),
  )
  const field = fc.constantFrom<unknown>("a", "", 1, 1.5, 2n ** 60n, true, null, [], [1])
  const value = fc.oneof({
    arbitrary: fc.dictionary(fc.constantFrom("x", "y", "z"), field, { noNullPrototype: true }),
    weight: 9,
  }, field)
  let recognised = 0
  fc.assert(
    fc.property(
      fc.record({ x: type, y: type }, { requiredKeys: ["x"] }),
      fc.constantFrom("error", "ignore"),
      fc.array(value, { minLength: 20, maxLength: 20 }),
      (fields, others, values) => {
        const schema = Schema.Struct<{ readonly [name: string]: Schema.Codec<unknown> }>(fields)
        for (const one of values.filter(flatStruct(schema, others))) {
          recognised++
          expect(() => Schema.decodeUnknownSync(schema)(one, { onExcessProperty: others })).not.toThrow()
        }
      },
    ),
    reaching(200, { recognised: 50 }, () => ({ recognised })),
  )
})

it("reads plain objects, whose copies no longer count as having logical times", () => {
  const reader = new HistoryReader("register")
  const operation = { _tag: "Write", value: 1 }
  for (let process = 0; process < 100; process++) {
    reader.read(JSON.stringify({ process, _tag: "Invoked", operation }))
    reader.read(JSON.stringify({ process, _tag: "Ok", result: { _tag: "WriteOk" } }))
  }
  const [first] = reader.end()
  expect(first).toStrictEqual({
    process: "0",
    operation,
    invoked: 0,
    outcome: { _tag: "Ok", result: { _tag: "WriteOk" }, at: 1 },
  })
  expect(Reflect.ownKeys(first)).toHaveLength(4)
  expect([isCounted(first), isCounted({ ...first })]).toEqual([true, false])
  expect(reader.lines).toEqual(Array.from({ length: 100 }, (_, index) => 2 * index + 1))
})
