import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { walks } from "../../../../model-check/engine/walk/walks.ts"
import { InvalidOrder } from "../../../../model-check/oracle/traces/log-order.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { explainTrace } from "../../../../model-check/oracle/traces/trace-explanation.ts"
import type { OracleOptions, TraceVerdict } from "../../../../model-check/oracle/traces/trace-verdict.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import { twoPhaseCommit } from "../../../../src/commit/two-phase-commit/constructors.ts"
import {
  type AnyModel,
  append,
  names,
  range,
  record,
  sampled,
  set,
  unordered,
  variables,
} from "../../../../src/index.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"
import { choices, chooser, corrupted, naivelyExplained, naivelyLogged } from "./naive-judge.ts"

/** The number of events that a verdict reports as explained. */
const explained = (verdict: TraceVerdict, logs: ReadonlyArray<ReadonlyArray<TraceEvent>>): number | undefined =>
  verdict.verdict === "unknown" ? undefined : verdict.verdict === "consistent" ? logs.flat().length : verdict.explained

const LENGTH = 6

describe("trace validation", () => {
  it(
    "agrees with the reference validator on correct and corrupted traces of random models",
    async () => {
      const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
      await fc.assert(
        fc.property(soundDescription, choices, fc.nat(1), (description, choices, unlogged) => {
          const model = randomModel(description)
          const choose = chooser(choices)
          const events = naivelyLogged(model, choose, LENGTH, unlogged)
          fc.pre(events.length > 0)
          const oracle = new Oracle(model, { unlogged })
          expect(oracle.judge(events).verdict).toBe("consistent")
          for (let times = 0; times < 4; times++) {
            const wrong = corrupted(model, events, choose)
            const verdict = oracle.judge(wrong)
            seen[verdict.verdict]++
            expect(explained(verdict, [wrong])).toBe(naivelyExplained(model, [wrong], unlogged))
            // Online validation must reject the same event.
            oracle.begin()
            const online = wrong.findIndex((event) => oracle.record(event).verdict !== "consistent")
            expect(online < 0 ? wrong.length : online).toBe(explained(verdict, [wrong]))
          }
        }),
        reaching(30, { consistent: 4, inconsistent: 4 }, () => seen),
      )
      expect(seen.unknown).toBe(0)
    },
    7_200_000,
  )

  slow("agrees with the reference validator on multiple logs that are ordered only by messages", async () => {
    const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
    const reversed = { consistent: 0, inconsistent: 0, unknown: 0 }
    await fc.assert(
      fc.property(soundDescription, choices, (description, choices) => {
        const model = randomModel(description)
        const choose = chooser(choices)
        const events = naivelyLogged(model, choose, LENGTH, 0)
        // One event sends a message that a later one receives.
        const [sent, received] = [choose.choose(events.length || 1), choose.choose(events.length || 1)]
        const withMessage = events.map((event, at) => ({
          ...event,
          ...(sent < received && at === sent && { sends: ["m"] }),
          ...(sent < received && at === received && { receives: ["m"] }),
        }))
        const logOf = withMessage.map(() => choose.choose(2))
        const logs = [0, 1].map((log) => withMessage.filter((_, at) => logOf[at] === log))
        const oracle = new Oracle(model)
        expect(oracle.judge(...logs).verdict).toBe("consistent")
        // Add a message from a later event to an earlier one, so that only a different order can explain the logs.
        const [later, earlier] = [choose.choose(events.length || 1), choose.choose(events.length || 1)]
        if (logOf[later] !== logOf[earlier] && later > earlier) {
          const turned = events.map((event, at) => ({
            ...event,
            ...(at === later && { sends: ["x"] }),
            ...(at === earlier && { receives: ["x"] }),
          }))
          const logs = [0, 1].map((log) => turned.filter((_, at) => logOf[at] === log))
          const verdict = oracle.judge(...logs)
          reversed[verdict.verdict]++
          if (explained(verdict, logs) !== naivelyExplained(model, logs, 0)) return false
        }
        const first = logs[0] ?? []
        fc.pre(first.length > 0)
        const wrong = [
          corrupted(model, first, choose).map((event) => ({ ...event, receives: [], sends: [] })),
          logs[1] ?? [],
        ]
        const verdict = oracle.judge(...wrong)
        seen[verdict.verdict]++
        return explained(verdict, wrong) === naivelyExplained(model, wrong, 0)
      }),
      reaching(
        240,
        { consistent: 12, inconsistent: 12, reversedConsistent: 1, reversedInconsistent: 1 },
        () => ({ ...seen, reversedConsistent: reversed.consistent, reversedInconsistent: reversed.inconsistent }),
      ),
    )
  }, 7_200_000)

  it("accepts the traces that random simulation reports", async () => {
    await fc.assert(
      fc.property(soundDescription, choices, (description, choices) => {
        const model = randomModel(description)
        const { trace } = walks({ ...model, properties: {} })(choices.slice(0, 20))
        expect(new Oracle(model).judge(trace.steps)).toEqual({ verdict: "consistent", unlogged: 0 })
      }),
      { numRuns: models(20), ...replay },
    )
  }, 7_200_000)
})

const named = (...actions: ReadonlyArray<string>) => actions.map((action): TraceEvent => ({ action }))

describe("the report on a rejected trace", () => {
  const judged = (model: AnyModel, events: ReadonlyArray<TraceEvent>, options?: OracleOptions) =>
    new Oracle(model, options).judge(events)

  it("lists the steps that the model allows instead", () => {
    const verdict = judged(TwoPhase({ rms: 1 }), named("rmPrepare", "tmCommit"))
    expect(verdict).toMatchObject({
      explained: 1,
      nearest: [{
        trace: { steps: [{ action: null }, { action: "rmPrepare", state: { rmState: { rm1: "prepared" } } }] },
        next: [{
          event: { action: "tmCommit" },
          log: 0,
          index: 1,
          instead: [{ action: "tmRcvPrepared", parameters: { rm: "rm1" } }, { action: "tmAbort" }],
        }],
      }],
    })
  })

  it("explains a disabled action by the values that it read", () => {
    const reasons = (model: AnyModel, events: ReadonlyArray<TraceEvent>) => {
      const verdict = judged(model, events)
      return verdict.verdict === "inconsistent" ? verdict.nearest[0]?.next[0]?.reasons : undefined
    }
    expect(reasons(TwoPhase({ rms: 2 }), named("rmPrepare", "tmRcvPrepared", "tmCommit"))).toEqual([
      "tmCommit is not enabled, because tmState = init, tmPrepared has rm1, tmPrepared has no rm2",
    ])
    expect(reasons(TwoPhase({ rms: 2 }), named("tmAbort", "rmRcvCommit"))).toEqual([
      "rmRcvCommit is not enabled, because messages has no Commit",
    ])
    const system = twoPhaseCommit({ participants: 2, maxDecisionRequests: 0, network: unordered() }).model()
    expect(reasons(system, [{ action: "deliver", parameters: { envelope: { from: "p1" } } }])).toEqual([
      "deliver(envelope: {from: p1}) is not enabled, because network has no such envelope",
    ])
  })

  it("shows how the model's state differs from the logged one", () => {
    const prepared = { action: "rmPrepare", state: { rmState: { rm1: "aborted" }, tmState: "init" } }
    expect(judged(TwoPhase({ rms: 1 }), [prepared])).toMatchObject({
      nearest: [{
        next: [{ instead: [{ action: "rmPrepare", differences: [{ variable: "rmState.rm1", value: "prepared" }] }] }],
      }],
    })
    expect(judged(TwoPhase({ rms: 1 }), [{ state: { tmState: "committed" } }])).toMatchObject({
      nearest: [{ next: [{ instead: [{ action: null, differences: [{ variable: "tmState", value: "init" }] }] }] }],
    })
  })
})

describe("Oracle", () => {
  const { action, model } = variables({ n: Schema.Int })
  const counter = model({
    name: "counter",
    initial: { n: 0 },
    actions: { add: action({ by: [1, 2] }, (s, { by }) => ({ n: s.n + by })), double: action((s) => ({ n: 2 * s.n })) },
  })

  it("stores only the unlogged steps that lead to the next logged state", () => {
    const cells = names("c", 12)
    const { action, model } = variables({ cell: record(cells, range(0, 9)) })
    const grid = model({
      name: "grid",
      initial: { cell: () => 0 },
      actions: { put: action({ at: cells, value: range(0, 9) }, (_, { at, value }) => ({ cell: { [at]: value } })) },
    })
    const cell: { [name: string]: number } = Object.fromEntries(cells.map((name) => [name, 0]))
    const events = Array.from({ length: 100 }, (_, at) => {
      cell[cells[(at * 5) % 12] as string] = (at * 7) % 10
      return { state: { cell: { ...cell } } }
    })
    const judge = new Oracle(grid, { unlogged: 1, bytes: 2 ** 21 })
    expect(judge.judge(events).verdict).toBe("consistent")
    expect(judge.judge(events.toSpliced(50, 2))).toMatchObject({ verdict: "inconsistent", explained: 50 })
  })

  it("limits the number and the actions of unlogged steps before each event", () => {
    const far = [{ state: { n: 6 } }]
    expect(new Oracle(counter, { unlogged: 2 }).judge(far).verdict).toBe("inconsistent")
    expect(new Oracle(counter, { unlogged: 3 }).judge(far)).toEqual({ verdict: "consistent", unlogged: 3 })
    expect(new Oracle(counter, { unlogged: 3, unloggedActions: ["add"] }).judge(far).verdict).toBe("consistent")
    expect(new Oracle(counter, { unlogged: 9, unloggedActions: ["double"] }).judge(far).verdict).toBe("inconsistent")
  })

  it("compares sets by their members, and never equates them with numbers or strings", () => {
    const { action, model } = variables({ last: Schema.Unknown, seen: set(["a", "b"]) })
    const shelf = model({
      name: "shelf",
      initial: { last: 5, seen: ["a", "b"] },
      actions: { put: action({ last: ["ab", new Set(["a", "b"])] }, (_, { last }) => ({ last })) },
    })
    const verdict = (...events: ReadonlyArray<TraceEvent>) => new Oracle(shelf).judge(events).verdict
    expect(verdict({ state: { last: new Set() } })).toBe("inconsistent")
    expect(verdict({ action: "put", parameters: { last: "ab" }, state: { last: new Set(["a", "b"]) } })).toBe(
      "inconsistent",
    )
    expect(verdict({ action: "put", state: { last: ["b", "a"] } })).toBe("consistent")
    expect(verdict({ state: { seen: ["b", "a", "b"] } })).toBe("consistent")
  })

  it("treats objects without a prototype, such as database rows, as plain data", () => {
    const { action, model } = variables({ row: Schema.Struct({ stock: Schema.Int }) })
    const shop = model({
      name: "shop",
      initial: { row: { stock: 0 } },
      actions: { put: action({ row: [{ stock: 1 }] }, (_, { row }) => ({ row })) },
    })
    const bare = (of: object): any => Object.assign(Object.create(null), of)
    const event = (stock: number) =>
      bare({ action: "put", parameters: bare({ row: bare({ stock: 1 }) }), state: bare({ row: bare({ stock }) }) })
    const verdicts = [1, 2].map((stock) => new Oracle(shop).judge([event(stock)]).verdict)
    expect(verdicts).toEqual(["consistent", "inconsistent"])
  })

  it("returns unknown at a limit, and remains usable for the next trace", () => {
    const long = [{ state: { n: -1 } }]
    const unknown = { verdict: "unknown", unlogged: 1_000, unexplained: [{ event: long[0], log: 0, index: 0 }] }
    const slow = new Oracle(counter, { unlogged: 1_000, milliseconds: 20 })
    expect(slow.judge(long)).toEqual({ ...unknown, reached: "time" })
    expect(slow.record({ action: "double" }).verdict).toBe("unknown")
    const small = new Oracle(counter, { unlogged: 1_000, bytes: 2 ** 20 })
    expect(small.judge(long)).toEqual({ ...unknown, reached: "memory" })
    expect(small.judge([{ action: "add", state: { n: 2 } }]).verdict).toBe("consistent")
  })

  it("suspects an event at the time limit only if the search was stuck there", () => {
    let now = 0
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now++)
    onTestFinished(() => clock.mockRestore())
    const adds = Array.from({ length: 200 }, () => ({ action: "add", parameters: { by: 1 } }))
    expect(explainTrace(counter, new Oracle(counter, { milliseconds: 50 }).judge(adds)).split("\n").slice(1))
      .toEqual(["Raise it: the search was still making progress, and had reached:", "  add(by: 1)"])
    const stuck = new Oracle(counter, { milliseconds: 50, unlogged: 1_000 }).judge([adds[0], { state: { n: -1 } }])
    expect(explainTrace(counter, stuck)).toContain("The system may be wrong here")
  })

  slow("uses constant memory while the explanation is unique", () => {
    const oracle = new Oracle(counter, { bytes: 2 ** 20 })
    for (let n = 1; n <= 20_000; n++) {
      if (oracle.record({ action: "add", state: { n: n % 7 } }).verdict !== "consistent") break
      oracle.begin()
      oracle.record({ action: "add", parameters: { by: 1 } })
    }
    const { action, model } = variables({ on: Schema.Boolean })
    const lamp = model({ name: "lamp", initial: { on: false }, actions: { press: action((s) => ({ on: !s.on })) } })
    const pressed = new Oracle(lamp, { bytes: 2 ** 18 })
    const verdicts = new Set(Array.from({ length: 20_000 }, () => pressed.record({ action: "press" }).verdict))
    expect([...verdicts]).toEqual(["consistent"])
    const verdict = pressed.record({ state: { on: false } }, { state: {} }, { state: { on: true } })
    expect(verdict).toMatchObject({ verdict: "inconsistent", explained: 20_002 })
    // The last steps are still available for the report.
    const { steps } = (verdict.verdict === "inconsistent" && verdict.nearest[0]?.trace) || { steps: [] }
    expect(steps.map(({ state }) => state["on"])).toEqual(steps.map((_, at) => (steps.length - at) % 2 === 0))
    expect(steps.length).toBeGreaterThan(5)
  })

  describe("with a model that enumerates only a few argument values", () => {
    const Order = Schema.Struct({ book: Schema.String, copies: Schema.Int })
    const { action, model } = variables({ orders: Schema.Array(Order), closed: Schema.Boolean })
    const shop = (orders: ReadonlyArray<typeof Order.Type>) =>
      model({
        name: "shop",
        initial: { orders: [], closed: false },
        actions: {
          order: action({ order: orders }, (s, { order }) => !s.closed && { orders: append(order) }),
          close: action((s) => !s.closed && { closed: true }),
        },
      })
    const dune = { book: "Dune", copies: 1 }
    const emma = { book: "Emma", copies: 17 }
    const order = (order: object) => ({ action: "order", parameters: { order } })

    it("accepts other values if the parameter is sampled", () => {
      const oracle = new Oracle(shop(sampled(Order, [dune])))
      expect(oracle.judge([order(dune), { ...order(emma), state: { orders: [dune, emma] } }]).verdict).toBe(
        "consistent",
      )
      expect(oracle.unseen.actions).toEqual(["close"])
      oracle.begin()
      const online = [order({ book: "Ulysses", copies: 2 }), order({ copies: 1 }), { action: "close" }, order(emma)]
      expect(online.map((event) => oracle.record(event).verdict)).toEqual([
        "consistent",
        "consistent",
        "consistent",
        "inconsistent",
      ])
      expect(() => new Oracle(shop(sampled(Order, [dune]))).record(order({ copies: 17 }))).toThrow(
        "log the whole value",
      )
    })

    it("suggests a remedy if the parameter is not sampled", () => {
      expect(() => new Oracle(shop([dune])).record(order(emma))).toThrow(
        "if the value is intended, build the model with the values of the trace, or declare order with sampled(…)",
      )
    })
  })

  it("reports the actions and milestones that no trace has covered", () => {
    const oracle = new Oracle(
      twoPhaseCommit({ participants: 1, maxDecisionRequests: 0, network: unordered() }).model(),
    )
    oracle.judge([{ action: "deliver" }, { action: "p1.vote", parameters: { yes: true } }, { action: "deliver" }])
    expect(oracle.unseen.actions).toEqual(["timeout"])
    const { milestones } = oracle.unseen
    expect(milestones).toContain("p1 receives Commit")
    expect(milestones).not.toContain("coordinator receives Yes")
    oracle.judge([{ action: "timeout" }])
    expect(oracle.unseen.actions).toEqual([])
    expect(oracle.unseen.milestones.length).toBeLessThan(milestones.length)
  })

  it.each<[TraceEvent, string]>([
    [{ action: "tmComit" }, "unknown action tmComit; did you mean tmCommit?"],
    [{ action: "rmPrepare", parameters: { of: "rm1" } }, "unknown parameter of of rmPrepare; expected one of: rm"],
    [{ action: "tmCommit", parameters: { rm: "rm1" } }, "unknown parameter rm of tmCommit; expected one of: none"],
    [{ acton: "tmCommit" } as TraceEvent, "unknown field acton of an event; did you mean action?"],
    [
      { action: undefined, time: 5 } as unknown as TraceEvent,
      "the event is empty, so anything would match it; log its action, or part of the state",
    ],
    [null as unknown as TraceEvent, "an event is null; expected an object with an action or a state"],
    [{ action: 5 } as unknown as TraceEvent, "action of an event is 5; expected the name of an action"],
    [
      { action: "tmAbort", parameters: null } as unknown as TraceEvent,
      "parameters of an event is null; expected an object with some of the arguments",
    ],
    [{ sends: "m1" } as unknown as TraceEvent, `sends of an event is "m1"; expected a list of identifiers`],
    [{ parameters: { rm: "rm1" } }, "the event has parameters, but no action"],
    [{ state: { rmStat: {} } }, "unknown variable rmStat; did you mean rmState?"],
    [{ state: { rmState: { rm9: "working" } } }, "unknown key rm9 of rmState; did you mean rm1 or rm2?"],
    [{ state: { rmState: "working" } }, "rmState is logged as \"working\"; expected an object with some of rm1, rm2"],
    [{ state: { tmState: "commited" } }, "commited is not a possible value of tmState; did you mean committed?"],
    [{ state: { tmState: 3 } }, "3 is not a possible value of tmState; expected one of: init, committed, aborted"],
    [{ state: { tmPrepared: ["rm1", "rm9"] } }, "rm9 is not a possible member of tmPrepared; did you mean rm1 or rm2?"],
    [{ state: { messages: [{ _tag: "Comit" }] } }, "Comit is not a possible member of messages; did you mean Commit?"],
    [
      { action: "rmPrepare", parameters: { rm: "rm3" } },
      "rm3 is not a possible value of the parameter rm of rmPrepare; did you mean rm1 or rm2?",
    ],
    [{ state: { tmPrepared: "rm1" } }, "tmPrepared is a set; expected an array of its members, not \"rm1\""],
  ])("rejects a malformed event: %j", (event, message) => {
    const oracle = new Oracle(TwoPhase({ rms: 2 }))
    expect(() => oracle.record(event)).toThrow(message)
    expect(oracle.record({ action: "rmPrepare" }).verdict).toBe("consistent")
  })

  it.each<[object, string]>([
    [
      { unloged: 1 },
      "unknown key unloged in the options of an Oracle; did you mean unlogged?",
    ],
    [{ unlogged: -1 }, "unlogged is -1; expected a non-negative integer"],
    [{ unlogged: 0.5 }, "unlogged is 0.5; expected a non-negative integer"],
    [{ milliseconds: NaN }, "milliseconds is NaN; expected a positive number"],
    [{ bytes: 0 }, "bytes is 0; expected a positive number"],
  ])("rejects an unknown or invalid option: %j", (options, message) => {
    expect(() => new Oracle(counter, options)).toThrow(message)
  })

  it("rejects a call without logs", () => {
    const oracle = new Oracle(counter)
    expect(() => oracle.judge()).toThrow("the logs to judge are []; expected one or more arrays of events")
    expect(() => oracle.judge({ action: "add" } as never)).toThrow("expected one or more arrays of events")
  })

  it.each<[string, ReadonlyArray<ReadonlyArray<TraceEvent>>, Partial<InvalidOrder>]>([
    [
      "a message that is received before it is sent",
      [[{ receives: ["b"] }, { sends: ["a"] }], [{ receives: ["a"] }, { sends: ["b"] }]],
      { log: 0, event: 0, reason: "b is received before it can have been sent" },
    ],
    [
      "a message that is sent twice",
      [[{ sends: ["a"] }], [{ sends: ["a"] }]],
      { log: 1, event: 0, reason: "a is sent twice; message identifiers must be unique" },
    ],
  ])("rejects logs with %s", (_, logs, expected) => {
    expect(() => new Oracle(counter).judge(...logs)).toThrow(expect.objectContaining(expected))
  })
})
