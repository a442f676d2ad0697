import { Effect, Schema } from "effect"
import { readFileSync } from "node:fs"
import { describe, expect, expectTypeOf, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import type { ConstantValue } from "../../model-check/suite-definition/constant.ts"
import { clock, list, record, set, subsets, unordered, variables } from "../../src/index.ts"

const page = readFileSync(new URL("../../docs/limits.md", import.meta.url), "utf8").replaceAll("\n", " ")

/** Bypasses the type checker. */
const untyped = (value: unknown): any => value

const { action, model } = variables({ n: Schema.Int })
const modelWith = (definition: object) => model({ name: "m", initial: { n: 0 }, actions: {}, ...definition })
const checked = (domain: unknown) =>
  Effect.runSync(check(modelWith({ actions: { choose: action({ x: untyped(domain) }, () => false) } })))

/** The documented limits, each with an attempt to exceed it. Lifting one fails this test until the page is updated. */
const limits: ReadonlyArray<readonly [claim: string, attempt: () => unknown, message: string | RegExp]> = [
  ["Parameters must be finite", () => checked(Schema.String), "is infinite"],
  [
    "An enumerated domain has at most 65,536 values",
    () => subsets(Array.from("abcdefghijklmnopqrst"), 10),
    "65536",
  ],
  ["the members of a set (`each`)", () => {
    const { action, each, model } = variables({ box: record(["a"], set([1])) })
    const take = action({ x: untyped(each)("box") }, () => false)
    return Effect.runSync(check(model({ name: "m", initial: { box: () => [] }, actions: { take } })))
  }, "neither a set nor a bag"],
  [
    "`Schema.Record` cannot be enumerated",
    () => checked(Schema.Record(Schema.String, Schema.Boolean)),
    "an unbounded set of keys",
  ],
  [
    "`Schema.Array` and `Schema.Record` cannot be enumerated",
    () => checked(Schema.Array(Schema.Boolean)),
    "no maximum length",
  ],
  ["Time is in whole ticks", () => clock({ late: 0.5 }), "is 0.5; expected a non-negative integer"],
  [
    "Time is in whole ticks",
    () => unordered({ delay: { min: 0, max: 1.5 } }),
    "is 1.5; expected an integer",
  ],
]

describe("the documented limits", () => {
  it.each(limits)("%s", (claim, attempt, message) => {
    expect(page).toContain(claim)
    expect(attempt).toThrow(message)
  })
})

/** The limits that only their error messages state. */
const reported: typeof limits = [
  ["A dependent parameter cannot depend on another dependent one", () => {
    const { action, model } = variables({ on: [true] })
    const choose = action({ p: [1], q: () => [2], r: untyped(({ q }: { readonly q: number }) => [q]) }, () => false)
    return Effect.runSync(check(model({ name: "m", initial: { on: true }, actions: { choose } })))
  }, "which is not an independent parameter"],
  ["The items of a list cannot be split further", () => {
    const { model } = variables({ lines: list(untyped(list([1], 2)), 2) })
    return Effect.runSync(check(model({ name: "m", initial: { lines: [] }, actions: {} })))
  }, "the items of the list lines must be a Schema or an array of values"],
  [
    "An initial state must satisfy the constraint",
    () => Effect.runSync(check(modelWith({ constraint: () => false }))),
    "is false in initial state 1",
  ],
  [
    "A readable clock needs a finite `horizon`",
    () => clock({ horizon: Infinity }),
    "the horizon of a clock is Infinity",
  ],
  [
    "`skew` and `rate` are mutually exclusive",
    () => clock({ horizon: 3, skew: 1, rate: { min: 1, max: 2 } }),
    "a skew and a rate",
  ],
]

it.each(reported)("%s", (_, attempt, message) => {
  expect(attempt).toThrow(message)
})

it("the constants of a suite are numbers, booleans, strings and lists of these", () => {
  expect(page).toContain("Constants are numbers, booleans, strings and flat lists of these")
  type Single = number | boolean | string
  expectTypeOf<ConstantValue>().toEqualTypeOf<Single | ReadonlyArray<Single>>()
})
