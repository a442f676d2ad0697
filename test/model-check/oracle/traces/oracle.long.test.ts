import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { explainTrace } from "../../../../model-check/oracle/traces/trace-explanation.ts"
import { TwoPhase } from "../../../../spec/tla/two-phase.ts"
import { twoPhaseCommit } from "../../../../src/commit/two-phase-commit/constructors.ts"
import { names, range, record, unordered, variables } from "../../../../src/index.ts"
import { all as long } from "../../../support/replay.ts"

const named = (...actions: ReadonlyArray<string>) => actions.map((action): TraceEvent => ({ action }))
const times = (count: number, action: string) => named(...Array<string>(count).fill(action))

describe("a trace of two-phase commit with 16 participants and only action names", () => {
  const voting = Array.from({ length: 16 }, () => named("rmPrepare", "tmRcvPrepared")).flat()
  const trace = [...voting, ...named("tmCommit"), ...times(16, "rmRcvCommit")]
  const judged = (events: ReadonlyArray<TraceEvent>) => new Oracle(TwoPhase({ rms: 16 })).judge(events)

  it("is accepted for different orders of the votes", () => {
    expect(judged(trace).verdict).toBe("consistent")
    expect(judged([...times(16, "rmPrepare"), ...times(16, "tmRcvPrepared"), ...trace.slice(32)]).verdict).toBe(
      "consistent",
    )
  })

  it.each([
    ["an event changed", trace.with(20, { action: "rmChooseToAbort" }), 32],
    ["an event dropped", trace.toSpliced(10, 1), 31],
    ["the commit too early", trace.toSpliced(30, 0, { action: "tmCommit" }), 30],
    ["an abort after the commit", trace.with(33, { action: "rmRcvAbort" }), 33],
  ])("is rejected with %s, using symmetry reduction", (_, events, index) => {
    const verdict = judged(events)
    expect(verdict).toMatchObject({ verdict: "inconsistent", explained: index })
    expect(verdict.verdict === "inconsistent" && verdict.interchangeable.map(({ length }) => length)).toEqual([16])
  })

  it("is rejected if only its early events name participants", () => {
    const prepared = Array.from(
      { length: 16 },
      (_, index) => ({ action: "rmPrepare", parameters: { rm: `rm${index + 1}` } }),
    )
    const early = [...prepared, ...times(15, "tmRcvPrepared"), { action: "tmCommit" }]
    expect(judged(early)).toMatchObject({ verdict: "inconsistent", explained: 31 })
  })

  it("distinguishes a participant once an event names it", () => {
    const oracle = new Oracle(TwoPhase({ rms: 16 }))
    const verdicts = [
      ...times(15, "rmPrepare"),
      ...times(14, "tmRcvPrepared"),
      // rm3 must be the one that has not prepared, so the manager cannot have its vote.
      { action: "rmChooseToAbort", parameters: { rm: "rm3" } },
      { state: { tmPrepared: ["rm3"] } },
    ].map((event) => oracle.record(event).verdict)
    expect(verdicts).toEqual([...Array<string>(30).fill("consistent"), "inconsistent"])
  })
})

/** Rejecting a trace of 12 participants takes a quarter of a minute. */
const n = long ? 12 : 8

describe(`a trace of ${n} two-phase commit processes with only action names`, () => {
  const model = twoPhaseCommit({ participants: n, maxDecisionRequests: 0, network: unordered() }).model()
  const judged = (events: ReadonlyArray<TraceEvent>) => new Oracle(model).judge(events)
  const votes = named(...Array.from({ length: n }, (_, index) => `p${(index * 5) % n + 1}.vote`))
  const trace = [
    ...times(5, "deliver"),
    ...votes.flatMap((vote) => [vote, ...named("deliver", "deliver")]),
    ...times(n - 5, "deliver"),
  ]

  it("is accepted although deliveries name no process", () => {
    expect(judged(trace).verdict).toBe("consistent")
    expect(judged([...times(n, "deliver"), ...votes, ...times(2 * n, "deliver")]).verdict).toBe("consistent")
  })

  it.each([
    ["one event too many", [...trace, { action: "deliver" }], 4 * n],
    ["a vote before any request", trace.toSpliced(0, 5), 0],
    ["a vote too many", trace.toSpliced(16, 0, votes[2]), 16],
    ["a second vote when all is over", [...trace, votes[2]], 4 * n],
  ])("is rejected with %s", (_, events, explained) => {
    expect(judged(events)).toMatchObject({ verdict: "inconsistent", explained })
  })

  it("gets a verdict if timeouts are interleaved", () => {
    // Each participant aborts before Prepare arrives and announces it, which makes three messages each.
    const impatient = [
      ...Array.from({ length: n }, () => named("timeout", "deliver", "deliver")).flat(),
      ...times(n, "deliver"),
    ]
    expect(judged(impatient).verdict).toBe("consistent")
    expect(judged([...impatient, { action: "deliver" }])).toMatchObject({ verdict: "inconsistent", explained: 4 * n })
    // One timeout may have been the coordinator's, so one participant can still vote.
    const late = [...impatient.slice(0, 3 * n), ...named("p3.vote", "p4.vote")]
    expect(judged(late)).toMatchObject({ verdict: "inconsistent", explained: 3 * n + 1 })
  })
})

describe("fourteen lamps, and a bell that rings when exactly the last six are on", () => {
  const lamps = names("l", 14)
  const { action, model } = variables({ on: record(lamps, [0, 1]), test: [0, 1], rung: [0, 1] })
  const bell = model({
    name: "bell",
    initial: { on: () => 0, test: 0, rung: 0 },
    actions: {
      press: action({ lamp: lamps }, (s, { lamp }) => ({ on: { [lamp]: s.on[lamp] === 0 ? 1 : 0 } })),
      ring: action((s) =>
        s.rung === 0 && lamps.every((lamp, place) => s.on[lamp] === (place >= 8 ? 1 : 0)) && { rung: 1 }
      ),
      reset: action((s) =>
        s.rung === 1 && { rung: 0, on: Object.fromEntries(lamps.map((lamp) => [lamp, 0 as const])) }
      ),
      test: action(() => ({ test: 1 })),
      number: action(
        { lamp: lamps, n: range(1, 14) },
        (s, { lamp, n }) => s.test === 1 && s.on[lamp] === 1 && lamp === `l${n}` && {},
      ),
    },
  })
  const press = (...lamps: ReadonlyArray<string>) => lamps.map((lamp) => ({ action: "press", parameters: { lamp } }))

  it("are not inferred to be symmetric, although only one of 3,003 combinations breaks the symmetry", () => {
    expect(new Oracle(bell).judge([...times(6, "press"), ...named("ring")]).verdict).toBe("consistent")
  })

  it("get a verdict that does not depend on the oracle's earlier traces", () => {
    const oracle = new Oracle(bell)
    oracle.judge(named("test", "press", "number", "press", "press", "press", "reset"))
    const events = [...press("l1", "l1"), ...times(6, "press"), ...named("ring", "reset")]
    expect(oracle.judge(events).verdict).toBe("consistent")
  })
})

describe("a door that opens for only one of the 40,320 arrival orders of eight people", () => {
  const people = names("p", 8)
  const { action, model } = variables({
    came: record(people, [0, 1]),
    line: Schema.Array(Schema.String),
    isOpen: [0, 1],
  })
  const order = [...people.slice(7), ...people.slice(0, 7)].join()
  const door = model({
    name: "door",
    initial: { came: () => 0, line: [], isOpen: 0 },
    actions: {
      come: action({ p: people }, (s, { p }) => s.came[p] === 0 && { came: { [p]: 1 }, line: [...s.line, p] }),
      open: action((s) => s.line.join() === order && { isOpen: 1 }),
    },
  })

  it("gets the verdict unknown, not a false rejection, if the order is not logged", () => {
    const verdict = new Oracle(door, { bytes: 2 ** 25 }).judge([...times(8, "come"), ...named("open")])
    expect(verdict).toMatchObject({ verdict: "unknown", reached: "memory" })
    expect(explainTrace(door, verdict)).toContain(
      "Symmetry reduction is off for these names, which slows the search: p1, p2, p3, p4, p5, p6, p7, p8 (action come: it distinguishes too many permutations",
    )
  })
})

describe("a trace of 10 two-phase commit processes that logs each message's receiver", () => {
  const model = twoPhaseCommit({ participants: 10, maxDecisionRequests: 0, network: unordered() }).model()
  const all = names("p", 10)
  const to = (to: string) => ({ action: "deliver", parameters: { envelope: { to } } })
  const trace = [
    ...all.map(to),
    ...named(...all.map((name) => `${name}.vote`)),
    ...all.map(() => to("coordinator")),
    ...all.map(to),
  ]

  it("is refuted with wildcards for all names if that suffices", () => {
    const judge = new Oracle(model, { bytes: 2 ** 26 })
    expect(judge.judge(trace).verdict).toBe("consistent")
    expect(judge.judge([...trace, to("p3")])).toMatchObject({ verdict: "inconsistent", explained: 40 })
  })

  it("is refuted with wildcards for all but the receiver of the extra message", () => {
    const judge = new Oracle(model, { bytes: 2 ** 24 })
    expect(judge.judge([...trace.slice(0, -1), to("p3")])).toMatchObject({ verdict: "inconsistent", explained: 39 })
  })
})
