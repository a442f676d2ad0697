import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { replay } from "../../../../model-check/testing/replay.ts"
import {
  type AnyModel,
  type AnyNetwork,
  type Budget,
  composedProcess,
  composedSystem,
  connections,
  defer,
  eventuallySynchronous,
  faultsEnd,
  fifo,
  ignore,
  machine,
  named,
  subsystem,
  system,
  unordered,
  variables,
  variant,
} from "../../../../src/index.ts"
import { slow } from "../../../support/slow.ts"

/**
 * The verdict on the only property of a model. A lasso must also pass the replay, which checks fairness independently.
 */
const verdictOf = (model: AnyModel) => {
  const [result] = Effect.runSync(check(model, { maxStates: 5_000 })).properties
  if (result?.trace !== undefined) expect(replay(model, result.trace).violation?.property).toBe(result.name)
  return result?.verdict
}

const messages = Schema.TaggedUnion({ Ping: {}, Pong: {}, Noise: {} })
const { cancelTimer, due, input, next, process, send, setTimer } = machine({
  volatile: { done: Schema.Boolean },
  messages,
  timers: ["main", "side", "b"],
})
type Whole = Parameters<typeof process>[0]
type Definition = Omit<Whole, "initial" | "timers"> & { readonly timers?: Partial<Whole["timers"]> }
const finish = () => next({ done: true })
const nothing = () => ignore

/** The system of the processes `a` and `b`. */
const pair = (a: Definition, b: Definition, world: object = {}) => {
  const of = ({ receive, timers, ...definition }: Definition) =>
    process(
      {
        ...definition,
        initial: { done: false },
        receive: { Ping: nothing, Pong: nothing, Noise: nothing, ...receive },
        timers: { main: nothing, side: nothing, b: nothing, ...timers },
      },
    )
  return system({ name: "pair", processes: [named("a", of(a)), named("b", of(b))], network: unordered(), ...world })
}

/** The model with the property that `a` is eventually done. */
const finishing = (a: Definition, b: Definition = {}, world: object = {}): AnyModel => {
  const { eventually, model } = pair(a, b, world)
  return model({ done: eventually((s) => s.state.a.done) })
}

const ping = send("a", { _tag: "Ping" })
/** A process that sends these messages every two ticks. */
const repeating = (...sent: ReadonlyArray<typeof ping>): Definition => {
  const again = (state: { readonly done: boolean }) => next(state, sent, setTimer("main", 2))
  return { start: again, timers: { main: again } }
}
const listening: Definition = { receive: { Ping: finish } }
const pausing = { faults: { pause: { total: "unbounded", of: ["a"] } } }

describe("a message", () => {
  slow("may take the longest delay every time", () => {
    // `a` times out after 5 ticks, and accepts only the response of its current round.
    const round = Schema.Literals([0, 1])
    const rounds = Schema.TaggedUnion({ Request: { round }, Response: { round } })
    const calling = machine({ volatile: { round, done: Schema.Boolean }, messages: rounds, timers: ["retry"] })
    const call = (round: 0 | 1) =>
      calling.next({ round, done: false }, calling.send("b", { _tag: "Request", round }), calling.setTimer("retry", 5))
    const caller = calling.process({
      initial: { round: 0, done: false },
      start: () => call(0),
      receive: { Response: (state, { round }) => round === state.round ? calling.next({ round, done: true }) : ignore },
      timers: { retry: ({ done, round }) => done ? ignore : call(round === 0 ? 1 : 0) },
    })
    const serving = machine({ messages: rounds })
    const server = serving.process({
      initial: {},
      receive: { Request: (state, { round }) => serving.next(state, serving.send("a", { _tag: "Response", round })) },
    })
    const within = (max: number) => {
      const network = unordered({ delay: { min: 1, max } })
      const { eventually, model } = system({
        name: "call",
        processes: [named("a", caller), named("b", server)],
        network,
        clock: {},
      })
      return verdictOf(model({ done: eventually((s) => s.state.a.done) }))
    }
    expect([within(2), within(3)]).toEqual(["holds", "violated"])
  })

  it.each<[string, AnyNetwork]>([
    ["behind another one on fifo", fifo({ loss: "unbounded", delay: { min: 0, max: 1 } })],
    ["before it is old enough, on unordered", unordered({ loss: "unbounded", delay: { min: 1, max: 1 } })],
    ["before it is old enough, on fifo", fifo({ loss: "unbounded", delay: { min: 1, max: 1 } })],
  ])("that is resent forever is not always lost %s", (_, network) => {
    expect(verdictOf(finishing(listening, repeating(send("a", { _tag: "Noise" }), ping), { network, clock: {} }))).toBe(
      "holds",
    )
  })

  it("that its receiver defers may always be lost", () => {
    const network = unordered({ loss: "unbounded", delay: { min: 1, max: 1 } })
    const model = finishing({ receive: { Ping: () => defer } }, repeating(ping), { network, clock: {} })
    expect(verdictOf(variant(model, "few", () => ({ constraint: (s: any) => s.network.size < 2 })))).toBe("violated")
  })
})

describe("unbounded duplication", () => {
  /** `b` sends Noise and Ping. Ping starts a job at `a`, and Noise, if it comes second, aborts it; then `b` retries. */
  const aborting = (duplication: Budget) => {
    const job = machine({ volatile: { job: Schema.Literals(["idle", "busy", "done"]) }, messages, timers: ["work"] })
    const worker = job.process({
      initial: { job: "idle" },
      receive: {
        Ping: (state) => state.job === "idle" ? job.next({ job: "busy" }, job.setTimer("work")) : ignore,
        Noise: (state) =>
          state.job === "busy"
            ? job.next({ job: "idle" }, job.cancelTimer("work"), job.send("b", { _tag: "Pong" }))
            : ignore,
      },
      timers: { work: () => job.next({ job: "done" }) },
    })
    const bare = machine({ messages })
    const order = () => bare.next({}, bare.send("a", { _tag: "Noise" }), bare.send("a", { _tag: "Ping" }))
    const processes = [
      named("a", worker),
      named("b", bare.process({ initial: {}, start: order, receive: { Pong: order } })),
    ] as const
    const { eventually, model } = system({ name: "aborting", processes, network: unordered({ duplication }) })
    return model({ done: eventually((s) => s.state.a.job === "done") })
  }

  it.each([["faultsEnd", faultsEnd], ["eventuallySynchronous", eventuallySynchronous]])(
    "hides no livelock under %s",
    (_, assuming) => {
      expect([0, "unbounded" as const].map((budget) => verdictOf(assuming(aborting(budget))))).toEqual([
        "violated",
        "violated",
      ])
    },
  )

  const network = unordered({ duplication: "unbounded" })

  it("ends with the other faults, for a message that is not resent", () => {
    const debounced = finishing(
      { receive: { Ping: (state) => next(state, setTimer("main")) }, timers: { main: finish } },
      { start: (state) => next(state, ping) },
      { network },
    )
    expect([verdictOf(debounced), verdictOf(faultsEnd(debounced))]).toEqual(["violated", "holds"])
  })

  const counting = () => {
    const { next, process, send } = machine({ volatile: { seen: Schema.Literals([0, 1, 2]) }, messages })
    const counter = process({
      initial: { seen: 0 },
      start: (state) => next(state, send("a", { _tag: "Ping" })),
      receive: { Ping: ({ seen }) => next({ seen: seen === 0 ? 1 : 2 }) },
    })
    return system({ name: "counting", processes: [named("a", counter)], network })
  }

  it("does not oblige a duplicate to arrive under a refinement with liveness", () => {
    const { model, refines } = counting()
    const reaching = (goal: number) => {
      const { action, eventually, model } = variables({ seen: [0, 1, 2] })
      const count = action({ seen: [1, 2] }, (_, { seen }) => ({ seen }))
      return model({
        name: "count",
        initial: { seen: 0 },
        actions: { count },
        properties: { goal: eventually((s) => s.seen >= goal) },
      })
    }
    const refining = (goal: number) =>
      verdictOf(model({ counts: refines(reaching(goal), { seen: (s) => s.state.a.seen }, { liveness: true }) }))
    expect([refining(1), refining(2)]).toEqual(["holds", "violated"])
  })

  it("rejects a liveness property that is added after the system was compiled without one", () => {
    const { eventually, model } = counting()
    const late = { ...model(), properties: { twice: eventually((s) => s.state.a.seen === 2) } }
    expect(Effect.runSync(Effect.flip(check(late))).message).toContain("compiled without a liveness property")
  })
})

describe("a timer", () => {
  const alarm: Definition = { start: (state) => next(state, setTimer("main", 2)), timers: { main: finish } }

  it.each([["without a clock", {}], ["with a clock", { clock: {} }]])(
    "need not fire if it is reset forever, %s",
    (_, world) => {
      const debounce = finishing(
        { ...alarm, inputs: { key: input((state) => next(state, setTimer("main", 2))) } },
        {},
        world,
      )
      expect([verdictOf(finishing(alarm, {}, world)), verdictOf(debounce)]).toEqual(["holds", "violated"])
    },
  )

  it("is reported as reset in a lasso that keeps postponing it", () => {
    const debounce = finishing({ ...alarm, inputs: { key: input((state) => next(state, setTimer("main"))) } })
    const [result] = Effect.runSync(check(debounce)).properties
    expect(result?.trace?.steps.map(({ action }) => action)).toEqual([null, "a.key"])
    expect(result?.fairness).toMatchObject([{ action: "timeout", kept: "reset", step: 1 }])
  })

  it.each([["without a clock", {}], ["with a clock", { clock: {} }]])(
    "fires although its process pauses repeatedly, %s",
    (_, world) => expect(verdictOf(finishing(alarm, {}, { ...pausing, ...world }))).toBe("holds"),
  )

  it("fires under eventual synchrony although another one keeps the network busy", () => {
    const beat = (state: { readonly done: boolean }) => next(state, setTimer("side"))
    const heart: Definition = {
      start: beat,
      receive: { Noise: beat },
      timers: { side: (state) => next(state, send("b", { _tag: "Noise" })) },
    }
    expect(verdictOf(eventuallySynchronous(finishing(alarm, heart)))).toBe("holds")
  })

  it("fires although timers of 0 ticks are set repeatedly", () => {
    const busy = { ...alarm, inputs: { poke: input((state) => next(state, setTimer("side", 0))) } }
    expect(verdictOf(finishing(busy, {}, { clock: {} }))).toBe("holds")
  })

  it("of 0 ticks need not fire if it is cancelled in time", () => {
    const inputs = {
      arm: input((state) => next(state, setTimer("main", 0))),
      disarm: input((state) => next(state, cancelTimer("main"))),
    }
    const { leadsTo, model } = pair({ inputs, timers: { main: finish } }, {}, { clock: {} })
    expect(verdictOf(model({ fires: leadsTo((s) => s.timers.size > 0, (s) => s.state.a.done) }))).toBe("violated")
  })

  it("leaves the verdict open if time cannot pass", () => {
    const spin = (state: { readonly done: boolean }) => next(state, setTimer("side", 0))
    const { remarks, verdict } = Effect.runSync(
      check(finishing(alarm, { start: spin, timers: { side: spin } }, { clock: {} })),
    )
    expect([verdict, remarks?.[0]]).toEqual(["incomplete", expect.stringContaining("time that stands still")])
  })
})

describe("unbounded pauses", () => {
  it("only delay a due input", () => {
    expect(verdictOf(finishing({ inputs: { go: due(input(finish)) } }, {}, pausing))).toBe("holds")
  })

  /** The property that `a` is done once `b` has stopped. */
  const noticing = (a: Definition, world: object) => {
    const faults = { ...pausing.faults, crashStop: { total: 1, of: ["b"] } }
    const { leadsTo, model } = pair(a, {}, { ...world, faults })
    return verdictOf(model({ notices: leadsTo((s) => s.status.b === "stopped", (s) => s.state.a.done) }))
  }

  it("only delay the notice of a closed connection", () => {
    expect(noticing({ closed: finish }, { network: connections() })).toBe("holds")
  })

  it("only delay a correct suspicion", () => {
    const watching: Definition = { start: (state) => next(state, setTimer("b")), timers: { b: finish } }
    expect(noticing(watching, { detector: "perfect" })).toBe("holds")
  })
})

describe("a failure detector", () => {
  const watching: Definition = { start: (state) => next(state, setTimer("b")), timers: { b: finish } }

  it("need not suspect wrongly, even if it is unreliable; a plain timer must fire", () => {
    expect(verdictOf(finishing(watching, {}, { detector: "unreliable" }))).toBe("violated")
    expect(verdictOf(finishing(watching))).toBe("holds")
  })

  it("does not resolve a deadlock by a wrong suspicion", () => {
    const { deadlockFree, model } = pair(watching, {}, { detector: "unreliable" })
    expect(verdictOf(model({ ends: deadlockFree((s) => s.state.a.done) }))).toBe("violated")
  })

  it("stays unreliable when faults end, until the network is synchronous", () => {
    const restless = pair(
      {
        ...watching,
        timers: { b: () => next({ done: true }, setTimer("side")), side: () => next({ done: false }, setTimer("b")) },
      },
      {},
      { detector: "unreliable" },
    )
    const calm = restless.model({ calm: restless.eventuallyAlways((s) => !s.state.a.done) })
    expect([verdictOf(faultsEnd(calm)), verdictOf(eventuallySynchronous(calm))]).toEqual(["violated", "holds"])
  })

  it("may miss a process that is down only briefly, however often", () => {
    const faults = { crashRecovery: { total: "unbounded", of: ["b"] } }
    const { model, leadsTo } = pair(watching, {}, { detector: "perfect", faults })
    const { trace } =
      Effect.runSync(check(model({ notices: leadsTo((s) => s.status.b === "down", (s) => s.state.a.done) })))
        .properties[0] ?? {}
    expect(trace?.steps.slice(1).map(({ action }) => action)).toEqual(["crash", "restart"])
  })

  it.each([["a process of the subsystem", {}], ["a role", { a: "watcher" }]])(
    "of one subsystem does not govern the plain timeout of %s in another",
    (_, players: { readonly a?: string }) => {
      const plain = subsystem("plain", pair(watching, {}).definition, { b: "both", ...players })
      const watched = subsystem("watched", pair(watching, {}, { detector: "perfect" }).definition, { b: "both" })
      const roles = plain.roles as any
      const { always, model } = composedSystem({
        name: "whole",
        subsystems: [plain, watched],
        processes: [
          named("both", composedProcess({ plain: roles.b, watched: watched.roles.b })),
          ...players.a === undefined ? [] : [named("watcher", composedProcess({ plain: roles.a }))],
        ],
        network: unordered(),
      })
      const waits = (isDone: (state: any) => boolean) => verdictOf(model({ waits: always((s) => !isDone(s.state)) }))
      expect(waits((state) => players.a === undefined ? state["plain.a"].done : state.watcher["plain.done"])).toBe(
        "violated",
      )
      expect(waits((state) => state["watched.a"].done)).toBe("holds")
    },
  )
})

describe("the horizon of a clock", () => {
  const look = input((state, _, { now }) => !state.done && now >= 4 ? finish() : ignore)
  const verdicts = (horizon: number, inputs: NonNullable<Definition["inputs"]>) => {
    const { eventually, eventuallyAlways, model } = pair({ inputs }, {}, { clock: { horizon } })
    return [
      verdictOf(model({ expires: eventually((s) => s.state.a.done) })),
      verdictOf(model({ lasts: eventuallyAlways((s) => !s.state.a.done) })),
    ]
  }

  it("leaves liveness undecided if a handler would react differently later", () => {
    expect(verdicts(2, { look: due(look) })).toEqual(["incomplete", "incomplete"])
    expect(verdicts(5, { look: due(look) })).toEqual(["holds", "violated"])
  })

  it("does not hide a lasso that needs no time-dependent step", () => {
    expect(verdicts(2, { look })).toEqual(["violated", "incomplete"])
  })

  it("leaves liveness undecided for a later timer of a process that keeps pausing", () => {
    const alarm: Definition = { start: (state) => next(state, setTimer("main", 3)), timers: { main: finish } }
    expect(verdictOf(finishing(alarm, {}, { ...pausing, clock: { horizon: 1 } }))).toBe("incomplete")
  })
})

it("a system refines itself, with the fairness of a system on both sides", () => {
  const world = { network: unordered({ loss: "unbounded", delay: { min: 0, max: 1 } }), clock: {} }
  const { model, refines } = pair(listening, repeating(ping), world)
  const abstract = model()
  const mapping = Object.fromEntries(Object.keys(abstract.variables).map((name) => [name, (s: any) => s[name]]))
  expect(verdictOf(model({ itself: refines(abstract, mapping as never, { liveness: true }) }))).toBe("holds")
})
