import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { renderOutcome } from "../../../../model-check/report/outcome/rendered.ts"
import { textRenderer } from "../../../../model-check/report/reporters/outcome-text.ts"
import type { TextOptions } from "../../../../model-check/report/reporters/property-text.ts"
import { renderedText } from "../../../../model-check/report/reporters/text.ts"
import { plain } from "../../../../model-check/report/text/paint.ts"
import { variables } from "../../../../src/index.ts"

const { action, always, model, reachable } = variables({ at: [0, 1, 2] })
const toggle = model({
  name: "toggle",
  initial: { at: 0 },
  actions: { flip: action((s) => ({ at: s.at === 0 ? 1 : 0 })) },
  properties: {
    ...Object.fromEntries(["a", "b", "c", "d", "e"].map((name) => [name, always((s) => s.at < 2)])),
    one: reachable((s) => s.at === 1),
    two: reachable((s) => s.at === 2),
  },
})

const fuzz = { walks: 5, depth: 5 }
const report = Effect.runSync(check(toggle, { search: "walk", ...fuzz }))
const about = { suite: "toggle", configuration: "fuzzed", constants: {}, model: toggle, report }
const outcome = renderOutcome({ ...about, expected: { verdict: "holds", fuzz } }, textRenderer)

const verdictLines = (options: TextOptions): ReadonlyArray<string> =>
  renderedText(outcome, plain, options).split("\n").filter((line) => /^ {2}(holds|incomplete) /.test(line))

it("folds the properties without a finding into one line, below a missed witness", () => {
  expect(verdictLines({ concise: true })).toEqual([
    "  incomplete two (reachable, reached by 0 of 5 walks)",
    "  incomplete a, b, c and 2 more; the walks reached 1 witness (see --verbose)",
  ])
})

it("keeps a witness whose trace is shown", () => {
  expect(verdictLines({ concise: true, detailed: true })).toEqual([
    expect.stringContaining("holds      one"),
    expect.stringContaining("incomplete two"),
    "  incomplete a, b, c and 2 more (see --verbose)",
  ])
})

it("lists every property in a verbose report", () => {
  expect(verdictLines({ verbose: true })).toHaveLength(7)
})
