import { Chunk, Effect, HashMap, Option, Result, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { composedProcess, machine, named, system, unordered } from "../../../src/index.ts"
import { raftServer } from "../../../src/replication/index.ts"
import { mutationGuard } from "../../../src/runtime/instances/mutation-guard.ts"
import { collectedLog } from "./logged.ts"
import { running, simulated, until } from "./simulated.ts"

const Lease = Schema.Struct({ renewals: Schema.Int })
class Held extends Schema.Class<Held>("Held")({ lease: Lease, term: Schema.Int }) {}

const initialOf = (size: number) => ({
  count: 0,
  items: ["a", "b"],
  users: { ann: { visits: 0 }, bob: { visits: 0 } },
  votes: new Set(["p1"]),
  locks: new Map([["door", { holder: "p1" }]]),
  since: new Date(0),
  bytes: Uint8Array.of(1),
  option: Option.some({ renewals: 0 }),
  result: Result.succeed({ renewals: 0 }),
  chunk: Chunk.make({ renewals: 0 }, { renewals: 0 }),
  hashed: HashMap.make(["door", { renewals: 0 }]),
  held: new Held({ lease: { renewals: 0 }, term: 0 }),
  other: Array.from({ length: size }, () => 0),
})

/** Two processes that call `change` on their state: on the input `change`, and on the message that `ask` sends. */
const changing = (change: (state: any) => unknown, size = 0) => {
  const { input, next, process, send } = machine({
    durable: {
      count: Schema.Int,
      items: Schema.Array(Schema.String),
      users: Schema.Record(Schema.String, Schema.Struct({ visits: Schema.Int })),
      votes: Schema.ReadonlySet(Schema.String),
      locks: Schema.ReadonlyMap(Schema.String, Schema.Struct({ holder: Schema.String })),
      since: Schema.Date,
      bytes: Schema.Uint8Array,
      option: Schema.Option(Lease),
      result: Schema.Result(Lease, Schema.String),
      chunk: Schema.Chunk(Lease),
      hashed: Schema.HashMap(Schema.String, Lease),
      held: Held,
      other: Schema.Array(Schema.Int),
    },
    messages: Schema.TaggedStruct("Change", {}),
  })
  // The definition of a system tries each handler on the initial state.
  let isDefined = false
  const changed = (state: any) => {
    if (isDefined) change(state)
    return next({ ...state })
  }
  const rules = process({
    initial: initialOf(size),
    receive: { Change: changed },
    inputs: {
      change: input(changed),
      count: input((state) => next({ ...state, count: state.count + 1 })),
      ask: input((state) => next(state, send("b", { _tag: "Change" }))),
    },
  })
  const both = system({ name: "changing", processes: [named("a", rules), named("b", rules)], network: unordered() })
  isDefined = true
  return running(both)
}

describe("a handler that changes its state in place", () => {
  it.each<[string, (state: any) => unknown]>([
    ["a field", (state) => state.count++],
    ["a longer list", (state) => state.items.push("c")],
    ["a shorter list", (state) => state.items.shift()],
    ["a nested record", (state) => state.users.bob.visits++],
    ["a deleted key", (state) => delete state.users.ann],
    ["a Set", (state) => state.votes.add("p2")],
    ["a Map", (state) => state.locks.delete("door")],
    ["a value in a Map", (state) => state.locks.get("door").holder = "p2"],
    ["a default in a Map", (state) => state.locks.getOrInsert("gate", { holder: "p2" })],
    ["a value in an Option", (state) => state.option.value.renewals++],
    ["the value of an Option", (state) => state.option.value = { renewals: 1 }],
    ["a value in a Result", (state) => state.result.success.renewals++],
    ["a value in a Chunk", (state) => Chunk.getUnsafe<any>(state.chunk, 1).renewals++],
    ["a value in a HashMap", (state) => [...state.hashed][0][1].renewals++],
    ["a field of a class", (state) => state.held.term++],
    ["a value in a class", (state) => state.held.lease.renewals++],
    ["a Date", (state) => state.since.setTime(1)],
    ["bytes", (state) => state.bytes.fill(2)],
  ])("fails its input, and has no effect: %s", (_, change) =>
    simulated(Effect.gen(function*() {
      const node = yield* changing(change).run("a")
      yield* node.begin()
      const { message } = yield* Effect.flip(node.choose("change"))
      expect(message).toContain("the handler inputs.change of a changes its state in place")
      expect(yield* node.state()).toEqual(initialOf(0))
    })))

  it("has no effect if it then throws", () =>
    simulated(Effect.gen(function*() {
      const node = yield* changing((state) => state.items.pop().missing()).run("a")
      yield* node.begin()
      expect((yield* Effect.flip(node.choose("change"))).message).toContain("missing is not a function")
      expect(yield* node.state()).toEqual(initialOf(0))
    })))

  it("drops its message with an error", () => {
    const { layer, lines } = collectedLog()
    const program = Effect.gen(function*() {
      const { run } = changing((state) => state.count++)
      const [a, b] = [yield* run("a"), yield* run("b")]
      yield* Effect.andThen(a.begin(), a.choose("ask"))
      yield* until(Effect.sync(() => lines.some((line) => line.includes("b dropped a message from a"))))
      expect(yield* b.state()).toEqual(initialOf(0))
    })
    return simulated(Effect.provide(program, layer))
  })

  it("is rejected on any call, and at any depth of a large state", () =>
    simulated(Effect.gen(function*() {
      let calls = 0
      const node = yield* changing((state) => ++calls === 3 && state.users.bob.visits++, 25_000)
        .run("a", {}, { trace: false })
      yield* Effect.all([node.begin(), node.choose("count"), node.choose("change"), node.choose("change")])
      expect((yield* Effect.flip(node.choose("change"))).message).toContain("changes its state in place")
      expect(yield* node.state()).toEqual({ ...initialOf(25_000), count: 1 })
    })))
})

describe("a frozen part of a state", () => {
  const { process } = machine({ messages: Schema.TaggedStruct("Ping", {}) })
  const guard = mutationGuard("a", process({ initial: {} }))
  const step = (state: any, call = () => {}) => guard(state, { _tag: "Timer", timer: "t" }, call)

  it("is listed only once", () => {
    let listings = 0
    const row = new Proxy(Object.freeze({ n: 1 }), { ownKeys: (target) => (listings++, Reflect.ownKeys(target)) })
    const table = Object.freeze([row])
    step({ table })
    expect(listings).toBeGreaterThan(0)
    listings = 0
    step({ table, grown: Object.freeze([row, 2]) })
    expect(listings).toBe(0)
  })

  it("is restored if it is only sealed", () => {
    const state = Object.seal({ n: 0 })
    expect(() => step(state, () => void state.n++)).toThrow("changes its state in place")
    expect(state).toEqual({ n: 0 })
  })

  it.each<[string, object, (part: any) => void]>([
    ["an object in it", { inner: { n: 0 } }, (part) => part.inner.n++],
    ["a Map", new Map(), (part) => part.set(1, 1)],
    ["a Date", new Date(0), (part) => part.setTime(1)],
  ])("is still compared if it can change: %s", (_, part, change) => {
    const state = Object.freeze({ parts: Object.freeze([Object.freeze(part)]) })
    step(state)
    expect(() => step(state, () => change(part))).toThrow("changes its state in place")
  })
})

describe("the state of a shipped protocol", () => {
  const { input, next, process } = machine({
    volatile: { items: Schema.Array(Schema.Int) },
    messages: Schema.TaggedStruct("Ping", {}),
  })
  const mine = process({ initial: { items: [] }, inputs: { touch: input((state) => next(state)) } })
  const object = { initial: 0, apply: (sum: number) => [sum, sum] as const }
  const raft = raftServer({ self: "s1", servers: ["s1"], clients: ["c1"], object })
  const composed = composedProcess({ raft, mine })
  /** Whether the guard notices a push onto a field. */
  const isCompared = (guarded: any, field: string): boolean => {
    const state = { ...guarded.start.state, [field]: [] }
    const step = () => mutationGuard("a", guarded)(state, { _tag: "Timer", timer: "t" }, () => state[field].push(1))
    return Result.isFailure(Result.try(step))
  }

  it("is not compared, even beside a role of the user's", () => {
    expect(isCompared(raft, "log")).toBe(false)
    expect([isCompared(composed, "raft.log"), isCompared(composed, "mine.items")]).toEqual([false, true])
    const nested = composedProcess({ inner: composed })
    expect([isCompared(nested, "inner.raft.log"), isCompared(nested, "inner.mine.items")]).toEqual([false, true])
  })

  it("is compared if the user has replaced a handler", () => {
    const replaced = (built: any) => ({ ...built, receive: { ...built.receive, Request: next } })
    expect(isCompared(replaced(raft), "log")).toBe(true)
    expect(isCompared(replaced(composed), "raft.log")).toBe(true)
    expect(isCompared(composedProcess({ raft: replaced(raft), mine }), "raft.log")).toBe(true)
  })
})
