import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import {
  type AnyModel,
  type Clock,
  fault,
  type Faults,
  fifo,
  type GraphProperty,
  ignore,
  machine,
  named,
  range,
  system,
  unordered,
  variables,
  variant,
} from "../../../../src/index.ts"

/** A model's verdict, the actions in the trace of its first property, and its vacuity warnings. */
const outcomeOf = (model: AnyModel) => {
  const search = new ExplicitSearch(model)
  while (!search.run(1_000));
  const { properties: [first], vacuous = [], verdict } = search.report()
  const steps = first?.trace?.steps.map(({ action }) => action).slice(1)
  return { verdict, steps, untested: vacuous.filter(({ kind }) => kind === "property").map(({ reason }) => reason) }
}
const holds = { verdict: "holds", steps: undefined, untested: [] }
const violated = (...steps: ReadonlyArray<string>) => ({ verdict: "violated", steps, untested: [] })

const Ask = Schema.TaggedStruct("Ask", {})
const Answer = Schema.TaggedStruct("Answer", {})
const messages = Schema.Union([Ask, Answer])
const [ask, answer] = [Ask.make({}), Answer.make({})]

const asking = machine({ durable: { answered: Schema.Boolean, asked: Schema.Int }, messages, timers: ["retry"] })
const serving = machine({ durable: { asked: Schema.Int }, messages })
const { next: served, send: serve } = serving

/** A client that sends a request, and retries on a timeout never, once or forever. */
const client = (retries: "none" | "once more" | "forever") =>
  asking.process({
    initial: { answered: false, asked: 1 },
    start: (s) => asking.next(s, asking.send("server", ask), ...(retries === "none" ? [] : [asking.setTimer("retry")])),
    receive: { Answer: (s) => s.answered ? ignore : asking.next({ ...s, answered: true }) },
    timers: {
      retry: (s) =>
        s.answered
          ? ignore
          : retries === "forever"
          ? asking.next(s, asking.send("server", ask), asking.setTimer("retry"))
          : asking.next({ ...s, asked: 2 }, asking.send("server", ask)),
    },
  })

/** A server that responds from request number `from` onwards. */
const server = (from: number) =>
  serving.process({
    initial: { asked: 0 },
    receive: {
      Ask: ({ asked }) =>
        asked + 1 >= from ? served({ asked: from }, serve("client", answer)) : served({ asked: asked + 1 }),
    },
    restart: (s) => s.asked > 0 ? served({ asked: 0 }, serve("client", answer)) : ignore,
  })

const isAnswered = (
  retries: Parameters<typeof client>[0],
  from: number,
  network: ReturnType<typeof unordered> | ReturnType<typeof fifo> = unordered(),
  faults: Faults = {},
  options: { readonly faults?: "stuck" | "allowed" } = {},
) => {
  const { deadlockFree, model } = system({
    name: "an answer",
    processes: [named("client", client(retries)), named("server", server(from))],
    network,
    faults,
  })
  return model({ isAnswered: deadlockFree((s) => s.state.client.answered, options) })
}

describe("deadlock detection", () => {
  const ofServer = { total: "unbounded", of: ["server"] } as const

  it.each(
    [
      ["nothing", {}, {}],
      ["a crash, after which it answers", {}, { crashRecovery: ofServer }],
      ["a new machine", {}, { replacement: ofServer }],
      ["a pause", {}, { pause: "unbounded" }],
      ["a partition", { partitions: "unbounded" }, {}],
      ["a link that is cut", { links: "unbounded" }, {}],
      ["a message that arrives again", { duplication: "unbounded" }, {}],
      ["a message that arrives twice", { duplication: 3 }, {}],
    ] as const,
  )("reports a stuck state despite this possible fault: %s", (_, network, faults) => {
    expect(outcomeOf(isAnswered("none", 2, unordered(network), faults))).toEqual(violated("deliver"))
  })

  it("reports a stuck state despite unbounded duplication over fifo", () => {
    expect(outcomeOf(isAnswered("none", 2, fifo({ duplication: "unbounded" })))).toEqual(violated("deliver"))
  })

  it("counts a fault as progress if the property allows faults", () => {
    const crashing = isAnswered("none", 2, unordered(), { crashRecovery: ofServer }, { faults: "allowed" })
    expect(outcomeOf(crashing)).toEqual({ ...holds, untested: ["no behaviour terminates"] })
    const { deadlockFree } = variables({})
    expect(() => deadlockFree(() => true, { faults: "none" as "stuck" })).toThrow(`faults is "none"; expected`)
  })

  it("counts restart, resume and heal as progress", () => {
    const ends = unordered({ duplication: "unbounded", links: 1, partitions: 1 })
    expect(outcomeOf(isAnswered("forever", 1, ends, { crashRecovery: 1, pause: 1 })).verdict).toBe("holds")
  })
})

describe("under unbounded duplication", () => {
  const repeating = unordered({ duplication: "unbounded" })

  it("the first delivery of a message counts as progress", () => {
    expect(outcomeOf(isAnswered("none", 1, repeating))).toEqual(holds)
    expect(outcomeOf(isAnswered("once more", 1, repeating))).toEqual(holds)
    expect(outcomeOf(isAnswered("forever", 2, repeating))).toEqual(holds)
  })

  it("a message from a crashed sender need not be delivered", () => {
    const crashes = { crashStop: { total: 1, of: ["client"] } }
    const { deadlockFree, model } = system({
      name: "an order",
      processes: [named("client", client("none")), named("server", server(1))],
      network: repeating,
      faults: crashes,
    })
    expect(outcomeOf(model({ isAsked: deadlockFree((s) => s.state.server.asked > 0) }))).toEqual(violated("stop"))
  })

  it("a client that retries forever without a response is deadlocked", () => {
    const deaf = serving.process({ initial: { asked: 0 }, receive: { Ask: () => ignore } })
    const useless = serving.process({ initial: { asked: 0 }, receive: { Ask: (s) => served(s, serve("client", ask)) } })
    const polling = asking.process({
      initial: { answered: false, asked: 1 },
      start: (s) => asking.next(s, asking.setTimer("retry")),
      receive: { Ask: () => ignore },
      timers: { retry: (s) => asking.next(s, asking.send("server", ask), asking.setTimer("retry")) },
    })
    for (const [sender, receiver] of [[client("forever"), deaf], [polling, useless]] as const) {
      const { deadlockFree, model } = system({
        name: "a poll",
        processes: [named("client", sender), named("server", receiver)],
        network: repeating,
      })
      const waits = model({ isAnswered: deadlockFree((s) => (s.state.client as { answered: boolean }).answered) })
      expect(outcomeOf(waits).verdict).toBe("violated")
    }
  })

  it("undelivered messages are tracked only if a property needs them", () => {
    const named = (model: AnyModel) => Object.keys(model.variables).includes("yet to arrive")
    expect(named(isAnswered("none", 1, repeating))).toBe(true)
    expect(named(isAnswered("none", 1, repeating, {}, { faults: "allowed" }))).toBe(false)
    expect(named(isAnswered("none", 1))).toBe(false)
    const safe = isAnswered("none", 2, repeating).withProperties?.({}) as AnyModel
    expect(named(safe)).toBe(false)
    // A variant that adds deadlock freedom turns the tracking on.
    const withDeadlockCheck = variant(safe, "and it ends", ({ deadlockFree }) => ({
      properties: { isAnswered: deadlockFree((s: any) => s.state.client.answered) },
    }))
    expect(outcomeOf(withDeadlockCheck)).toEqual(violated("deliver"))
  })
})

describe("the fault flag of a step", () => {
  const faultFlags = (model: AnyModel) => {
    const steps = new Set<string>()
    const follows: GraphProperty = {
      kind: "follows",
      about: "graph",
      sought: "counterexample",
      labels: [],
      follow: () => ({
        state: () => {},
        step: (_, __, action, ___, isFault) => void steps.add(`${action} ${isFault}`),
        expanded: () => {},
        violatedIn: () => undefined,
      }),
    }
    const { withProperties } = model
    outcomeOf(withProperties?.({ follows }) ?? { ...model, properties: { follows } })
    return [...steps].toSorted()
  }

  it("is passed to graph observers", () => {
    expect(faultFlags(isAnswered("none", 2, unordered({ duplication: "unbounded" })))).toEqual([
      "deliver false",
      "deliver true",
    ])
    const { action, model } = variables({ n: range(0, 2) })
    const falling = model({
      name: "falling",
      initial: { n: 0 },
      actions: { rise: action((s) => s.n < 2 && { n: 2 }), fall: fault(action(() => ({ n: 0 }))) },
    })
    expect(faultFlags(falling)).toEqual(["fall true", "rise false"])
  })

  it("is preserved when a variant replaces a fault", () => {
    const { action, model } = variables({ n: range(0, 2) })
    const falling = model({ name: "falling", initial: { n: 2 }, actions: { fall: fault(action(() => ({ n: 0 }))) } })
    const stumbling = variant(falling, "stumbling", ({ action }) => ({
      actions: { fall: action(({ n }) => n > 0 && { n: n - 1 }) },
    }))
    expect(faultFlags(stumbling)).toEqual(["fall true"])
  })

  it("is set for a wrong suspicion, but not for a correct one", () => {
    const waiting = machine({ durable: { gaveUp: Schema.Boolean }, messages: Schema.Never, timers: ["other"] })
    const watcher = waiting.process({
      initial: { gaveUp: false },
      start: (s) => waiting.next(s, waiting.setTimer("other")),
      timers: { other: () => waiting.next({ gaveUp: true }) },
    })
    const other = machine({ messages: Schema.Never }).process({ initial: {} })
    const watching = (wrongSuspicions: number, faults: Faults) => {
      const { deadlockFree, model } = system({
        name: "a watch",
        processes: [named("watcher", watcher), named("other", other)],
        network: unordered(),
        detector: { kind: "eventuallyPerfect", wrongSuspicions },
        faults,
      })
      return model({ givesUp: deadlockFree((s) => s.state.watcher.gaveUp || s.status.other === "up") })
    }
    expect(faultFlags(watching(1, { crashStop: { total: 1, of: ["other"] } }))).toEqual([
      "stop true",
      "timeout false",
      "timeout true",
    ])
    expect(outcomeOf(watching(1, { crashStop: { total: 1, of: ["other"] } }))).toEqual(holds)
  })
})

describe("at the horizon of a clock", () => {
  const waking = machine({ volatile: { awake: Schema.Boolean }, messages: Schema.Never, timers: ["alarm"] })
  const sleeping = (after: number, clock: Clock) => {
    const sleeper = waking.process({
      initial: { awake: false },
      start: (s) => waking.next(s, waking.setTimer("alarm", after)),
      timers: { alarm: () => waking.next({ awake: true }) },
    })
    const { deadlockFree, model } = system({
      name: "a night",
      processes: [named("sleeper", sleeper)],
      network: unordered(),
      clock,
    })
    return model({ wakesUp: deadlockFree((s) => s.state.sleeper.awake) })
  }

  it("waiting for a later timer is not a deadlock", () => {
    expect(outcomeOf(sleeping(2, { horizon: 3 }))).toEqual(holds)
    const untested = ["no behaviour terminates"]
    expect(outcomeOf(sleeping(5, { horizon: 3 }))).toEqual({ ...holds, untested })
    expect(outcomeOf(sleeping(4, { horizon: 3, skew: 1 })).verdict).toBe("holds")
  })

  it("waiting for a message's minimum delay is not a deadlock", () => {
    const calling = machine({ volatile: { awake: Schema.Boolean }, messages: Ask })
    const one = calling.process({
      initial: { awake: true },
      start: (s) => calling.next(s, calling.send("other", ask)),
      receive: { Ask: () => ignore },
    })
    const other = calling.process({ initial: { awake: false }, receive: { Ask: () => calling.next({ awake: true }) } })
    const { deadlockFree, model } = system({
      name: "a call",
      processes: [named("one", one), named("other", other)],
      network: unordered({ delay: { min: 3, max: 4 } }),
      clock: { horizon: 2 },
    })
    expect(outcomeOf(model({ wakesUp: deadlockFree((s) => s.state.other.awake) })).verdict).toBe("holds")
  })
})
