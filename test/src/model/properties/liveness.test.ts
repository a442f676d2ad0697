import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { fair, names, record, set, variables } from "../../../../src/index.ts"
import { slow } from "../../../support/slow.ts"

/** Bypasses the type checker. */
const untyped = (value: unknown): any => value

const workers = names("w", 2)
const { action, each, eventually, eventuallyAlways, infinitelyOften, leadsTo, model } = variables({
  done: record(workers, [true, false]),
  box: set(workers),
})
const finish = action({ w: workers }, (s, { w }) => !s.done[w] && { done: { [w]: true } })
const working = (actions: { readonly finish: typeof finish }, properties: Parameters<typeof model>[0]["properties"]) =>
  model({ name: "work", initial: { done: () => false, box: ["w1"] }, actions, ...(properties && { properties }) })

const checked = (...given: Parameters<typeof working>) => Effect.runSync(check(working(...given)))

describe("fairness", () => {
  const bothEnd = { bothEnd: eventually({ w: workers }, (s, { w }) => s.done[w]) }

  it("applies per combination of arguments, per listed parameter, or to the action as a whole", () => {
    const again = action({ w: workers }, (s, { w }) => ({ done: { [w]: !s.done[w] } }))
    const often = { w2: infinitelyOften((s) => s.done.w2) }
    expect(checked({ finish: fair(again, "weak") }, often).verdict).toBe("holds")
    expect(checked({ finish: fair(again, "weak", ["w"]) }, often).verdict).toBe("holds")
    expect(checked({ finish: fair(again, "weak", []) }, often).verdict).toBe("violated")
  })

  slow("is required for progress", () => {
    expect(checked({ finish: fair(finish, "weak") }, bothEnd).verdict).toBe("holds")
    const [unfair] = checked({ finish }, bothEnd).properties
    expect(unfair).toMatchObject({ verdict: "violated", parameters: { w: "w1" }, trace: { loop: 0 }, fairness: [] })
  })

  it.each([
    [() => fair(finish, untyped("week")), "unknown fairness \"week\"; expected one of: weak, strong"],
    [() => fair(finish, "weak", untyped(["v"])), "unknown parameter \"v\"; expected one of: w"],
    [() => fair(untyped("finish"), "weak"), "is not an action"],
  ])("rejects %s", (attempt, message) => {
    expect(attempt).toThrow(message)
  })
})

describe("a liveness property", () => {
  it("is decided for all arguments, and the report says why a counterexample is fair", () => {
    const { properties } = checked(
      { finish: fair(finish, "weak") },
      {
        stays: eventuallyAlways({ w: workers }, (s, { w }) => s.done[w]),
        returns: leadsTo({ w: workers }, (s, { w }) => s.done[w], (s, { w }) => !s.done[w]),
      },
    )
    expect(properties[0]).toMatchObject({ verdict: "holds" })
    expect(properties[1]).toMatchObject({
      verdict: "violated",
      trace: { loop: 2 },
      fairness: [
        { action: "finish", parameters: { w: "w1" }, strength: "weak", kept: "never enabled" },
        { action: "finish", parameters: { w: "w2" }, strength: "weak", kept: "never enabled" },
      ],
    })
  })

  it("is reported as vacuous if its trigger is never true", () => {
    const { vacuous, verdict } = checked({ finish }, { never: leadsTo((s) => s.box.size > 1, () => false) })
    expect(verdict).toBe("holds")
    expect(vacuous).toContainEqual({ kind: "property", name: "never", reason: "its premise was never true" })
  })

  it("is incomplete if the constraint cuts off behaviours before they satisfy it", () => {
    const { action, eventually, model } = variables({ n: Schema.Int })
    const count = (done: number, properties = { done: eventually((s) => s.n === done) }) =>
      Effect.runSync(check(model({
        name: "count",
        initial: { n: 0 },
        actions: { up: fair(action((s) => s.n < 3 && { n: s.n + 1 }), "weak") },
        properties,
        constraint: (s) => s.n < 2,
      }))).verdict
    expect([1, 3].map((done) => count(done))).toEqual(["holds", "incomplete"])
  })

  it.each([
    [() => untyped(leadsTo)(() => true), "leadsTo(…) takes two functions of the state"],
    [() => untyped(eventually)(), "eventually(…) takes a function of the state"],
    [() => untyped(eventually)([1], () => true), "eventually(…) takes a function of the state"],
    [
      () => eventually({ w: each("box") }, () => true),
      "the parameter w of eventually(…) ranges over the members of a set",
    ],
    [
      () => checked({ finish }, { p: eventually({ w: workers, v: () => each("box") }, () => true) }),
      "a parameter of the property p ranges over the members of a set",
    ],
  ])("rejects %s", (attempt, message) => {
    expect(attempt).toThrow(message)
  })
})
