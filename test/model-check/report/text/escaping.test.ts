/** User-defined names and error messages are escaped in every output: terminal, log, HTML, XML and JSON. */
import { Effect, Result, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import type { Outcome } from "../../../../model-check/report/outcome/judgement.ts"
import { renderOutcome } from "../../../../model-check/report/outcome/rendered.ts"
import { annotations, inert } from "../../../../model-check/report/reporters/github.ts"
import { checkResult } from "../../../../model-check/report/reporters/json.ts"
import { junit, type Reported } from "../../../../model-check/report/reporters/junit.ts"
import { errorText, outcomeText, textRenderer } from "../../../../model-check/report/reporters/outcome-text.ts"
import { page } from "../../../../model-check/report/reporters/page.ts"
import { jsonPieces } from "../../../../model-check/report/reporters/result.ts"
import { plain } from "../../../../model-check/report/text/paint.ts"
import { legible, showString } from "../../../../model-check/report/text/string.ts"
import { type AnyModel, record, variables } from "../../../../src/index.ts"

/** A clear-screen sequence, an 8-bit colour sequence, DEL, bidirectional controls and a lone surrogate. */
const ODD = "\u001b[2J\u009b31m\u007f\u202egnp\u2066\u061c\ud800"
const SHOWN = "\\u001b[2J\\u009b31m\\u007f\\u202egnp\\u2066\\u061c\\ud800"
// oxlint-disable-next-line no-control-regex -- the output must have no control characters
const unprintable = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]|\p{Cs}/u

const outcome = (model: AnyModel, suite = "odd.ts"): Outcome => {
  const about = { suite, configuration: model.name, constants: { [ODD]: ODD }, model, expected: { verdict: "holds" } }
  return Result.match(Effect.runSync(Effect.result(check(model))), {
    onSuccess: (report) => ({ ...about, report }) as Outcome,
    onFailure: ({ reason, report }) => ({ ...about, report, error: reason }) as Outcome,
  })
}
const reported = (outcome: Outcome): Reported => ({
  outcome: renderOutcome(outcome, textRenderer),
  ...(outcome.error !== undefined && { error: errorText(outcome) }),
})

const users = [ODD, "bob"]
const { action, always, model } = variables({ on: record(users, Schema.Boolean), said: Schema.String })
const named = outcome(model({
  name: ODD,
  initial: { on: () => false, said: "" },
  actions: { [`say ${ODD}`]: action({ u: users }, (s, { u }) => !s.on[u] && { on: { [u]: true }, said: u }) },
  properties: { [ODD]: always((s) => !s.on[ODD]) },
}))
const thrown = outcome(model({
  name: "thrown",
  initial: { on: () => false, said: "" },
  actions: {
    say: action(() => {
      throw new Error(`first line\n::stop-commands::x\n##[error]${ODD}`)
    }),
  },
}))

describe.each([["names and values", named], ["a thrown value", thrown]])("%s", (_, odd) => {
  it.each<[string, () => string]>([
    ["text", () => outcomeText(odd, plain, true)],
    ["the error", () => errorText(odd)],
    ["JUnit XML", () => junit([reported(odd)], [])],
    ["annotations", () => annotations([reported(odd)], [])],
    ["a page", () => [...page([reported(odd)], [])].join("")],
    ["JSON", () => [...jsonPieces(checkResult(odd))].join("")],
  ])("has no raw control characters in %s", (_, render) => {
    expect(render()).not.toMatch(unprintable)
  })
})

it("escapes without dropping characters, and preserves JSON values", () => {
  expect(outcomeText(named, plain)).toContain(`\n        on.${SHOWN}: false → true\n`)
  expect(errorText(thrown)).toContain(`threw: first line\n::stop-commands::x\n##[error]${SHOWN}\n`)
  expect(JSON.parse([...jsonPieces(checkResult(named))].join(""))).toEqual(
    JSON.parse(JSON.stringify(checkResult(named))),
  )
  expect(showString("a\u202eb\"\n")).toBe("\"a\\u202eb\\\"\\n\"")
  expect(legible("a\tb\r\nc")).toBe("a\tb\\r\nc")
})

describe("for GitHub", () => {
  it("neutralises workflow commands without changing the visible text", () => {
    const text = "::error::no\n  ::stop-commands::x\nfine: a::b ##[error]no"
    const shown = inert(text)
    expect(shown.replaceAll("\u2060", "")).toBe(text)
    expect(shown).not.toMatch(/^\s*::|##\[/m)
  })
})
