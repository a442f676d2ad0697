/** Common ways of comparing a state's sets, bags, records and lists must either give the right result or throw. */
import { Effect, Equal, Result, Schema } from "effect"
import assert from "node:assert"
import { inspect, isDeepStrictEqual } from "node:util"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { bag, list, record, set, type State, struct, variables } from "../../../../src/index.ts"

const ends = ["a", "b"] as const
const declared = {
  votes: set(ends),
  known: set(ends),
  sent: bag(ends),
  queue: list(ends, 2),
  lit: record(ends, Schema.Boolean),
  wanted: record(ends, Schema.Boolean),
  nested: struct({ n: Schema.Int, votes: set(ends) }),
  tags: Schema.ReadonlySet(Schema.String),
  moved: [0, 1],
}
const { action, always, model, step } = variables(declared)
type View = State<typeof declared>

const initial = {
  votes: ["a"],
  known: ["a"],
  sent: ["a", "a"],
  queue: ["a"],
  lit: { a: true, b: false },
  wanted: { a: true, b: false },
  nested: { n: 1, votes: ["a"] },
  tags: new Set(["a"]),
  moved: 0,
} as const

/** The verdict or error for a property that should hold in every state. */
const verdict = (property: ReturnType<typeof always> | ReturnType<typeof step>) => {
  const one = model({
    name: "compared",
    initial,
    actions: { move: action((s) => s.moved === 0 && { moved: 1 }) },
    properties: { same: property },
  })
  return Result.match(Effect.runSync(Effect.result(check(one))), {
    onSuccess: ({ vacuous = [], verdict }) => [verdict, ...vacuous.map(({ reason }) => reason)].join("; "),
    onFailure: ({ message, reason }) => `${reason._tag}: ${message}`,
  })
}

const asserted = (one: unknown, other: unknown): boolean => {
  try {
    assert.deepStrictEqual(one, other)
    return true
  } catch {
    return false
  }
}

describe.each([
  ["isDeepStrictEqual", isDeepStrictEqual],
  ["Equal.equals", (one: unknown, other: unknown) => Equal.equals(one, other)],
  ["assert.deepStrictEqual", asserted],
])("%s", (_, equal) => {
  const both = (one: (s: View) => unknown, other: (s: View) => unknown) => [
    verdict(always((s) => equal(one(s), other(s)))),
    verdict(always((s) => equal(other(s), one(s)))),
  ]

  it.each<[string, (s: View) => unknown, (s: View) => unknown]>([
    ["a record", (s) => s.lit, () => ({ b: false, a: true })],
    ["two records", (s) => s.lit, (s) => s.wanted],
    ["a list", (s) => s.queue, () => ["a"]],
    ["a set within a value", (s) => s.tags, () => new Set(["a"])],
    ["the members of a set", (s) => new Set(s.votes), () => new Set(["a"])],
    ["the members of a bag", (s) => [...s.sent], () => ["a", "a"]],
  ])("recognises equal values: %s", (_, one, other) => {
    expect(both(one, other)).toEqual(["holds", "holds"])
  })

  it.each<[string, string, (s: View) => unknown, (s: View) => unknown]>([
    ["votes", "new Set(s.votes)", (s) => s.votes, () => new Set(["a"])],
    ["votes", "new Set(s.votes)", (s) => s.votes, () => ["a"]],
    ["sent", "[...s.sent]", (s) => s.sent, () => ["a", "a"]],
    ["sent", "[...s.sent]", (s) => s.sent, () => new Map([["a", 2]])],
    ["nested.votes", "new Set(s.nested.votes)", (s) => s.nested, () => ({ n: 1, votes: new Set(["a"]) })],
  ])("throws on %s, and suggests %s", (variable, suggestion, one, other) => {
    for (const message of both(one, other)) {
      expect(message).toMatch(/^NeverEqual: property same compares /)
      expect(message).toContain(`compares ${variable} as a whole, but a ${variable === "sent" ? "bag" : "set"} in the`)
      expect(message.endsWith(`compare its members: ${suggestion}`)).toBe(true)
    }
  })

  it("throws on two sets of the state", () => {
    expect(verdict(always((s) => equal(s.votes, s.known)))).toMatch(/^NeverEqual: .* compares votes as a whole/)
    expect(verdict(step((before, after) => equal(before.votes, after.votes)))).toMatch(/^NeverEqual: /)
  })
})

describe("===", () => {
  it.each<[string, ReturnType<typeof always> | ReturnType<typeof step>]>([
    ["lit or wanted", always((s) => s.lit !== s.wanted)],
    ["votes", step((before, after) => before.votes !== after.votes)],
    ["queue", step((before, after) => after.moved === 0 || !Object.is(before.queue, after.queue))],
    ["lit", always((s) => new Set([s.lit, s.lit]).size === 2)],
  ])("is rejected on %s", (variable, property) => {
    const message = verdict(property)
    expect(message).toContain(
      `NeverEqual: property same compares ${variable} with ===, which is always false for two objects`,
    )
  })

  it("is reported as vacuous if it compares a state object with an outside value", () => {
    const all: unknown = new Set(["a"])
    expect(verdict(always((s) => s.votes !== all))).toBe(
      "holds; it accesses votes but never reads its contents; === is always false for two objects in the state",
    )
  })

  it("is not suspected when state objects are received but not read", () => {
    expect(
      verdict(always(({ lit, moved, queue, votes }) => moved < 2 || (lit.a && votes.has("a") && queue[0] === "a"))),
    )
      .toBe("holds")
    expect(verdict(always(({ queue }) => Array.isArray(queue) && queue.length === 1))).toBe("holds")
  })
})

it("serialises sets and bags to JSON as their members", () => {
  expect(verdict(always((s) => JSON.stringify([s.votes, s.sent]) === "[[\"a\"],[\"a\",\"a\"]]"))).toBe("holds")
})

it.each(["votes", "sent", "queue", "lit", "nested"] as const)("lets console.log print %s", (name) => {
  expect(verdict(always((s) => inspect(s[name]) !== "" && s.moved < 2))).toBe("holds")
})

it("shows util.inspect the contents of records, lists and sets", () => {
  const parts = variables({ at: struct({ n: [0, 1] }), queue: list([0, 1], 1), seen: set([0, 1]) })
  const written = { at: { n: 1 }, queue: [1], seen: new Set([1] as const) } as const
  const checked = check(parts.model({
    name: "inspected",
    initial: { at: { n: 0 }, queue: [], seen: [] },
    actions: { write: parts.action(() => written) },
    properties: { unwritten: parts.always((s) => inspect(s) !== inspect(written)) },
  }))
  expect(Effect.runSync(checked).verdict).toBe("violated")
})

it("accepts an action that stores a state object, though the checker accesses a new value more often", () => {
  const inner = struct({ on: Schema.Boolean })
  const keeping = variables({ outer: struct({ inner }), kept: Schema.Unknown, count: Schema.Int })
  const one = keeping.model({
    name: "keeping",
    initial: { outer: { inner: { on: true } }, kept: null, count: 0 },
    actions: {
      keep: keeping.action((s) => ({
        kept: () => s.outer,
        // Accesses one object without reading it, and then reads many.
        count: () => [s.outer, ...Array.from({ length: 9 }, () => s.outer.inner.on)].length,
      })),
    },
  })
  expect(Effect.runSync(check(one))).toMatchObject({ distinct: 2 })
})
