import { Effect, Result, Schema } from "effect"
import { inspect } from "node:util"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { CompiledModel } from "../../../../model-check/engine/step/compiled-model.ts"
import { replay } from "../../../../model-check/testing/replay.ts"
import { type AnyModel, list, type Model, range, record, set, variables } from "../../../../src/index.ts"
import { orderIndependent } from "../../../../src/model/reduction/order-independent.ts"
import { slow } from "../../../support/slow.ts"

const KEYS = ["a", "b", "c"]
const Members = Schema.ReadonlySet(Schema.String)
const declared = {
  queue: Members,
  copy: Members,
  past: list(Members, 1),
  sent: set(Schema.Struct({ members: Members })),
  seen: set(Schema.String),
  ready: record(KEYS, Schema.Boolean),
  load: Schema.Struct({ x: Schema.Int, y: Schema.Int }),
  out: Schema.String,
  n: Schema.Int,
}
const { action, always, each, eventually, model, refines, sequence, step } = variables(declared)
const initial = {
  queue: new Set(KEYS),
  copy: new Set<string>(),
  past: [],
  sent: [],
  seen: [],
  ready: () => false,
  load: { x: 0, y: 0 },
  out: "",
  n: 0,
}

const first = (members: Iterable<string> = []): string => [...members][0] ?? ""
const rotated = (members: ReadonlySet<string>) => new Set([...members].slice(1)).add(first(members))
const count = action((s) => s.n < 5 && { n: s.n + 1 })
/** The order varies only after all other functions have been called and memoised. */
const rotate = action((s) => s.n === 5 && { queue: rotated(s.queue) })
const post = action((s) => ({ sent: { add: [{ members: s.queue }] } }))

type Parts = Partial<Pick<Model<typeof declared>, "actions" | "properties" | "constraint">>

const modelOf = ({ actions, ...parts }: Parts): AnyModel =>
  model({ name: "ordered", initial, actions: { count, rotate, ...actions }, ...parts })

/** The verdict, or the message of the error. */
const outcomeOf = (checked: AnyModel): string => {
  const result = Effect.runSync(Effect.result(check(checked)))
  return Result.isSuccess(result) ? result.success.verdict : result.failure.reason.message
}

const grant = action((s) => ({ out: first(s.queue) }))

it("names the function, the variable, two orders and the remedy", () => {
  expect(outcomeOf(modelOf({ actions: { grant } }))).toBe(
    `action grant depends on the insertion order of queue (["a","b","c"] or ["b","a","c"]), which is not part of a ` +
      "state; if it picks one of several candidates, as in a tie, make the candidate a parameter of an action or of " +
      "a process's input, so that every choice is checked; otherwise use an array if the order matters, or else sort " +
      "the entries before using them",
  )
})

const abstract = variables({ members: Members, out: Schema.String })
const granting = abstract.model({
  name: "granting",
  initial: { members: new Set(KEYS), out: "" },
  actions: { grant: abstract.action((s) => ({ out: first(s.members) })) },
})

describe.each<[string, string, Parts]>([
  ["an invariant, for one order of six", "queue", {
    properties: { p: always((s) => [...s.queue].join() !== "b,c,a") },
  }],
  ["a step property", "queue", {
    actions: { count },
    properties: { p: step((s, t) => first(s.queue) === first(t.queue)) },
  }],
  ["a liveness property", "queue", { properties: { p: eventually((s) => first(s.queue) === "a") } }],
  ["a constraint", "queue", { constraint: (s) => first(s["queue"]) === "a" }],
  ["util.inspect", "queue", { properties: { p: always((s) => inspect(s.queue).includes("{ 'a'")) } }],
  ["a function that throws", "queue", { properties: { p: always((s) => ({ a: "x" })[first(s.queue)]!.length > 0) } }],
  ["a copy of the same object", "copy", {
    actions: { copy: action((s) => ({ copy: s.queue })) },
    properties: { p: always((s) => first(s.copy) !== "b") },
  }],
  ["an item of a list", "past[0][]", {
    actions: { keep: action((s) => ({ past: [s.queue] })) },
    properties: { p: always((s) => first(s.past[0]) !== "b") },
  }],
  ["a search of a set", "sent[].members", {
    actions: { post },
    properties: { p: always((s) => [...s.sent].every(({ members }) => first(members) === "a")) },
  }],
  ["the argument of a property", "sent[].members", {
    actions: { post },
    properties: { p: always({ one: each("sent") }, (_, { one }) => first(one.members) === "a") },
  }],
  ["a dependent parameter", "sent[].members", {
    actions: {
      post,
      take: action({ one: each("sent"), out: ({ one }: any) => [first(one.members)] }, (_, { out }) => ({ out })),
    },
  }],
  ["the second update of a sequence", "copy", {
    actions: { trim: action((s) => sequence({ copy: s.queue }, { copy: (members) => new Set([first(members)]) })) },
  }],
  ["a search that reads more in another order", "queue", {
    actions: {
      prepare: action((s) => ({ ready: { [s.ready["a"] ? "b" : "a"]: true } })),
      grant: action((s) => ({ out: [...s.queue].find((key) => s.ready[key]) ?? "" })),
    },
  }],
  ["a look-up of an element that appears later", "queue", {
    actions: { see: action((s) => s.n === 2 && { seen: ["b"] }) },
    properties: { p: always((s) => !s.seen.has(first(s.queue))) },
  }],
  ["an action with grouped instances", "queue", {
    actions: { pick: action({ id: range(1, 256) }, (s, args) => first(s.queue) === "b" && args.id === 7 && { n: 0 }) },
  }],
  ["the abstract model of a refinement", "abstract model 1's members", {
    actions: { grant: action(() => ({ out: "a" })) },
    properties: { p: refines(granting, { members: (s) => s.queue, out: (s) => s.out }) },
  }],
])("an order that is seen through %s", (_, variable, parts) => {
  it("is rejected if it varies", () => {
    expect(outcomeOf(modelOf(parts))).toContain(`depends on the insertion order of ${variable} (`)
  })

  it("is accepted if only another one varies", () => {
    const swap = action((s) => ({ load: { y: s.load.y, x: s.load.x } }))
    expect(outcomeOf(modelOf({ ...parts, actions: { ...parts.actions, rotate: swap } }))).toBe("holds")
  })
})

it("rejects a dependence on the order of a struct's fields", () => {
  const swap = action((s) => s.n === 5 && { load: { y: 0, x: 0 } })
  const properties = { p: always((s) => JSON.stringify(s.load).startsWith(`{"x"`)) }
  expect(outcomeOf(modelOf({ actions: { swap }, properties }))).toContain("insertion order of load (")
})

it("rejects a dependence on arguments that differ only in their order", () => {
  const given = [new Set("ab"), new Set("ba")]
  const taking = (of: typeof first) =>
    modelOf({ actions: { take: action({ given }, (_, a) => ({ out: of(a.given) })) } })
  expect(outcomeOf(taking(first))).toContain("insertion order of parameter given of action take")
  expect(outcomeOf(taking((members = []) => first([...members].toSorted())))).toBe("holds")
})

slow("still tries the reverse order when the budget is spent", () => {
  const actions = { count: action((s) => s.n < 2_000 && { n: s.n + 1 }) }
  const properties = { p: always((s) => first(s.queue) === "a" ? s.n >= 0 : s.n !== 1_999) }
  expect(outcomeOf(modelOf({ actions, properties }))).toContain("insertion order of queue")
})

slow("keeps the budget for a late call that iterates", () => {
  const actions = { count: action((s) => s.n < 1_000 && { n: s.n + 1 }) }
  const properties = { p: always((s) => s.queue.has("a") && (s.n !== 999 || [...s.queue].join() !== "b,c,a")) }
  expect(outcomeOf(modelOf({ actions, properties }))).toContain("insertion order of queue")
})

slow("tries each entry of a large set in each position", () => {
  const { action, always, model } = variables({ members: Members })
  const large = model({
    name: "large",
    initial: { members: new Set("abcd") },
    actions: { add: action({ key: [..."efghijk"] }, (s, { key }) => ({ members: new Set(s.members).add(key) })) },
    properties: { p: always((s) => s.members.size < 11 || [...s.members][5] !== "j") },
  })
  expect(outcomeOf(large)).toContain("insertion order of members")
})

it("does not mistake a comparison with === for a dependence", () => {
  expect(outcomeOf(modelOf({ properties: { p: step((s, t) => s.queue === t.queue) } }))).toBe("holds")
})

it("reports a dependence under symmetry reduction", () => {
  const actions = { copy: action((s) => ({ copy: s.queue })) }
  const properties = { p: always((s) => s.copy.size === 0 || first(s.copy) === first(s.queue)) }
  expect(outcomeOf({ ...modelOf({ actions, properties }), symmetric: [KEYS] })).toMatch(
    /not symmetric.* insertion order of/,
  )
})

describe("a record whose keys are symmetric names", () => {
  const { action, always, model } = variables({ tickets: Schema.Record(Schema.String, Schema.Int) })
  const draw = action({ key: KEYS }, ({ tickets }, { key }) => {
    const ticket = Math.max(0, ...Object.values(tickets)) + 1
    return !tickets[key] && { tickets: { ...tickets, [key]: ticket } }
  })
  const drawing = (tickets: Record<string, number>, p: ReturnType<typeof always>): AnyModel => ({
    ...model({ name: "tickets", initial: { tickets }, actions: { draw }, properties: { p } }),
    symmetric: [KEYS],
  })

  slow("does not count as varying in its order under symmetry reduction", () => {
    const keys = [..."abcde"]
    const { action, always, model } = variables({ load: Schema.Record(Schema.Literals(keys), Schema.Int) })
    const add = action({ key: keys }, ({ load }, { key }) => ({ load: { ...load, [key]: (load[key] + 1) % 6 } }))
    const properties = { low: always(({ load }) => keys.every((key) => load[key] < 6)) }
    const initial = { load: Object.fromEntries(keys.map((key) => [key, 0])) }
    const loads = { ...model({ name: "loads", initial, actions: { add }, properties }), symmetric: [keys] }
    const { distinct, remarks = [] } = Effect.runSync(check(loads))
    expect([distinct, remarks.filter((text) => text.includes("insertion order"))]).toEqual([252, []])
  })

  it.each([[{}], [{ a: 0, b: 0, c: 0 }]])("is still rejected if a property reads its order: %j", (tickets) => {
    const firstDrewFirst = always((s) => (Object.values(s.tickets)[0] ?? 0) <= 1)
    expect(outcomeOf(drawing(tickets, firstDrewFirst))).toMatch(/not symmetric|insertion order/)
  })
})

it("rejects the replay of a trace", () => {
  const { steps } = Effect.runSync(check(modelOf({ properties: { p: always((s) => s.n < 5) } }))).properties[0].trace!
  const last = steps.at(-1)!
  const granted = { ...last, action: "grant", state: { ...last.state, out: "b" } }
  const trace = { steps: [...steps, { ...last, action: "rotate" }, granted] }
  expect(() => replay(modelOf({ actions: { grant } }), trace)).toThrow("insertion order of queue")
})

it("detects a dependence when merging two threads that each saw one order", () => {
  const [one, other] = ["abc", "cba"].map((order) => {
    const compiled = new CompiledModel(modelOf({ actions: { grant } }))
    compiled.step(compiled.state({ ...initial, queue: new Set(order) }), order === "abc" ? "count" : "grant")
    return compiled.layout.orders
  })
  expect(() => one.merge(structuredClone(other.portable()))).toThrow("action grant depends on the insertion order")
})

it("audits a model that is derived from an exempt one", () => {
  const exempt = orderIndependent(modelOf({}))
  expect(outcomeOf({ ...exempt, actions: { ...exempt.actions, grant } })).toContain("insertion order of queue")
})
