/**
 * A state records neither which objects are the same nor the sign of a zero. A model that depends on one of them gets
 * the verdict that plain objects give it, or an `IdentityDependent` error. Other models get no remark.
 */
import { Effect, Option, Result, Schema } from "effect"
import { isDeepStrictEqual } from "node:util"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import type { CheckOptions } from "../../../../model-check/check/options.ts"
import {
  type AnyModel,
  fair,
  fault,
  fifo,
  ignore,
  list,
  machine,
  type Model,
  named,
  set,
  system,
  unordered,
  variables,
} from "../../../../src/index.ts"
import { orderIndependent } from "../../../../src/model/reduction/order-independent.ts"
import { withSplit } from "../../../support/forced-split.ts"
import { slow, slowRows } from "../../../support/slow.ts"

const Job = Schema.Struct({ id: Schema.Int })
type Job = typeof Job.Type
class Point extends Schema.Class<Point>("Point")({ x: Schema.Finite }) {}

const declared = {
  draft: Job,
  saved: Job,
  jobs: Schema.Array(Job),
  pool: Schema.ReadonlySet(Job),
  queue: list(Job, 2),
  sent: set(Job),
  due: Schema.Struct({ start: Schema.Date, end: Schema.Date }),
  maybe: Schema.Option(Job),
  x: Schema.Finite,
  y: Schema.Finite,
  point: Point,
  speeds: Schema.ReadonlyMap(Schema.String, Schema.Finite),
  n: Schema.Int,
}
const { action, always, deadlockFree, each, infinitelyOften, model, reachable, refines, sequence, step } = variables(
  declared,
)
type Parts = Partial<Pick<Model<typeof declared>, "actions" | "properties">>

const IDLE: Job = { id: 0 }
const JOBS: ReadonlyArray<Job> = [{ id: 1 }, { id: 2 }]

const modelOf = ({ actions = {}, properties = {} }: Parts): AnyModel =>
  model({
    name: "identities",
    initial: {
      draft: { id: 0 },
      saved: { id: 0 },
      jobs: [],
      pool: new Set(),
      queue: [],
      sent: [],
      due: { start: new Date(0), end: new Date(0) },
      maybe: Option.none(),
      x: 0,
      y: 0,
      point: new Point({ x: 0 }),
      speeds: new Map([["a", 0]]),
      n: 0,
    },
    actions,
    properties,
  })

const resultOf = (checked: AnyModel, options?: CheckOptions) => Effect.runSync(Effect.result(check(checked, options)))

/** The verdict and the remarks, or the message of the error. */
const outcomeOf = (checked: AnyModel, options?: CheckOptions): string =>
  Result.match(resultOf(checked, options), {
    onSuccess: ({ remarks = [], verdict }) => [verdict, ...remarks].join("; "),
    onFailure: ({ reason }) => reason.message,
  })

const save = action((s) => ({ saved: s.draft }))
const dirty = always((s) => s.draft !== s.saved)
const negate = action((s) => ({ x: -s.x }))
const positive = always((s) => 1 / s.x > 0)
const BY_REFERENCE = "compares an object in"
const BY_SIGN = "tells -0 from 0 in"

describe.each<[string, string, Parts]>([
  ["=== on two variables", `property dirty ${BY_REFERENCE} draft and saved`, {
    actions: { save },
    properties: { dirty },
  }],
  ["=== in a guard that leads to a read", `action alarm ${BY_REFERENCE}`, {
    actions: {
      save,
      tick: action((s) => s.n < 3 && { n: s.n + 1 }),
      alarm: action((s) => s.draft === s.saved && s.n === 3 && { x: 1 }),
    },
    properties: { quiet: always((s) => s.x === 0) },
  }],
  ["includes", `property p ${BY_REFERENCE}`, {
    actions: { push: action((s) => s.jobs.length < 1 && { jobs: [s.draft] }), save },
    properties: { p: always((s) => !s.jobs.includes(s.saved)) },
  }],
  ["indexOf of a constant", `property p ${BY_REFERENCE} jobs`, {
    actions: { push: action(() => ({ jobs: [IDLE] })) },
    properties: { p: always((s) => s.jobs.indexOf(IDLE) < 0) },
  }],
  ["has of an argument", `action add(job: {"id":1}) ${BY_REFERENCE}`, {
    actions: { add: action({ job: JOBS }, (_, { job }) => new Set(JOBS).has(job) && { n: 1 }) },
    properties: { p: always((s) => s.n === 0) },
  }],
  ["a Set that drops a duplicate", `action collect ${BY_REFERENCE}`, {
    actions: { save, collect: action((s) => ({ pool: new Set([s.draft, s.saved]) })) },
    properties: { p: always((s) => s.pool.size !== 1) },
  }],
  ["a constant that replaces an equal object", `property p ${BY_REFERENCE} draft`, {
    actions: { tick: action((s) => s.n < 3 && { n: s.n + 1 }), reset: action((s) => s.n === 3 && { draft: IDLE }) },
    properties: { p: always((s) => s.draft !== IDLE) },
  }],
  ["a copy of an object that was shared at first", `property p ${BY_REFERENCE}`, {
    actions: {
      fill: action((s) => s.n === 0 && { n: 1, jobs: [s.draft, s.draft] }),
      copy: action((s) => ({ jobs: s.jobs.map((job) => ({ ...job })) })),
    },
    properties: { p: always((s) => s.jobs[0] === s.jobs[1]) },
  }],
  ["an item of a list", `property p ${BY_REFERENCE}`, {
    actions: { save, push: action((s) => ({ queue: [s.draft] })) },
    properties: { p: always((s) => s.queue[0] !== s.saved) },
  }],
  ["an element of a set", `property p(job: {"id":0}) ${BY_REFERENCE}`, {
    actions: { save, post: action((s) => ({ sent: { add: [s.draft] } })) },
    properties: { p: always({ job: each("sent") }, (s, { job }) => job !== s.saved) },
  }],
  ["the second update of a sequence", `action both ${BY_REFERENCE}`, {
    actions: { both: action((s) => sequence({ saved: s.draft }, { saved: (job) => ({ id: +(job === s.draft) }) })) },
    properties: { p: always((s) => s.saved.id === 0) },
  }],
  ["two dates", `property p ${BY_REFERENCE} due`, {
    actions: { close: action((s) => ({ due: { ...s.due, end: s.due.start } })) },
    properties: { p: always((s) => s.due.start !== s.due.end) },
  }],
  ["the value of an Option", `property p ${BY_REFERENCE}`, {
    actions: { save, wrap: action((s) => ({ maybe: Option.some(s.draft) })) },
    properties: { p: always((s) => Option.getOrNull(s.maybe) !== s.saved) },
  }],
  ["a step property", `property p ${BY_REFERENCE}`, {
    actions: { save: action((s) => s.n === 0 && { saved: s.draft, n: 1 }) },
    properties: { p: step((s, t) => t.saved !== s.draft) },
  }],
  ["a deadlock", `${BY_REFERENCE} draft and saved`, {
    actions: { save: action((s) => s.draft !== s.saved && { saved: s.draft, n: 1 - s.n }) },
    properties: { p: deadlockFree() },
  }],
  ["a deadlock that a stuttering step would prevent", `action save ${BY_REFERENCE}`, {
    actions: { save: action((s) => s.draft !== s.saved && { saved: s.draft }) },
    properties: { p: deadlockFree(() => false, { stutters: "allowed" }) },
  }],
  ["a liveness property", `property p ${BY_REFERENCE}`, {
    actions: { save },
    properties: { p: infinitelyOften((s) => s.draft !== s.saved) },
  }],
  ["a refinement mapping", `mapping p ${BY_REFERENCE}`, {
    actions: { save },
    properties: {
      p: refines(variables({ same: Schema.Boolean }).model({ name: "never", initial: { same: false }, actions: {} }), {
        same: (s) => s.draft === s.saved,
      }),
    },
  }],
  ["a division by -0", `property positive ${BY_SIGN} x`, { actions: { negate }, properties: { positive } }],
  ["-0 in another variable", `property p ${BY_SIGN} y`, {
    actions: { negate, copy: action((s) => ({ y: s.x })) },
    properties: { p: always((s) => !Object.is(s.y, -0)) },
  }],
  ["two zeros that may both be negative", `property p ${BY_SIGN}`, {
    actions: { negate, other: action((s) => ({ y: -s.y })) },
    properties: { p: always((s) => Object.is(s.x, s.y)) },
  }],
  ["-0 in a Map", `property p ${BY_SIGN} speeds`, {
    actions: { brake: action(() => ({ speeds: new Map([["a", Math.round(-0.2)]]) })) },
    properties: { p: always((s) => isDeepStrictEqual(s.speeds, new Map([["a", 0]]))) },
  }],
  ["-0 in a class instance", `property p ${BY_SIGN} point`, {
    actions: { mirror: action((s) => ({ point: new Point({ x: -s.point.x }) })) },
    properties: { p: always((s) => 1 / s.point.x > 0) },
  }],
  ["-0 as an argument", `action go(by: 0) ${BY_SIGN} parameter by`, {
    actions: { go: action({ by: [-0, 1] }, (_, { by }) => 1 / by < 0 && { n: 1 }) },
    properties: { p: always((s) => s.n === 0) },
  }],
])("a violation that needs %s", (_, message, parts) => {
  it("is an error, where a check without the audit holds", () => {
    expect(resultOf(orderIndependent(modelOf(parts)))).toMatchObject({ success: { verdict: "holds" } })
    expect(outcomeOf(modelOf(parts))).toContain(message)
  })

  it("is the same error if the tables are split", () => {
    expect(withSplit(() => outcomeOf(modelOf(parts)))).toContain(message)
  })
})

it("names the function, the variables, the remedy and the steps", () => {
  expect(resultOf(modelOf({ actions: { save }, properties: { dirty } }))).toMatchObject({
    failure: {
      reason: {
        _tag: "IdentityDependent",
        asked: { kind: "property", name: "dirty" },
        distinction: "identity",
        variables: ["draft", "saved"],
        message: expect.stringContaining("compare an ID, or use isDeepStrictEqual"),
        trace: { steps: [{ action: null }, { action: "save" }] },
      },
    },
  })
})

it("accepts the remedy for -0", () => {
  const normalised = action((s) => ({ x: -s.x + 0 }))
  expect(outcomeOf(modelOf({ actions: { negate }, properties: { positive } }))).toContain("write x + 0")
  expect(outcomeOf(modelOf({ actions: { normalised }, properties: { positive } }))).toBe("holds")
})

it("does not report a violation that only the checker's copies have", () => {
  const actions = { save: action((s) => ({ saved: s.draft, n: 1 })) }
  const properties = { p: always((s) => s.n === 0 || s.draft === s.saved) }
  expect(outcomeOf(modelOf({ actions, properties }))).toContain(`property p ${BY_REFERENCE}`)
})

describe("a trace of a model with a suspect", () => {
  const Put = Schema.TaggedUnion({ Put: { job: Job } })
  const client = machine({ durable: { sent: Schema.Int }, messages: Put })
  const worker = machine({ durable: { jobs: Schema.Array(Job), open: Schema.Int }, messages: Put })
  // The client never stops, so no search on plain objects can finish.
  const go = client.input((s) => client.next({ sent: s.sent + 1 }, client.send("w", { _tag: "Put", job: { id: 1 } })))
  const run = worker.input((s) =>
    s.jobs.length > 0 ? worker.next({ jobs: s.jobs.filter((job) => job !== s.jobs[0]), open: s.open - 1 }) : ignore
  )
  const queue = system({
    name: "queue",
    processes: [
      named("c", client.process({ initial: { sent: 0 }, inputs: { go } })),
      named(
        "w",
        worker.process({
          initial: { jobs: [], open: 0 },
          receive: { Put: (s, { job }) => worker.next({ jobs: [...s.jobs, job], open: s.open + 1 }) },
          inputs: { run },
        }),
      ),
    ],
    network: fifo(),
  })

  it.each<CheckOptions>([{}, { search: "dfid" }, ...slowRows([{ search: "walk", walks: 50 }] as const), {
    reduce: true,
  }])(
    "is an error if plain objects cannot take its steps (%o)",
    (options) => {
      const noneLost = queue.always(({ state: { w } }) => w.jobs.length === w.open)
      expect(outcomeOf(queue.model({ noneLost }), options)).toContain(`action w.run ${BY_REFERENCE} state.w`)
    },
  )

  it("is an error if it is a witness that plain objects do not have", () => {
    const lost = queue.reachable(({ state: { w } }) => w.jobs.length < w.open)
    expect(outcomeOf(queue.model({ lost }), { maxDepth: 8 })).toContain(`action w.run ${BY_REFERENCE}`)
  })

  const saveOnce = action((s) => s.n === 0 && { saved: s.draft, n: 1 })
  const isSaved = (s: { readonly draft: Job; readonly saved: Job }) => s.draft === s.saved

  it.each<[string, Required<Parts>["properties"]]>([
    ["an invariant", { p: always((s) => s.n === 0 || isSaved(s)) }],
    ["a step property", { p: step((s, t) => s.n > 0 || isSaved(t)) }],
    ["a deadlock", { p: deadlockFree(isSaved) }],
  ])("is an error if its last state does not violate %s on plain objects", (_, properties) => {
    const checked = modelOf({ actions: { saveOnce }, properties })
    expect(outcomeOf(checked, { search: "walk", walks: 3 })).toContain(`property p ${BY_REFERENCE}`)
  })

  it("is not replaced by a trace with fewer faults that plain objects do not have", () => {
    const crash = fault(action((s) => s.n === 1 && { n: 2 }))
    const look = action((s) => s.n === 1 && !isSaved(s) && { n: 3 })
    const checked = modelOf({ actions: { saveOnce, crash, look }, properties: { p: always((s) => s.n < 2) } })
    const endingIn = (action: string) => ({ success: { properties: [{ trace: { steps: [{}, {}, { action }] } }] } })
    expect(resultOf(orderIndependent(checked))).toMatchObject(endingIn("look"))
    expect(resultOf(checked)).toMatchObject(endingIn("crash"))
  })

  it("is an error if a later pass through its loop differs", () => {
    const flip = action((s) => !isSaved(s) && (s.n === 0 ? { n: 1 } : { n: 0, saved: s.draft }))
    const checked = modelOf({
      actions: { flip: fair(flip, "weak") },
      properties: { p: infinitelyOften((s) => s.n > 1) },
    })
    expect(outcomeOf(checked)).toContain(`action flip ${BY_REFERENCE}`)
  })

  it.each(["bfs", "dfs", "dfid", "walk"] as const)(
    "stands without a second search if it is confirmed (%s)",
    (search) => {
      // A search on plain objects would take this step, and fail in the state after it.
      const look = action((s) => s.n === 1 && isSaved(s) && { x: 1 })
      const fail = action((s) => s.x === 1 && isSaved(s) && { n: 0.5 })
      const tick = action((s) => s.n > 0 && { n: s.n + 1 })
      const checked = modelOf({ actions: { saveOnce, look, fail, tick }, properties: { p: always((s) => s.n < 5) } })
      expect(outcomeOf(checked, { search })).toBe("violated")
    },
  )
})

it.each(["dfs", "dfid", "symbolic"] as const)("is detected by %s search", (search) => {
  expect(outcomeOf(modelOf({ actions: { save }, properties: { dirty } }), { search })).toContain(BY_REFERENCE)
  expect(outcomeOf(modelOf({ actions: { negate }, properties: { positive } }), { search })).toContain(BY_SIGN)
})

it.each<[string, string, Parts]>([
  ["writes -0, and never looks at its sign", "holds", {
    actions: { negate, scale: action((s) => ({ y: s.x * -1, speeds: new Map([["a", Math.round(-0.2)]]) })) },
    properties: { p: always((s) => s.x + s.y === 0) },
  }],
  ["divides by a zero that is never negative", "holds", {
    actions: { other: action((s) => ({ y: -s.y })) },
    properties: { positive },
  }],
  ["compares two zeros that always have the same sign", "holds", {
    actions: { both: action((s) => ({ x: -s.x, y: -s.y })) },
    properties: { p: always((s) => Object.is(s.x, s.y)) },
  }],
  ["shares objects through spreads", "holds", {
    actions: { save, push: action((s) => s.jobs.length < 3 && { jobs: [...s.jobs, s.draft] }) },
    properties: { p: always((s) => s.jobs.every((job) => isDeepStrictEqual(job, s.saved))) },
  }],
  ["removes the item that it has found, among equal ones", "holds", {
    actions: {
      push: action((s) => s.n < 3 && { jobs: [...s.jobs, { id: 0 }], n: s.n + 1 }),
      pop: action((s) => s.n > 0 && { jobs: s.jobs.filter((job) => job !== s.jobs[0]), n: s.n - 1 }),
    },
    properties: { p: always((s) => s.jobs.length === s.n) },
  }],
  ["uses === only to skip a step", "holds", {
    actions: { save: action((s) => s.draft !== s.saved && { saved: s.draft }) },
    properties: { p: infinitelyOften((s) => s.draft.id === s.saved.id) },
  }],
  ["has other steps on plain objects, but the same verdict", "holds", {
    actions: { save, look: action((s) => ({ n: +(s.draft === s.saved) })) },
    properties: { p: always((s) => s.n < 2), q: reachable((s) => s.n === 0) },
  }],
  ["has a violation on plain objects too", "violated", {
    actions: { save, look: action((s) => ({ n: s.draft === s.saved ? 2 : 1 })) },
    properties: { p: always((s) => s.n === 0) },
  }],
  ["tests with === whether a step changes a variable", "holds", {
    actions: { copy: action((s) => ({ draft: { ...s.draft }, n: 1 - s.n })) },
    properties: { p: step((s, t) => s.draft === t.draft) },
  }],
])("a model that %s keeps its verdict, without a remark", (_, verdict, parts) => {
  expect(outcomeOf(modelOf(parts))).toBe(verdict)
})

describe("a model that is too large for plain objects", () => {
  const tick = action((s) => s.n < 100_000 && { n: s.n + 1 })

  slow("names the limit if a function is suspected", () => {
    expect(resultOf(modelOf({ actions: { tick }, properties: { dirty } }))).toMatchObject({
      success: {
        verdict: "holds",
        unaudited: [{ kind: "identity", functions: ["property dirty"], states: expect.toSatisfy((n) => n > 10_000) }],
        remarks: [expect.stringContaining("can depend on which objects are the same")],
      },
    })
  })

  it("is an error once a step differs", () => {
    const controller = new AbortController()
    let looks = 0
    // Only trials and the search on plain objects get this far. An interrupt is a quick way to end the latter early.
    const look = action((s) => {
      if (s.draft !== s.saved) return false
      if (++looks > 20) controller.abort()
      return { x: 1 }
    })
    const short = action((s) => s.n < 200 && { n: s.n + 1 })
    const checked = modelOf({ actions: { save, look, short }, properties: { p: always((s) => s.x < 2) } })
    expect(outcomeOf(checked, { signal: controller.signal })).toContain(`action look ${BY_REFERENCE}`)
  })
})

slow("finds a comparison that only a late call makes", () => {
  const actions = { save, tick: action((s) => s.n < 210 && { n: s.n + 1 }) }
  for (const late of [200, 201, 202]) {
    const properties = { p: always((s) => s.n !== late || s.draft !== s.saved) }
    expect(outcomeOf(modelOf({ actions, properties }))).toContain(`property p ${BY_REFERENCE}`)
  }
})

it("names the suspects if random walks find no violation", () => {
  expect(resultOf(modelOf({ actions: { save }, properties: { dirty } }), { search: "walk", walks: 3 })).toMatchObject({
    success: { verdict: "incomplete", unaudited: [{ kind: "identity", functions: ["property dirty"], states: 0 }] },
  })
})

it("does not suspect a guard that only skips a stuttering step, which a safety property cannot see", () => {
  const actions = {
    save: action((s) => s.draft !== s.saved && { saved: s.draft }),
    toggle: action((s) => ({ x: 1 - s.x })),
  }
  const properties = { p: always((s) => s.n === 0) }
  expect(outcomeOf(modelOf({ actions, properties }), { search: "walk", walks: 3 })).toBe("incomplete")
})

slow("finds a sign that varies only after the sampled calls", () => {
  const actions = { tick: action((s) => s.n < 3_000 ? { n: s.n + 1 } : { n: 0, x: -0 }) }
  const properties = { p: always(({ n, x }) => n !== 2_500 || 1 / x > 0) }
  expect(outcomeOf(modelOf({ actions, properties }))).toContain(`property p ${BY_SIGN} x`)
})

describe.each([["an unordered", unordered()], ["an ordered", fifo()]] as const)(
  "a system on %s network",
  (_, network) => {
    const { input, next, process, send } = machine({
      durable: { job: Job, kept: Job },
      volatile: { phase: Schema.Int, x: Schema.Finite },
      messages: Schema.TaggedUnion({ Echo: { job: Job, x: Schema.Finite } }),
    })
    type Definition = Parameters<typeof process>[0]
    const initial = { job: { id: 0 }, kept: { id: 0 }, phase: 0, x: 0 }
    const outcome = (parts: Partial<Definition>, options?: CheckOptions, crashRecovery = 0): string => {
      const node = process({ initial, observed: ["phase"], receive: { Echo: () => ignore }, ...parts })
      const { always, model } = system({
        name: "node",
        processes: [named("a", node)],
        network,
        faults: { crashRecovery },
      })
      return outcomeOf(model({ p: always((s) => s.phase["a"] !== 9) }), options)
    }
    const sending = (x: number) => ({
      go: input((s) => s.phase > 0 ? ignore : next({ ...s, phase: 1 }, send("a", { _tag: "Echo", job: s.job, x }))),
    })

    it("is rejected if a handler compares two parts of its state", () => {
      const inputs = {
        keep: input((s) => next({ ...s, kept: s.job })),
        look: input((s) => s.kept === s.job ? next({ ...s, phase: 9 }) : ignore),
      }
      expect(outcome({ inputs })).toContain(`action a.look ${BY_REFERENCE} state.a`)
    })

    it.each([{}, { reduce: true }])("is rejected if a handler expects its own object in a message (%o)", (options) => {
      const receive: Definition["receive"] = { Echo: (s, { job }) => job === s.job ? ignore : next({ ...s, phase: 9 }) }
      expect(outcome({ inputs: sending(0), receive }, options)).toContain(BY_REFERENCE)
    })

    it.each([{}, { reduce: true }])(
      "is rejected if a handler reads the sign of a zero in a message (%o)",
      (options) => {
        const receive: Definition["receive"] = { Echo: (s, { x }) => 1 / x < 0 ? next({ ...s, phase: 9 }) : ignore }
        expect(outcome({ inputs: sending(-0), receive }, options)).toContain(BY_SIGN)
      },
    )

    it("is rejected if a handler relies on an alias that a crash removes", () => {
      const inputs = {
        take: input((s) => s.job.id > 0 ? ignore : next({ ...s, job: { id: 1 }, x: 1 })),
        keep: input((s) => s.x === 1 ? next({ ...s, kept: s.job, x: 2 }) : ignore),
        look: input((s) => s.kept.id === 1 && s.kept !== s.job ? next({ ...s, phase: 9 }) : ignore),
      }
      expect(outcome({ inputs })).toBe("holds")
      expect(outcome({ inputs }, {}, 1)).toContain(`action a.look ${BY_REFERENCE} state.a`)
    })

    it("is accepted if handlers only copy objects and zeros", () => {
      const receive: Definition["receive"] = { Echo: (s, { job, x }) => next({ ...s, kept: job, x: -x }) }
      expect(outcome({ inputs: sending(-0), receive })).toBe("holds")
    })
  },
)
