/**
 * The option `reduce`, on systems that each isolate one of its conditions.
 */
import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../../model-check/check/check.ts"
import {
  type AnyModel,
  type AnyNetwork,
  type Clock,
  defer,
  fifo,
  ignore,
  isQuiet,
  longTimeouts,
  machine,
  named,
  system,
  timersWhen,
  unordered,
  variant,
} from "../../../../../src/index.ts"
import { slow, slowGroup } from "../../../../support/slow.ts"

const Ballot = Schema.TaggedStruct("Ballot", { n: Schema.Int })
const { next, process, send, setTimer } = machine({ durable: { n: Schema.Int }, messages: Ballot, timers: ["t"] })

/** p sends these ballots, and counts its one timeout. a adopts each ballot that it accepts. */
const ballots = (
  network: AnyNetwork,
  sent: ReadonlyArray<number>,
  accepts = (own: number, n: number) => n > own,
  clock?: Clock,
): any => {
  const p = process({
    initial: { n: 0 },
    start: (state) => next(state, ...sent.map((n) => send("a", Ballot.make({ n }))), setTimer("t", 2)),
    timers: { t: () => next({ n: 1 }) },
  })
  const a = process({
    initial: { n: 0 },
    timers: { t: () => ignore },
    receive: { Ballot: (own, { n }) => accepts(own.n, n) ? next({ n }) : ignore },
  })
  return system({ name: "ballots", processes: [named("p", p), named("a", a)], network, ...clock && { clock } })
}

const reduced = (model: AnyModel, options: CheckOptions = {}) =>
  Effect.runSync(check(model, { reduce: true, ...options }))

const actionsOf = (model: AnyModel) => reduced(model).properties[0].trace!.steps.slice(1).map(({ action }) => action)

it("removes the messages that their receiver ignores forever", () => {
  const { model } = ballots(unordered(), [1, 2, 3, 4])
  expect(reduced(model(), { reduce: false }).distinct).toBe(32)
  expect(reduced(model())).toMatchObject({
    distinct: 10,
    verdict: "holds",
    remarks: ["dead messages were removed (3 distinct)"],
  })
})

it("searches again if a removed message was only early", () => {
  const { always, model } = ballots(fifo(), [1, 2, 3, 4], (own, n) => n === own + 1)
  expect(actionsOf(model({ low: always((s: any) => s.state.a.n < 4) }))).toHaveLength(4)
})

slowGroup("under a backlog", () => {
  /** p sends a ballot at its start, and the ballot 0 whenever its timer fires. a defers the ballot 2, and adopts 1. */
  const resending = (network: AnyNetwork, first: number, faults = {}): any => {
    const sending = (n: number) => next({ n: 0 }, send("a", Ballot.make({ n })), setTimer("t"))
    const p = process({ initial: { n: 0 }, start: () => sending(first), timers: { t: () => sending(0) } })
    const a = process({
      initial: { n: 0 },
      timers: { t: () => ignore },
      receive: { Ballot: (_, { n }) => n === 2 ? defer : n === 1 ? next({ n }) : ignore },
    })
    return system({ name: "resending", processes: [named("p", p), named("a", a)], network, faults })
  }

  it.each([unordered(), fifo()])("removes dead messages from a network that is $order", (network) => {
    const model = longTimeouts(resending(network, 1, { pause: { total: 1, of: ["a"] } }).model(), { backlog: 3 })
    const report = reduced(model)
    expect(report).toMatchObject({ verdict: "holds", remarks: ["dead messages were removed (1 distinct)"] })
    expect(report.distinct).toBeLessThan(reduced(model, { reduce: false }).distinct)
  })

  it("finds the deadlock in which dead messages have filled a queue behind a deferred one", () => {
    const { deadlockFree, model } = resending(fifo(), 2)
    expect(actionsOf(longTimeouts(model({ runs: deadlockFree(() => false) }), { backlog: 2 })))
      .toEqual(["timeout", "timeout"])
  })
})

slow("applies to the safety phase of a liveness check, also under unbounded duplication", () => {
  const { always, eventually, model } = ballots(unordered({ duplication: "unbounded", loss: "unbounded" }), [
    1,
    2,
    3,
    4,
  ])
  const both = model({ low: always((s: any) => s.state.a.n < 5), starts: eventually(() => true) })
  const verdictOf = (reduce: boolean) => reduced(both, { maxStates: 80, reduce }).properties[0].verdict
  expect([false, true].map(verdictOf)).toEqual(["incomplete", "holds"])
})

it("reports the error of a handler as the unreduced search does", () => {
  const { model } = ballots(fifo(), [2, 1, 3], (own, n) => own === 2 && n === 3 ? JSON.parse("{") : n > own)
  const { reason } = Effect.runSync(Effect.flip(check(model(), { reduce: true })))
  expect(reason).toMatchObject({ _tag: "FunctionThrew", trace: { steps: { length: 3 } } })
})

it("reports a handler whose second call returns something else", () => {
  const seen = new Set<string>()
  const { model } = ballots(unordered(), [1, 2, 3], (own, n) => seen.size < seen.add(`${own} ${n}`).size && n > own)
  expect(Effect.runSync(Effect.flip(check(model(), { reduce: true }))).reason._tag).toBe("ImpureFunction")
})

describe("a trace", () => {
  const { always, deadlockFree, model } = ballots(fifo(), [2, 1, 3, 1])

  it("delivers the dead messages that block a channel", () => {
    const low = model({ low: always((s: any) => s.state.a.n < 3) })
    expect(actionsOf(low)).toEqual(["deliver", "deliver", "deliver"])
    expect(reduced(low).remarks).toContain(
      "the counterexample was replayed on the unreduced model, and may not be the shortest",
    )
  })

  it("delivers those that a guard waits for", () => {
    const guarded = timersWhen(model({ waits: always((s: any) => s.state.p.n === 0) }), "quiet", (s: any) => isQuiet(s))
    expect(actionsOf(guarded)).toEqual(["deliver", "deliver", "deliver", "deliver", "timeout"])
    expect(reduced(guarded).distinct).toBe(4)
  })

  it("ends in a real deadlock", () => {
    expect(actionsOf(model({ runs: deadlockFree() }))).toHaveLength(5)
  })

  it("is discarded if only the reduced model has it", () => {
    const kept = ballots(unordered({ ignored: "kept" }), [1, 1])
    expect(reduced(kept.model({ quiet: kept.reachable(isQuiet) }))).toMatchObject({
      verdict: "violated",
      remarks: ["dead messages are not removed: a trace for quiet could not be replayed with its dead messages"],
    })
  })
})

describe("a function that can observe a dead message", () => {
  const { always, deadlockFree, each, model, step } = ballots(unordered({ loss: 1 }), [1, 2, 3])
  const isLast = (s: any): boolean => s.state.a.n === 3
  const first = { message: { _tag: "Ballot", n: 1 } }

  it.each([
    ["messages are kept if these read them: seen", always((s: any) => !isLast(s) || !s.network.some(first))],
    ["messages are kept if these read them: seen", always({ e: each("network", first) }, (s: any) => !isLast(s))],
    ["seen reads s.network", always((s: any) => !isLast(s) || s.network.size === 0)],
    ["any message in flight can decide seen", always((s: any) => !isLast(s) || isQuiet(s))],
    ["seen reads s.left.loss", step((s: any, t: any) => !isLast(s) || s.left.loss === t.left.loss)],
    ["seen can observe the delivery of a dead message", step((s: any, t: any) => !isLast(s) || t.state.p.n === 1)],
    ["seen depends on the remaining budget for loss", deadlockFree(isLast, { faults: "allowed" })],
  ])("keeps its verdict: %s", (remark, seen) => {
    const { remarks, verdict } = reduced(model({ seen }))
    expect(verdict).toBe("violated")
    expect(remarks).toContainEqual(expect.stringContaining(remark))
  })

  it("keeps its verdict if it ranges over an age that only a dead message reaches", () => {
    const aging = ballots(unordered({ delay: { min: 0, max: 2 } }), [0], undefined, {})
    const young = aging.always({ e: aging.each("network", { age: 2 }) }, () => false)
    expect(reduced(aging.model({ young })).verdict).toBe("violated")
  })

  it("leaves the reduction to the other properties", () => {
    const both = model({ few: always((s: any) => s.network.size < 4), low: always((s: any) => s.state.a.n < 4) })
    expect(reduced(both, { maxStates: 24 }).properties.map(({ verdict }) => verdict)).toEqual(["incomplete", "holds"])
  })

  const plain: AnyModel = model()
  const wrapping = (name: string, change: (update: any) => any) => {
    const action = plain.actions[name]
    return variant(plain, "wrapped", () => ({
      actions: { [name]: { ...action, run: (s: any, args: any) => change(action.run(s, args)) } },
    }))
  }

  it.each([
    ["a message in flight can enable the action timeout", timersWhen(plain, "busy", (s: any) => !isQuiet(s))],
    ["the action timeout does more than guard a step of the system", wrapping("timeout", (one) => one && { ...one })],
    ["a variant defines the action deliver", wrapping("deliver", (update) => update)],
    ["the constraint reads s.network", model({}, (s: any) => s.network.size < 4)],
  ])("turns the reduction off: %s", (reason, observing) => {
    expect(reduced(observing)).toMatchObject({
      distinct: reduced(observing, { reduce: false }).distinct,
      remarks: [`dead messages are not removed: ${reason}`],
    })
  })
})

it("keeps a message that only causes a dead reply, if its delivery is the only way to crash", () => {
  const p = process({
    initial: { n: 0 },
    start: (state) => next(state, setTimer("t", 1)),
    timers: { t: () => next({ n: 1 }, send("a", Ballot.make({ n: 1 }))) },
    receive: { Ballot: () => ignore },
  })
  const a = process({
    initial: { n: 0 },
    timers: { t: () => ignore },
    receive: { Ballot: (own, ballot) => next(own, send("p", ballot)) },
  })
  const { always, model } = system({
    name: "echo",
    processes: [named("p", p), named("a", a)],
    network: unordered(),
    faults: { crashRecovery: { total: 1, of: ["a"] } },
  })
  const plain: AnyModel = model({ isUp: always((s) => s.status.a === "up") })
  const guarded = variant(
    plain,
    "busy",
    () => ({ actions: { crash: { ...plain.actions["crash"], run: () => false } } }),
  )
  expect(actionsOf(guarded)).toEqual(["timeout", "deliverAndCrash"])
})

it("keeps a message that only a symmetric process was seen to accept", () => {
  const receivers = ["a1", "a2"]
  const { input, next, process, send } = machine({
    durable: { n: Schema.Int, skipped: Schema.NullOr(Schema.String) },
    messages: Ballot,
  })
  const [initial, done] = [{ n: 0, skipped: null }, { n: 1, skipped: null }]
  const ballotsTo = (to: string, ...sent: Array<number>) => sent.map((n) => send(to, Ballot.make({ n })))
  // Without its second ballot, the state after `both` is symmetric to that after `one`, which has another receiver.
  const p = process({
    initial,
    inputs: {
      one: input({ to: receivers }, ({ n }, { to }) => n === 0 ? next(done, ballotsTo(to, 1)) : ignore),
      skip: input({ skipped: receivers }, ({ n }, { skipped }) => n === 0 ? next({ n: 1, skipped }) : ignore),
      both: input(
        { to: receivers },
        ({ skipped }, { to }) => skipped === null || skipped === to ? ignore : next(done, ballotsTo(to, 1, 2)),
      ),
    },
  })
  const a = process({ initial, receive: { Ballot: (own, { n }) => n === own.n + 1 ? next({ ...own, n }) : ignore } })
  const { always, model } = system({
    name: "symmetric ballots",
    processes: [named("p", p), ...receivers.map((name) => named(name, a))],
    network: unordered(),
    symmetric: [receivers],
  })
  const low = model({ low: always((s: any) => receivers.every((name) => s.state[name].n < 2)) })
  expect(reduced(model(), { symmetry: true }).distinct).toBeLessThan(reduced(model(), { symmetry: false }).distinct)
  expect(reduced(low, { symmetry: true }).verdict).toBe("violated")
})
