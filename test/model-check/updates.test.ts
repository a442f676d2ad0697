import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../model-check/check/check.ts"
import { walks } from "../../model-check/engine/walk/walks.ts"
import {
  add,
  type AnyModel,
  append,
  bag,
  range,
  record,
  remove,
  set,
  struct,
  tail,
  variables,
} from "../../src/index.ts"
import { explore } from "../support/explore.ts"

/** The search modes to test. */
const MODES: ReadonlyArray<CheckOptions> = [{}, { exact: true }, { search: "dfs" }, { search: "dfs", exact: true }]

const verdicts = (model: AnyModel) => MODES.map((mode) => Effect.runSync(check(model, mode)).verdict)
const everywhere = (verdict: string) => MODES.map(() => verdict)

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

/** All reachable states, each as JSON, sorted. */
const states = (model: AnyModel) => explore(model, 1_000).states.map((state) => JSON.stringify(state)).toSorted()

/** Bypasses the type checker, as plain JavaScript would. */
const untyped = (of: unknown) => of as never

describe("a sequence applies all its updates", () => {
  const names = ["alice", "bob"] as const
  const { action, always, model, refines, sequence } = variables({ balance: record(names, Schema.Int) })
  const bank = (transfer: Parameters<typeof model>[0]["actions"][string]) =>
    model({
      name: "bank",
      initial: { balance: (name) => name === "alice" ? 1 : 2 },
      actions: { transfer },
      properties: { nothingLost: always((s) => s.balance.alice + s.balance.bob === 3) },
    })
  const safe = bank(action({ from: names, to: names }, (s, { from, to }) =>
    s.balance[from] > 0 &&
    sequence({ balance: { [from]: (n) => n - 1 } }, { balance: { [to]: (n) => n + 1 } })))

  it("when two keys coincide", () => {
    const careless = bank(
      action(
        { from: names, to: names },
        (s, { from, to }) =>
          s.balance[from] > 0 && { balance: { [from]: s.balance[from] - 1, [to]: s.balance[to] + 1 } },
      ),
    )
    expect(verdicts(careless)).toEqual(everywhere("violated"))
    expect(verdicts(safe)).toEqual(everywhere("holds"))
    expect(states(safe)).toEqual(
      [[0, 3], [1, 2], [2, 1], [3, 0]].map(([alice, bob]) => `{"balance":{"alice":${alice},"bob":${bob}}}`),
    )
    expect(walks(safe)([0, ...range(1, 50)]).violation).toBeUndefined()
  })

  it("in both the abstract and the concrete model of a refinement", () => {
    const refined = model({
      name: "refined",
      initial: { balance: (name) => name === "alice" ? 1 : 2 },
      actions: safe.actions,
      properties: { same: refines(safe, { balance: (s) => s.balance }) },
    })
    expect(verdicts(refined)).toEqual(everywhere("holds"))
    const doubled = model({
      name: "doubled",
      initial: refined.initial,
      actions: {
        gift: action((s) =>
          s.balance.alice < 9 && sequence({ balance: { alice: (n) => n + 1 } }, { balance: { alice: (n) => n + 1 } })
        ),
      },
      properties: refined.properties,
    })
    expect(verdicts(doubled)).toEqual(everywhere("violated"))
  })

  it("while `s` still shows the state before the step", () => {
    const swapped = model({
      name: "swapped",
      initial: { balance: (name) => name === "alice" ? 1 : 2 },
      actions: {
        swap: action((s) =>
          sequence({ balance: { alice: s.balance.bob } }, { balance: { bob: (n) => n - n + s.balance.alice } })
        ),
      },
    })
    expect(states(swapped)).toEqual([
      "{\"balance\":{\"alice\":1,\"bob\":2}}",
      "{\"balance\":{\"alice\":2,\"bob\":1}}",
    ])
    const records = variables({ x: record(names, Schema.Int), y: record(names, Schema.Int) })
    const exchanged = records.model({
      name: "exchanged",
      initial: { x: () => 0, y: () => 1 },
      actions: { swap: records.action((s) => records.sequence({ x: s.y }, { y: s.x })) },
    })
    expect(states(exchanged)).toEqual([
      "{\"x\":{\"alice\":0,\"bob\":0},\"y\":{\"alice\":1,\"bob\":1}}",
      "{\"x\":{\"alice\":1,\"bob\":1},\"y\":{\"alice\":0,\"bob\":0}}",
    ])
  })
})

describe("an updater function", () => {
  const { action, model, sequence } = variables({ log: Schema.Array(Schema.Int), n: Schema.Int })
  const from = (log: ReadonlyArray<number>, act: Parameters<typeof model>[0]["actions"][string]) =>
    states(model({ name: "log", initial: { log, n: 0 }, actions: { act } }))

  it("works outside a sequence", () => {
    expect(from([1], action((s) => s.n === 0 && { log: append(2, 3), n: (n) => n + 1 }))).toEqual([
      "{\"log\":[1,2,3],\"n\":1}",
      "{\"log\":[1],\"n\":0}",
    ])
  })

  it("sees the writes of earlier updates", () => {
    expect(from([1, 2], action((s) => s.n === 0 && sequence({ log: tail }, { log: append(3) }, { n: 1 })))).toEqual([
      "{\"log\":[1,2],\"n\":0}",
      "{\"log\":[2,3],\"n\":1}",
    ])
    expect(
      from([], action((s) => s.n === 0 && sequence({ log: [7] }, sequence({ log: append(8), n: 1 }), { log: tail }))),
    )
      .toEqual(["{\"log\":[8],\"n\":1}", "{\"log\":[],\"n\":0}"])
  })

  it("counts as a read of the current value", () => {
    expect(from([], action((s) => s.n < 3 && { n: (n) => n + 1 }))).toHaveLength(4)
    const blind = variables({ n: Schema.Literals([0, 1, 2]) })
    const turned = blind.model({
      name: "turned",
      initial: { n: 0 },
      actions: { turn: blind.action(() => ({ n: (n) => ((n + 1) % 3) as 0 | 1 | 2 })) },
    })
    expect(states(turned)).toEqual(["{\"n\":0}", "{\"n\":1}", "{\"n\":2}"])
  })

  it("is rejected with the action's name if it throws or returns an invalid value", () => {
    const failing = (n: unknown) =>
      model({ name: "failing", initial: { log: [], n: 0 }, actions: { act: action(() => ({ n: untyped(n) })) } })
    for (const errorText of errorsOf(failing(() => "one"))) {
      expect(errorText).toContain("action act sets n to \"one\"")
    }
    for (const errorText of errorsOf(failing(() => () => 1))) expect(errorText).toContain("action act")
    for (
      const errorText of errorsOf(failing(() => {
        throw new Error("no")
      }))
    ) {
      expect(errorText).toContain("action act threw: no")
    }
  })
})

describe("a sequence applies additions and removals in order", () => {
  it.each(
    [
      ["set", set, [[], ["x"], ["x"], ["x", "y"]]],
      ["bag", bag, [[], ["x"], ["x"], ["x", "x", "y"]]],
    ] as const,
  )("to a %s", (_, of, [none, one, again, more]) => {
    const { action, model, sequence } = variables({ of: (of as typeof set)(["x", "y"]), done: Schema.Boolean })
    const after = (initial: ReadonlyArray<"x" | "y">, ...updates: ReadonlyArray<object>) => {
      const act = action((s) => !s.done && sequence({ done: true }, ...(updates as ReadonlyArray<{}>)))
      const { states } = explore(model({ name: "sets", initial: { of: initial, done: false }, actions: { act } }), 10)
      return states.find(({ done }) => done)?.["of"]
    }
    expect(after([], { of: add("x") }, { of: remove("x") })).toEqual(none)
    expect(after(["x"], { of: add("x") }, { of: remove("x") })).toEqual(_ === "bag" ? one : none)
    expect(after(["x"], { of: remove("x") }, { of: add("x") })).toEqual(again)
    expect(after([], { of: remove("x") }, { of: add("x") })).toEqual(one)
    expect(after([], { of: add("x") }, { of: add("y") }, { of: add("x") })).toEqual(more)
    expect(after(["y"], { of: ["x"] }, { of: add("x", "y") })).toEqual(more)
    expect(after(["y"], { of: add("x") }, { of: (members: any) => [...members].filter((m) => m === "x") }))
      .toEqual(one)
    expect(after([], { of: add("x") }, { of: (members: any) => members.has("x") ? add("x", "y") : {} }))
      .toEqual(more)
    expect(after([], { of: add("x", "y") }, { of: (members: any) => remove(...members.where("y")) })).toEqual(one)
    expect(after([], { of: add("x") }, { of: (members: any) => members.some("x") && members.size === 1 ? [] : ["y"] }))
      .toEqual(none)
  })
})

describe("an invalid sequence is rejected with its reason", () => {
  const { action, model, sequence } = variables({
    x: record(["a", "b"], Schema.Int),
    local: struct({ sent: set([1, 2]) }),
  })
  const having = (...updates: ReadonlyArray<unknown>) =>
    model({
      name: "losing",
      initial: { x: () => 0, local: { sent: [] } },
      actions: { write: action(() => sequence(...(updates as ReadonlyArray<{}>))) },
    })

  it.each<readonly [what: string, updates: ReadonlyArray<unknown>, lost: string]>([
    ["two values", [{ x: { a: 1 } }, { x: { b: 1, a: 2 } }], "x.a"],
    ["two equal values", [{ x: { a: 1 } }, { x: { a: 1 } }], "x.a"],
    ["a value after a function", [{ x: { a: (n: number) => n + 1 } }, { x: { a: 2 } }], "x.a"],
    ["all members after an addition", [{ local: { sent: add(1) } }, { local: { sent: [2] } }], "local.sent"],
  ])("%s", (_, updates, lost) => {
    for (const errorText of errorsOf(having(...updates))) {
      expect(errorText).toBe(
        `action write writes ${lost} twice in a sequence, so the first value is lost; make the second update a function of the current value`,
      )
    }
  })

  it.each<readonly [what: string, update: object]>([
    ["an update beside a sequence", { ...sequence({ x: { a: 1 } }), x: { b: 1 } }],
    ["an undeclared name beside a sequence", Object.freeze({ ...sequence({ x: { a: 1 } }), y: 1 })],
    ["of two sequences the former", { ...sequence({ x: { a: 1 } }), ...sequence({ x: { b: 1 } }) }],
    ["the same inside a sequence", sequence({}, { ...sequence({ x: { a: 1 } }), ...sequence() })],
  ])("%s", (_, update) => {
    const spreading = model({
      name: "spreading",
      initial: { x: () => 0, local: { sent: [] } },
      actions: { write: action(() => untyped(update)) },
    })
    for (const errorText of errorsOf(spreading)) {
      expect(errorText).toBe(
        "action write spreads a sequence into an object, which loses updates; combine them with sequence(one, other)",
      )
    }
  })

  it.each<readonly [what: string, updates: ReadonlyArray<unknown>, message: string]>([
    ["a variable", [{ x: { a: 1 } }, { y: 1 }], "action write returns y, which the model does not declare"],
    ["a key", [{}, { x: { c: () => 1 } }], "action write returns x.c, which the model does not declare"],
    ["an invalid update", [false], "action write returns false where"],
    ["a function for a record", [{ x: () => ({}) }], "action write sets x to"],
  ])("undeclared or malformed: %s", (_, updates, message) => {
    for (const errorText of errorsOf(having(...updates))) expect(errorText).toContain(message)
  })
})

describe("an update with an undeclared name or an invalid value is rejected", () => {
  const { action, model } = variables({
    x: record(["a", "b"], Schema.Literals([0, 1])),
    one: Schema.Literals([0, 1]),
    local: struct({ n: Schema.Int, sent: set([1, 2]), had: bag([1, 2]) }),
  })
  const returning = (update: unknown) =>
    model({
      name: "unknown",
      initial: { x: () => 0, one: 0, local: { n: 0, sent: [], had: [] } },
      actions: { write: action(() => untyped(update)) },
    })
  const odd = Symbol("odd")

  it.each<readonly [what: string, update: unknown, message: string]>([
    [
      "a variable without a value",
      { y: undefined },
      "returns y, which the model does not declare; expected one of: x, one, local",
    ],
    [
      "a key without a value",
      { x: { c: undefined } },
      "returns x.c, which the model does not declare; expected one of: a, b",
    ],
    ["a field", { local: { n: 1, m: 1 } }, "returns local.m, which the model does not declare"],
    ["a symbol", { one: 1, [odd]: 1 }, "returns Symbol(odd), which the model does not declare"],
    ["a symbol in a record", { x: { [odd]: 1 } }, "returns x.Symbol(odd), which"],
    ["a symbol in the change of a set", { local: { sent: { [odd]: [1] } } }, "returns local.sent.Symbol(odd), which"],
    ["another change of a set", { local: { sent: { added: [1] } } }, "returns local.sent.added, which"],
    ["one more change of a bag", { local: { had: { add: [1], extra: undefined } } }, "returns local.had.extra, which"],
    ["no value", { one: undefined }, "sets one to undefined"],
    ["no record", { x: undefined }, "sets x to undefined"],
    ["no members", { local: { sent: undefined } }, "sets local.sent to undefined"],
    ["no members to add", { local: { sent: { add: undefined } } }, "sets local.sent to {\"add\":undefined}"],
    ["one member to add", { local: { sent: { add: 1 } } }, "sets local.sent to {\"add\":1}"],
    ["a text of members", { local: { sent: { add: "12" } } }, "sets local.sent to {\"add\":\"12\"}"],
    ["an instance for a set", { local: { sent: /add/ } }, "sets local.sent to /add/"],
    ["a promise for a set", { local: { sent: Promise.resolve([1]) } }, "sets local.sent to"],
    ["a list for a record", { x: [1] }, "sets x to [1]"],
    ["a list of updates", [{ one: 1 }], "returns [{\"one\":1}] where"],
  ])("%s", (_, update, message) => {
    for (const errorText of errorsOf(returning(update))) expect(errorText).toContain(`action write ${message}`)
  })
})
