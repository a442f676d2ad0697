import { Schema } from "effect"
import * as fc from "fast-check"
import { afterEach, describe, expect, it } from "vitest"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { explainTrace } from "../../../../model-check/oracle/traces/trace-explanation.ts"
import { twoPhaseCommit } from "../../../../src/commit/two-phase-commit/constructors.ts"
import { add, type AnyModel, fifo, record, remove, sampled, set, unordered, variables } from "../../../../src/index.ts"
import { MILESTONES } from "../../../../src/model/actions/update.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { lower } from "../../../support/thresholds.ts"
import { choices, chooser, corrupted, naivelyExplained, naivelyLogged } from "./naive-judge.ts"
import { post, reactions } from "./post.ts"

/** Random configurations of two-phase commit. */
const commitment = fc.record({
  participants: fc.constantFrom(2, 3),
  maxDecisionRequests: fc.nat(1),
  network: fc.constantFrom(unordered(), unordered({ duplication: 1 }), fifo()),
}).map((definition) => () => twoPhaseCommit(definition).model())

/** The usual thresholds, or those with which even short logs are merged in segments, each in a new compilation. */
const segments = fc.constantFrom({}, { SEGMENT_EVENTS: 1, MAX_GROWTH_BYTES: 0 }, { SEGMENT_EVENTS: 2 })

afterEach(() => lower({}))

describe("the logs of several machines", () => {
  it.each<{
    readonly what: string
    readonly described: fc.Arbitrary<() => AnyModel>
    readonly runs: number
    readonly length: number
  }>([
    ...slowRows([
      {
        what: "random models",
        described: soundDescription.map((of) => () => randomModel(of)),
        runs: 75,
        length: 6,
      },
      {
        what: "random systems",
        described: systemDescription.map((of) => () => randomSystem(of)),
        runs: 10,
        length: 5,
      },
      {
        what: "letters that several may take",
        described: fc.tuple(reactions, fc.nat(2)).map(([table, crowd]) => () => post(["a", "b"], table, crowd)),
        runs: 75,
        length: 5,
      },
    ]),
    { what: "two-phase commit", described: commitment, runs: 10, length: 6 },
  ])("get the same verdict as from trying all interleavings: $what", async ({ described, length, runs }) => {
    const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
    await fc.assert(
      fc.property(described, choices, fc.integer({ min: 2, max: 4 }), segments, (modelOf, choices, machines, low) => {
        lower(low)
        const model = modelOf()
        const choose = chooser(choices)
        const events = naivelyLogged(model, choose, length, 0)
        fc.pre(events.length > 0)
        const logOf = events.map(() => choose.choose(machines))
        const logs = Array.from(
          { length: machines },
          (_, log): ReadonlyArray<TraceEvent> => events.filter((_, at) => logOf[at] === log),
        )
        expect(new Oracle(model).judge(...logs).verdict).toBe("consistent")
        const spoiled = choose.choose(machines)
        const one = logs[spoiled]
        fc.pre(one.length > 0)
        const wrong = logs.with(spoiled, corrupted(model, one, choose))
        const verdict = new Oracle(model).judge(...wrong)
        seen[verdict.verdict]++
        expect(verdict.verdict === "inconsistent" ? verdict.explained : wrong.flat().length)
          .toBe(naivelyExplained(model, wrong, 0))
      }),
      reaching(runs, { inconsistent: 1 }, () => seen),
    )
  }, 7_200_000)

  const { action, each, model } = variables({
    tickets: set(["x", "y"]),
    has: record(["a", "b"], ["nothing", "x", "y"]),
  })
  const tickets = model({
    name: "tickets",
    initial: { tickets: ["x"], has: () => "nothing" },
    actions: {
      take: action({ who: ["a", "b"], ticket: each("tickets") }, (_, { ticket, who }) => ({
        tickets: remove(ticket),
        has: { [who]: ticket },
      })),
      print: action(() => ({ tickets: add("y") })),
      wait: action({ who: ["a", "b"] }, () => ({})),
      show: action({ who: ["a", "b"] }, (s, { who }) => s.has[who] !== "nothing" && {}),
    },
  })
  const of = (who: string, ...actions: ReadonlyArray<string>) =>
    actions.map((action) => ({ action, parameters: { who } }))

  it("give a contended resource to the log that explains the most events with it", () => {
    const verdict = new Oracle(tickets).judge(of("a", "take"), of("b", "wait", "take", "show", "show"))
    expect(verdict).toMatchObject({ verdict: "inconsistent", explained: 4 })
  })

  it("may delay an event until a step of another log enables it", () => {
    const second = { state: { has: { a: "y" } } }
    expect(new Oracle(tickets).judge([...of("a", "take"), second], [{ action: "print" }]).verdict).toBe("consistent")
    expect(new Oracle(tickets).judge([...of("a", "take"), second], of("b", "take"))).toMatchObject({ explained: 1 })
  })

  it.each([
    ["Lamport's clocks", (events: number, _machine: string) => events],
    ["vector clocks", (events: number, machine: string) => ({ [machine]: events })],
  ])("are merged in any order that messages allow, whatever the local counts of %s", (_, clock) => {
    const { action, model } = variables({ value: [0, 1], seen: ["nothing", 0, 1] })
    const store = model({
      name: "store",
      initial: { value: 0, seen: "nothing" },
      actions: {
        write: action((s) => s.value === 0 && { value: 1 }),
        read: action((s) => s.seen === "nothing" && { seen: s.value }),
      },
    })
    const verdicts = [[10, 1], [1, 10]].map(([written, read]) =>
      new Oracle(store).judge(
        [{ action: "write", clock: clock(written, "a") }],
        [{ action: "read", state: { seen: 1 }, clock: clock(read, "b") }],
      ).verdict
    )
    expect(verdicts).toEqual(["consistent", "consistent"])
  })

  slow("of a coordinator and 16 participants are accepted if correct, and rejected if not", () => {
    const participants = Array.from({ length: 16 }, (_, index) => `p${index + 1}`)
    const received = (from: string, to: string, _tag: string): TraceEvent => ({
      action: "deliver",
      parameters: { envelope: { from, to, message: { _tag } } },
    })
    // The logs omit the values of the votes.
    const logs = participants.map((name): ReadonlyArray<TraceEvent> => [
      received("coordinator", name, "Prepare"),
      { action: `${name}.vote` },
      received("coordinator", name, "Commit"),
    ])
    const coordinator = participants.map((name) => received(name, "coordinator", "Yes"))
    const oracle = new Oracle(
      twoPhaseCommit({ participants: 16, maxDecisionRequests: 0, network: unordered() }).model(),
    )
    expect(oracle.judge(coordinator, ...logs).verdict).toBe("consistent")
    const twice = [...logs[4], received("coordinator", "p5", "Commit")]
    expect(oracle.judge(coordinator, ...logs.with(4, twice))).toMatchObject({ verdict: "inconsistent", explained: 64 })
    const aborted = logs[4].with(2, received("coordinator", "p5", "Abort"))
    expect(oracle.judge(coordinator, ...logs.with(4, aborted))).toMatchObject({
      verdict: "inconsistent",
      explained: 63,
    })
  })

  it("are kept abreast, so that the messages of one do not pile up", () => {
    const { action, each, model } = variables({
      sent: Schema.Int,
      messages: set(Schema.Int),
      seen: set(Schema.Int),
      acks: set(Schema.Int),
    })
    const backlogs: Array<number> = []
    const queue = model({
      name: "A queue",
      initial: { sent: 0, messages: [], seen: [], acks: [] },
      actions: {
        send: action((s) => (backlogs.push(s.messages.size), { sent: s.sent + 1, messages: add(s.sent) })),
        take: action(
          { message: each("messages") },
          (_, { message }) => ({ messages: remove(message), seen: add(message), acks: add(message) }),
        ),
        tick: action(() => ({})),
      },
      properties: {},
    })
    const sends = Array.from({ length: 50 }, () => ({ action: "send" }))
    const takes = sends.map((_, message) => ({ action: "take", parameters: { message } }))
    expect(new Oracle(queue).judge(sends, takes).verdict).toBe("consistent")
    const ticks = sends.map(() => ({ action: "tick" }))
    expect(new Oracle(queue).judge([...ticks, ...takes], sends).verdict).toBe("consistent")
    expect(Math.max(...backlogs)).toBeLessThan(10)
  })

  describe("that are long", () => {
    const { action, each, model } = variables({ messages: set(Schema.Int), isOpen: [false, true] })
    const milestone: object = { [MILESTONES]: ["opened"] }
    const queue = model({
      name: "A queue",
      initial: { messages: [], isOpen: false },
      actions: {
        open: action(() => ({ isOpen: true, ...milestone })),
        close: action(() => ({ isOpen: false })),
        send: action({ message: sampled(Schema.Int, [0]) }, (_, { message }) => ({ messages: add(message) })),
        take: action({ message: each("messages") }, (_, { message }) => ({ messages: remove(message) })),
      },
      milestones: [{ name: "opened", otherwise: "never opened" }],
    })
    const logs = (length: number): Array<Array<TraceEvent>> =>
      ["send", "take"].map((action) => Array.from({ length }, (_, message) => ({ action, parameters: { message } })))

    it("need no more memory than short ones, and are covered from their start", () => {
      lower({ SEGMENT_EVENTS: 32 })
      const [sends, takes] = logs(300)
      const oracle = new Oracle(queue, { bytes: 2 ** 21 })
      expect(oracle.judge([{ action: "open" }, ...sends], takes).verdict).toBe("consistent")
      expect(oracle.unseen).toEqual({ actions: ["close"], milestones: [] })
    })

    it("are accepted if an early choice turns out wrong in a later segment", () => {
      lower({ SEGMENT_EVENTS: 4, MAX_GROWTH_BYTES: 0 })
      const [sends, takes] = logs(20)
      // `close` changes nothing at first, so it is tried before `open`.
      const closed = [{ action: "close" }, ...takes, { state: { isOpen: false } }]
      expect(new Oracle(queue).judge([{ action: "open" }, ...sends], closed).verdict).toBe("consistent")
    })

    it("leave the arguments of earlier traces available to the next", () => {
      const oracle = new Oracle(queue)
      const parameters = { message: 77 }
      oracle.judge([{ action: "send", parameters }])
      lower({ SEGMENT_EVENTS: 4, MAX_GROWTH_BYTES: 0 })
      expect(oracle.judge(...logs(20)).verdict).toBe("consistent")
      lower({})
      expect(oracle.judge([{ action: "send" }], [{ action: "take", parameters }]).verdict).toBe("consistent")
    })

    it("name the event at which the search stopped, if it reaches a limit", () => {
      lower({ SEGMENT_EVENTS: 32 })
      const [sends, takes] = logs(300)
      const verdict = new Oracle(queue, { bytes: 2 ** 21 }).judge(sends, takes.toSpliced(290, 0, takes[289]))
      expect(verdict).toMatchObject({ verdict: "unknown", unexplained: [{ log: 1, index: 290 }] })
      expect(explainTrace(queue, verdict, (log, index) => ` at ${log}:${index}`))
        .toContain("an earlier step:\n  take(message: 289) at 1:290\n")
    })
  })

  it("are validated within the time and memory limits", () => {
    const model = twoPhaseCommit({ participants: 9, maxDecisionRequests: 0, network: unordered() }).model()
    // The deliveries name neither receiver nor message, and there are too many of them.
    const logs = Array.from({ length: 9 }, () => Array.from({ length: 4 }, () => ({ action: "deliver" })))
    expect(new Oracle(model, { milliseconds: 20 }).judge(...logs)).toMatchObject({
      verdict: "unknown",
      reached: "time",
    })
    expect(new Oracle(model, { bytes: 2 ** 20 }).judge(...logs)).toMatchObject({
      verdict: "unknown",
      reached: "memory",
    })
  })
})
