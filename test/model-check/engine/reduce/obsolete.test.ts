import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { ObsoleteReaders } from "../../../../model-check/engine/reduce/obsolete-readers.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import {
  type AnyModel,
  type AnyProcess,
  composedProcess,
  defer,
  eventuallySynchronous,
  fifo,
  ignore,
  isQuiet,
  machine,
  named,
  NotObsolete,
  subsystem,
  system,
  timersWhen,
  unordered,
  variables,
  variant,
} from "../../../../src/index.ts"

const Ballot = Schema.TaggedStruct("Ballot", { n: Schema.Int })
const { input, next, process, send, setTimer } = machine({
  durable: { promised: Schema.Int },
  volatile: { seen: Schema.Int },
  messages: Ballot,
  timers: ["idle"],
})
type Behaviour = Parameters<typeof process>[0]

const ballot = (n: number) => ({ _tag: "Envelope", from: "p", to: "a", message: { _tag: "Ballot", n } })

/** Promises ever higher ballots. */
const acceptor = (changes: Partial<Behaviour> = {}): AnyProcess =>
  process({
    initial: { promised: 0, seen: 0 },
    receive: { Ballot: ({ promised }, { n }) => n <= promised ? ignore : next({ promised: n, seen: n }) },
    timers: { idle: () => ignore },
    obsolete: ({ promised }, { n }) => n <= promised,
    ...changes,
  })

/** Can send itself an obsolete message at any time. */
const nagging = acceptor({ inputs: { nag: input((state) => next(state, send("a", { _tag: "Ballot", n: 0 }))) } })

/** Sends these ballots concurrently. */
const proposer = (...ballots: ReadonlyArray<number>): AnyProcess =>
  process({
    initial: { promised: 0, seen: 0 },
    start: (state) => next(state, ballots.map((n) => send("a", { _tag: "Ballot", n }))),
    timers: { idle: () => ignore },
  })

const ballots = (a = acceptor(), more: object = {}, p = proposer(1, 2, 3, 4)): any =>
  system({ name: "ballots", processes: [named("a", a), named("p", p)], network: unordered(), ...more })

const report = (model: AnyModel, options?: CheckOptions) => Effect.runSync(check(model, options))
const failure = (model: AnyModel) => Effect.runSync(Effect.flip(check(model))).reason

describe("a correct declaration", () => {
  const { always, deadlockFree, model, reachable, step } = ballots()

  it("merges the states that differ only in obsolete messages", () => {
    const holding = model({
      grows: step((before: any, after: any) => before.state.a.promised <= after.state.a.promised),
      ends: deadlockFree((s: any) => s.state.a.promised === 4),
    })
    expect(report(holding)).toMatchObject({
      verdict: "holds",
      distinct: 5,
      generated: 11,
      properties: [{ name: "grows" }, { name: "ends" }],
      vacuous: expect.not.arrayContaining([expect.objectContaining({ kind: "property" })]),
      remarks: ["states that differ only in obsolete messages count as one; 3 distinct messages became obsolete"],
    })
    expect(report(holding, { search: "dfs", exact: true, slice: 0 })).toMatchObject({ distinct: 5, generated: 11 })
    expect(report(holding, { obsolete: false })).toMatchObject({ verdict: "holds", distinct: 16 })
  })

  it("leaves the obsolete messages in the states of a trace", () => {
    const [{ trace }] = report(model({ low: always((s: any) => s.state.a.promised !== 3) })).properties as [any]
    expect(trace.steps).toHaveLength(2)
    expect(trace.steps[1].state.network).toEqual([1, 2, 4].map(ballot))
  })

  it("makes a system finite in which only obsolete messages pile up", () => {
    expect(report(ballots(nagging).model())).toMatchObject({ verdict: "holds", distinct: 5 })
  })

  it("applies while properties read only messages that are never obsolete", () => {
    const highest = reachable((s: any) => s.network.has(ballot(4)) && !s.network.some({ to: "p" }))
    expect(report(model({ highest })).distinct).toBe(5)
  })

  it("applies with crashes, unbounded loss and duplication, and in a variant that keeps the deliveries", () => {
    const network = unordered({ loss: "unbounded", duplication: 1 })
    const faulty = ballots(acceptor(), { network, faults: { crashStop: 1, crashRecovery: 1 } }, proposer(1, 2)).model()
    const same = variant(faulty, "the same", () => ({}))
    expect(report(same).distinct).toBeLessThan(report(same, { obsolete: false }).distinct)
  })

  it("carries over to composed processes and subsystems", () => {
    const fromProposer = acceptor({ obsolete: ({ promised }, { n }, { from }) => from === "p" && n <= promised })
    expect(report(ballots(composedProcess({ role: fromProposer }) as AnyProcess).model()).distinct).toBe(5)
    const { processes } = subsystem("inner", ballots(fromProposer).definition)
    expect(report(system({ name: "whole", processes, network: unordered() }).model()).distinct).toBe(5)
  })
})

describe("a wrong declaration", () => {
  it("is rejected if the message is handled", () => {
    const error = failure(ballots(acceptor({ obsolete: ({ promised }, { n }) => n <= promised + 1 })).model())
    expect(error).toBeInstanceOf(NotObsolete)
    expect(error).toMatchObject({ process: "a", envelope: ballot(1), trace: { steps: [{ action: null }] } })
    expect(error.message).toMatch(/^a declares .* but it is handled there; only a message that the handler ignores/)
  })

  it("is rejected if the message is deferred", () => {
    const waiting = acceptor({ receive: { Ballot: () => defer }, obsolete: () => true })
    expect(failure(ballots(waiting).model())).toMatchObject({ reason: "deferred" })
  })

  it("is rejected if a crash revives the message", () => {
    const forgetful = acceptor({ obsolete: ({ seen }, { n }) => n <= seen })
    const error = failure(ballots(forgetful, { faults: { crashRecovery: { total: 1, of: ["a"] } } }).model())
    expect((error as NotObsolete).trace.steps.map(({ action }) => action)).toEqual([null, "deliver", "crash"])
    expect(error.message).toContain("but not after the last step of the trace; a message must stay obsolete")
  })

  /**
   * The proposer may send ballot 1 to an acceptor that ignores it until it wakes up. The state with the message is merged
   * with the one without it, so no explored state has the message when the acceptor wakes.
   */
  const sleeper = (steps: number, changes: Partial<Behaviour>) => {
    const a = acceptor({
      inputs: { wake: input((state) => state.seen === 0 ? next({ ...state, seen: 1 }) : ignore) },
      receive: { Ballot: (state) => state.seen === 1 ? next({ ...state, promised: 1 }) : ignore },
      ...changes,
    })
    const p = process({
      initial: { promised: 0, seen: 0 },
      inputs: {
        wait: input((state) => state.seen <= steps ? next({ ...state, seen: state.seen + 1 }) : ignore),
        send: input((state) =>
          state.seen === steps ? next({ ...state, seen: steps + 1 }, send("a", { _tag: "Ballot", n: 1 })) : ignore
        ),
      },
      timers: { idle: () => ignore },
    })
    const { model } = ballots(a, {}, p)
    const { "p.send": sending } = model().actions
    return variant(model(), "sent only to a sleeper", () => ({
      actions: { "p.send": { ...sending, run: (s: any, args: any) => s.state.a.seen === 0 && sending.run(s, args) } },
    }))
  }

  it.each([0, 3])("is rejected although no explored state shows it, if the message is sent after %i steps", (steps) => {
    expect(failure(sleeper(steps, { obsolete: ({ seen }) => seen === 0 }))).toMatchObject({ reason: "revived" })
    expect(failure(sleeper(steps, { obsolete: () => true }))).toMatchObject({ reason: "handled", state: { seen: 1 } })
  })

  it("names a declaration that throws, or returns no boolean", () => {
    const throwing = () => {
      throw new Error("no such field")
    }
    expect(failure(ballots(acceptor({ obsolete: throwing })).model()).message).toMatch(/declaration a\.obsolete\(/)
    expect(failure(ballots(acceptor({ obsolete: () => undefined as never })).model()).message)
      .toMatch(/^declaration a\.obsolete\(.*returns undefined; it must return true or false/)
    expect(() => acceptor({ obsolete: true as never })).toThrow("obsolete must be a function")
    expect(() => report(ballots().model(), { obsolete: "no" as never })).toThrow("obsolete must be true or false")
  })
})

describe("the reduction is off, with the reason", () => {
  const timed = acceptor({ start: (state) => next(state, setTimer("idle")) })
  const { always, deadlockFree, each, eventually, model, reachable, refines, step } = ballots(timed, {}, proposer(1, 2))
  const plain = model()
  const under = (more: object) => ballots(timed, more, proposer(1, 2)).model()
  const flags = variables({ quiet: Schema.Boolean })
  const calming = flags.model({
    name: "calming",
    initial: { quiet: false },
    actions: { calm: flags.action(() => ({ quiet: true })) },
  })
  const peeking = variant(plain, "peeking", ({ action, each }: any) => ({
    actions: { peek: action({ e: each("network") }, () => false) },
  }))
  const nagged = ballots(nagging, {}, proposer())
  const watching = { ...timed, awaits: { idle: "p" } }
  const repeating = ballots(timed, { network: unordered({ duplication: "unbounded" }) }, proposer(1))
  const lookingAtClock = acceptor({
    receive: { Ballot: (_, __, { isDue }) => isDue?.("idle") === true ? defer : ignore },
    obsolete: () => true,
  })

  const cases: ReadonlyArray<readonly [reason: string, model: AnyModel, options?: CheckOptions]> = [
    ["the property quiet can observe", model({ quiet: reachable(isQuiet) })],
    ["the property one can observe", model({ one: always((s: any) => s.network.count(ballot(1)) < 2) })],
    ["the property all can observe", model({ all: always({ e: each("network") }, () => true) })],
    // Only a merged state has the message, so the property is never evaluated on it.
    ["the property none can observe", nagged.model({ none: always({ e: each("network") }, () => false) })],
    ["the mapping", model({ calms: refines(calming, { quiet: isQuiet }) })],
    ["the constraint can observe", model({}, (s: any) => s.network.size > 0)],
    ["the action timeout can observe", timersWhen(plain, "quiet", (s: any) => isQuiet(s))],
    ["the action peek can observe", peeking],
    [
      "moves can observe a step that only removes",
      model({ moves: step((before: any, after: any) => before.state.a !== after.state.a || before.timers.size > 0) }),
    ],
    ["ends may be violated", model({ ends: deadlockFree(() => false) })],
    ["done needs the whole state graph", model({ done: eventually((s: any) => s.state.a.promised === 2) })],
    ["in an ordered network", under({ network: fifo() })],
    ["losing an obsolete message spends the budget", under({ network: unordered({ loss: 1 }) })],
    ["with a bounded delay", under({ network: unordered({ delay: { min: 0, max: 1 } }), clock: {} })],
    [
      "the failStop detector",
      ballots(watching, { detector: "failStop", faults: { crashStop: 1 } }, proposer(1)).model(),
    ],
    ["under unbounded duplication", repeating.model({ ends: repeating.deadlockFree(() => true) })],
    ["under eventual synchrony", eventuallySynchronous(plain)],
    ["a reads the clock", ballots(lookingAtClock, { clock: {} }).model()],
    ["symmetry reduction is on; the option reduce combines with it", { ...plain, symmetric: [["x", "y"]] }],
    ["search is \"symbolic\"", plain, { search: "symbolic" }],
    ["the depth-first search has a depth limit", plain, { search: "dfs", maxDepth: 3 }],
  ]

  it.each(cases.map(([reason, model, options]) => ({ reason, model, options })))(
    "$reason",
    ({ model, options, reason }) => {
      const { distinct, properties, remarks = [] } = report(model, options)
      expect(remarks.at(-1)).toContain(`obsolete messages are not dropped: ${reason}`)
      expect(report(model, { ...options, obsolete: false })).toMatchObject({ distinct, properties })
    },
  )

  it("if a function without a decision tree reads a dropped message", () => {
    const transitions = compile(plain)
    const { layout, calls } = transitions
    const slot = layout.slots.findIndex(({ name }) => name === "network")
    const readers = new ObsoleteReaders(calls, plain, plain.system?.obsolete, slot, ({ name }) => name)
    const words = transitions.initial(plain, 0)
    const call = calls.add({
      callee: { kind: "property", name: "direct", parameters: {} },
      steps: false,
      compute: () => (calls.recorder.view(0) as any).network.size,
      show: String,
    })
    call.direct = true
    calls.evaluate(call, words, 0)
    expect(readers.obstacle).toBeUndefined()
    readers.dropped(layout.element(slot, ballot(9)))
    expect(readers.obstacle).toBe("direct can observe an obsolete message")
  })
})
