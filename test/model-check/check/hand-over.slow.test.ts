import { Effect, Schema } from "effect"
import { beforeEach, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../model-check/check/check.ts"
import { expectedUnder, optionsFor } from "../../../model-check/check/configured-search.ts"
import { DecoupledSearch } from "../../../model-check/engine/explore/decoupled-search.ts"
import { differences } from "../../../model-check/report/outcome/judgement.ts"
import { withBindingCounts } from "../../../model-check/suite-definition/expected.ts"
import { type AnyModel, ignore, machine, named, system, unordered } from "../../../src/index.ts"
import { lower } from "../../support/thresholds.ts"
import { ballots } from "./ballots.ts"

const { always, deadlockFree, live, model, safe } = ballots(3)

const checked = (given: AnyModel, options: CheckOptions = {}) => {
  const report = Effect.runSync(check(given, { reduceAll: true, ...options }))
  return { ...report, verdicts: report.properties.map(({ verdict }) => verdict), said: report.remarks?.join("\n") }
}
const decoupleFirst = () => lower({ HEAD_START_BUDGET: 0, ORDINARY_TURN_BUDGET: 0 })

beforeEach(() => lower({}))

it("leaves a small system to the ordinary search, unless that reaches the state limit", () => {
  expect(checked(model({ safe }))).toMatchObject({ verdict: "holds", distinct: 10, symmetric: [["a", "b"]] })
  expect(checked(model({ safe }), { maxStates: 3 }))
    .toMatchObject({ verdict: "holds", distinct: 1, said: expect.stringContaining("the search was decoupled") })
})

it.each(Object.entries({ deadlock: deadlockFree(() => true), liveness: live }))(
  "keeps a safety verdict if the search for %s reaches a limit",
  (_, other) => {
    expect(checked(model({ safe, other }), { maxStates: 3 }))
      .toMatchObject({ verdict: "incomplete", stopped: "max-states", verdicts: ["holds", "incomplete"] })
  },
)

it("never takes a verdict back, even if the ordinary search then falls back", () => {
  decoupleFirst()
  const seen: Array<string> = []
  const { said, verdict } = checked(model({ safe, drained: deadlockFree((s) => s.network.size === 0) }), {
    slice: 0,
    onProgress: (_, partial) => void seen.push(partial().properties[0].verdict),
  })
  expect([verdict, said]).toEqual(["holds", expect.stringContaining("only in the safety phase")])
  expect(seen.filter((one, at) => one !== seen[at - 1])).toEqual(["incomplete", "holds"])
})

it("gives no verdict if the decoupled search is interrupted, or lacks memory", () => {
  decoupleFirst()
  const controller = new AbortController()
  expect(checked(model({ safe }), { slice: 0, signal: controller.signal, onProgress: () => controller.abort() }))
    .toMatchObject({ verdicts: ["incomplete"], stopped: "interrupted", said: expect.stringContaining("was decoupled") })
  const search = new DecoupledSearch(model({ safe }), { memory: 1 })
  search.run(Infinity)
  expect(search.report()).toMatchObject({ verdict: "incomplete", stopped: "memory" })
})

it("does without symmetry if the system lacks it, unless symmetry was requested", () => {
  const wrong = { ...model({ safe }), alike: [["a", "p"]] }
  expect(checked(wrong))
    .toMatchObject({ verdict: "holds", said: expect.stringContaining("symmetry reduction is off") })
  expect(() => checked(wrong, { symmetry: true })).toThrow("symmetric")
})

it("quotes an error that only the decoupled search reaches", () => {
  const throwing = always(({ state: { a, b } }) => {
    if (a.promised + b.promised === 6) throw new Error("too high")
    return true
  })
  expect(checked(model({ throwing }), { maxStates: 2 }))
    .toMatchObject({ verdict: "incomplete", said: expect.stringContaining("too high") })
})

it("decouples without symmetry if only the decoupled search finds it broken", () => {
  const { input, next, process } = machine({ durable: { n: Schema.Int }, messages: Schema.TaggedUnion({ Unused: {} }) })
  const counter = (max: number) =>
    process({ initial: { n: 0 }, inputs: { count: input(({ n }) => n < max ? next({ n: n + 1 }) : ignore) } })
  const processes = [named("a", counter(8)), named("b", counter(9))]
  const unequal = system({ name: "unequal", processes, network: unordered(), symmetric: [["a", "b"]] })
  const small = unequal.always(({ state: { a, b } }) => a.n + b.n < 17)
  expect(checked(unequal.model({ small }), { maxStates: 2 }))
    .toMatchObject({ verdict: "violated", said: expect.stringContaining("symmetry reduction is off") })
})

it("compares the counts of a configuration that sets it, unless an option takes a reduction away", () => {
  const pinned = { verdict: "holds", reduceAll: true, distinct: 11 } as const
  const found = (requested: CheckOptions) => {
    const [given, options] = [model({ safe }), optionsFor(pinned, requested)]
    return differences(Effect.runSync(check(given, options)), expectedUnder(given, withBindingCounts(pinned), options))
  }
  expect([found({}), found({ symmetry: false })]).toEqual([["10 distinct states, expected 11"], []])
})
