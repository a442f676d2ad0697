import { Effect, Result } from "effect"
import { resolve } from "node:path"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import type { Outcome } from "../../../../model-check/report/outcome/judgement.ts"
import { renderOutcome } from "../../../../model-check/report/outcome/rendered.ts"
import { annotations } from "../../../../model-check/report/reporters/github.ts"
import { junit, type Reported } from "../../../../model-check/report/reporters/junit.ts"
import { errorText, textRenderer } from "../../../../model-check/report/reporters/outcome-text.ts"
import { type AnyModel, variables } from "../../../../src/index.ts"

const { action, always, model } = variables({ n: [0, 1, 2] })
const counter = (properties: AnyModel["properties"], increment = (n: number) => n + 1) =>
  model({
    name: "counter",
    initial: { n: 0 },
    actions: { increment: action((s) => s.n < 2 && { n: increment(s.n) as 0 }) },
    properties,
  })
const small = counter({ small: always((s) => s.n < 2) })
const throws = counter({}, () => {
  throw new Error("not today")
})

const reported = (model: AnyModel, suite: string, configuration: string): Reported => {
  const about = { suite, configuration, constants: {}, model, expected: { verdict: "holds" } as const }
  const outcome = Result.match(Effect.runSync(Effect.result(check(model))), {
    onSuccess: (report): Outcome => ({ ...about, report }),
    onFailure: ({ reason, report }): Outcome => ({ ...about, report, error: reason }),
  })
  return {
    outcome: renderOutcome(outcome, textRenderer),
    ...(outcome.error !== undefined && { error: errorText(outcome) }),
  }
}

/** Parses workflow commands into their properties and message. */
const commands = (text: string) =>
  text.trimEnd().split("\n").map((line) => {
    const [, properties = "", message = ""] = /^::error (.*?)::(.*)$/.exec(line) ?? []
    return { ...Object.fromEntries(properties.split(",").map((one) => one.split("="))), message } as {
      readonly [property: string]: string
    }
  })

describe("annotations", () => {
  it("use absolute paths, and name the configuration once", () => {
    const [file, thrown] = commands(
      annotations([reported(small, "./models/small.ts", "small"), reported(throws, "models/throws.ts", "m")], []),
    )
    expect(file).toMatchObject({
      file: resolve("models/small.ts").replace(":", "%3A"),
      title: "./models/small.ts/small%3A verdict violated (small)%2C expected holds",
    })
    expect(thrown).toMatchObject({
      file: import.meta.filename.replace(":", "%3A"),
      title: "models/throws.ts/m%3A action increment threw%3A not today",
    })
    expect(thrown?.["line"]).toMatch(/^\d+$/)
  })

  it("merge identical errors from the same location", () => {
    const [thrown, ...others] = commands(
      annotations(["one", "two", "three"].map((name) => reported(throws, "models/throws.ts", name)), []),
    )
    expect(thrown?.["title"]).toBe("models/throws.ts/one and 2 more%3A action increment threw%3A not today")
    expect(others).toEqual([])
  })

  it("stay within GitHub's limit, and count the rest", () => {
    const one = reported(small, "suite", "0")
    const many = (count: number) =>
      Array.from({ length: count }, (_, name) => ({ ...one, outcome: { ...one.outcome, configuration: `${name}` } }))
    expect(commands(annotations(many(10), []))).toHaveLength(10)
    const shown = commands(annotations(many(40), ["suite: dim is not exercised by any configuration that holds"]))
    expect(shown).toHaveLength(10)
    expect(shown[9]).toMatchObject({ title: "32 more unexpected results%3A see the log" })
    expect(shown[9]?.["message"]).toMatch(/^suite\/9%0Asuite\/10%0A.*%0Asuite\/28%0A…$/)
  })
})

describe("JUnit class names", () => {
  it.each([
    ["./models/lock.ts", "models/lock"],
    ["../models.v2/lock.spec.mts", "models_v2/lock_spec"],
    ["tla/consensus", "tla/consensus"],
  ])("have no dots, which would end a package: %s", (suite, name) => {
    expect(junit([reported(small, suite, "one")], [])).toContain(`<testcase classname="${name}" name="one"`)
  })
})
