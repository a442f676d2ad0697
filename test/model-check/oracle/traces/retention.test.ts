/** The validator discards the past as often as it can here, and must still give the verdicts of one that never does. */
import { Schema, Struct } from "effect"
import * as fc from "fast-check"
import { expect, it, onTestFinished, vi } from "vitest"
import { Random } from "../../../../model-check/engine/walk/random.ts"
import { DifferenceConstraints } from "../../../../model-check/oracle/traces/difference-constraints.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { TraceCompilation } from "../../../../model-check/oracle/traces/trace-compilation.ts"
import { TraceCoverage } from "../../../../model-check/oracle/traces/trace-coverage.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { explainTrace } from "../../../../model-check/oracle/traces/trace-explanation.ts"
import type { TraceVerdict } from "../../../../model-check/oracle/traces/trace-verdict.ts"
import { twoPhaseCommit } from "../../../../src/commit/index.ts"
import { fifo, ignore, machine, named, sampled, system, unordered, variables } from "../../../../src/index.ts"
import { ImpureFunction } from "../../../../src/model/errors.ts"
import { delivery, longTraces } from "../../../bench/long-traces.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { lower } from "../../../support/thresholds.ts"
import { choices, chooser, corrupted, naivelyExplained, naivelyLogged } from "./naive-judge.ts"
import { drive } from "./naive-run.ts"

lower({ BYTES_PER_EVENT: 2 ** 26, CHECKPOINT_EVENTS: 2, JOURNAL_EVENTS: 400, JOURNAL_PAGE_EVENTS: 16 })

const withWindow = (events: number) => ({ bytes: events * 2 ** 26 })

/** Replaces the compilation after each settled event, and returns the spy that counts that. */
const renewing = () => {
  const spy = vi.spyOn(TraceCompilation.prototype, "isStale").mockReturnValue(true)
  onTestFinished(() => spy.mockRestore())
  return spy
}

const streamed = (oracle: Oracle, events: ReadonlyArray<TraceEvent>): TraceVerdict => {
  oracle.begin()
  return events.map((event) => oracle.record(event)).at(-1)!
}

const summary = (verdict: TraceVerdict) => verdict.verdict === "inconsistent" ? verdict.explained : verdict.verdict

slow("agrees with the reference validator on random models", async () => {
  const renewals = renewing()
  const seen = { consistent: 0, inconsistent: 0, unknown: 0, renewed: 0 }
  await fc.assert(
    fc.property(soundDescription.map(randomModel), choices, fc.nat(1), (model, choices, unlogged) => {
      const choose = chooser(choices)
      const correct = naivelyLogged(model, choose, 8, unlogged)
      fc.pre(correct.length > 0)
      for (const events of [correct, corrupted(model, correct, choose)].filter(({ length }) => length > 0)) {
        const explained = naivelyExplained(model, [events], unlogged)
        const oracle = new Oracle(model, { unlogged })
        for (const verdict of [oracle.judge(events), streamed(oracle, events)]) {
          expect(summary(verdict)).toBe(explained === events.length ? "consistent" : explained)
          seen[verdict.verdict]++
        }
      }
      seen.renewed = renewals.mock.calls.length
    }),
    reaching(60, { consistent: 60, inconsistent: 10, renewed: 100 }, () => seen),
  )
})

slow("covers what a replay of every step covers", async () => {
  const renewals = renewing()
  const cover = TraceCoverage.prototype.cover
  const covered = { milestones: 0 }
  await fc.assert(
    fc.property(systemDescription.map(randomSystem), choices, (model, choices) => {
      const events = naivelyLogged(model, chooser(choices), 8, 0)
      fc.pre(events.length > 0)
      const outcome = () => {
        const oracle = new Oracle(model)
        return { verdict: streamed(oracle, events).verdict, unseen: oracle.unseen }
      }
      const renewed = outcome()
      renewals.mockReturnValue(false)
      const replaying = vi.spyOn(TraceCoverage.prototype, "cover").mockImplementation(
        function(this: TraceCoverage, searched, to, from) {
          cover.call(this, searched, to, from)
        },
      )
      const kept = outcome()
      replaying.mockRestore()
      renewals.mockReturnValue(true)
      expect(renewed).toEqual({ ...kept, verdict: "consistent" })
      covered.milestones += (model.milestones?.length ?? 0) - kept.unseen.milestones.length
    }),
    reaching(20, { milestones: 10 }, () => covered),
  )
})

it("still knows the logged values of a sampled parameter, for an event that omits it and for an unlogged step", () => {
  renewing()
  const { action, model } = variables({ last: Schema.Int })
  const register = model({
    name: "register",
    initial: { last: 0 },
    actions: { write: action({ value: sampled(Schema.Int, [1]) }, (_, { value }) => ({ last: value })) },
  })
  const writes = [7, 8, 9].map((value) => ({ action: "write", parameters: { value } }))
  const oracle = new Oracle(register)
  expect(oracle.judge([...writes, { action: "write", state: { last: 7 } }]).verdict).toBe("consistent")
  expect(summary(streamed(oracle, [...writes, { action: "write", state: { last: 6 } }]))).toBe(3)
  expect(new Oracle(register, { unlogged: 1 }).judge([...writes, { state: { last: 7 } }]).verdict).toBe("consistent")
})

it("audits a late case of an action with few cases, however often new compilations have repeated the others", () => {
  let settled = 0
  renewing().mockImplementation(() => ++settled % 100 === 0)
  const { action, model } = variables({ slot: Schema.Int, isDraining: Schema.Boolean })
  let hidden = 0
  const oracle = new Oracle(model({
    name: "ring",
    initial: { slot: 0, isDraining: false },
    actions: {
      drain: action(() => ({ isDraining: true })),
      turn: action(({ isDraining, slot }) => ({ slot: isDraining ? hidden++ : (slot + 1) % 100 })),
    },
  }))
  // That is more calls than the audits' sample has, but a single compilation would make only 100 of them.
  const turns = Array.from({ length: 2_150 }, () => ({ action: "turn" }))
  expect(streamed(oracle, [...turns, { action: "drain" }]).verdict).toBe("consistent")
  expect(() => oracle.record({ action: "turn" })).toThrow(ImpureFunction)
})

slow(
  "recognises the same duplicates event by event as in a whole log, and beyond its window at worst none",
  async () => {
    let settled = 0
    renewing().mockImplementation(() => ++settled % 8 === 0)
    const seen = { ignored: 0, duplicate: 0, rejected: 0, slid: 0 }
    for (
      const network of [fifo({ duplication: 2 }), fifo({ duplication: "unbounded" }), unordered({ duplication: 3 })]
    ) {
      const { definition, model } = twoPhaseCommit({ participants: 2, maxDecisionRequests: 1, network })
      const [wide, narrow] = [new Oracle(model(), withWindow(1_000)), new Oracle(model(), withWindow(4))]
      await fc.assert(
        fc.property(fc.noShrink(fc.nat()), (seed) => {
          const random = new Random(seed)
          const correct = drive(definition, random, seen).flatMap(([, event]) =>
            event.action ? [Struct.omit(event, ["sends", "receives"])] : []
          )
          const moved = correct.toSpliced(correct.indexOf(random.oneOf(correct)), 0, random.oneOf(correct))
          for (const events of [correct, moved]) {
            const expected = summary(wide.judge(events))
            expect(summary(streamed(wide, events))).toBe(expected)
            const verdict = streamed(narrow, events)
            expect(verdict.window === 4 ? [expected, "unknown"] : [expected]).toContain(summary(verdict))
            seen.rejected += Number(expected !== "consistent")
            seen.slid += Number(verdict.window === 4 && verdict.verdict === "consistent")
          }
        }),
        reaching(10, { duplicate: 5, rejected: 2, slid: 2 }, () => seen),
      )
    }
  },
)

slow("gives no verdict on a copy of a message whose first delivery has left the window, and states its size", () => {
  const { eventsOf, model } = longTraces["late duplicates"]
  const events = [1, 2, 3, 4, 5, 6, 7, 8].flatMap(eventsOf)
  const oracle = new Oracle(model(), withWindow(8))
  expect(streamed(oracle, [...events, delivery("Put", 6)])).toMatchObject({ verdict: "consistent", window: 8 })
  const verdict = oracle.record(delivery("Put", 1))
  expect(verdict).toMatchObject({ verdict: "unknown", reached: "memory", window: 8 })
  expect(explainTrace(model(), verdict)).toContain("within a window of 8 events")
  expect(summary(streamed(oracle, [...events, { action: "client.request" }, { action: "client.request" }]))).toBe(25)
})

it("keeps what eliminated points in time imply about the others", async () => {
  const seen = { satisfiable: 0, refuted: 0 }
  const constraint = fc.record({ from: fc.nat(3), to: fc.nat(3), by: fc.integer({ min: -9, max: 5 }) })
  await fc.assert(
    fc.property(fc.array(fc.array(constraint, { maxLength: 4 }), { minLength: 10, maxLength: 30 }), (rounds) => {
      const [whole, sliding] = [true, false].map((isWhole) => {
        const times = new DifferenceConstraints()
        const points = [times.add(), times.add(), times.add(), times.add()]
        const solutions = []
        for (const [round, constraints] of rounds.entries()) {
          // The first point is never replaced.
          points[1 + round % 3] = times.add()
          if (!isWhole && round % 2 === 0) times.eliminate((point) => !points.includes(point))
          const isSatisfiable = constraints.every(({ by, from, to }) =>
            from === to || times.constrain(points[from], points[to], by)
          )
          if (!isSatisfiable) return [...solutions, "refuted"]
          solutions.push(points.map(({ earliest }) => earliest))
        }
        return solutions
      })
      expect(sliding).toEqual(whole)
      seen[whole.at(-1) === "refuted" ? "refuted" : "satisfiable"]++
    }),
    reaching(1_000, { satisfiable: 100, refuted: 100 }, () => seen),
  )
})

slow("rejects a slow drift at the same event, although it shows only over many windows", () => {
  let settled = 0
  renewing().mockImplementation(() => ++settled % 16 === 0)
  const { eventsOf, model } = longTraces["drifting clocks"]
  const drifting = (factor: number) =>
    Array.from({ length: 40 }, (_, at) => eventsOf(at + 1)).flat().map((event) =>
      event.sends?.[0].startsWith("done") === true ? { ...event, ticks: Math.floor(factor * event.ticks!) } : event
    )
  const oracle = new Oracle(model(), withWindow(3))
  expect(streamed(oracle, drifting(1.1))).toMatchObject({ verdict: "consistent" })
  const rejectedAt = summary(oracle.judge(drifting(1.2)))
  expect(rejectedAt).toBeGreaterThan(20)
  expect(summary(streamed(oracle, drifting(1.2)))).toBe(rejectedAt)
})

slow("checks the delay of a message whose send has left the window, until the journal is full", () => {
  const { eventsOf, model } = longTraces["drifting clocks"]
  const oracle = new Oracle(model(), withWindow(3))
  const receiving = (message: string, request: number) =>
    Array.from({ length: request + 1 }, (_, at) => eventsOf(at + 1)).flat().map((event) =>
      event.receives?.[0] === `put ${request}` ? { ...event, receives: [message] } : event
    )
  expect(summary(streamed(oracle, receiving("put 1", 100)))).toBe(300)
  expect(summary(streamed(oracle, receiving("a message whose send is not logged", 100)))).toBe("consistent")
  expect(streamed(oracle, receiving("put 1", 140))).toMatchObject({ verdict: "unknown", window: 3 })
})

it.each(slowRows<readonly [string, boolean, boolean]>([
  ["without IDs, taken for a copy of a later message", false, true],
  ["without IDs, taken for the next message", false, false],
  ["with IDs, taken for the next message", true, false],
]))("does not blame a copy on an ordered channel that shows only a window later: %s", (_, hasIds, isQueueShort) => {
  const messages = Schema.TaggedUnion({ Add: { amount: Schema.Int } })
  const { input, next, process, send } = machine({ durable: { sent: Schema.Int, sum: Schema.Int }, messages })
  const adder = process({
    initial: { sent: 0, sum: 0 },
    inputs: {
      add: input((s) => next({ ...s, sent: s.sent + 1 }, send("p", { _tag: "Add", amount: s.sent + 1 }))),
      // It is possible only if the first message was delivered twice.
      finish: input((s) => s.sum === 4 ? next(s) : ignore),
      idle: input((s) => next(s)),
    },
    receive: { Add: (s, { amount }) => next({ ...s, sum: s.sum + amount }) },
  })
  const model = system({ name: "adder", processes: [named("p", adder)], network: fifo({ duplication: 1 }) }).model()
  const add = { action: "p.add" }
  const deliver = (id: string) => ({
    action: "deliver",
    parameters: { channel: { from: "p", to: "p" } },
    ...hasIds && { receives: [id] },
  })
  const events = [
    ...isQueueShort ? [add, add] : [add, add, add],
    ...["1", "1", "2"].map(deliver),
    ...Array.from({ length: 30 }, () => ({ action: "p.idle" })),
    { action: "p.finish" },
  ]
  const oracle = new Oracle(model, withWindow(4))
  expect(oracle.judge(events).verdict).toBe("consistent")
  expect(streamed(oracle, events)).toMatchObject({ verdict: "unknown", window: 4 })
  if (!hasIds) return
  // With IDs, a copy that has been recognised leaves no doubt.
  const wrong = [add, deliver("1"), deliver("1"), ...events.slice(6)]
  expect(summary(streamed(oracle, wrong))).toBe(wrong.length - 1)
})
