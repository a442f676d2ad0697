import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { atomOf } from "../../../../model-check/oracle/formats/edn.ts"
import { flatStruct } from "../../../../model-check/oracle/formats/flat-struct.ts"
import { jepsenMaps, layoutOf } from "../../../../model-check/oracle/formats/jepsen-layouts.ts"
import { jepsenLogLine, jepsenMap } from "../../../../model-check/oracle/formats/jepsen.ts"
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

it("splits a text the same way whole (fast path) and character by character", async () => {
  const noise = fc.string({ unit: fc.constantFrom(..."{}[]()\"\"\\/;# ,\n\ra1é"), maxLength: 5 })
  const text = fc.array(fc.oneof(noise, noise.map((some) => `{${some}}`), noise.map((some) => `{"${some}"}`)))
  await fc.assert(
    fc.property(fc.constantFrom("json", "edn"), text.map((parts) => parts.join("")), (notation, text) => {
      expect(split(notation, [text])).toEqual(split(notation, [...text]))
    }),
    { numRuns: models(1_500), ...replay },
  )
})

/** The result of a function, or the message of its parse error. */
const attempt = <A>(read: () => A): A | string => {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof UnreadableHistory)) throw error
    return error.message
  }
}

it("parses Jepsen's maps the same way by their layout (fast path) and as EDN", async () => {
  const numbers = ["0", "7", "07", "-0", "1.5", "1e3", "2N", "9007199254740993"]
  const words = ["nil", "true", "x", ":k", ":a/b", "::ok", ":nemesis", "#_", "#t 1", "\\a", ";", ""]
  const strings = [`""`, `"7"`, `"a, :f :b}"`, `"a\\nb"`, `"a\\"`, `"`]
  const value = fc.constantFrom(...numbers, ...words, ...strings, "[1 nil]", "[:a 2]", "[]", "[1 2 3]", "[[1] 2]", "[1")
  const usually = (...usual: ReadonlyArray<string>) =>
    fc.oneof({ arbitrary: fc.constantFrom(...usual), weight: 6 }, value)
  const other = usually("1", "nil", `"x"`, ":k", "[1 2]")
  const fields = fc.record({
    process: usually("0", "12"),
    type: usually(":invoke", ":ok", ":fail", ":info"),
    f: usually(":read", ":compare-and-set"),
    ...Object.fromEntries(["key", "value", "time", "index", "_other"].map((name) => [name, other])),
  })
  const optional = fc.constantFrom("key", "value", "time", "index", "_other", "process", "f")
  const names = fc.array(optional, { maxLength: 4 }).chain((some) =>
    fc.shuffledSubarray(["process", "type", "f", ...some], { minLength: some.length + 3 })
  )
  const seen = { fast: 0, general: 0, rejected: 0 }
  await fc.assert(
    fc.property(names, fc.array(fields, { minLength: 6, maxLength: 6 }), (names, maps) => {
      const lines = maps.map((map: { readonly [name: string]: string }, line) => ({
        text: `{${names.map((name) => `:${name} ${map[name]}`).join(", ")}}`,
        line,
        column: 3,
      }))
      const [parse, layout] = [jepsenMaps(), layoutOf(lines[0])]
      for (const written of lines) {
        const [actual, expected] = [parse, jepsenMap].map((read) =>
          attempt(() => {
            const operation = read(written)
            return operation && { ...operation, reject: attempt(() => operation.reject("value", "wrong")) }
          })
        )
        expect(actual).toEqual(expected)
        if (layout !== undefined) seen[layout(written) ? "fast" : typeof actual === "string" ? "rejected" : "general"]++
      }
    }),
    reaching(400, { fast: 400, general: 50, rejected: 50 }, () => seen),
  )
})

it("parses the value of a log line the same way at the end of the line (fast path) and before other text", async () => {
  const token = fc.constantFrom("0", "07", "-1", "1.5", "2N", "9007199254740993", "nil", "true", "x", ":k", "a/b", "#_")
  const value = fc.oneof(
    token,
    fc.array(token, { maxLength: 3 }).map((tokens) => `[${tokens.join(" ")}]`),
    fc.constantFrom(`""`, `"7"`, `"a b"`, `"a\\nb"`, `"a" "b"`, `"`, "[1", ""),
  )
  const start = fc.constantFrom("", "INFO  jepsen.util - ")
  const fields = fc.constantFrom("3 :invoke :cas", "3\t:ok\t:read", "3 :info :write", "3 :ok", "3 :okay :read")
  await fc.assert(
    fc.property(start, fields, value, (start, fields, value) => {
      const [actual, expected] = ["", " "].map((rest) =>
        attempt(() => {
          const operation = jepsenLogLine({ text: `${start}${fields} ${value}${rest}`, line: 1, column: 1 })
          return operation && { ...operation, reject: attempt(() => operation.reject("value", "wrong")) }
        })
      )
      expect(actual).toEqual(expected)
    }),
    { numRuns: models(1_000), ...replay },
  )
})

it("compiles no layout for a map that is too large for a regular expression", () => {
  const written = { text: `{:process 0, :type :ok, :f :read, :${"k".repeat(40_000)} 1}`, line: 1, column: 1 }
  expect(jepsenMaps()(written)?.f).toBe("read")
})

it("reads an integer the same way without a suffix (fast path) and with one", () => {
  for (const digits of ["0", "7", "9".repeat(15), "9007199254740991", "9007199254740993"]) {
    expect(atomOf(digits)).toBe(atomOf(`${digits}N`))
  }
})

it("recognises only values that the Schema accepts", async () => {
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
  await fc.assert(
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
