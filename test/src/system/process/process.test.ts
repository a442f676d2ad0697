import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import {
  defer,
  DurableNotEncodable,
  ignore,
  InvalidDefinition,
  InvalidReaction,
  machine,
  named,
  NotTotal,
  react,
  recovered,
  system,
  unordered,
} from "../../../../src/index.ts"

const Add = Schema.TaggedStruct("Add", { n: Schema.Int })
const Stop = Schema.TaggedStruct("Stop", {})

const { broadcast, cancelTimer, input, next, process, reply, send, setTimer } = machine({
  durable: { sum: Schema.Int },
  volatile: { last: Schema.NullOr(Schema.String) },
  messages: Schema.Union([Add, Stop]),
  timers: ["tired"],
  replies: Schema.Int,
})
const adder = process({
  initial: { sum: 0, last: null },
  start: (state) => next(state, setTimer("tired", 3)),
  receive: {
    Add: ({ sum }, { n }, { from }) =>
      n === 0 ? ignore : next({ sum: sum + n, last: from }, send(from, Add.make({ n }))),
  },
  timers: { tired: (state, { now }) => next({ ...state, sum: now }) },
  inputs: {
    set: input({ to: [1, 2] }, (state, { to }) => next({ ...state, sum: to }, reply(to))),
  },
})

const context = { now: 7, from: "q" }
const reactTo = (event: Parameters<typeof react>[3]) => react("p", adder, { sum: 1, last: null }, event, context)

describe("a process", () => {
  it("runs its `start` handler on the initial state", () => {
    expect(adder.start).toEqual(next({ sum: 0, last: null }, setTimer("tired", 3)))
  })

  it("handles a message, with its sender", () => {
    expect(reactTo({ _tag: "Message", message: Add.make({ n: 2 }) })).toEqual(
      next({ sum: 3, last: "q" }, send("q", Add.make({ n: 2 }))),
    )
    expect(reactTo({ _tag: "Message", message: Add.make({ n: 0 }) })).toEqual(ignore)
  })

  it("handles a timer, with the local time", () => {
    expect(reactTo({ _tag: "Timer", timer: "tired" })).toEqual(next({ sum: 7, last: null }))
  })

  it("reacts to an input with its arguments", () => {
    expect(reactTo({ _tag: "Input", input: "set", args: { to: 2 } })).toEqual(next({ sum: 2, last: null }, reply(2)))
  })

  it("reruns `start` on restart by default", () => {
    expect(reactTo({ _tag: "Restart" })).toEqual(next({ sum: 1, last: null }, setTimer("tired", 3)))
    const idle = process({ initial: { sum: 0, last: null }, timers: { tired: () => ignore } })
    expect(react("p", idle, { sum: 1, last: null }, { _tag: "Restart" }, context)).toEqual(next({ sum: 1, last: null }))
  })

  it("recovers its durable fields, and resets the others", () => {
    expect(recovered(adder, { sum: 5, last: "q" })).toEqual({ sum: 5, last: null })
  })

  it("inherits no fields or handlers from Object.prototype", () => {
    const inherited = machine({
      volatile: { valueOf: Schema.Int, constructor: Schema.Int },
      messages: Schema.TaggedStruct("constructor", {}),
    }).process({ initial: { valueOf: 0, constructor: 0 } })
    const state = { valueOf: 1, constructor: 1 }
    expect(recovered(inherited, state)).toEqual(inherited.start.state)
    const events = [
      { _tag: "Message", message: { _tag: "constructor" } },
      { _tag: "Timer", timer: "constructor" },
      { _tag: "Input", input: "constructor", args: {} },
    ] as const
    for (const event of events) {
      expect(() => react("p", inherited, state, event, context)).toThrow(/it has no handler/)
    }
    expect(() => system({ name: "s", processes: [named("p", inherited)], network: unordered() })).not.toThrow()
  })
})

describe("commands", () => {
  it("are flattened in order", () => {
    const { commands } = next(
      { sum: 0, last: null },
      broadcast(["a", "b"], Stop.make({})),
      cancelTimer("tired"),
      [setTimer("tired")],
      reply(1),
    )
    expect(commands).toEqual([
      { _tag: "Send", to: "a", message: { _tag: "Stop" } },
      { _tag: "Send", to: "b", message: { _tag: "Stop" } },
      { _tag: "CancelTimer", timer: "tired" },
      { _tag: "SetTimer", timer: "tired", after: 0 },
      { _tag: "SendReply", value: 1 },
    ])
  })
})

describe("a process that is not total", () => {
  it("fails with the state and the event that lacks a handler", () => {
    const state = { sum: 1, last: null }
    const cases = [
      { _tag: "Message", message: Stop.make({}) },
      { _tag: "Timer", timer: "bored" },
      { _tag: "Input", input: "unset", args: {} },
    ] as const
    for (const event of cases) {
      expect(() => reactTo(event)).toThrow(
        new NotTotal({ process: "p", state, event, reason: "it has no handler" }),
      )
    }
    expect(() => reactTo({ _tag: "Message", message: Stop.make({}) })).toThrow(
      /^the process p is not total: in the state \{.*"sum": ?1.*\}, on the event \{.*"Stop".*\}, it has no handler/,
    )
  })

  it("fails with the value that it returned instead of a reaction", () => {
    const vague = { ...adder, timers: { tired: () => undefined as never } }
    expect(() => react("p", vague, { sum: 0, last: null }, { _tag: "Timer", timer: "tired" }, context)).toThrow(
      /on the event .*"Timer".*, it returns undefined; return next\(…\) or ignore/,
    )
  })
})

describe("a process that defers", () => {
  const deferring = process({
    initial: { sum: 0, last: null },
    receive: { Add: () => defer },
    timers: { tired: () => defer },
    inputs: { set: input(() => defer) },
    restart: () => defer,
  })
  const reactTo = (event: Parameters<typeof react>[3]) => react("p", deferring, { sum: 0, last: null }, event, context)

  it("may defer a message", () => {
    expect(reactTo({ _tag: "Message", message: Add.make({ n: 2 }) })).toEqual({ _tag: "Deferred" })
  })

  it.each(
    [
      { _tag: "Timer", timer: "tired" },
      { _tag: "Input", input: "set", args: {} },
      { _tag: "Restart" },
    ] as const,
  )("fails on any other event: $_tag", (event) => {
    const reason = "it defers, but only messages can be deferred"
    expect(() => reactTo(event)).toThrow(
      new NotTotal({ process: "p", state: { sum: 0, last: null }, event, reason }),
    )
  })
})

describe("a reaction", () => {
  it("is rejected if its state has an undeclared field", () => {
    const typos = process({
      initial: { sum: 0, last: null },
      receive: { Add: (state) => next({ ...state, ...{ sun: 1 } }) },
      timers: { tired: () => ignore },
    })
    expect(() => react("p", typos, typos.start.state, { _tag: "Message", message: Add.make({ n: 1 }) }, context))
      .toThrow(InvalidReaction)
  })
})

describe("a machine", () => {
  const few = { volatile: { x: Schema.Int }, messages: Stop } as const

  it("needs a handler for each timer that it declares, and for no other", () => {
    const { process } = machine({ ...few, timers: ["retry", "rest"] })
    expect(() => process({ initial: { x: 0 }, timers: { retry: () => ignore } as never })).toThrow(
      new InvalidDefinition({ reason: "a process declares the timer rest, but has no handler for it" }),
    )
    const both = { retry: () => ignore, rest: () => ignore }
    expect(process({ initial: { x: 0 }, timers: both }).timers).toBe(both)
    expect(() => process({ initial: { x: 0 }, timers: { ...both, rety: () => ignore } as never })).toThrow(
      new InvalidDefinition({
        reason: "a process handles the timer rety, which its machine does not declare; expected one of: retry, rest",
      }),
    )
    expect(() => machine(few).process({ initial: { x: 0 }, timers: { retry: () => ignore } as never })).toThrow(
      /handles the timer retry, which its machine does not declare; expected one of: none$/,
    )
  })

  it("rejects an undeclared observed field", () => {
    expect(() => machine(few).process({ initial: { x: 0 }, observed: ["y" as "x"] })).toThrow(
      new InvalidDefinition({
        reason: "a process observes the field y, which its machine does not declare; expected one of: x",
      }),
    )
  })

  it("needs no messages, and rejects any that are not a Schema", () => {
    expect(machine({ durable: { x: Schema.Int } }).process({ initial: { x: 0 } }).messages).toBe(Schema.Never)
    expect(() => machine({ messages: ["Ping"] as never })).toThrow("the messages of a machine must be a Schema")
  })

  it("rejects a field that is declared twice", () => {
    expect(() => machine({ ...few, durable: { x: Schema.Int } })).toThrow(
      new InvalidDefinition({ reason: "the field x of a process is both durable and volatile" }),
    )
  })

  it("makes processes that share its declarations", () => {
    const { next, process } = machine(few)
    const [one, other] = [
      process({ initial: { x: 1 } }),
      process({ initial: { x: 2 }, start: ({ x }) => next({ x: x + 1 }) }),
    ]
    expect([one, other].map(({ start }) => start.state)).toEqual([{ x: 1 }, { x: 3 }])
    expect(one.volatile).toBe(other.volatile)
  })
})

describe("an unencodable field", () => {
  const logging = (value: unknown, schema: Schema.Top) => () =>
    machine({ durable: { log: schema }, messages: Stop }).process({ initial: { log: value } })

  it("is rejected by name if it is durable", () => {
    expect(logging(() => 1, Schema.Unknown)).toThrow(DurableNotEncodable)
    expect(logging(Symbol("s"), Schema.Unknown)).toThrow(
      /^the durable field log cannot be encoded: .*; use a Schema of plain data$/,
    )
  })

  it("is rejected if its value violates its Schema", () => {
    expect(logging("seven", Schema.Int)).toThrow(DurableNotEncodable)
  })

  it("may be volatile", () => {
    const { process } = machine({ volatile: { log: Schema.instanceOf(Map) }, messages: Stop })
    expect(process({ initial: { log: new Map() } }).start.commands).toEqual([])
  })
})
