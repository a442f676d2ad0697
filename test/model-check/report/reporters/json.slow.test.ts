import { Effect, Option, Schema, SchemaRepresentation } from "effect"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import type { Outcome } from "../../../../model-check/report/outcome/judgement.ts"
import { checkResult } from "../../../../model-check/report/reporters/json.ts"
import { checkResultJsonSchema } from "../../../../model-check/report/reporters/result-schema.ts"
import { jsonPieces } from "../../../../model-check/report/reporters/result.ts"
import { suites } from "../../../../model-check/suites/index.ts"
import { variables } from "../../../../src/index.ts"
import { long } from "../../../support/slow.ts"

const published = new URL("../../../../docs/check-result.schema.json", import.meta.url)

const resultOf = (about: Omit<Outcome, "report" | "error">) =>
  checkResult(Effect.runSync(
    check(about.model, { maxStates: 1_000 }).pipe(
      Effect.map((report): Outcome => ({ ...about, report })),
      Effect.catch(({ reason, report }) => Effect.succeed<Outcome>({ ...about, report, error: reason })),
    ),
  ))

const { action, always, model } = variables({ value: Schema.Unknown })
const about = { suite: "file.ts", configuration: "odd", constants: {}, expected: { verdict: "holds" } } as const

describe("a result as JSON", () => {
  it("has a schema, which is published", async () => {
    // `vitest -u` regenerates the file.
    await expect(`${JSON.stringify(checkResultJsonSchema(), null, 2)}\n`).toMatchFileSnapshot(fileURLToPath(published))
  })

  it("obeys the published schema", () => {
    const schema = SchemaRepresentation.fromJsonSchemaDocument({
      dialect: "draft-2020-12",
      schema: JSON.parse(readFileSync(published, "utf8")) as { readonly [keyword: string]: unknown },
      definitions: {},
    })
    const accepts = Schema.is(schema)
    const results = suites.flatMap((suite) =>
      suite.configurations.slice(-1).map(({ constants, expected, model, name }) =>
        resultOf({ suite: suite.name, configuration: name, constants, model: model(constants), expected })
      )
    )
    for (const result of results) expect(accepts(JSON.parse(JSON.stringify(result)))).toBe(true)
    expect(results.some(({ properties }) => properties.some(({ trace }) => trace !== undefined))).toBe(true)
    expect(accepts({ ...results[0], distinct: -1 })).toBe(false)
    expect(accepts({ ...results[0], verdict: "unknown" })).toBe(false)
  })

  long("is written in chunks, so it can exceed the maximum string length", () => {
    const step = { action: "grow", parameters: {}, state: { text: "x".repeat(6_000) } }
    const property = { name: "short", kind: "always", verdict: "violated", trace: { steps: [step, step] } }
    const result = { suite: "file.ts", properties: [property, { ...property, name: "long" }], coverage: [], depth: 2 }
    expect([...jsonPieces(result)].join("")).toBe(JSON.stringify(result))

    let length = 0
    const trace = { steps: Array.from({ length: 100_000 }, () => step) }
    for (const piece of jsonPieces({ properties: [{ ...property, trace }] })) length += piece.length
    expect(length).toBeGreaterThan(2 ** 29)
  })

  it("encodes values that JSON cannot represent directly", () => {
    const values = [
      1n,
      Number.NaN,
      undefined,
      new Set([1]),
      new Map([["a", 1n]]),
      Option.some(2),
      Option.none(),
      new Date(0),
    ]
    const odd = model({
      name: "odd",
      initial: { value: null },
      actions: { give: action(() => ({ value: values })) },
      properties: { none: always((s) => s.value === null) },
    })
    const [property] = resultOf({ ...about, model: odd }).properties
    expect(property?.trace?.steps.at(-1)?.state["value"]).toEqual([
      "1",
      "NaN",
      null,
      [1],
      [["a", "1"]],
      { _tag: "Some", value: 2 },
      { _tag: "None" },
      "1970-01-01T00:00:00.000Z",
    ])
  })

  it("includes the error that ended a check, and its trace", () => {
    const broken = model({
      name: "broken",
      initial: { value: 0 },
      actions: {
        fail: action(() => {
          throw new Error("no more")
        }),
      },
    })
    expect(resultOf({ ...about, model: broken })).toMatchObject({
      verdict: "incomplete",
      asExpected: false,
      stopped: "error",
      error: { tag: "FunctionThrew", message: "action fail threw: no more", trace: { steps: [{ action: null }] } },
    })
  })
})
