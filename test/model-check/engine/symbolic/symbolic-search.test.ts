import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { optionsFor } from "../../../../model-check/check/configured-search.ts"
import { SymbolicSearch } from "../../../../model-check/engine/symbolic/symbolic-search.ts"
import { differences } from "../../../../model-check/report/outcome/judgement.ts"
import { checkResult } from "../../../../model-check/report/reporters/json.ts"
import { outcomeText } from "../../../../model-check/report/reporters/outcome-text.ts"
import { progressLine } from "../../../../model-check/report/reporters/progress.ts"
import { CheckResult } from "../../../../model-check/report/reporters/result-schema.ts"
import { plain } from "../../../../model-check/report/text/paint.ts"
import { holds, violates } from "../../../../model-check/testing/testing.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import { add, type AnyModel, bag, names, range, record, symmetric, variables } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { counts, verdicts } from "./agreement.ts"

const checked = (model: AnyModel, options: CheckOptions = {}) =>
  Effect.runSync(check(model, { search: "symbolic", ...options }))
const failure = (model: AnyModel, options: CheckOptions = {}) =>
  Effect.runSync(Effect.flip(check(model, { search: "symbolic", ...options }))).reason
const outcomeOf = (model: AnyModel, options: CheckOptions = {}) => ({
  ...{ suite: "", configuration: "model", constants: {}, expected: { verdict: "holds" as const } },
  model,
  report: checked(model, options),
})

/** Independent switches, each of which can be turned on: 2ⁿ states. */
const switches = (count: number): AnyModel => {
  const keys = names("s", count)
  const { action, always, model } = variables({ on: record(keys, Schema.Boolean) })
  return model({
    name: "switches",
    initial: { on: () => false },
    actions: { set: action({ key: keys }, (s, { key }) => !s.on[key] && { on: { [key]: true } }) },
    properties: { typed: always((s) => typeof s.on["s1"] === "boolean") },
  })
}

const counter = variables({ n: Schema.Int })
const counting = (properties: AnyModel["properties"], limit = Infinity): AnyModel =>
  counter.model({
    name: "counter",
    initial: { n: 0 },
    actions: { increment: counter.action((s) => s.n < limit && { n: s.n + 1 }) },
    properties,
  })

describe("counts", () => {
  it("are those of TLC for TwoPhase, with its refinement", () => {
    expect(checked(TwoPhase({ rms: 3 }))).toMatchObject({ verdict: "holds", distinct: 288, generated: 1146 })
  })

  it("are exact above 2⁵³, in JSON and in text", () => {
    const outcome = outcomeOf(switches(64))
    const json = checkResult(outcome)
    expect(json).toMatchObject({ distinct: 2 ** 64, distinctExact: "18446744073709551616", collisionProbability: 0 })
    expect(Schema.is(CheckResult)(json)).toBe(true)
    expect(outcomeText(outcome, plain)).toContain("18,446,744,073,709,551,616 distinct states, 5.90e+20 generated, 0.")
    expect(progressLine("model", outcome.report)).toMatch(/^1\.84e\+19 distinct · model · \d/)
  })

  it("ignore a declared symmetry, with a remark", () => {
    const keys = symmetric(names("s", 3))
    const { action, model } = variables({ on: record(keys, Schema.Boolean) })
    const actions = { set: action({ key: keys }, (_, { key }) => ({ on: { [key]: true } })) }
    expect(checked(model({ name: "alike", initial: { on: () => false }, actions })))
      .toMatchObject({ distinct: 8, remarks: ["symmetry reduction is off: search is \"symbolic\""] })
  })
})

describe("an infinite state space", () => {
  it("yields a shortest counterexample", () => {
    const { properties: [small] } = checked(counting({ small: counter.always((s) => s.n < 70) }))
    expect(small?.trace?.steps).toHaveLength(71)
  })

  it("yields a counterexample if only the count of a bag grows, which needs no new call", () => {
    const { action, always, model } = variables({ sent: bag(["m"]) })
    const { properties: [few] } = checked(model({
      name: "flood",
      initial: { sent: [] },
      actions: { send: action(() => ({ sent: add("m") })) },
      properties: { few: always((s) => s.sent.count("m") < 40) },
    }))
    expect(few?.trace?.steps).toHaveLength(41)
  })

  it("ends at a limit or an interrupt", () => {
    const endless = counting({ positive: counter.always((s) => s.n >= 0) })
    const interrupt = new AbortController()
    const stops: ReadonlyArray<CheckOptions> = [
      { maxStates: 50 },
      { maxDepth: 5 },
      { maxSeconds: 0.01 },
      { signal: interrupt.signal, slice: 0, onProgress: ({ distinct }) => void (distinct > 0 && interrupt.abort()) },
    ]
    expect(stops.map((options) => checked(endless, options)).map(({ stopped, verdict }) => `${verdict} ${stopped}`))
      .toEqual(["incomplete max-states", "incomplete max-depth", "incomplete max-seconds", "incomplete interrupted"])
  })
})

it("gives the same report whatever the length of its slices", () => {
  const reportIn = (milliseconds: number) => {
    const search = new SymbolicSearch(TwoPhase({ rms: 2 }))
    while (!search.run(milliseconds));
    return { ...search.report(), seconds: 0 }
  }
  expect(reportIn(0)).toEqual(reportIn(Infinity))
})

it("finds a step that violates a property by leaving everything that it reads unchanged", () => {
  const { action, model, step } = variables({ n: range(0, 2), isDone: Schema.Boolean })
  const { properties: [moves] } = checked(model({
    name: "idle",
    initial: { n: 0, isDone: false },
    actions: {
      increment: action((s) => s.n < 2 && { n: s.n + 1 }),
      finish: action((s) => s.n === 2 && { isDone: true }),
    },
    properties: { moves: step((before, after) => after.n > before.n) },
  }))
  expect(moves?.trace?.steps.map(({ action }) => action)).toEqual([null, "increment", "increment", "finish"])
})

describe("a liveness property", () => {
  const model = counting({ ends: counter.eventually((s) => s.n === 3), small: counter.always((s) => s.n <= 3) }, 3)

  it("is incomplete with the reason, and leaves the other verdicts", () => {
    expect(checked(model)).toMatchObject({
      verdict: "incomplete",
      properties: [{ verdict: "incomplete" }, { verdict: "holds" }],
      undecided: ["ends"],
      remarks: ["ends is undecided: symbolic search does not build the state graph"],
    })
  })

  it("fails an assertion about one model", () => {
    const assertions = [holds(model, { search: "symbolic" }), violates(model, "ends", { search: "symbolic" })]
    for (const assertion of assertions) {
      expect(Effect.runSync(Effect.flip(assertion)).message).toContain("symbolic search cannot decide ends")
    }
  })

  it("is a difference unless the expected result names it", () => {
    const [report, undecided] = [checked(model), ["ends"]]
    expect(differences(report, { verdict: "holds" })).toEqual([
      "verdict incomplete, expected holds",
      "symbolic search cannot decide ends; use breadth-first search, or list it in the configuration's expected.undecided",
    ])
    expect(differences(report, { verdict: "holds", distinct: 4, depth: 4, undecided })).toEqual([])
    expect(differences(report, { verdict: "holds", distinct: 5, undecided })).toEqual(["4 distinct states, expected 5"])
    expect(differences(report, { verdict: "holds", undecided: ["ends", "end"] }))
      .toEqual(["expected.undecided names end, which is not a property of the model"])
    expect(differences(checked(model, { maxStates: 2 }), { verdict: "holds", undecided })).toHaveLength(1)
  })
})

it("shows only the action counts that it knows", () => {
  expect(outcomeText(outcomeOf(switches(3)), plain, true)).toContain("  action  enabled\n  set          12\n")
  expect(outcomeText(outcomeOf(switches(3), { maxStates: 2 }), plain, true)).not.toContain("enabled")
})

describe("errors", () => {
  const throwingAt = (n: number, properties: AnyModel["properties"] = {}): AnyModel => ({
    ...counting(properties, 10),
    actions: {
      increment: counter.action((s) => {
        if (s.n === n) throw new Error("broken")
        return s.n < 10 && { n: s.n + 1 }
      }),
    },
  })

  it("come with a shortest trace", () => {
    expect(failure(throwingAt(4))).toMatchObject({ _tag: "FunctionThrew", trace: { steps: { length: 5 } } })
  })

  it("give way to a violation that comes first", () => {
    expect(checked(throwingAt(4, { small: counter.always((s) => s.n < 2) })).verdict).toBe("violated")
  })

  it("are not reported for a stuttering step, which a step property never sees", () => {
    const grows = counter.step((before, after) => {
      if (before.n === after.n) throw new Error("no step")
      return after.n > before.n
    })
    expect(checked(counting({ grows }, 5)).verdict).toBe("holds")
  })

  it("include a property that changes its result when its counterexample is replayed", () => {
    let calls = 0
    const flaky = counter.always((s) => s.n < 20 || calls++ > 0)
    expect(failure(counting({ flaky }, 20))._tag).toBe("ImpureFunction")
  })

  it("name what symbolic search does not support", () => {
    expect(failure({ ...counting({}), numbers: { difference: ["n"] } }).message)
      .toContain("symbolic search does not support the view of the model counter")
    expect(failure(counting({}), { checkpoint: { folder: "unused" } }).message).toContain(
      "search is \"symbolic\"",
    )
  })

  it("never come from a combination of values that no reachable state has", async () => {
    const keys = names("x", 5)
    const { action, always, model, step } = variables({ x: record(keys, range(0, 2)) })
    type Values = { readonly [key: string]: number }
    let sparse = 0
    await fc.assert(
      fc.property(fc.array(fc.nat(), { minLength: 3, maxLength: 6 }), (seeds) => {
        /** Reads three variables, each chosen by the values read before, and reports them. */
        const probe = (x: Values, seed: number, onRead: (read: Values) => void): number => {
          const read: { [key: string]: number } = {}
          let hash = seed
          for (const _ of range(1, 3)) {
            const key = keys[hash % keys.length]
            hash = Math.imul(hash + (read[key] = x[key]) + 1, 0x9e3779b1) >>> 9
          }
          onRead(read)
          return hash
        }
        const modelOf = (onRead: (read: Values) => void) =>
          model({
            name: "probing",
            initial: { x: () => 0 },
            actions: {
              write: action({ seed: [...new Set(seeds)] }, (s, { seed }) => {
                const hash = probe(s.x, seed, onRead)
                return hash % 4 > 0 && { x: { [keys[hash % keys.length]]: (hash >> 4) % 3 } }
              }),
            },
            properties: {
              state: always((s) => probe(s.x, seeds[0] + 1, onRead) >= 0),
              step: step((before, after) => probe(after.x, probe(before.x, seeds[1] + 1, onRead), onRead) >= 0),
            },
          })
        const states: Array<Values> = []
        const collect = always((s) => states.push(Object.fromEntries(keys.map((key) => [key, s.x[key]]))) > 0)
        const free = modelOf(() => {})
        const expected = checked({ ...free, properties: { ...free.properties, collect } }, { search: "bfs" })
        const found = checked(modelOf((read) => {
          if (states.some((state) => Object.keys(read).every((key) => state[key] === read[key]))) return
          throw new Error("unreachable")
        }))
        expect([counts(found), verdicts(found)]).toEqual([counts(expected), verdicts(expected, ["collect"])])
        // An error would have made the search fall back to layers.
        expect(found.depth).toBe(0)
        if (found.distinct > 5 && found.distinct < 100) sparse++
      }),
      reaching(20, { sparse: 5 }, () => ({ sparse })),
    )
  })
})

it("is suggested when an explicit search hits a limit on a model that suits it", () => {
  const textOf = (model: AnyModel, search: "bfs" | "symbolic") =>
    outcomeText(outcomeOf(model, { search, maxStates: 8_000 }), plain)
  expect(textOf(switches(14), "bfs")).toContain("try --search symbolic")
  expect(textOf(switches(14), "symbolic")).not.toContain("try --search")
  expect(
    outcomeText(
      outcomeOf(counting({ positive: counter.always((s) => s.n >= 0) }), { search: "bfs", maxStates: 200 }),
      plain,
    ),
  )
    .not.toContain("try --search")
})

it("replaces the default search of a configuration that names it", () => {
  const expected = { verdict: "holds", search: "symbolic" } as const
  expect([{}, { search: "bfs" as const }, { search: "walk" as const }].map((how) => optionsFor(expected, how).search))
    .toEqual(["symbolic", "symbolic", "walk"])
})
