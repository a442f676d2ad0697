/** A call that an audit leaves out appears in the report, and `auditAll` leaves none out. */
import { Effect, Schema } from "effect"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { Budget } from "../../../../model-check/check/budget.ts"
import { check } from "../../../../model-check/check/check.ts"
import { type CheckOptions, engineOptions } from "../../../../model-check/check/options.ts"
import { OrderReview } from "../../../../model-check/check/order-review.ts"
import { searchOf } from "../../../../model-check/check/phase-search.ts"
import { NO_FAULTS, withFaults } from "../../../../model-check/engine/explore/minimal-faults.ts"
import { safetyModel } from "../../../../model-check/engine/explore/safety-model.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { THREAD_SIZES } from "../../../../model-check/engine/thresholds.ts"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import { explainTrace } from "../../../../model-check/oracle/traces/trace-explanation.ts"
import { add, type AnyModel, list, range, record, remove, set, variables, view } from "../../../../src/index.ts"
import { isOrderIndependent, orderIndependent } from "../../../../src/model/reduction/order-independent.ts"
import { underView } from "../../../../src/model/reduction/view-trials.ts"
import { scratchFolder } from "../../../support/scratch-folder.ts"
import { lower } from "../../../support/thresholds.ts"
import { checked } from "../../mistakes/entry-points.ts"
import { releaseReservedMemory } from "../checkpoint/reserved-memory.ts"
import { runnersInMemory } from "../cluster/runners-in-memory.ts"
import { runToEnd } from "../threads/report-summary.ts"
import { LATE, load } from "./late-models.ts"

const threads = new Threads(1)
afterAll(() => threads.end())
afterAll(releaseReservedMemory)

const auditsOf = ({ sampledAudits = [] }: Report) => sampledAudits.map(({ audit }) => audit)
const failingWith = (_tag: string) => expect.objectContaining({ _tag })

const Job = Schema.Struct({ size: Schema.Int })
/** Enough steps to use up the first calls of one function, and the spare calls. */
const STEPS = 10_500

describe.each(
  [
    { audit: "purity", name: "action tick", error: "ImpureFunction", remark: /^$/ },
    {
      audit: "order",
      name: "property safe",
      error: "OrderDependent",
      remark: /sample .* insertion order.*--audit-all/,
    },
    {
      audit: "identity",
      name: "property safe",
      error: "IdentityDependent",
      remark: /sample .* identity;.*--audit-all/,
    },
  ] as const,
)("a late mistake of $audit", ({ audit, error, name, remark }) => {
  it("is among the skipped calls of the report", () => {
    const { remarks = [], sampledAudits, verdict } = checked(load(audit))
    expect(verdict).toBe("holds")
    expect(sampledAudits).toContainEqual({
      audit,
      skipped: expect.toSatisfy((calls) => calls > 0),
      functions: expect.arrayContaining([name]),
    })
    expect(remarks.join()).toMatch(remark)
  })

  it.each(["bfs", "dfs"] as const)("fails with auditAll under %s", (search) => {
    expect(() => checked(load(audit), { auditAll: true, search })).toThrow(failingWith(error))
  })
})

describe("a checkpoint", () => {
  it("keeps the counts of skipped calls, and cannot be resumed with auditAll", () => {
    const checkpoint = { folder: scratchFolder({}) }
    const first = checked(load("identity"), { checkpoint, maxDepth: LATE.identity - 10 })
    expect([auditsOf(first), first.remarks]).toEqual([["purity", "identity"], undefined])
    expect(() => checked(load("identity"), { checkpoint, auditAll: true })).toThrow("the option auditAll is new")
    // The few calls of the resumed search are all among its first.
    expect(checked(load("identity"), { checkpoint, maxDepth: LATE.identity - 5 }).sampledAudits).toEqual(
      first.sampledAudits,
    )
  })

  it("finds a dependence on a constant that only the first run has written", () => {
    const { action, always, model } = variables({ n: Schema.Int, job: Schema.NullOr(Job) })
    const DONE = { size: 0 }
    const finishing = model({
      name: "finishing",
      initial: { n: 0, job: null },
      actions: { tick: action(({ n }) => n < 10 && { n: n + 1, ...n === 0 && { job: DONE } }) },
      properties: { running: always((s) => s.n < 10 || s.job !== DONE) },
    })
    const checkpoint = { folder: scratchFolder({}) }
    expect(checked(finishing, { checkpoint, maxDepth: 5 }).verdict).toBe("incomplete")
    expect(() => checked(finishing, { checkpoint })).toThrow(failingWith("IdentityDependent"))
  })

  it("resumes with auditAll", () => {
    const options = { auditAll: true, checkpoint: { folder: scratchFolder({}) } }
    expect(checked(load("identity"), { ...options, maxDepth: 10 }).verdict).toBe("incomplete")
    expect(() => checked(load("identity"), options)).toThrow(failingWith("IdentityDependent"))
  })
})

it("counts the calls that two threads skip, and skips none with auditAll", () => {
  const module = new URL("late-models.ts", import.meta.url).href
  const onThreads = (given: "identity" | "order", own: CheckOptions): Report => {
    const [model, options] = [load(given), { ...own, threads: { count: 2, module } }]
    // With `alone: 0`, the search starts only once the worker has joined.
    const sizes = { ...THREAD_SIZES, alone: 0, page: 1, transferSize: 1, maxLog2: 16, transfer: 2 ** 20, probe: 1 }
    const parallel = { threads, sizes, source: { module, model: model.name, given } }
    const review = new OrderReview((phase, own) =>
      phase.on.has("threads")
        ? Object.assign(new ParallelSearch(model, engineOptions(own), parallel), { end: () => {} })
        : searchOf(phase, own)
    )
    const reviewing = review.run(model, runToEnd(review.runPlan(model, options)), options, new Budget({}))
    for (;;) {
      const { done, value } = reviewing.next()
      if (done === true) return value
    }
  }
  expect(auditsOf(onThreads("order", {}))).toContain("order")
  expect(() => onThreads("identity", { auditAll: true })).toThrow(failingWith("IdentityDependent"))
})

describe("the sample", () => {
  const { action, always, model, refines } = variables({ n: Schema.Int, job: Schema.NullOr(Job) })
  const DONE = { size: 0 }

  it("includes the first calls that use an object, however late they come", () => {
    const late = model({
      name: "late constant",
      initial: { n: 0, job: null },
      actions: { tick: action(({ n }) => n <= STEPS && { n: n + 1, job: n === STEPS ? DONE : null }) },
      properties: { running: always(({ job }) => job !== DONE) },
    })
    expect(() => checked(late)).toThrow(failingWith("IdentityDependent"))
  })

  it("counts as incomplete if the trials of earlier calls have lacked a constant", () => {
    const late = model({
      name: "late constant",
      initial: { n: 0, job: null },
      actions: { tick: action(({ n }) => n < 1_000 && { n: n + 1, job: n === 999 ? DONE : { size: 0 } }) },
      properties: { sized: always(({ job }) => job?.size !== 1) },
    })
    expect(checked(late).sampledAudits).toEqual([{ audit: "identity", skipped: 1, functions: ["action tick"] }])
    expect(checked(late, { auditAll: true })).not.toHaveProperty("sampledAudits")
  })

  it("is backed by a search on plain objects once the table of constants is full", () => {
    const { action, always, model } = variables({ pool: Schema.Array(Job), job: Schema.NullOr(Job) })
    const crowded = model({
      name: "many constants",
      initial: { pool: range(1, 4_100).map((size) => ({ size })), job: null },
      actions: { finish: action(() => ({ job: DONE })) },
      properties: { running: always(({ job }) => job !== DONE) },
    })
    expect(() => checked(crowded)).toThrow(failingWith("IdentityDependent"))
  })

  it("counts as incomplete if the initial states hold too many objects to remember", () => {
    const { action, always, model } = variables({ pool: Schema.Array(Job), job: Job })
    const crowded = model({
      name: "many initial objects",
      initial: { pool: range(1, 2_100).map((size) => ({ size })), job: DONE },
      actions: { wait: action(() => ({})) },
      properties: { running: always(({ job }) => job !== DONE) },
    })
    expect(auditsOf(checked(crowded))).toEqual(["identity"])
  })

  it("includes all calls of a small model, even if its order varies", () => {
    const { action, always, model } = variables({ n: Schema.Int, job: Job, waiting: Schema.ReadonlySet(Schema.String) })
    const small = model({
      name: "small",
      initial: [new Set("abc"), new Set("bac")].map((waiting) => ({ n: 0, job: DONE, waiting })),
      actions: { tick: action(({ n }) => n < 2_500 && { n: n + 1, job: { size: n + 1 } }) },
      properties: { safe: always(({ job, waiting }) => [...waiting].length + job.size > 0) },
    })
    expect(checked(small)).not.toHaveProperty("remarks")
  })

  it("leaves its spare calls out of userCalls, by which a review measures its progress", () => {
    const writing = (job: (n: number) => { size: number } | null) =>
      model({
        name: "writing",
        initial: { n: 0, job: null },
        actions: { tick: action(({ n }) => n < 2_500 && { n: n + 1, job: job(n) }) },
      })
    expect(checked(writing((size) => ({ size }))).userCalls).toBe(checked(writing(() => null)).userCalls)
  })

  it("is no limit once a search on plain objects has confirmed the verdict", () => {
    const suspected = model({
      name: "suspected",
      initial: { n: 0, job: DONE },
      actions: { tick: action(({ n }) => n < STEPS && { n: n + 1, job: { size: 0 } }) },
      properties: { fresh: always(({ job, n }) => n === 0 || job !== DONE) },
    })
    const report = checked(suspected)
    expect([auditsOf(report), report.remarks]).toEqual([["purity"], undefined])
  })

  it("is not taken in the safety phase of a shipped refinement with liveness", () => {
    const abstract = model({ name: "abstract", initial: { n: 0, job: null }, actions: {} })
    const refining = refines(abstract, { n: (s) => s.n, job: (s) => s.job }, { liveness: true })
    const shipped = orderIndependent({ ...abstract, properties: { refining } })
    expect(safetyModel(shipped).properties["refining"]).not.toBe(refining)
    expect(isOrderIndependent(safetyModel(shipped))).toBe(true)
  })

  it.each<[string, (model: AnyModel) => AnyModel]>([
    ["under a view", underView],
    ["with fewer faults", (counter) => withFaults(counter, "natural", NO_FAULTS)],
  ])("is taken %s only if the model is not a shipped one", (_, derive) => {
    const counter = view(
      model({
        name: "counter",
        initial: { n: 0, job: null },
        actions: { tick: action(({ n }) => ({ n: n + 1 })) },
        properties: { natural: always(({ n }) => n >= 0) },
      }),
      { difference: ["n"] },
    )
    expect([counter, orderIndependent(counter)].map(derive).map(isOrderIndependent)).toEqual([false, true])
  })

  it("is not reported for a shipped configuration, which auditAll still audits", () => {
    expect(checked(orderIndependent(load("identity")))).not.toHaveProperty("sampledAudits")
    expect(() => checked(orderIndependent(load("order")), { auditAll: true })).toThrow(failingWith("OrderDependent"))
  })
})

describe("split variables", () => {
  const { action, always, model } = variables({
    n: Schema.Int,
    row: record([0, 1], Schema.Int),
    digits: list(Schema.Int, 2),
    sent: set(Job),
    received: set(Job),
  })
  const modelOf = (size: number) =>
    model({
      name: "split",
      initial: { n: 0, row: { 0: 0, 1: 0 }, digits: [1, 1], sent: [], received: [] },
      actions: {
        start: action(({ n }) => n === 0 && { n: 1, sent: add({ size: 1 }), received: add({ size }) }),
        tick: action(({ n }) => n > 0 && n < STEPS && { n: n + 1, digits: [n % 2, 1] }),
      },
      properties: {
        sum: always((s) => s.n + s.row[0] + s.row[1] + s.digits[0] + [...s.sent, ...s.received].length > 0),
      },
    })

  it("are sampled only for purity", () => {
    const report = checked(modelOf(2))
    expect([auditsOf(report), report.remarks]).toEqual([["purity"], undefined])
  })

  it("are sampled for identity if two sets have equal elements", () => {
    expect(checked(modelOf(1)).sampledAudits).toContainEqual(
      expect.objectContaining({ audit: "identity", functions: ["property sum"] }),
    )
  })
})

it("counts a call that reads objects from the cached copy of a numbered record", () => {
  const { action, always, model } = variables({ n: Schema.Int, jobs: record([0, 1], Job) })
  const both = always(({ jobs, n }) => n + jobs[0].size + jobs[1].size >= 0)
  const rows = model({
    name: "rows",
    initial: { n: 0, jobs: { 0: { size: 0 }, 1: { size: 1 } } },
    actions: { tick: action(({ n }) => n < 9_000 && { n: n + 1 }) },
    properties: { first: both, second: both },
  })
  const [, identity] = checked(rows).sampledAudits!
  expect(identity.functions).toEqual(["property first", "property second"])
  // Of the 18,000 calls, the first and the spare ones are about 12,200.
  expect(identity.skipped).toBeGreaterThan(5_000)
})

describe("trace validation", () => {
  // A single log, or a merge in segments, would get new compilations as it grows, whose audits start afresh.
  beforeAll(() => lower({ SEGMENT_EVENTS: Infinity }))
  /** The logs of two processes. */
  const ticks = (count: number) => [range(1, count).map(() => ({ action: "tick" })), []]

  it("says that its verdict may be wrong if a function compares objects by reference", () => {
    const { action, model } = variables({ draft: Job, saved: Job, n: Schema.Int })
    const editor = model({
      name: "editor",
      initial: { draft: { size: 0 }, saved: { size: 0 }, n: 0 },
      actions: {
        save: action((s) => ({ saved: s.draft })),
        warn: action((s) => s.draft !== s.saved && { n: s.n + 1 }),
      },
    })
    // In plain JavaScript, `warn` is disabled after `save`.
    const verdict = new Oracle(editor).judge([{ action: "save" }, { action: "warn" }])
    expect(verdict).toMatchObject({
      verdict: "consistent",
      unaudited: [{ kind: "identity", functions: ["action warn"] }],
    })
    expect(explainTrace(editor, verdict)).toMatch(/The verdict may be wrong:\n {2}the result of action warn can depend/)
  })

  it("counts the calls that it has not audited", () => {
    const { action, model } = variables({ job: Job })
    const actions = { tick: action(({ job }) => ({ job: { size: job.size + 1 } })) }
    const oracle = new Oracle(model({ name: "growing", initial: { job: { size: 0 } }, actions }))
    expect(oracle.judge(...ticks(STEPS))).toEqual({
      verdict: "consistent",
      unlogged: 0,
    })
    expect(oracle.sampledAudits).toMatchObject([{ audit: "purity" }, { audit: "identity", functions: ["action tick"] }])
  })

  it("keeps its counts after it has reached its memory limit", () => {
    const { action, model } = variables({ n: Schema.Int })
    const counter = model({ name: "counter", initial: { n: 0 }, actions: { tick: action(({ n }) => ({ n: n + 1 })) } })
    // With unlogged steps, the search cannot discard the past.
    const oracle = new Oracle(counter, { bytes: 2 ** 23, unlogged: 1 })
    expect(oracle.judge(range(1, 60_000).map(() => ({ action: "tick" })))).toMatchObject({ reached: "memory" })
    const { sampledAudits } = oracle
    expect(sampledAudits).toMatchObject([{ audit: "purity" }])
    expect(oracle.judge([{ action: "tick" }]).verdict).toBe("consistent")
    expect(oracle.sampledAudits).toEqual(sampledAudits)
  })

  it("audits every call with auditAll", () => {
    const logs = ticks(LATE.purity + 1)
    expect(new Oracle(load("purity")).judge(...logs).verdict).toBe("consistent")
    expect(() => new Oracle(load("purity"), { auditAll: true }).judge(...logs)).toThrow(failingWith("ImpureFunction"))
  })
})

describe("equal objects", () => {
  const { action, always, model } = variables({ a: Job, b: Job, c: Job, all: Schema.Array(Job) })
  const initial = { a: { size: 1 }, b: { size: 2 }, c: { size: 3 }, all: [] }
  type State = Pick<typeof initial, "a" | "b" | "c">
  const writing = (write: (job: State["a"]) => {}, holds: (s: State & { all: ReadonlyArray<State["a"]> }) => boolean) =>
    model({
      name: "aliased",
      initial,
      actions: { write: action(() => write({ size: 0 })) },
      properties: { safe: always(holds) },
    })

  it.each([
    ["two of three", writing((a) => ({ a, b: a, c: { ...a } }), ({ a, b, c }) => !(a === b && b !== c))],
    ["a third that only a trial reads", writing((a) => ({ a, b: a, c: a }), (s) => !(s.a === s.b && s.b === s.c))],
    [
      "one pair of two",
      writing((a) => ({ all: [a, a, { size: 4 }, { size: 4 }] }), ({ all }) => all[0] !== all[1] || all[2] === all[3]),
    ],
  ])("fail the check if the verdict depends on sharing %s", (_, aliased) => {
    expect(checked(orderIndependent(aliased)).verdict).toBe("holds")
    expect(() => checked(aliased)).toThrow(failingWith("IdentityDependent"))
  })

  it("are counted, without a remark, if they have too many aliasing patterns", () => {
    const many = writing((a) => ({ all: [a, a, { ...a }, a, a] }), ({ all }) => new Set(all).size !== 2)
    const { remarks, sampledAudits } = checked(many)
    expect([sampledAudits, remarks]).toEqual([
      [{ audit: "aliasing", skipped: 1, functions: ["property safe"] }],
      undefined,
    ])
    expect(() => checked(many, { auditAll: true })).toThrow(failingWith("IdentityDependent"))
  })
})

it.each([2_100, STEPS])("reports a constant that replaces an equal element of a set after %i steps", (steps) => {
  const { action, always, model } = variables({ n: Schema.Int, jobs: set(Job) })
  const DONE = { size: 0 }
  const late = model({
    name: "late element",
    initial: { n: 0, jobs: [] },
    actions: {
      tick: action(({ n }) =>
        n <= steps && { n: n + 1, jobs: n % 2 === 1 ? remove({ size: 0 }) : add(n === steps ? DONE : { size: 0 }) }
      ),
    },
    properties: { running: always(({ jobs }) => ![...jobs].includes(DONE)) },
  })
  expect(checked(late).remarks).toEqual([expect.stringContaining("object identity")])
  expect(() => checked(late, { auditAll: true })).toThrow(failingWith("IdentityDependent"))
})

describe("a cluster", () => {
  const onCluster = (model: AnyModel, options: CheckOptions) =>
    Promise.all(
      runnersInMemory(2).map((cluster) =>
        Effect.runPromise(
          Effect.match(check(model, { ...options, cluster }), {
            onSuccess: (report) => [report.verdict, ...auditsOf(report)].join(),
            onFailure: ({ reason }) => reason._tag,
          }),
        )
      ),
    )

  it("audits every call with auditAll", async () => {
    const { action, always, model } = variables({ n: Schema.Int })
    const wide = model({
      name: "wide",
      initial: { n: 1 },
      actions: { split: action({ bit: [0, 1] }, ({ n }, { bit }) => n < 4_096 && { n: 2 * n + bit }) },
      properties: { positive: always(({ n }) => n > 0) },
    })
    expect(await onCluster(wide, {})).toEqual(["holds,purity", "holds,purity"])
    expect(await onCluster(wide, { auditAll: true })).toEqual(["holds", "holds"])
  })

  it("fails on every runner with auditAll", async () => {
    const { action, always, model } = variables({ all: Schema.Array(Job) })
    const write = (a: { size: number }) => ({ all: [a, a, { ...a }, a, a] })
    const sharing = model({
      name: "sharing",
      initial: { all: [] },
      actions: { share: action(() => write({ size: 0 })) },
      properties: { safe: always(({ all }) => new Set(all).size !== 2) },
    })
    expect(await onCluster(sharing, {})).toEqual(["holds,aliasing", "holds,aliasing"])
    expect(await onCluster(sharing, { auditAll: true })).toEqual(["IdentityDependent", "IdentityDependent"])
  })
})

describe("auditAll", () => {
  it("says so if a call has too many orders to try", () => {
    const { always, model } = variables({ waiting: Schema.ReadonlySet(Schema.Int) })
    const large = model({
      name: "large",
      initial: [range(1, 7), range(1, 7).toReversed()].map((all) => ({ waiting: new Set(all) })),
      actions: {},
      properties: { positive: always(({ waiting }) => Math.min(...waiting) > 0) },
    })
    expect(checked(large, { auditAll: true })).toMatchObject({
      sampledAudits: [{ audit: "order", functions: ["property positive"] }],
      remarks: [expect.stringContaining("too many cases to rule out a dependence on insertion order")],
    })
  })

  it("makes no walk without the audits", () => {
    const walks = { auditAll: true, search: "walk", walks: 1, depth: 3_000 } as const
    expect(() => checked(load("purity"), walks)).toThrow(failingWith("ImpureFunction"))
    expect(() => checked(load("purity"), { ...walks, scheduler: "profiles" })).toThrow("with auditAll, use \"swarm\"")
  })
})

it("says so if the review of the calls before the first -0 is cut short", () => {
  const { action, always, model } = variables({ n: Schema.Finite })
  const cycle = model({
    name: "cycle",
    initial: { n: 0 },
    actions: { tick: action(({ n }) => ({ n: n < 200 ? n + 1 : -0 })) },
    properties: { positive: always(({ n }) => n >= 0) },
  })
  const whole = checked(cycle)
  expect(whole.remarks).toBeUndefined()
  const controller = new AbortController()
  let calls = 0
  const onCall = () => void (++calls > whole.userCalls && controller.abort())
  expect(checked(cycle, { onCall, signal: controller.signal, slice: 0 })).toMatchObject({
    unaudited: [{ kind: "negativeZero", functions: [] }],
    remarks: [expect.stringContaining("the model writes -0")],
  })
})
