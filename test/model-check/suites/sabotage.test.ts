import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { type Change, type Sabotage, sabotage, without } from "../../../model-check/suites/sabotage.ts"
import { andThen, ignore, machine, named, range, react, system, unordered } from "../../../src/index.ts"
import { untyped } from "../../../src/system/process/machine.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import { naiveTwin } from "../../support/naive-twin.ts"

const { input, next, process, reply, send, setTimer } = machine({
  durable: { count: Schema.Int },
  messages: Schema.TaggedUnion({ Add: { n: Schema.Int }, Done: {} }),
  timers: ["retry"],
  replies: Schema.Int,
})
const adding = process({
  initial: { count: 0 },
  receive: {
    Add: ({ count }, { n }, { from }) => next({ count: count + n }, send(from, { _tag: "Done" }), reply(count + n)),
    Done: (state) => next(state),
  },
  inputs: { ask: input({ n: [1, 2] }, (state, { n }) => next(state, send("p1", { _tag: "Add", n }))) },
  timers: { retry: (state) => next(state, setTimer("retry")) },
  restart: (state) => next(state, setTimer("retry")),
  observed: ["count"],
})

const three = system({
  name: "three",
  processes: [named("p1", adding), named("p2", adding), named("q", adding)],
  network: unordered(),
})

/** The processes after seeding a bug. */
const sabotaged = (given: Partial<Sabotage>): ReadonlyArray<AnyProcess> => {
  let found: ReadonlyArray<AnyProcess> = []
  sabotage(three, { property: "small", ...given }, ({ always, definition }) => {
    found = definition.processes.map(({ process }) => process)
    return { small: always(({ count }) => count.p1 < 2), large: always(() => true) }
  })
  return found
}
const one = (change: Change) => sabotaged({ target: "q", change })[2]
const add = { _tag: "Message", message: { _tag: "Add", n: 1 } } as const
const context = { now: 0, from: "p1" }

describe("a seeded bug", () => {
  it("applies to a named process, to all with a name prefix, or to all processes", () => {
    const selected = (given: Partial<Sabotage>) =>
      sabotaged({ ...given, change: { receive: { Add: () => ignore } } })
        .map((process) => react("p", process, { count: 0 }, add, context)._tag === "Ignored")
    expect(selected({ target: "p" })).toEqual([true, true, false])
    expect(selected({ target: "p2" })).toEqual([false, true, false])
    expect(selected({ target: "q" })).toEqual([false, false, true])
    expect(selected({})).toEqual([true, true, true])
  })

  it("can call the original handler with another state or message", () => {
    const changed = one({
      receive: {
        Add: (original, state, { n }) =>
          n === 1 ? original({ count: state.count + 5 }) : original(state, { _tag: "Add", n: 0 }),
      },
    })
    expect(react("q", changed, { count: 1 }, add, context)).toMatchObject({ state: { count: 7 } })
    const two = { _tag: "Message", message: { _tag: "Add", n: 2 } } as const
    expect(react("q", changed, { count: 1 }, two, context)).toMatchObject({ state: { count: 1 } })
  })

  it("can handle a message as one with another tag", () => {
    const changed = one({ receive: { Done: (original, state) => original(state, { _tag: "Add", n: 3 }) } })
    const done = { _tag: "Message", message: { _tag: "Done" } } as const
    expect(react("q", changed, { count: 1 }, done, context)).toMatchObject({ state: { count: 4 } })
  })

  it("can extend the start handler", () => {
    const changed = one({ start: (original) => andThen(original(), (state) => next(state, setTimer("retry"))) })
    expect(changed.start).toEqual(next({ count: 0 }, setTimer("retry")))
  })

  it("can drop commands", () => {
    const changed = one({
      receive: (original) => without(original(), ({ _tag }) => _tag === "SendReply"),
      restart: (original) => without(original(), () => true),
      timers: { retry: () => ignore },
      inputs: (original, state) => without(original(state, { n: 2 }), () => false),
    })
    expect(react("q", changed, { count: 1 }, add, context)).toEqual(next({ count: 2 }, send("p1", { _tag: "Done" })))
    expect(react("q", changed, { count: 1 }, { _tag: "Restart" }, context)).toEqual(next({ count: 1 }))
    expect(react("q", changed, { count: 1 }, { _tag: "Timer", timer: "retry" }, context)).toBe(ignore)
    expect(react("q", changed, { count: 1 }, { _tag: "Input", input: "ask", args: { n: 1 } }, context))
      .toEqual(next({ count: 1 }, send("p1", { _tag: "Add", n: 2 })))
  })

  it("can make a durable field volatile", () => {
    const { durable, volatile } = one({ forgets: ["count"] })
    expect([Object.keys(durable), Object.keys(volatile)]).toEqual([[], ["count"]])
  })

  it("is checked only against the property that it violates", () => {
    const change = { receive: { Add: () => untyped.next({ count: 2 }) } }
    const model = sabotage(three, { target: "p", property: "small", change }, ({ always }) => ({
      small: always(({ count }) => count.p1 < 2),
      alike: always(({ count }) => range(0, 0).includes(count.q)),
    }))
    expect(naiveTwin(model, { maxDepth: 3 }).properties).toEqual({ small: { verdict: "violated", steps: 2 } })
  })

  it.each<readonly [string, Partial<Sabotage>, string]>([
    ["a process", { target: "r" }, "there is no process r to seed a bug in"],
    [
      "a message",
      { change: { receive: { Ad: () => ignore } } },
      "the process with the seeded bug has no Ad; expected one of: Add, Done",
    ],
    ["a timer", { change: { timers: { again: () => ignore } } }, "has no again; expected one of: retry"],
    ["an input", { change: { inputs: { add: () => ignore } } }, "has no add; expected one of: ask"],
    ["a field", { change: { forgets: ["counts"] } }, "has no counts; expected one of: count"],
    ["a property", { property: "smal" }, "there is no property smal; expected one of: small, large"],
  ])("is rejected if it names %s that does not exist", (_, given, reason) => {
    expect(() => sabotaged(given)).toThrow(reason)
  })
})
