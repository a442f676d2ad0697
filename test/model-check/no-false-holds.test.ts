import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../model-check/check/check.ts"
import { walks } from "../../model-check/engine/walk/walks.ts"
import {
  type AnyModel,
  bag,
  type FiniteSet,
  names,
  range,
  record,
  remove,
  set,
  struct,
  variables,
} from "../../src/index.ts"

/** The search modes to test. */
const MODES: ReadonlyArray<CheckOptions> = [{}, { exact: true }, { search: "dfs" }, { search: "dfs", exact: true }]

const reports = (model: AnyModel, options: CheckOptions = {}) =>
  MODES.map((mode) => Effect.runSync(check(model, { ...mode, ...options })))

/** The error message of a model in each search mode and in a random walk. */
const errorsOf = (model: AnyModel): ReadonlyArray<string> => [
  ...MODES.map((mode) => Effect.runSync(Effect.flip(check(model, mode))).message),
  (() => {
    try {
      walks(model)([0, ...range(1, 20)])
      return "nothing"
    } catch (error) {
      return (error as Error).message
    }
  })(),
]

/** Bypasses the type checker, as plain JavaScript would. */
const untyped = (of: unknown) => of as never

describe("the state in which all sets and bags are empty", () => {
  it.each([["set", set], ["bag", bag]] as const)("is visited when the only variable is a %s", (_, of) => {
    const { action, always, each, model } = variables({ sent: (of as typeof set)(range(1, 8)) })
    const emptied = model({
      name: "emptied",
      initial: { sent: range(1, 8) },
      actions: { take: action({ n: each("sent") }, (_, { n }) => ({ sent: remove(n) })) },
      properties: { some: always((s) => s.sent.size > 0) },
    })
    for (const { distinct, verdict } of reports(emptied, { keepGoing: true })) {
      expect({ distinct, verdict }).toEqual({ distinct: 256, verdict: "violated" })
    }
  })
})

describe("a set pattern", () => {
  const Vote = Schema.TaggedStruct("Vote", { by: Schema.Literals(["a", "b"]), ballot: Schema.Int })
  const Note = Schema.TaggedStruct("Note", { text: Schema.String, to: Schema.NullOr(Schema.Literal("a")) })
  const { action, always, each, model } = variables({
    sent: set(Schema.Union([Vote, Note])),
    listed: set([{ x: "on", y: 1 }, { x: "off" }, 7]),
    names: set(["a", "b"]),
    any: set(Schema.Unknown),
  })
  const initial = { sent: [], listed: [], names: [], any: [] }
  const searching = (sought: unknown, of: "sent" | "listed" | "names" | "any" = "sent") =>
    model({
      name: "asked",
      initial,
      actions: { vote: action(() => ({ sent: [{ _tag: "Vote", by: "a", ballot: 1 }] })) },
      properties: { none: always((s) => !(s[of] as FiniteSet<unknown>).some(untyped(sought))) },
    })

  it.each(
    [
      [{ _tag: "Vot" }, "sent", `no element has the tag "Vot"; expected one of: Vote, Note`],
      [
        { _tag: "Vote", form: "a" },
        "sent",
        `no element with the tag "Vote" has a field form; expected one of: by, ballot`,
      ],
      [
        { _tag: "Vote", text: "a" },
        "sent",
        `no element with the tag "Vote" has a field text; expected one of: by, ballot`,
      ],
      [{ _tag: "Vote", by: "c" }, "sent", `no element with the tag "Vote" has by equal to "c"; expected one of: a, b`],
      [{ by: "a", text: "" }, "sent", "no element has a field text; expected one of: by, ballot"],
      [{ to: "b" }, "sent", `no element has to equal to "b"; expected one of: a`],
      [{ z: 1 }, "listed", "no element has a field z; expected one of: x, y"],
      [{ x: "of" }, "listed", `no element has x equal to "of"; expected one of: on, off`],
      [{ x: 1 }, "names", "no element has a field x"],
      ["c", "names", `one of "a", "b"`],
    ] as const,
  )("is rejected if it can never match: %j in %s", (sought, of, reason) => {
    for (const message of errorsOf(searching(sought, of))) {
      expect(message).toMatch(/^property none searches \w+ for .*, which is outside its domain: /)
      expect(message.endsWith(reason)).toBe(true)
    }
  })

  it.each(
    [
      [{}, "sent", "violated"],
      [{ by: "a" }, "sent", "violated"],
      [{ ballot: -1 }, "sent", "holds"],
      [{ _tag: "Note", text: "whatever", to: null }, "sent", "holds"],
      [{ x: "off" }, "listed", "holds"],
      [7, "listed", "holds"],
      [{ x: "off", y: 1 }, "any", "holds"],
      ["anything", "any", "holds"],
    ] as const,
  )("is accepted if it could match: %j in %s", (sought, of, verdict) => {
    expect(reports(searching(sought, of)).map((report) => report.verdict)).toEqual(MODES.map(() => verdict))
  })

  it("is rejected in a parameter if it can never match", () => {
    const never = model({
      name: "never",
      initial,
      actions: { count: action({ vote: each("sent", untyped({ _tag: "Vot" })) }, () => ({ names: ["a"] })) },
    })
    expect(errorsOf(never)).toEqual(
      Array.from(
        { length: 5 },
        () =>
          "parameter vote of action count searches sent with a pattern that can never match: no element has the tag \"Vot\"; expected one of: Vote, Note",
      ),
    )
  })
})

describe("a limit", () => {
  const { action, always, model } = variables({ n: Schema.Literals(range(0, 9)) })
  const counter = model({
    name: "counter",
    initial: { n: 0 },
    actions: { count: action((s) => s.n < 9 && { n: s.n + 1 }) },
    properties: { small: always((s) => s.n < 9) },
  })

  it("on memory that is too small for the first table gives an incomplete verdict", async () => {
    const { ExplicitSearch } = await import("../../model-check/engine/explore/explicit-search.ts")
    for (const exact of [true, false]) {
      const search = new ExplicitSearch(counter, { memory: 1, exact })
      while (!search.run(1_000));
      expect(search.report()).toMatchObject({ verdict: "incomplete", stopped: "memory" })
    }
  })

  it.each([{ maxStates: Number.NaN }, { maxDepth: Number.NaN }, { maxDepth: -1 }, { search: untyped("xyz") }])(
    "is rejected if it is invalid: %o",
    (options) => {
      expect(Effect.runSync(Effect.flip(check(counter, options))).message).toMatch(
        /must be a non-negative number|search must be/,
      )
    },
  )
})

describe("a function with an invalid result is rejected by name", () => {
  const { action, always, model, reachable, step } = variables({ n: Schema.Literals([0, 1, 2]) })
  const with_ = (properties: object, run: unknown = (s: { n: number }) => s.n < 2 && { n: s.n + 1 }) =>
    model({
      name: "answers",
      initial: { n: 0 },
      actions: { count: action(untyped(run)) },
      properties: untyped(properties),
    })

  it.each([
    ["a promise", always(untyped(async (s: { n: number }) => s.n < 1)), /property p is async/],
    [
      "a generator",
      always(untyped(function*(s: { n: number }) {
        yield s.n < 1
      })),
      /property p returns/,
    ],
    ["a number", always(untyped((s: { n: number }) => s.n)), /property p returns 0/],
    ["nothing", reachable(untyped(() => undefined)), /property p returns undefined/],
    ["text", step(untyped(() => "yes")), /property p returns "yes"/],
  ])("%s for a property", (_, p, message) => {
    for (const errorText of errorsOf(with_({ p }))) expect(errorText).toMatch(message)
  })

  it.each([
    ["0", () => 0, /action count returns 0 where an object with some of/],
    ["true", () => true, /action count returns true where an object with some of/],
    ["a promise", async () => ({ n: 1 }), /action count is async/],
  ])(
    "%s for an action",
    (_, run, message) => {
      for (const errorText of errorsOf(with_({}, run))) {
        expect(errorText).toMatch(message)
      }
    },
  )

  it("a property of an unknown kind", () => {
    expect(() => with_({ p: { ...always(() => true), about: "sttaes" as "states" } })).toThrow("p is not a property")
  })
})

describe("reading an undeclared name is an error", () => {
  const { action, always, model, step } = variables({
    x: record(names("n", 2), Schema.Literals([0, 1, 2])),
    local: struct({ on: Schema.Boolean, seen: set([1, 2]) }),
  })
  const reading = (properties: object) =>
    model({
      name: "reading",
      initial: { x: () => 0, local: { on: false, seen: [] } },
      actions: {
        count: action({ n: names("n", 2) }, (s, { n }) => s.x[n] < 2 && { x: { [n]: (s.x[n] + 1) as 0 | 1 | 2 } }),
      },
      properties: untyped(properties),
    })

  it.each([
    [
      "a key",
      always(untyped((s: any) => !(s.x.n2 === 2 || s.x.n3 === 2))),
      "property p reads x.n3, which is not declared; expected one of: n1, n2",
    ],
    [
      "a variable",
      always(untyped((s: any) => s.statsu !== 1)),
      "property p reads statsu, which is not declared; expected one of: x, local",
    ],
    [
      "a field",
      always(untyped((s: any) => s.local.no !== true)),
      "reads local.no, which is not declared; expected one of: on, seen",
    ],
    [
      "a part of a set",
      always(untyped((s: any) => !(s.local.seen.length > 0))),
      "reads local.seen.length, which is not declared; expected one of: has, where, some, size, count",
    ],
    ["after a step", step(untyped((_: any, after: any) => after.y === undefined)), "reads y, which is not declared"],
  ])("%s", (_, p, message) => {
    for (const errorText of errorsOf(reading({ p }))) expect(errorText).toContain(message)
  })

  it("in an action too", () => {
    const lost = model({
      name: "lost",
      initial: { x: () => 0, local: { on: false, seen: [] } },
      actions: { go: action(untyped((s: any) => s.x.n7 === 0 && { local: { on: true } })) },
    })
    for (const errorText of errorsOf(lost)) expect(errorText).toContain("action go reads x.n7, which is not declared")
  })

  it("but spreading, enumerating and serialising a record still work", () => {
    const p = always((s) =>
      Object.keys({ ...s.x }).length === 2 && `${JSON.stringify(s.x)}`.includes("n1") && "n1" in s.x && !("n3" in s.x)
    )
    expect(reports(reading({ p })).map(({ verdict }) => verdict)).toEqual(MODES.map(() => "holds"))
  })
})

describe("a state with only stuttering steps", () => {
  const { action, deadlockFree, model } = variables({ n: Schema.Literals([0, 1]) })
  const idling = (p: object) =>
    model({
      name: "idling",
      initial: { n: 0 },
      actions: { up: action((s) => s.n === 0 && { n: 1 }), idle: action(() => ({})) },
      properties: untyped({ p }),
    })

  it("is a deadlock, although an action is enabled", () => {
    for (const { properties, stuttering } of reports(idling(deadlockFree()), { keepGoing: true })) {
      expect(properties[0]).toMatchObject({ verdict: "violated" })
      expect(properties[0]?.trace?.steps).toHaveLength(2)
      expect(stuttering).toBe(1)
    }
    expect(walks(idling(deadlockFree()))([0, 1, 2, 3]).violation).toMatchObject({ property: "p" })
  })

  it("may be final", () => {
    for (const { verdict } of reports(idling(deadlockFree((s) => s.n === 1)))) expect(verdict).toBe("holds")
    for (const { verdict } of reports(idling(deadlockFree((s) => s.n === 0)))) expect(verdict).toBe("violated")
  })

  it("is not a deadlock if stutters are allowed", () => {
    const lenient = idling(deadlockFree(() => false, { stutters: "allowed" }))
    for (const { verdict } of reports(lenient)) expect(verdict).toBe("holds")
    expect(walks(lenient)([0, 1, 2, 3]).violation).toBeUndefined()
    expect(() => deadlockFree(() => false, { stutters: untyped("no") })).toThrow("the option stutters is")
  })
})
