/**
 * Refinements under the decoupled search: each condition for its soundness, on a system that depends on it.
 */
import { Effect, Schema } from "effect"
import { beforeEach, expect, it, onTestFinished, vi } from "vitest"
import { check, type CheckOptions } from "../../../../../model-check/check/check.ts"
import { DecoupledSearch } from "../../../../../model-check/engine/explore/decoupled-search.ts"
import { ProductChecks } from "../../../../../model-check/engine/explore/product-checks.ts"
import { LimitReached } from "../../../../../model-check/engine/memory.ts"
import { decisionReplied, singleDecree, withVotes } from "../../../../../spec/consensus/index.ts"
import { majority, singleDecreePaxos } from "../../../../../src/consensus/index.ts"
import {
  type AnyModel,
  ignore,
  isQuiet,
  machine,
  named,
  names,
  range,
  record,
  system,
  timersWhen,
  unordered,
  variables,
} from "../../../../../src/index.ts"
import { UNDELIVERED } from "../../../../../src/system/environment/delivery-tracking.ts"
import { lower, type Thresholds } from "../../../../support/thresholds.ts"
import { ballots } from "../../../check/ballots.ts"

const decoupleFirst = (others: Thresholds = {}) => lower({ HEAD_START_BUDGET: 0, ORDINARY_TURN_BUDGET: 0, ...others })

beforeEach(() => decoupleFirst())

const { input, next, process, send, setTimer } = machine({
  durable: { n: Schema.Int },
  messages: Schema.TaggedUnion({ Ping: {}, Pong: {} }),
  timers: ["t"],
})
type Definition = Partial<Parameters<typeof process>[0]>

const systemOf = (roles: Record<string, Definition>, environment: object = {}): any =>
  system({
    name: "concrete",
    processes: Object.entries(roles).map(([name, role]) =>
      named(name, process({ initial: { n: 0 }, timers: { t: () => ignore }, ...role }))
    ),
    network: unordered(),
    ...environment,
  })

const countingTo = (max: number): Definition => ({
  inputs: { count: input(({ n }) => n < max ? next({ n: n + 1 }) : ignore) },
})
const countingRestarts: Definition = { restart: ({ n }) => next({ n: n + 1 }) }

/** The property that a number starts at 0, and changes only as `allows` says. */
const changing = (of: (s: any) => number, allows: (from: number, to: number) => boolean, liveness = false): any => {
  const { action, model, refines } = variables({ n: range(0, 15) })
  const change = action({ to: range(0, 15) }, (s, { to }) => allows(s.n, to) && { n: to })
  return refines(model({ name: "abstract", initial: { n: 0 }, actions: { change } }), { n: of }, { liveness })
}

const checked = (model: AnyModel, options: CheckOptions = {}) => {
  const report = Effect.runSync(check(model, { reduceAll: true, ...options }))
  const said = report.remarks?.join("\n") ?? ""
  const isDecoupled = said.includes("was decoupled") && !said.includes("not decoupled")
  return { ...report, verdicts: report.properties.map(({ verdict }) => verdict), said, isDecoupled }
}

const sum = (s: any): number => s.state.p.n + s.state.q.n

it("decides that Paxos refines Voting where it decides the invariants, even beside a deadlock property", () => {
  lower({})
  const definition = {
    proposals: [{ value: "v1", rounds: 1 }, { value: "v2", rounds: 1 }],
    quorums: majority(names("a", 3)),
    network: unordered({ loss: 1 }),
    faults: { crashRecovery: 1 },
  }
  const paxos = withVotes(singleDecreePaxos(definition), definition)
  const { agreement, votes } = singleDecree(paxos, definition)
  const model = paxos.model({ agreement, votes, replied: decisionReplied(paxos, ["p1", "p2"]) })
  expect(checked(model, { maxStates: 5_000 }).verdicts).toEqual(["holds", "holds", "incomplete"])
})

it.for([[1, "holds"], [2, "violated"]] as const)("lets silent crashes share a budget of %s", ([total, verdict]) => {
  const { model } = systemOf({ p: countingRestarts, q: countingRestarts }, { faults: { crashRecovery: total } })
  const failures = (s: any) => sum(s) + Number(s.status.p !== "up") + Number(s.status.q !== "up")
  expect(checked(model({ once: changing(failures, (_, to) => to < 2) }))).toMatchObject({ verdict, isDecoupled: true })
})

it("checks a step that the mapping sees only in some combinations", () => {
  const { model } = systemOf({ p: countingTo(1), q: countingRestarts }, { faults: { crashRecovery: 1 } })
  // The steps of p are checked first. They are visible only after a restart of q, which is a debt.
  const afterRestart = (s: any) => s.state.q.n === 0 ? 0 : sum(s)
  expect(checked(model({ once: changing(afterRestart, (from) => from === 0) })))
    .toMatchObject({ verdict: "violated", isDecoupled: true })
})

it("checks all cases of a step after which the mapping reads more", () => {
  const ping = input(({ n }) => n === 0 ? next({ n: 1 }, send("q", { _tag: "Ping" }), setTimer("t")) : ignore)
  const { model } = systemOf({
    p: { inputs: { ping } },
    q: { ...countingTo(1), receive: { Ping: () => next({ n: 1 }) } },
  })
  const afterPing = (s: any) => s.state.p.n === 0 || !s.timers.some({ process: "p" }) ? 0 : sum(s)
  expect(checked(model({ gradual: changing(afterPing, (from, to) => to <= from + 1) })))
    .toMatchObject({ verdict: "violated", isDecoupled: true })
})

it("checks a torn step as one step", () => {
  const { model } = systemOf(
    {
      p: { inputs: { ping: input(({ n }) => n === 0 ? next({ n: 1 }, send("q", { _tag: "Ping" })) : ignore) } },
      q: { receive: { Ping: () => ignore } },
    },
    { faults: { crashRecovery: 1 } },
  )
  const whole = changing((s) => s.state.p.n + (s.status.p === "up" ? 0 : 2), (from, to) => from !== 0 || to !== 3)
  expect(checked(model({ whole }))).toMatchObject({ verdict: "violated", isDecoupled: true })
})

it("leaves a mapping that reads messages to the ordinary search, which then checks losses", () => {
  const { model } = systemOf(
    { p: { start: (s) => next(s, send("q", { _tag: "Ping" })) }, q: { receive: { Ping: () => next({ n: 1 }) } } },
    { network: unordered({ loss: 1 }) },
  )
  const isLost = (s: any) => Number(s.state.q.n === 0 && !s.network.some({ to: "q" }))
  expect(checked(model({ never: changing(isLost, () => false) })))
    .toMatchObject({ verdict: "violated", said: expect.stringContaining("never reads messages") })
})

it("leaves a mapping that reads the crash budget to the ordinary search, whatever the other properties are called", () => {
  const { model } = systemOf({ p: countingRestarts, q: {} }, { faults: { crashRecovery: { total: 1, of: ["p"] } } })
  const unspentAfterRestart = (s: any) => Number(s.state.p.n === 1 && s.left.crashRecovery === 1)
  const spentAfterRestart = (s: any) => Number(s.state.p.n === 1 && s.left.crashRecovery === 0)
  const { said, verdicts } = checked(
    model({
      one: changing(sum, () => false),
      "one of two": changing(spentAfterRestart, () => false),
      other: changing(unspentAfterRestart, () => false),
    }),
    { keepGoing: true },
  )
  expect(verdicts).toEqual(["violated", "violated", "holds"])
  expect(said).toContain("one of two reads s.left.crashRecovery")
})

it("reports no step that is forbidden only because products do not track deliveries", () => {
  const { model } = systemOf(
    { p: { start: (s) => next(s, send("q", { _tag: "Ping" })) }, q: { receive: { Ping: () => next({ n: 1 }) } } },
    { network: unordered({ duplication: "unbounded" }) },
  )
  const mapped = (s: any) => s.state.q.n + 2 * Number(s[UNDELIVERED].size === 0)
  const { deadlockFree } = systemOf({ p: {} })
  expect(checked(model({ together: changing(mapped, (_, to) => to === 3), ends: deadlockFree(() => true) })).verdict)
    .toBe("holds")
})

it("replays a forbidden step that waits until a dead message is gone", () => {
  const { model } = systemOf({
    p: {
      start: (s) => next(s, send("q", { _tag: "Ping" }), setTimer("t")),
      receive: { Ping: () => ignore, Pong: () => ignore },
      timers: { t: () => next({ n: 1 }) },
    },
    q: { receive: { Ping: (s) => next(s, send("p", { _tag: "Pong" })) } },
  })
  const patient = timersWhen(model({ never: changing(sum, () => false) }), "quiet", (s: any) => isQuiet(s))
  expect(checked(patient)).toMatchObject({ verdict: "violated", isDecoupled: true })
})

it("notices a wrong initial state", () => {
  const { model } = systemOf({ p: countingTo(1), q: {} })
  const { properties: [{ trace, verdict }] } = checked(model({ late: changing((s) => sum(s) + 1, () => true) }))
  expect([verdict, trace?.steps.length]).toEqual(["violated", 1])
})

it("gives a refinement with liveness no verdict from its safety part alone", () => {
  const { model } = systemOf({ p: countingTo(3), q: countingTo(3) })
  const verdictOf = (allows: (from: number, to: number) => boolean, liveness: boolean) =>
    checked(model({ counts: changing(sum, allows, liveness) }), { maxStates: 2 }).verdict
  expect([verdictOf(() => true, false), verdictOf(() => true, true), verdictOf((_, to) => to < 6, true)])
    .toEqual(["holds", "incomplete", "violated"])
})

/** The property that each acceptor of `ballots(1)` promises only if the guard allows it. */
const promising = (guard: (promised: any, who: string) => boolean): any => {
  const { action, model, refines }: any = variables({ promised: record(["a", "b"], [0, 1]) })
  const promise = action(
    { who: ["a", "b"] },
    (s: any, { who }: any) => guard(s.promised, who) && { promised: { [who]: 1 } },
  )
  return refines(model({ name: "promises", initial: { promised: () => 0 }, actions: { promise } }), {
    promised: (s: any) => (who: string) => s.state[who].promised,
  })
}

it.for([1, 3])("applies a symmetric guard of the abstract model, with FEW_NAMES at %s", (FEW_NAMES) => {
  decoupleFirst({ FEW_NAMES })
  expect(checked(ballots(1).model({ onlyOne: promising(({ a, b }) => a + b === 0) })))
    .toMatchObject({ verdict: "violated", isDecoupled: true, symmetric: [["a", "b"]] })
})

it.for([1, 3])("rejects a symmetry that the mapping or the abstract model lacks, with FEW_NAMES at %s", (FEW_NAMES) => {
  decoupleFirst({ FEW_NAMES })
  const { model } = ballots(1)
  const inOrder = promising(({ a }, who) => who === "a" || a === 1)
  const onlyB = changing((s) => s.state.b.promised, () => false)
  for (const property of [inOrder, onlyB]) {
    expect(checked(model({ property })))
      .toMatchObject({ verdict: "violated", said: expect.stringContaining("symmetry reduction is off") })
  }
})

it.for([[12, "violated"], [13, "holds"]] as const)("survives cleared trees, with a limit of %s", ([limit, verdict]) => {
  decoupleFirst({ REFINEMENT_BYTES: 2 ** 13 })
  const { model } = systemOf({ p: countingTo(6), q: countingTo(6) })
  const counts = changing(sum, (from, to) => to === from + 1 && to < limit)
  expect(checked(model({ counts }))).toMatchObject({ verdict, isDecoupled: true })
})

it("makes progress in the shortest slices, even if the abstract actions have no trees", () => {
  decoupleFirst({ MAX_TREE_BYTES: 2 ** 12 })
  const keys = names("k", 100)
  const { action, model, refines }: any = variables({ n: range(0, 4), padding: record(keys, [0]) })
  const count = action(
    { to: range(1, 4) },
    (s: any, { to }: any) => keys.every((key) => s.padding[key] === 0) && to === s.n + 1 && { n: to },
  )
  const abstract = model({ name: "wide", initial: { n: 0, padding: () => 0 }, actions: { count } })
  const counts = refines(abstract, { n: sum, padding: () => () => 0 })
  const search = new DecoupledSearch(systemOf({ p: countingTo(2), q: countingTo(2) }).model({ counts }), {})
  for (let slices = 0; slices < 5_000 && !search.run(0);) slices++
  expect(search.report().verdict).toBe("holds")
})

it("keeps the other verdicts if a refinement has too many cases", () => {
  decoupleFirst({ REFINED_CASES_BUDGET: 10 })
  const { always, model } = systemOf({ p: countingTo(6), q: countingTo(6) })
  const both = model({ small: always((s: any) => sum(s) <= 12), counts: changing(sum, () => true) })
  expect(checked(both, { maxStates: 2 })).toMatchObject({
    verdicts: ["holds", "incomplete"],
    said: expect.stringContaining("not decoupled for every property: counts has too many cases"),
  })
})

it("says which verdicts are decoupled if a refinement runs out of memory", () => {
  const refine = vi.spyOn(ProductChecks.prototype, "refine").mockImplementation(() => {
    throw new LimitReached()
  })
  onTestFinished(() => refine.mockRestore())
  const { always, model } = systemOf({ p: countingTo(6), q: countingTo(6) })
  const both = model({ small: always((s: any) => sum(s) <= 12), counts: changing(sum, () => true) })
  const report = checked(both, { maxStates: 2 })
  expect(report).toMatchObject({ verdict: "incomplete", verdicts: ["holds", "incomplete"] })
  expect(report.said).toContain("not decoupled for every property: a decoupled search reached the limit memory")
  expect(report.said).toContain("a decoupled search decided small in")
  expect(checked(both).verdicts).toEqual(["holds", "holds"])
})

it("reports the other verdicts, the counts and the coverage if it is interrupted in a refinement", () => {
  const { always, model } = systemOf({ p: countingTo(6), q: countingTo(6) })
  const controller = new AbortController()
  const report = checked(model({ small: always((s: any) => sum(s) <= 12), counts: changing(sum, () => true) }), {
    slice: 0,
    signal: controller.signal,
    onProgress: (_, partial) => void (partial().properties[0].verdict === "holds" && controller.abort()),
  })
  expect(report).toMatchObject({
    verdict: "incomplete",
    verdicts: ["holds", "incomplete"],
    stopped: "interrupted",
    distinct: 1,
    vacuous: expect.any(Array),
  })
})

it("counts the walks, the new cases and the abstract calls of a refinement as effort, whatever the slices", () => {
  const { model } = systemOf({ p: countingTo(6), q: countingTo(6) })
  const finished = (of?: (s: any) => number, milliseconds = Infinity): DecoupledSearch => {
    const search = new DecoupledSearch(model(of ? { counts: changing(of, () => true) } : {}), {})
    while (!search.run(milliseconds));
    return search
  }
  /** The effort besides the calls of the concrete model and of the mapping. */
  const effortOf = (of: (s: any) => number, milliseconds?: number): number => {
    const search = finished(of, milliseconds)
    return search.effort - search.progress().userCalls
  }
  const [constant, stuttering, changes] = [effortOf(() => 0), effortOf((s) => Math.min(0, sum(s))), effortOf(sum)]
  expect(finished(() => 0).effort).toBeGreaterThan(finished().effort)
  // Each process has 6 steps, and each step is a new case for the 7 states of the other process.
  expect(stuttering).toBeGreaterThan(constant + 2 * 6 * 7)
  expect(changes).toBeGreaterThan(stuttering)
  expect(effortOf(sum, 0)).toBe(changes)
})

it.for(range(0, 8))("stops at a violation, whichever search finds it, with a share of 2^-%s", (exponent) => {
  decoupleFirst({ ORDINARY_TURN_BUDGET: 2 ** -exponent })
  const { always, model } = systemOf({
    p: { inputs: { ping: input(({ n }) => n < 9 ? next({ n: n + 1 }, send("q", { _tag: "Ping" })) : ignore) } },
    q: { receive: { Ping: () => ignore } },
  })
  expect(checked(model({ fine: always(() => true), few: changing(sum, (_, to) => to < 9) })))
    .toMatchObject({ verdict: "violated", stopped: "violation" })
})
