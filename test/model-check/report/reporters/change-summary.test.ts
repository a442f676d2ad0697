import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import type { CheckOptions } from "../../../../model-check/check/options.ts"
import { renderOutcome, type TextOutcome } from "../../../../model-check/report/outcome/rendered.ts"
import { changeSummary } from "../../../../model-check/report/reporters/change-summary.ts"
import { textRenderer } from "../../../../model-check/report/reporters/outcome-text.ts"
import type { Expected } from "../../../../model-check/suite-definition/expected.ts"
import { asLemma } from "../../../../spec/lemma.ts"
import { type Properties, range, variables } from "../../../../src/index.ts"

const { action, always, model, reachable } = variables({ count: range(0, 50) })

const below = (limit: number) => always(({ count }) => count < limit)

/** The outcome of a model that counts to 50. */
const counting = (
  configuration: string,
  properties: Properties,
  { expected = { verdict: "holds" }, ...options }: CheckOptions & { readonly expected?: Expected } = {},
): TextOutcome => {
  const actions = { add: action(({ count }) => count < 50 && { count: count + 1 }) }
  const counter = model({ name: "counter", initial: { count: 0 }, actions, properties })
  const report = Effect.runSync(check(counter, options))
  return renderOutcome(
    { suite: "counter", configuration, constants: {}, expected, model: counter, report },
    textRenderer,
  )
}

const departing = counting("departs", { safe: below(99), small: asLemma(below(2)) })
const recounted = counting("recounted", { safe: below(99) }, { expected: { verdict: "holds", distinct: 7 } })

it("lists the guarantees with the end of the shortest counterexample, then lemmas, duties and counts", () => {
  const lines = changeSummary(
    [
      recounted,
      counting("neglects", { polite: { ...below(1), isDuty: true } }),
      departing,
      counting("long", { deep: below(45) }),
      ...range(1, 30).map((at) => counting(`short-${at}`, { safe: below(40) })),
    ],
    true,
    80,
  ).split("\n")
  expect(lines.length).toBeLessThanOrEqual(30)
  expect(lines.slice(0, 4)).toEqual([
    "Violated guarantees: safe (short-1), deep (long)",
    "",
    "counter/short-1",
    "  violated   safe (always, 40 steps)",
  ])
  expect(lines.join("\n")).toMatch(/\n {4}…\n[^]*\n {4}40 add/)
  expect(lines.slice(-5)).toEqual([
    "Lemmas that the change departs from: small (departs)",
    "Duties that the change departs from: polite (neglects)",
    "Changed counts: 1 configuration",
    "",
    "For a full report, add --verbose, or run: npx touchstone check counter/short-1",
  ])
})

it("shows a counterexample with its whole explanation and its assumptions, at the expense of steps", () => {
  const { report, ...outcome } = counting("row", { safe: below(40) })
  const summary = changeSummary(
    [{
      ...outcome,
      description: { scenario: "Nobody retries" },
      report: {
        ...report,
        assumptions: [{ kind: "guard", description: "no timer fires" }],
        properties: report.properties.map((one) => ({ ...one, reason: `${"x = 1, ".repeat(20)}y = last` })),
      },
    }],
    true,
    80,
  )
  expect(summary).toContain("counter/row\n  Scenario: Nobody retries.\n")
  expect(summary).toMatch(/y =\s+last\n {2}assumes \(guard\): no timer fires\n/)
  expect(summary.split("\n").length).toBe(changeSummary([{ ...outcome, report }], true, 80).split("\n").length)
})

it("says that a lemma has left the guarantees undecided, unless the search has continued", () => {
  expect(changeSummary([departing], true, 80)).toMatch(/^Violated guarantees: none found\n[^]*Add --keep-going/)
  const continued = counting("departs", { safe: below(99), small: asLemma(below(2)) }, { keepGoing: true })
  expect(changeSummary([continued], true, 80)).not.toMatch(/--keep-going|Other/)
})

it.each([
  ["a missed witness", counting("row", { mayOverflow: reachable(({ count }) => count > 50) }), "mayOverflow"],
  [
    "a seeded bug that is no longer found",
    counting("row", { safe: below(99) }, { expected: { verdict: "violated", property: "safe" } }),
    "verdict holds",
  ],
  [
    "a search that hits a limit after a lemma",
    counting("row", { safe: below(99), small: asLemma(below(2)) }, { keepGoing: true, maxStates: 9 }),
    "max-states",
  ],
])("does not hide %s, and blames no guarantee for it", (_, outcome, reason) => {
  const summary = changeSummary([outcome], true, 100)
  expect(summary).toContain("Violated guarantees: none found\n")
  expect(summary).toMatch(new RegExp(`Other unexpected results: counter/row\n.*${reason}`))
})

it("speaks of no guarantee in a suite that does not mark its lemmas", () => {
  expect(changeSummary([counting("row", { safe: below(1) })], false, 80)).toMatch(
    /^Violated properties: safe \(row\)\n/,
  )
})
