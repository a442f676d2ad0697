import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import {
  type AnyModel,
  type AnyNetwork,
  connections,
  defer,
  eventuallySynchronous,
  expectingFailures,
  faultsEnd,
  fifo,
  ignore,
  InvalidDefinition,
  isQuiet,
  longTimeouts,
  machine,
  named,
  system,
  timersWhen,
  unordered,
  variant,
} from "../../../../src/index.ts"
import { systemPartsOf } from "../../../../src/model/system-parts.ts"

const checked = (model: AnyModel, options: CheckOptions = {}) =>
  Effect.runSync(check(model, { maxStates: 300, ...options }))

const { input, next, process, send, setTimer } = machine({
  durable: { count: Schema.Int, isOpen: Schema.Boolean },
  messages: Schema.TaggedUnion({ Beat: {}, Other: {}, Ack: {} }),
  timers: ["beat", "spare"],
})
const initial = { count: 0, isOpen: false }
const idle = { beat: () => ignore, spare: () => ignore }

/** Sends these messages whenever its timer fires. */
const beating = (to: string, ...tags: ReadonlyArray<"Beat" | "Other">) =>
  process({
    initial,
    start: (state) => next(state, setTimer("beat")),
    timers: { ...idle, beat: (state) => next(state, ...tags.map((_tag) => send(to, { _tag })), setTimer("beat")) },
  })

interface World {
  readonly network?: AnyNetwork
  readonly faults?: object
  /** The reaction of the standby to a heartbeat, until an input opens it. */
  readonly early?: typeof defer | typeof ignore
  /** Whether the heartbeats go through a third process. */
  readonly isRelayed?: boolean
}

const heartbeat = ({ early, faults = {}, isRelayed = false, network = unordered() }: World): any => {
  const standby = process({
    initial,
    timers: idle,
    inputs: early === undefined ? {} : { open: input((state) => next({ ...state, isOpen: true })) },
    receive: { Beat: (state) => early !== undefined && !state.isOpen ? early : next({ ...state, count: 1 }) },
  })
  const relay = process({
    initial,
    timers: idle,
    receive: { Beat: (state, beat) => next(state, send("standby", beat)) },
  })
  const senders = isRelayed
    ? [named("primary", beating("relay", "Beat")), named("relay", relay)]
    : [named("primary", beating("standby", "Beat"))]
  return system({ name: "heartbeat", processes: [...senders, named("standby", standby)], network, faults })
}

const ONCE = { total: 1, of: ["standby"] }
const CRASHING: World = { faults: { crashRecovery: ONCE } }

const beatsIn = (s: any): number =>
  "channels" in s ? s.channels["primary → standby"].length : s.network.where({ to: "standby" }).length

describe("a backlog ends the search of a heartbeat", () => {
  it.each<[string, World]>([
    ["that is down", CRASHING],
    ["that defers it", { network: fifo(), early: defer }],
    ["that is down, through a relay", { ...CRASHING, isRelayed: true }],
    ["that is down, in a queue", { ...CRASHING, network: fifo() }],
    ["that is paused, over a connection", { network: connections(), faults: { pause: ONCE } }],
    ["that is being replaced", { faults: { replacement: ONCE } }],
    ["across a partition", { network: unordered({ partitions: 1 }) }],
    ["across a cut link", { network: fifo({ links: 1 }) }],
    ["that ignores it, in a network that keeps it", { network: unordered({ ignored: "kept" }), early: ignore }],
  ])("to a process %s", (_, world) => {
    const { model, reachable } = heartbeat(world)
    const hears = model({ hears: reachable((s: any) => s.state.standby.count === 1) })
    const ends = (timed: AnyModel): boolean =>
      checked({ ...timed, properties: {} }, { maxStates: 100 }).stopped === undefined
    expect([ends(longTimeouts(hears)), ends(longTimeouts(hears, { backlog: 2 }))]).toEqual([false, true])
    expect(checked(longTimeouts(hears, { backlog: 2 })).verdict).toBe("holds")
  })
})

describe.each([unordered(), fifo()])("a backlog in a network that is $order", (network) => {
  it("keeps exactly that many copies", () => {
    const { always, model, reachable } = heartbeat({ ...CRASHING, network })
    const three = model({ most: always((s: any) => beatsIn(s) <= 3), some: reachable((s: any) => beatsIn(s) === 3) })
    expect(checked(longTimeouts(three, { backlog: 3 })).verdict).toBe("holds")
  })

  it("loses no copy of a message that was not waiting", () => {
    const counting = process({
      initial,
      timers: idle,
      receive: { Beat: (state) => next({ ...state, count: (state.count + 1) % 3 }) },
    })
    const processes = [named("primary", beating("standby", "Beat", "Beat", "Beat")), named("standby", counting)]
    const { always, model }: any = system({ name: "bursts", processes, network })
    const whole = model({ whole: always((s: any) => !isQuiet(s) || s.state.standby.count === 0) })
    expect(checked(longTimeouts(whole, { backlog: 1 })).verdict).toBe("holds")
  })

  it("is no default, since it hides a bug that needs more copies", () => {
    const client = process({
      initial,
      start: (state) => next(state, setTimer("beat")),
      timers: {
        ...idle,
        beat: (state) => state.isOpen ? ignore : next(state, send("standby", { _tag: "Beat" }), setTimer("beat")),
      },
      receive: { Ack: (state) => next({ ...state, isOpen: true }) },
    })
    const counting = process({
      initial,
      timers: idle,
      receive: { Beat: (state) => next({ ...state, count: state.count + 1 }, send("client", { _tag: "Ack" })) },
    })
    const processes = [named("client", client), named("standby", counting)]
    const { always, model }: any = system({ name: "counted", processes, network, faults: { pause: ONCE } } as never)
    const few = model({ few: always((s: any) => s.state.standby.count < 4) })
    for (const options of [{}, { reduce: true }, { reduceAll: true }]) {
      const verdicts = [{}, { backlog: 4 }, { backlog: 3 }].map((one) =>
        checked(longTimeouts(few, one), options).verdict
      )
      expect(verdicts).toEqual(["violated", "violated", "holds"])
    }
  })
})

describe("a backlog", () => {
  const { always, eventually, model } = heartbeat(CRASHING)
  const atMost = (copies: number): AnyModel => model({ few: always((s: any) => beatsIn(s) <= copies) })
  const guardsOf = (timed: AnyModel) =>
    checked(timed, { maxStates: 1 }).assumptions!.filter(({ kind }) => kind === "guard").map((one) => one.description)

  it("keeps the first copies of each message in a queue, in their order", () => {
    const deaf = process({ initial, timers: idle, receive: { Beat: () => defer } })
    const processes = [named("primary", beating("standby", "Beat", "Other")), named("standby", deaf)]
    const two: any = system({ name: "two", processes, network: fifo() })
    const queueOf = (s: any): string => s.channels["primary → standby"].map(({ _tag }: any) => _tag[0]).join("")
    const queues = two.model({ known: two.always((s: any) => ["", "BO", "BOBO"].includes(queueOf(s))) })
    expect(checked(longTimeouts(queues, { backlog: 2 }))).toMatchObject({ verdict: "holds", distinct: 3 })
  })

  it("is stated in the report", () => {
    const [timeouts, ...others] = guardsOf(longTimeouts(atMost(2)))
    expect(others).toEqual([])
    expect(guardsOf(longTimeouts(atMost(2), { backlog: 2 }))).toEqual([
      timeouts,
      "such a timeout leaves at most 2 copies of a waiting message in flight; further copies are lost",
    ])
  })

  it("applies only when a long timer fires", () => {
    const verdictIf = (long: string) => checked(longTimeouts(atMost(2), { timers: [long], backlog: 2 })).verdict
    expect(["beat", "spare"].map(verdictIf)).toEqual(["holds", "violated"])
  })

  it("is the smaller one if it is given twice", () => {
    for (const [inner, outer] of [[1, 3], [3, 1], [1, undefined]]) {
      const twice = longTimeouts(longTimeouts(atMost(1), { backlog: inner! }), outer ? { backlog: outer } : {})
      expect([checked(twice).verdict, systemPartsOf(twice).longTimeouts]).toEqual(["holds", { backlog: 1 }])
    }
  })

  it.each([0, -1, 1.5, Infinity, "2", null])("cannot be %s", (backlog) => {
    const applied = () => longTimeouts(atMost(2), { backlog } as never)
    expect(applied).toThrow(InvalidDefinition)
    expect(applied).toThrow("expected an integer of at least 1")
  })

  it("stays in force inside and outside other wrappers", () => {
    const hears = model({ ...atMost(2).properties, hears: eventually((s: any) => s.state.standby.count === 1) })
    const wrappers: ReadonlyArray<(given: AnyModel) => AnyModel> = [
      (given) => given.withProperties!(given.properties),
      (given) => variant(given, "other properties", () => ({ properties: { ...given.properties } })),
      (given) =>
        variant(given, "guarded", () => {
          const { timeout } = given.actions
          return { actions: { timeout: { ...timeout, run: (s, args) => timeout.run(s, args) } }, assumption: null }
        }),
      (given) => timersWhen(given, "always", () => true),
      faultsEnd,
      eventuallySynchronous,
      expectingFailures,
    ]
    const bounded = (given: AnyModel): AnyModel => longTimeouts(given, { backlog: 2 })
    for (const derived of wrappers.flatMap((wrap) => [wrap(bounded(hears)), bounded(wrap(hears))])) {
      expect([checked(derived).verdict, systemPartsOf(derived).longTimeouts]).toEqual(["holds", { backlog: 2 }])
      expect(guardsOf(derived).filter((text) => text.includes("at most 2 copies"))).toHaveLength(1)
    }
  })

  it("applies to random walks", () => {
    const walked = (timed: AnyModel) => Effect.runSync(check(timed, { search: "walk", walks: 50, depth: 20 }))
    expect(walked(longTimeouts(atMost(2))).verdict).toBe("violated")
    expect(walked(longTimeouts(atMost(2), { backlog: 2 })).verdict).toBe("incomplete")
  })
})
