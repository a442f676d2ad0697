import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { growingIn } from "../../../../model-check/report/diagnosis/growth.ts"
import { list, record, struct, variables } from "../../../../src/index.ts"
import { models, replay } from "../../../support/replay.ts"

/** A declaration, and its value at each of three depths. */
type Part = readonly [schema: Schema.Top, at: (level: number) => unknown]

const WORDS = ["no", "aborted", "committed at last"]
/** Each looks as if it grew. */
const FINITE: ReadonlyArray<Part> = [
  [Schema.Literals(WORDS), (level) => WORDS[level]],
  [Schema.NullOr(Schema.Literals(WORDS)), (level) => level === 0 ? null : WORDS[level]],
  [Schema.Literals([1, 5, 25]), (level) => 5 ** level],
  [Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 9 })), (level) => 3 ** level],
  [Schema.Union([Schema.Boolean, Schema.Literals(WORDS)]), (level) => level === 0 || WORDS[level]],
]
const WRAPPERS: ReadonlyArray<(part: Part) => Part> = [
  ([schema, at]) => [Schema.Struct({ inner: schema, id: Schema.String }), (level) => ({ inner: at(level), id: "x" })],
  ([schema, at]) => [Schema.Array(schema), (level) => [at(level)]],
  ([schema, at]) => [Schema.Record(Schema.String, schema), (level) => ({ key: at(level) })],
  ([schema, at]) => [Schema.Tuple([Schema.String, schema]), (level) => ["x", at(level)]],
  ([schema, at]) => [
    Schema.TaggedUnion({ Off: { id: Schema.String }, On: { inner: schema } }),
    (level) => ({ _tag: "On", inner: at(level) }),
  ],
]
const nested = (leaves: ReadonlyArray<Part>) =>
  fc.tuple(fc.constantFrom(...leaves), fc.array(fc.constantFrom(...WRAPPERS), { maxLength: 2 }))
    .map(([leaf, wrappers]) => wrappers.reduce((part, wrap) => wrap(part), leaf))

it("names the counter that grows, and no part with a finite domain, however they are nested", async () => {
  await fc.assert(
    fc.property(
      fc.array(nested(FINITE), { minLength: 1, maxLength: 6 }),
      nested([[Schema.Int, (level) => 100 + 10 * level]]),
      fc.constantFrom("record", "struct", "list"),
      (finite, counter, kind) => {
        const parts = [...finite.map((part, index) => [`finite${index}`, part] as const), ["counter", counter] as const]
        const local = Schema.Struct(Object.fromEntries(parts.map(([name, [schema]]) => [name, schema]))) as any
        const state = { record: record(["p"], local), struct: struct({ p: local }), list: list(local, 1) }[kind]
        const samples = [0, 1, 2].map((level) => {
          const value = Object.fromEntries(parts.map(([name, [, at]]) => [name, at(level)]))
          return { depth: 4 << level, state: { state: kind === "list" ? [value] : { p: value } } }
        })
        const model = variables<any>({ state }).model({ name: "nested", initial: [], actions: {} })
        expect(growingIn(model, samples).map(({ variable }) => variable.split(".")[2])).toEqual(["counter"])
      },
    ),
    { numRuns: models(100), ...replay },
  )
})

it("does not name a text that only becomes a longer one of the same few values", () => {
  const model = variables({ phase: Schema.String }).model({ name: "phases", initial: [], actions: {} })
  const samples = [0, 1, 2].flatMap((level) =>
    [0, 1, 2].map((at) => ({ depth: 4 << level, state: { phase: at <= level ? "committed" : "none" } }))
  )
  expect(growingIn(model, samples)).toEqual([])
})
