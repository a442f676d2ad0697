/** Witnesses, fuzzed configurations, the pairwise matrix and the extent of a suite. */
import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { optionsFor } from "../../../model-check/check/configured-search.ts"
import { differences, statusOf } from "../../../model-check/report/outcome/judgement.ts"
import { extentOf } from "../../../model-check/suite-definition/extent.ts"
import { pairwiseMatrix } from "../../../model-check/suite-definition/pairwise.ts"
import { covering, fuzzed, type Row, shown, suite } from "../../../model-check/suite-definition/suite.ts"
import type { Pairwise } from "../../../model-check/suite-definition/witness.ts"
import { checkSuite } from "../../../model-check/testing/testing.ts"
import { type Budget, type Faults, machine, named, system, unordered } from "../../../src/index.ts"

const Ping = Schema.TaggedStruct("Ping", {})
const { next, process, send } = machine({ durable: { received: Schema.Literals([0, 1, 2]) }, messages: Ping })

type Constants = { readonly pings: number }

/** `a` sends pings to `b`, which counts them. */
const pinging = (faults: Faults, loss: Budget = 0, max = 2) => ({ pings }: Constants) => {
  const counter = (sends: number) =>
    process({
      initial: { received: 0 },
      start: (state) => next(state, ...Array.from({ length: sends }, () => send("b", Ping.make({})))),
      restart: (state) => next(state),
      receive: { Ping: ({ received }) => next({ received: received === 0 ? 1 : 2 }) },
    })
  const { always, model } = system({
    name: "pings",
    processes: [named("a", counter(pings)), named("b", counter(0))],
    network: unordered({ loss }),
    faults,
  })
  return model({ few: always((s) => s.state.b.received <= max) })
}

const two = { pings: 2 }
const crashing = pinging({ crashRecovery: 1 }, 1)
const stopping = pinging({ crashStop: { total: 1, of: ["b"] } })
const WALKS = { walks: 200, depth: 10 }

const holds = (
  name: string,
  constants: Constants,
  model: Row<Constants>["model"],
  distinct?: number,
): Row<Constants> => ({
  name,
  constants,
  model,
  expected: { verdict: "holds", ...distinct !== undefined && { distinct } },
})
const violated: Row<Constants> = { ...holds("v", two, stopping), expected: { verdict: "violated", property: "few" } }

const suiteOf = (configurations: ReadonlyArray<Row<Constants>>, excluded: Pairwise["excluded"] = {}) =>
  suite({
    name: "pings",
    description: "",
    source: "",
    constants: { pings: Schema.Int.annotate({ description: "pings" }) },
    pairwise: {
      features: { second: (s) => s.state.b.received === 2 },
      progress: (before, after) => after.state.b.received > before.state.b.received,
      excluded,
    },
    configurations,
  })

const reportOf = (row: Row<Constants>, constants = row.constants) => {
  const { expected, model } = suiteOf([row]).configurations[0]
  return Effect.runSync(check(model(constants), optionsFor(expected)))
}

describe("a witness", () => {
  it("is a run in which the faults occur before the progress, and adds no state", () => {
    const plain = reportOf(holds("plain", two, crashing))
    const report = reportOf(covering(holds("both", two, crashing), "loss + crashRecovery", "second + crashRecovery"))
    expect(report).toMatchObject({ verdict: "holds", distinct: plain.distinct, generated: plain.generated })
    const actions = report.properties[1]?.trace?.steps.map(({ action }) => action)
    expect(actions).toEqual(expect.arrayContaining(["lose", "crash"]))
    expect(actions?.at(-1)).toMatch(/^deliver/)
  })

  it("is violated if its parts occur only in different runs, or the fault only after the progress", () => {
    expect(reportOf(covering(holds("apart", two, crashing), "second + loss")).verdict).toBe("violated")
    expect(reportOf(covering(holds("late", two, stopping), "second + crashStop")).verdict).toBe("violated")
  })

  it("applies only to the configuration's own constants", () => {
    expect(reportOf(covering(holds("own", two, crashing), "second + crashRecovery"), { pings: 1 }).verdict).toBe(
      "holds",
    )
  })

  it.each([[0, "the model has none"], ["unbounded", "it is unbounded"]] as const)(
    "rejects a budget of %s",
    (loss, why) => {
      expect(() => reportOf(covering(holds("lossy", two, pinging({}, loss)), "second + loss")))
        .toThrow(`the witness "second + loss" needs a finite budget for loss, but ${why}`)
    },
  )
})

describe("a fuzzed configuration", () => {
  it("is as expected without being reported as holding", () => {
    const [outcome] = Effect.runSync(checkSuite(suiteOf([fuzzed("f", two, crashing, WALKS, "loss + crashRecovery")])))
    expect(outcome?.report).toMatchObject({ verdict: "incomplete", walks: 200 })
  })

  it("fails if a witness is not reached, or a property is violated", () => {
    const unreached = fuzzed("f", two, crashing, WALKS, "second + loss")
    const report = reportOf(unreached)
    expect(differences(report, unreached.expected)).toEqual(["no walk reached second + loss"])
    expect(statusOf({ report, expected: unreached.expected })).toBe(1)
    const wrong = fuzzed("f", two, pinging({}, 0, 1), WALKS)
    expect(differences(reportOf(wrong), wrong.expected)).toEqual(["verdict violated (few), expected holds"])
  })

  it("is fuzzed whatever search is requested, and is no evidence of a refinement", () => {
    const row = fuzzed("f", two, crashing, { ...WALKS, seed: 3 })
    expect(optionsFor(row.expected, { search: "bfs", maxStates: 9, seed: 0, walks: 5 }))
      .toEqual({ search: "walk", walks: 5, depth: 10, seed: 3 })
    expect(() => shown(suiteOf([row]), "f", "few")).toThrow("the configuration f of pings is only fuzzed")
  })
})

it("derives the matrix from the features and from the budgets of all configurations", () => {
  const long = { ...covering(holds("long", two, crashing), "second + crashRecovery"), long: true }
  const rows = [fuzzed("f", two, crashing, WALKS, "loss + crashRecovery"), long, violated]
  const shownBy = { violated: "v" }
  expect(pairwiseMatrix(suiteOf(rows, { "loss + second": "Nothing is sent again.", crashStop: shownBy }))).toEqual([
    { names: ["second", "loss"], coveredBy: [], excluded: "Nothing is sent again." },
    { names: ["second", "crashStop"], coveredBy: [], excluded: shownBy },
    { names: ["second", "crashRecovery"], coveredBy: [] },
    { names: ["loss", "crashStop"], coveredBy: [], excluded: shownBy },
    { names: ["loss", "crashRecovery"], coveredBy: ["f"] },
    { names: ["crashStop", "crashRecovery"], coveredBy: [], excluded: shownBy },
  ])
})

it.each<[string, Row<Constants>, Pairwise["excluded"]?]>([
  [
    `has no feature or fault kind "crash"; use one of: second, loss,`,
    fuzzed("f", two, crashing, WALKS, "loss + crash"),
  ],
  [`has no feature or fault kind "los"`, holds("h", two, crashing), { los: "A typo." }],
  ["has `covers` on v, which is not expected to hold", covering(violated, "loss")],
  [`excludes "loss" without a reason`, holds("h", two, crashing), { loss: " " }],
  [`excludes "loss" without a reason`, holds("h", two, crashing), { loss: { violated: "h" } }],
  ["cannot fuzz f: walks is 0; expected an integer of at least 1", fuzzed("f", two, crashing, { walks: 0, depth: 5 })],
  ["pins counts for f", { ...holds("f", two, crashing), expected: { verdict: "holds", distinct: 3, fuzz: WALKS } }],
])("rejects a suite that %s", (message, row, excluded) => {
  expect(() => suiteOf([row], excluded)).toThrow(`the suite pings ${message}`)
})

it("counts only completely explored configurations in the extent", () => {
  const pings = suiteOf([
    holds("small", two, stopping, 10),
    holds("large", two, crashing, 50),
    fuzzed("f", two, crashing, WALKS, "loss"),
  ])
  expect(extentOf(pings)).toEqual({
    largest: { name: "large", constants: two, distinct: 50, isPinned: true },
    fuzzed: [{ name: "f", constants: two, covers: ["loss"], ...WALKS }],
  })
  const reports = new Map(
    [
      ["small", { verdict: "holds", distinct: 11 }],
      ["large", { verdict: "incomplete", distinct: 40 }],
      ["f", { verdict: "violated", distinct: 0 }],
    ] as const,
  )
  expect(extentOf(pings, reports))
    .toEqual({ largest: { name: "small", constants: two, distinct: 11, isPinned: false }, fuzzed: [] })
})
