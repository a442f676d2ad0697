import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { TraceReader } from "../../../../model-check/oracle/traces/trace-reader.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import {
  type AnyModel,
  type Clock as ClockDefinition,
  machine,
  named,
  system,
  unordered,
} from "../../../../src/index.ts"
import { naiveInitial, naiveSteps, plain, type State, text } from "../../../support/naive-twin.ts"
import { namesOf, randomSystem, type SystemDescription, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"
import { choices, chooser } from "./naive-judge.ts"

/** The time bound of the models, beyond the readings that are compared. */
const HORIZON = 7

type Clock = NonNullable<SystemDescription["clock"]>

/** Random systems with clocks, whose only unlogged faults are message loss and crash-stop. */
const clocked = (
  clock: fc.Arbitrary<Partial<Clock>>,
  of: (description: SystemDescription) => Partial<SystemDescription>,
) =>
  fc.tuple(
    systemDescription,
    fc.nat(1),
    clock,
    fc.constantFrom({ min: 0, max: 1 }, { min: 0, max: 2 }, { min: 1, max: 2 }, undefined),
  ).map(([description, late, clock, delay]): SystemDescription => ({
    ...description,
    behaviours: description.behaviours.map((behaviour) => ({ ...behaviour, unforced: undefined })),
    network: {
      order: "unordered",
      loss: "unbounded",
      duplication: 0,
      disconnects: 0,
      partitions: 0,
      links: 0,
      ignored: "dropped",
      delay,
    },
    faults: { crashStop: "unbounded", crashRecovery: 0, replacement: 0, pause: 0 },
    clock: { horizon: HORIZON, skew: 0, rate: { min: 1, max: 1 }, late, jumps: undefined, ...clock },
    detector: null,
    recorded: null,
    ghosts: {},
    ...of(description),
  }))

/** The process that takes a step, if any. */
const processOf = (action: string, { envelope, process, timer }: any): string | undefined => {
  const kind = action.replace(/And(Crash|Stop)$/, "")
  return kind === "deliver"
    ? envelope.to
    : kind === "timeout"
    ? timer.process
    : ["crash", "restart"].includes(kind)
    ? process
    : /^(\w+)\./.exec(action)?.[1]
}

const clockOf = (s: State, process: string): number => s["clock"] + s["offset"][process]

/** An in-flight message, with its ID. */
interface InFlight {
  readonly id: string
  readonly envelope: string
  /** When it was sent. */
  readonly at: number
}

/** The parameters as the runtime logs them: without message ages and timer deadlines. */
const loggedParameters = ({ envelope, timer, ...others }: any): NonNullable<TraceEvent["parameters"]> => ({
  ...others,
  ...(envelope !== undefined && { envelope: { from: envelope.from, to: envelope.to, message: envelope.message } }),
  ...(timer !== undefined && { timer: { process: timer.process, timer: timer.timer } }),
})

/** The per-process logs of a random walk. */
const logged = (
  model: AnyModel,
  names: ReadonlyArray<string>,
  { one }: ReturnType<typeof chooser>,
  length: number,
): ReadonlyArray<ReadonlyArray<TraceEvent>> => {
  let count = 0
  /** The in-flight messages of a state. Those in `before` keep their IDs. */
  const messagesIn = (s: State, before: ReadonlyArray<InFlight>): ReadonlyArray<InFlight> => {
    const left = [...before]
    return (plain(s["network"]) as ReadonlyArray<any>).map(({ age = 0, ...rest }) => {
      const envelope = text(rest)
      const index = left.findIndex((one) =>
        one.envelope === envelope && (rest.age === undefined || s["clock"] - one.at === age)
      )
      return left.splice(index, index < 0 ? 0 : 1)[0] ?? { id: `m${count++}`, envelope, at: s["clock"] }
    })
  }
  const sentBy = (name: string, now: ReadonlyArray<InFlight>, before: ReadonlyArray<InFlight> = []) =>
    now.filter((one) => !before.includes(one) && one.envelope.includes(`"from":${text(name)}`)).map(({ id }) => id)
  let state = naiveInitial(model)[0]
  let inFlight = messagesIn(state, [])
  const logs = new Map(names.map((name): [string, Array<TraceEvent>] => [
    name,
    [{ action: "begin", parameters: { process: name }, ticks: 0, sends: sentBy(name, inFlight) }],
  ]))
  for (let steps = 0; steps < length; steps++) {
    const all = naiveSteps(model, state)
    if (all.length === 0) break
    const { action, parameters, state: next } = one(all)
    const name = processOf(action, parameters)
    const { age, ...envelope }: { age?: number } = parameters["envelope"] ?? {}
    const received = action.startsWith("deliver")
      ? inFlight.find((one) =>
        one.envelope === text(envelope) && (age === undefined || state["clock"] - one.at === age)
      )
      : undefined
    const before = inFlight.filter((one) => one !== received)
    inFlight = messagesIn(next, before)
    if (name !== undefined) {
      logs.get(name)?.push({
        action,
        parameters: loggedParameters(parameters),
        state: { state: { [name]: plain(next.state[name]) as object } },
        // A crash has no clock reading.
        ...(action !== "crash" && { ticks: clockOf(state, name) }),
        ...(received !== undefined && state["clock"] - received.at > (age ?? 0) && { waited: true }),
        receives: received === undefined ? [] : [received.id],
        sends: sentBy(name, inFlight, before),
      })
    }
    state = next
  }
  return [...logs.values()]
}

/** Brute-force trace validation with explicit ticks, for logs that start with all clocks at 0. */
const isNaivelyExplained = (
  model: AnyModel,
  names: ReadonlyArray<string>,
  logs: ReadonlyArray<ReadonlyArray<TraceEvent>>,
) => {
  type Tried = { readonly state: State; readonly done: ReadonlyArray<number> }
  const start: Tried = { state: naiveInitial(model)[0], done: logs.map(() => 1) }
  const sent = (done: ReadonlyArray<number>) =>
    new Set(logs.flatMap((events, log) => events.slice(0, done[log]).flatMap(({ sends = [] }) => sends)))
  const tried = new Set<string>()
  for (const left = [start]; left.length > 0;) {
    const { done, state } = left.pop() as Tried
    const key = `${done} ${text(state)}`
    if (tried.has(key)) continue
    tried.add(key)
    const nexts = logs.map((events, log) => events[done[log]])
    if (nexts.every((event) => event === undefined)) return true
    const before = sent(done)
    for (const { action, parameters, state: next } of naiveSteps(model, state) as ReadonlyArray<any>) {
      const isEnd = action === "stop" && nexts[names.indexOf(parameters.process)] === undefined
      if (["tick", "lose"].includes(action) || isEnd) left.push({ state: next, done })
      const log = names.indexOf(processOf(action, parameters) ?? "")
      const event = nexts[log]
      if (event === undefined || event.action !== action || event.ticks !== clockOf(state, names[log])) {
        continue
      }
      if (event.receives?.every((message) => before.has(message)) !== true) continue
      const matches = text(loggedParameters(parameters)) === text(event.parameters) &&
        text(plain(next.state[names[log]])) === text((event.state as any).state[names[log]])
      if (matches) left.push({ state: next, done: done.with(log, done[log] + 1) })
    }
  }
  return false
}

/** Replaces `defer` with `ignore`: a deferred message is logged as `waited`, which hides its delay. */
const withoutWaiting = ({ behaviours }: SystemDescription): SystemDescription["behaviours"] =>
  JSON.parse(JSON.stringify(behaviours).replaceAll("\"defer\"", "\"ignore\"")).map(
    (behaviour: object) => ({ ...behaviour, unforced: undefined }),
  )

describe("clock readings", () => {
  slow("are accepted from a conforming system, under drift and skew", async () => {
    const clocks = fc.constantFrom<Partial<Clock>>(
      { skew: 1 },
      { rate: { min: 1, max: 2 } },
      { rate: { min: 2, max: 3 } },
      { rate: { min: 2, max: 2 } },
      {},
    )
    const crashing = () => ({ faults: { crashStop: 0, crashRecovery: 2, replacement: 0, pause: 0 } as const })
    await fc.assert(
      fc.property(clocked(clocks, crashing), choices, (description, choices) => {
        const model = randomSystem(description)
        const logs = logged(model, namesOf(description), chooser(choices), 30)
        expect(new Oracle(model).judge(...logs).verdict).toBe("consistent")
      }),
      { numRuns: models(30), ...replay },
    )
  }, 7_200_000)

  slow("get the same verdict as from the model with explicit ticks", async () => {
    const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
    await fc.assert(
      fc.property(
        clocked(fc.constant({}), (of) => ({ behaviours: withoutWaiting(of) })),
        choices,
        (description, choices) => {
          const model = randomSystem(description)
          const names = namesOf(description)
          const choose = chooser(choices)
          const logs = logged(model, names, choose, 12)
          fc.pre(logs.flat().length > names.length)
          const oracle = new Oracle(model)
          expect(oracle.judge(...logs).verdict).toBe("consistent")
          for (let times = 0; times < 3; times++) {
            const log = choose.choose(logs.length)
            // Spare the first event: the model starts all processes simultaneously, unlike a real system.
            const from = 1 + choose.choose(logs[log].length)
            const by = choose.one([-1, 1, 2])
            // Shift one reading, or all readings from that event on.
            const until = choose.choose(2) === 0 ? from : Infinity
            const wrong = logs.with(
              log,
              logs[log].map((event, at) =>
                at < from || at > until ? event : { ...event, ticks: (event.ticks as number) + by }
              ),
            )
            if (wrong.flat().some(({ ticks = 0 }) => ticks < 0 || ticks >= HORIZON)) continue
            const { verdict } = oracle.judge(...wrong)
            seen[verdict]++
            expect(verdict).toBe(isNaivelyExplained(model, names, wrong) ? "consistent" : "inconsistent")
          }
        },
      ),
      reaching(25, { consistent: 1, inconsistent: 1 }, () => seen),
    )
    expect(seen.unknown).toBe(0)
  }, 7_200_000)

  const Ball = Schema.TaggedStruct("Ball", {})
  const { next, process, send, setTimer } = machine({
    volatile: { hits: Schema.Int },
    messages: Ball,
    timers: ["serve"],
  })
  const player = (other: string, serves: boolean) =>
    process({
      initial: { hits: 0 },
      start: (state) => serves ? next(state, setTimer("serve", 5)) : next(state),
      receive: { Ball: ({ hits }) => next({ hits: hits + 1 }, send(other, Ball.make({}))) },
      timers: { serve: (state) => next(state, send(other, Ball.make({}))) },
    })
  const match = (clock: Omit<ClockDefinition, "horizon">, delay = { min: 0, max: 100 }) =>
    system({
      name: "ping-pong",
      processes: [named("ann", player("bob", true)), named("bob", player("ann", false))],
      network: unordered({ delay }),
      clock: { horizon: 1, ...clock },
    }).model()
  const begin = (name: string, ticks: number) => ({ action: "begin", parameters: { process: name }, ticks })
  const hit = (to: string, ticks: number, receives: string, sends: string) => ({
    action: "deliver",
    parameters: { envelope: { to } },
    ticks,
    receives: [receives],
    sends: [sends],
  })
  const serve = { action: "timeout", parameters: { timer: { process: "ann" } }, sends: ["1"] }
  /** Ann serves at 105 on her clock. Each player then receives the ball twice, the given number of ticks apart. */
  const rally = (ann: number, bob: number) => [
    [begin("ann", 100), { ...serve, ticks: 105 }, hit("ann", 105, "2", "3"), hit("ann", 105 + ann, "4", "5")],
    [begin("bob", 700), hit("bob", 700, "1", "2"), hit("bob", 700 + bob, "3", "4")],
  ]

  it.each<
    readonly [Omit<ClockDefinition, "horizon">, right: readonly [number, number], wrong: readonly [number, number]]
  >([
    [{ rate: { min: 1, max: 2 } }, [10, 22], [10, 23]],
    [{ rate: { min: 9, max: 10 } }, [90, 102], [90, 103]],
  ])("may drift apart up to the rate bounds: %j", (clock, right, wrong) => {
    expect(new Oracle(match(clock)).judge(...rally(...right)).verdict).toBe("consistent")
    expect(new Oracle(match(clock)).judge(...rally(...wrong)).verdict).toBe("inconsistent")
  })

  it("of synchronised clocks stay within the skew, and may go backwards", () => {
    const judge = (bob: number, again: number) =>
      new Oracle(match({ skew: 2 })).judge(
        [begin("ann", 100), { ...serve, ticks: 105 }, hit("ann", 105, "2", "3")],
        [begin("bob", 100), hit("bob", bob, "1", "2"), hit("bob", again, "3", "4")],
      ).verdict
    expect([judge(101, 101), judge(109, 105), judge(100, 105), judge(109, 104)]).toEqual([
      "consistent",
      "consistent",
      "inconsistent",
      "inconsistent",
    ])
  })

  it("can be validated online", () => {
    const oracle = new Oracle(match({}, { min: 2, max: 3 }))
    const events = [
      begin("ann", 100),
      begin("bob", 101),
      { ...serve, ticks: 105 },
      hit("bob", 107, "1", "2"),
      hit("ann", 108, "2", "3"),
    ]
    expect(events.map((event) => oracle.record(event).verdict)).toEqual([
      "consistent",
      "consistent",
      "consistent",
      "consistent",
      "inconsistent",
    ])
    expect(oracle.unseen.actions).toEqual([])
    oracle.begin()
    expect(oracle.record(begin("ann", 7)).verdict).toBe("consistent")
  })

  it("are rejected if they cannot be interpreted", () => {
    const judging = (model: AnyModel, ...events: ReadonlyArray<TraceEvent>) => () => new Oracle(model).judge(events)
    expect(judging(match({}), { ...serve, ticks: 3 })).toThrow("the start of ann is not logged; log it first")
    expect(judging(match({}), begin("ann", 1), { ...serve, parameters: {}, ticks: 6 })).toThrow(
      "ticks are logged, but not whose clock",
    )
    expect(judging(match({ jumps: { total: 1, by: [1] } }), begin("ann", 1))).toThrow(
      "the clocks of ping-pong can jump",
    )
    const late = new Oracle(match({}))
    late.record(serve)
    expect(() => late.record({ ...serve, ticks: 6 })).toThrow("the earlier events have no ticks")
  })

  it("are ignored if the model's actions were replaced", () => {
    const model = match({})
    const timeout = { ...model.actions["timeout"], run: () => false } as AnyModel["actions"][string]
    const broken = { ...model, actions: { ...model.actions, timeout } }
    const trace = [begin("ann", 100), { ...serve, ticks: 105 }]
    expect(new Oracle(model).judge(trace).verdict).toBe("consistent")
    expect(new Oracle(broken).judge(trace)).toMatchObject({ verdict: "inconsistent", explained: 1 })
  })

  it("are ignored for models without clocks, whose logs may use these field names freely", () => {
    const line = { action: "rmPrepare", ticks: "many", waited: 3 }
    expect(new TraceReader(TwoPhase({ rms: 1 })).read(JSON.stringify(line))).toEqual([{ action: "rmPrepare" }])
    expect(() => new TraceReader(match({})).read(JSON.stringify({ ...serve, ticks: "many" }))).toThrow("ticks")
  })
})
