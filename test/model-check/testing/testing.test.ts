import { Effect, Schema } from "effect"
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { suite } from "../../../model-check/suite-definition/suite.ts"
import { assertHolds, checkSuite, holds, violates } from "../../../model-check/testing/testing.ts"
import "../../../model-check/testing/vitest.ts"
import { type AnyModel, implies, range, variables } from "../../../src/index.ts"
import { slow } from "../../support/slow.ts"
import { ballots } from "../check/ballots.ts"

const { action, always, model } = variables({ n: Schema.Literals(range(0, 5)) })

const counter = (properties: AnyModel["properties"], most = 3) =>
  model({
    name: "a counter",
    initial: { n: 0 },
    actions: { increment: action((s) => s.n < most && { n: s.n + 1 }), reset: action((s) => s.n === 3 && { n: 0 }) },
    properties,
  })

const low = always((s) => s.n < 3)
const natural = always((s) => s.n >= 0)
const TRACE = [
  "  violated   low (always, 3 steps)",
  "    0 initial state",
  "        n = 0",
  "    1 increment",
  "        n: 0 → 1",
  "    2 increment",
  "        n: 1 → 2",
  "    3 increment",
  "        n: 2 → 3",
  "    low is false, since n = 3",
].join("\n")

/** The last line, and the file that it names. */
const PICTURE = /\n {2}diagram: (.+\.html)$/

const failureOf = (effect: Effect.Effect<unknown, { readonly message: string }>): string =>
  Effect.runSync(Effect.flip(effect)).message

describe("holds", () => {
  it("returns the report of a model that holds", () => {
    expect(Effect.runSync(holds(counter({ natural }), { distinct: 4, generated: 5, depth: 4 }))).toMatchObject({
      verdict: "holds",
      distinct: 4,
    })
  })

  it("fails with the counterexample of a violated model", () => {
    const text = failureOf(holds(counter({ natural, low })))
    expect(text.replace(PICTURE, "")).toBe(`a counter: verdict violated (low), expected holds\n${TRACE}`)
    const [, file = ""] = PICTURE.exec(text) ?? []
    const page = readFileSync(file, "utf8")
    expect(Array.from(page.matchAll(/<span class="says">(.*?)</g), ([, words]) => words))
      .toEqual(["The initial state", "increment", "increment", "increment"])
    expect(failureOf(holds(counter({ natural, low })))).toBe(text)
  })

  it.each([
    [counter({ natural }), { distinct: 5, depth: 5 }, "4 distinct states, expected 5; 4 levels, expected 5"],
    [counter({ natural }), { maxStates: 2 }, "verdict incomplete (stopped: max-states), expected holds"],
    [counter({}), {}, "it has no property, so the check is vacuous"],
    [counter({ natural }, 2), {}, "reset was never exercised: it was never enabled"],
    [
      counter({ natural, high: always(implies(({ n }) => n > 3, () => false)) }),
      {},
      "high was never exercised: its premise was never true",
    ],
    [counter({ natural }), { unreachable: { reset: "it wraps" } }, "reset is listed as unreachable, but was reached"],
  ])("fails on wrong counts, an incomplete search or a vacuous check: %#", (of, options, text) => {
    expect(failureOf(holds(of, options))).toBe(`a counter: ${text}`)
  })

  it("accepts an unexercised action that is listed as unreachable", () => {
    const unreachable = { reset: "it stops before" }
    expect(Effect.runSync(holds(counter({ natural }, 2), { unreachable })).distinct).toBe(3)
  })

  it("fails with a model error and the trace to it", () => {
    expect(failureOf(holds(counter({ natural }, 9)))).toMatch(
      /^a counter: action increment sets n to 6, which is outside its domain: .*\n {2}trace to the error:\n/,
    )
  })
})

describe("violates", () => {
  it("returns the report of the violated property, even if another is violated earlier", () => {
    const { properties } = Effect.runSync(
      violates(counter({ never: always(() => false), low }), "low", { steps: 3 }),
    )
    expect(properties.map(({ name, trace }) => [name, trace?.steps.length])).toEqual([["low", 4]])
  })

  it("fails if the property holds, has a different trace length, or does not exist", () => {
    const both = counter({ natural, low })
    expect(failureOf(violates(both, "natural"))).toBe("a counter: verdict holds, expected violated (natural)")
    expect(failureOf(violates(both, "low", { steps: 2 })).replace(PICTURE, "")).toBe(
      `a counter: low violated in 3 steps, expected 2\n${TRACE}`,
    )
    expect(failureOf(violates(both, "lwo"))).toBe("a counter has no property lwo; expected one of: natural, low")
  })
})

describe("checkSuite", () => {
  const counters = (distinct: number, unreachable = {}) =>
    suite({
      name: "counters",
      description: "counters",
      source: "this test",
      constants: { most: Schema.Int.annotate({ description: "how far to count" }) },
      configurations: [
        {
          name: "two",
          constants: { most: 2 },
          model: ({ most }) => counter({ natural }, most),
          expected: { verdict: "holds", distinct },
        },
        {
          name: "three",
          constants: { most: 3 },
          model: ({ most }) => counter({ low }, most),
          expected: { verdict: "violated", property: "low", steps: 3 },
        },
        {
          name: "nine",
          constants: { most: 9 },
          model: ({ most }) => counter({ natural }, most),
          expected: { verdict: "holds" },
          long: true,
        },
      ],
      unreachable,
    })
  const unreachable = { reset: "only the one that is violated gets there" }

  it("returns the outcomes of a passing suite, skipping long configurations", () => {
    const outcomes = Effect.runSync(checkSuite(counters(3, unreachable)))
    expect(outcomes.map(({ configuration, report }) => [configuration, report.verdict])).toEqual([
      ["two", "holds"],
      ["three", "violated"],
    ])
  })

  slow("reports every unexpected outcome", () => {
    expect(failureOf(checkSuite(counters(4, unreachable), { all: true }))).toMatch(
      /^counters\/two: 3 distinct states, expected 4\n\ncounters\/nine: action increment sets n to 6/,
    )
  })

  it("fails if no configuration exercises an action", () => {
    const all = counters(3)
    expect(failureOf(checkSuite({ ...all, configurations: all.configurations.slice(0, 2) }))).toBe([
      "counters: reset is not exercised by any configuration that holds: it was never enabled",
      `counters: if this is intended, give the reasons in the suite:\nunreachable: {\n  "reset": "", // it was never enabled\n},`,
    ].join("\n\n"))
  })

  it("tolerates coverage gaps that a skipped long configuration may fill", () => {
    expect(Effect.runSync(checkSuite(counters(3)))).toHaveLength(2)
  })

  it("fails if every configuration is long, and so none was checked", () => {
    const configurations = counters(3).configurations.map((one) => ({ ...one, long: true }))
    expect(failureOf(checkSuite({ ...counters(3), configurations }))).toContain("pass { all: true }")
  })

  it("fails where a model cannot be built", () => {
    const [broken] = counters(3).configurations
    const model = () => {
      throw new Error("no such counter")
    }
    expect(failureOf(checkSuite({ ...counters(3), configurations: [{ ...broken, model }] }))).toBe(
      "counters/two: its model cannot be built: no such counter",
    )
  })
})

describe("assertHolds", () => {
  it("returns a promise that rejects with the counterexample", async () => {
    await expect(assertHolds(counter({ natural }))).resolves.toMatchObject({ verdict: "holds" })
    await expect(assertHolds(counter({ low }))).rejects.toThrow(TRACE)
  })
})

describe("the matchers of vitest", () => {
  it("pass", async () => {
    await expect(counter({ natural })).toHold({ distinct: 4 })
    await expect(counter({ low })).toViolate("low", { steps: 3 })
  })

  it("fail with the trace", async () => {
    await expect(expect(counter({ low })).toHold()).rejects.toThrow(TRACE)
    await expect(expect(counter({ natural })).toViolate("natural")).rejects.toThrow("verdict holds, expected violated")
  })

  it("reject negation, and values that are not models", async () => {
    await expect(expect(counter({ low })).not.toHold()).rejects.toThrow("write toViolate(property)")
    await expect(expect(counter({ natural })).not.toViolate("low")).rejects.toThrow("write toHold()")
    await expect(expect(counter).toHold()).rejects.toThrow("was not given a model")
  })
})

it("names reduceAll in the failure of a search that has reached a limit, if a reduction is unused", async () => {
  const { model, safe } = ballots(4)
  const [system, advice] = [model({ safe }), "\n  pass { reduceAll: true } to use every sound reduction"]
  await expect(assertHolds(system, { maxStates: 100 })).rejects.toThrow(advice)
  await expect(expect(system).toHold({ maxStates: 100 })).rejects.toThrow(advice)
  await assertHolds(system, { maxStates: 100, reduceAll: true })
  await expect(assertHolds(system, { maxDepth: 1, reduceAll: true })).rejects.toThrow(/expected holds$/)
  await expect(assertHolds(counter({ low }), { maxStates: 2 })).rejects.toThrow(/expected holds$/)
})
