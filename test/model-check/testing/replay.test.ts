import { Duration, Effect, HashMap, Option, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { walks } from "../../../model-check/engine/walk/walks.ts"
import { asJson, checkResult } from "../../../model-check/report/reporters/json.ts"
import { replay, traceCodec } from "../../../model-check/testing/testing.ts"
import { type AnyModel, encode, isModelError, type Trace, variables } from "../../../src/index.ts"
import { randomValueModel, valueModelDescription } from "../../support/random-value-model.ts"
import { reaching } from "../../support/reaching.ts"
import { slow } from "../../support/slow.ts"

/** A trace after a round trip through JSON. */
const written = (model: AnyModel, trace: Trace) => JSON.parse(JSON.stringify(asJson.trace(model, trace)))

class Point extends Schema.Class<Point>("Point")({ x: Schema.Int }) {}

describe("a trace that was written as JSON", () => {
  slow("is restored with its original values", () => {
    const values = [
      Option.none(),
      Option.some(5n),
      undefined,
      null,
      "5",
      5n,
      new Map([[1n, new Set([undefined])]]),
      HashMap.make(["a", Duration.seconds(1)]),
      new Date(0),
      new Point({ x: 1 }),
      NaN,
    ]
    const { action, model } = variables({ value: Schema.Unknown, position: Schema.Int })
    const shelf = model({
      name: "shelf",
      initial: { value: values[0], position: 0 },
      actions: {
        take: action(
          { value: values },
          (s, { value }) => encode(value) === encode(values[s.position + 1]) && { value, position: s.position + 1 },
        ),
      },
    })
    const { trace } = walks(shelf)([0, ...values.slice(1).map(() => 0)])
    expect(trace.steps.map(({ state }) => state["value"])).toEqual(values)
    expect(replay(shelf, written(shelf, trace))).toEqual({ trace, violation: undefined, difference: undefined })
    expect(replay(shelf, trace).trace).toEqual(trace)

    const codec = Schema.fromJsonString(traceCodec(shelf))
    const text = Schema.encodeSync(codec)(trace)
    expect(JSON.parse(text)).toEqual(written(shelf, trace))
    expect(Schema.decodeSync(codec)(text)).toEqual(trace)
    expect(() => Schema.decodeSync(codec)(text.replaceAll("\"x\":1", "\"x\":2"))).toThrow(
      "not a behaviour of shelf: at step 9, take(value: {x: 2}) is not enabled",
    )
  })

  it("is identical for equal collections, regardless of insertion order", () => {
    const json = (numbers: ReadonlyArray<number>) =>
      JSON.stringify(asJson.values({
        set: new Set(numbers),
        map: new Map(numbers.map((number) => [`${number}`, new Set([number, "x"])])),
        table: HashMap.fromIterable(numbers.map((number) => [number, 0] as const)),
      }))
    expect(json([2, 10, 1])).toBe(json([1, 2, 10]))
  })

  slow("replays without a difference on random models", async () => {
    let steps = 0
    await fc.assert(
      fc.property(valueModelDescription, fc.array(fc.nat(), { maxLength: 8 }), (description, choices) => {
        // Omit deadlock properties: a walk detects a deadlock only when it tries another step.
        const random = randomValueModel(description)
        const checked = Object.entries(random.properties).filter(([, { kind }]) => kind !== "deadlockFree")
        const model = { ...random, properties: Object.fromEntries(checked) }
        try {
          const { trace, violation } = walks(model)(choices)
          const again = replay(model, written(model, trace))
          expect(again.difference).toBeUndefined()
          expect(violation === undefined || again.violation !== undefined).toBe(true)
          expect(written(model, again.trace)).toEqual(written(model, trace))
          steps += trace.steps.length - 1
        } catch (error) {
          if (!isModelError(error)) throw error
        }
      }),
      reaching(60, { steps: 5 }, () => ({ steps })),
    )
  })
})

describe("replaying a stored counterexample", () => {
  const { action, always, deadlockFree, model } = variables({
    holder: ["nobody", "a", "b"],
    working: Schema.ReadonlySet(Schema.String),
  })
  const lock = (change: object = {}, holder: "nobody" | "a" = "nobody") =>
    model({
      name: "lock",
      initial: { holder, working: new Set() },
      actions: {
        take: action(
          { who: ["a", "b"] },
          (s, { who }) => s.holder === "nobody" && { holder: who, working: new Set([...s.working, who]) },
        ),
        lose: action((s) => s.holder !== "nobody" && { holder: "nobody" }),
        ...change,
      },
      properties: { exclusive: always((s) => s.working.size < 2), ends: deadlockFree() },
    })
  const found = Effect.runSync(check(lock()))
  const { trace } = checkResult({
    suite: "",
    configuration: "",
    constants: {},
    model: lock(),
    expected: { verdict: "holds" },
    report: found,
  }).properties[0] ?? {}
  const again = (model: AnyModel) => replay(model, JSON.parse(JSON.stringify(trace)))

  it("reproduces the violation if the model is unchanged", () => {
    const { difference, trace, violation } = again(lock())
    expect([difference, violation?.property, trace.steps.length]).toEqual([undefined, "exclusive", 4])
  })

  it.each([
    ["is not enabled", lock({ lose: action((s) => s.working.size === 0 && {}) }), 2, "lose is not enabled"],
    [
      "is not there",
      { ...lock(), actions: { take: lock().actions["take"] } } as AnyModel,
      2,
      "lose is not enabled",
    ],
    [
      "leads elsewhere",
      lock({ lose: action((s) => s.holder !== "nobody" && { holder: "nobody", working: new Set<string>() }) }),
      2,
      "after lose, working is [], but was [a]",
    ],
    ["begins elsewhere", lock({}, "a"), 0, "the model has no such initial state: holder is a, but was nobody"],
  ])("reports the first difference if a step %s", (_, model, step, reason) => {
    const { difference, trace, violation } = again(model)
    expect(difference).toEqual({ step, reason })
    expect([trace.steps.length, violation?.property]).toEqual([step, reason.endsWith("enabled") ? "ends" : undefined])
  })

  it("reports a deadlock in the last state, and no violation for a harmless prefix", () => {
    const steps = [
      { action: null, parameters: {}, state: { holder: "nobody", working: [] } },
      { action: "take", parameters: { who: "b" }, state: { holder: "b", working: ["b"] } },
      { action: "lose", parameters: {}, state: { holder: "nobody", working: ["b"] } },
    ]
    const stuck = replay(lock({ lose: action((s) => s.holder === "a" && {}) }), { steps: steps.slice(0, 2) })
    expect([stuck.violation?.property, stuck.difference]).toEqual(["ends", undefined])
    expect(replay(lock(), { steps }).violation).toBeUndefined()
  })

  it("does not apply step properties to a stuttering step", () => {
    const { action, model, step } = variables({ n: Schema.Int })
    const upwards = model({
      name: "upwards",
      initial: { n: 0 },
      actions: { up: action((s) => s.n < 2 && { n: s.n + 1 }), look: action(() => ({})) },
      properties: { rises: step((before, after) => after.n > before.n) },
    })
    const steps = [
      { action: null, parameters: {}, state: { n: 0 } },
      { action: "up", parameters: {}, state: { n: 1 } },
      { action: "look", parameters: {}, state: { n: 1 } },
      { action: "up", parameters: {}, state: { n: 2 } },
    ]
    expect(replay(upwards, { steps })).toEqual({ trace: { steps }, violation: undefined, difference: undefined })
  })

  it("finds a violation in any behaviour that matches the JSON, even before its end", () => {
    const { action, always, model } = variables({ value: Schema.Unknown, steps: Schema.Int })
    const either = model({
      name: "either",
      initial: { value: 0, steps: 0 },
      actions: {
        take: action({ value: [undefined, null] }, (s, { value }) => s.steps === 0 && { value, steps: 1 }),
        go: action((s) => s.steps > 0 && { steps: s.steps + 1 }),
      },
      properties: { there: always((s) => s.value !== undefined) },
    })
    const steps = [
      { action: null, parameters: {}, state: { value: 0, steps: 0 } },
      { action: "take", parameters: { value: null }, state: { value: null, steps: 1 } },
      { action: "go", parameters: {}, state: { value: null, steps: 2 } },
    ]
    expect(replay(either, { steps })).toMatchObject({ violation: { property: "there" }, difference: undefined })
    const { difference, trace } = replay({ ...either, properties: {} }, { steps })
    expect([difference, trace.steps.length]).toEqual([undefined, 3])
  })

  it.each([
    [{ steps: [] }, "cannot replay a trace without an initial state"],
    [{ step: 3 }, /^cannot replay a malformed trace: /],
  ])("rejects a malformed trace: %o", (trace, message) => {
    expect(() => replay(lock(), trace as unknown as Trace)).toThrow(message)
  })
})
