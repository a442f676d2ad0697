import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../model-check/check/check.ts"
import { type Actions, add, type AnyModel, implies, range, set, variables } from "../../src/index.ts"
import { MILESTONES } from "../../src/model/actions/update.ts"

const { action, always, each, model, reachable, step } = variables({
  n: Schema.Literals(range(0, 5)),
  sent: set(Schema.Struct({ to: Schema.Literals([1, 2]) })),
})
const increment = action((s) => s.n < 3 && { n: s.n === 0 ? 1 : s.n === 1 ? 2 : 3 })
const counter = (properties: AnyModel["properties"], actions: Actions<any> = {}) =>
  model({ name: "counter", initial: { n: 0, sent: [] }, actions: { increment, ...actions }, properties })

const run = (of: AnyModel, options?: CheckOptions) => Effect.runSync(check(of, options))
const MODES: ReadonlyArray<CheckOptions> = [{}, { exact: true }, { search: "dfs" }, { keepGoing: true }]

describe("vacuity", () => {
  it("names the properties that never had arguments", () => {
    const properties = {
      each: always({ message: each("sent") }, () => false),
      none: always({ who: [] }, () => false),
      step: step({ message: each("sent") }, () => false),
      asked: always({ to: [1, 2] }, (s, { to }) => s.n < to + 5),
    }
    for (const options of MODES) {
      const { vacuous, verdict } = run(counter(properties), options)
      expect(verdict).toBe("holds")
      expect(vacuous).toEqual([
        { kind: "property", name: "each", reason: "its parameters never had a value" },
        { kind: "property", name: "none", reason: "its parameters never had a value" },
        { kind: "property", name: "step", reason: "its parameters had no value in any step" },
      ])
    }
  })

  it("names a reachable property that never had arguments, although it is violated", () => {
    const { vacuous } = run(counter({ heard: reachable({ message: each("sent") }, () => true) }))
    expect(vacuous).toEqual([{ kind: "property", name: "heard", reason: "its parameters never had a value" }])
  })

  it("names a step property if the model has no steps", () => {
    const still = { ...counter({ up: step((before, after) => after.n > before.n) }), actions: {} }
    expect(run(still).vacuous).toEqual([
      { kind: "property", name: "up", reason: "no step changes the state" },
    ])
  })

  it("names an implication whose premise was never true for any arguments", () => {
    const properties = {
      never: always(implies((s) => s.n === 4, (s) => s.n === 0)),
      once: always(implies((s) => s.n === 3, (s) => s.n > 0)),
      neverFor: always({ at: [4, 5] }, implies((s, { at }) => s.n === at, () => false)),
      onceFor: always({ at: [3, 4] }, implies((s, { at }) => s.n === at, () => true)),
      neverStep: step(implies((before, after) => after.n < before.n, () => false)),
      onceStep: step(
        { from: [2, 5] },
        implies((before, _, { from }) => before.n === from, (_, after) => after.n === 3),
      ),
    }
    for (const options of MODES) {
      const { vacuous, verdict } = run(counter(properties), options)
      expect(verdict).toBe("holds")
      expect(vacuous).toEqual(["never", "neverFor", "neverStep"].map((name) => ({
        kind: "property",
        name,
        reason: "its premise was never true",
      })))
    }
  })

  it("rejects an implication with a non-boolean premise or conclusion", () => {
    const promise: any = () => Promise.resolve(true)
    for (const property of [always(implies(promise, () => true)), always(implies(() => true, promise))]) {
      const { reason: error } = Effect.runSync(Effect.flip(check(counter({ property }))))
      expect(error._tag).toBe("NotBoolean")
    }
  })

  it("names actions that were never enabled", () => {
    const { vacuous } = run(counter({}, { never: action((s) => s.n === 4 && { n: 0 }) }))
    expect(vacuous).toEqual([{ kind: "action", name: "never", reason: "it was never enabled" }])
  })

  it("names unreached milestones, and records those of steps with equal writes without adding states", () => {
    const marked = (n: 0 | 1, milestone: string): any => ({ n, [MILESTONES]: [milestone] })
    const actions: Actions<any> = {
      one: action((s) => s.n === 0 && marked(1, "one")),
      other: action((s) => s.n === 0 && marked(1, "other")),
      late: action((s) => s.n === 4 && marked(0, "late")),
    }
    const milestones = ["one", "other", "late"].map((name) => ({ name, otherwise: "nothing does it" }))
    const { coverage, distinct, vacuous } = run({ ...counter({}, actions), milestones })
    expect(distinct).toBe(4)
    expect(coverage.map(({ enabled }) => enabled)).toEqual([3, 1, 1, 0])
    expect(vacuous).toEqual([
      { kind: "action", name: "late", reason: "it was never enabled" },
      { kind: "milestone", name: "late", reason: "nothing does it" },
    ])
  })

  it("is not reported for an incomplete search", () => {
    const properties = { none: always({ who: [] }, () => false), low: always((s) => s.n < 2) }
    expect(run(counter(properties)).vacuous).toBeUndefined()
    expect(run(counter({ none: properties.none }), { maxDepth: 2 }).vacuous).toBeUndefined()
    expect(run(counter({ none: properties.none }), { maxStates: 2 }).vacuous).toBeUndefined()
    expect(run(counter(properties), { keepGoing: true }).vacuous).toHaveLength(1)
  })

  it("is not reported once the parameter's set gains an element", () => {
    const send = action((s) => s.n === 2 && { sent: add({ to: 1 }) })
    expect(run(counter({ each: always({ message: each("sent") }, () => true) }, { send })).vacuous).toEqual([])
  })
})
