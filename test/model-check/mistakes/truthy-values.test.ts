/** Properties in place of predicates, and results that are truthy by accident. */
import { Effect, Option, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { DirectWalker } from "../../../model-check/engine/walk/direct-walker.ts"
import { DrawingScheduler } from "../../../model-check/engine/walk/drawing-scheduler.ts"
import {
  type AnyModel,
  composedProcess,
  fair,
  fifo,
  forgetful,
  ignore,
  implies,
  machine,
  named,
  range,
  system,
  timersWhen,
  variables,
} from "../../../src/index.ts"

const { action, always, deadlockFree, eventually, leadsTo, model, reachable, refines } = variables({
  n: range(0, 2),
}) as any
const [p, q] = [(s: any) => s.n === 1, (s: any) => s.n === 2]

const counter = (parts: object): AnyModel =>
  model({
    name: "counter",
    initial: { n: 0 },
    actions: { add: fair(action((s: any) => s.n < 2 && { n: s.n + 1 }), "weak") },
    ...parts,
  })

const errorOf = (define: () => AnyModel): Promise<string> =>
  Promise.try(() => Effect.runPromise(check(define()))).then(({ verdict }) => verdict, ({ message }) => message)

describe("a nested property", () => {
  it.each([
    ["infinitelyOften(p) for", () => always(eventually(p))],
    ["infinitelyOften(p) for", () => always({ node: [1] }, eventually(p))],
    ["eventuallyAlways(p) for", () => eventually(always(p))],
    ["leadsTo(p, q) for", () => implies(p, eventually(q))],
    ["leadsToAlways(p, q) for", () => leadsTo(p, always(q))],
  ])("names its supported form: %s", (form, define) => {
    expect(define).toThrow(`properties cannot be nested, so write ${form}`)
  })

  it.each([
    () => leadsTo(always(p), q),
    () => reachable(always(p)),
    () => deadlockFree(eventually(p)),
    () => counter({ constraint: always(p) }),
  ])("lists all forms if none is equivalent: %s", (define) => {
    expect(define).toThrow(/cannot be nested, so write infinitelyOften.*leadsToAlways/)
  })

  const neverTrue = eventually(() => false)
  const forEach = (s: any) => [1].every(() => s.n < 2 || eventually(() => false))

  it.each([
    ["returns it", always(() => neverTrue)],
    ["uses it as a boolean", always(forEach)],
    [
      "of an abstract model uses it",
      refines(counter({ properties: { p: eventually(forEach) } }), { n: (s: any) => s.n }, { liveness: true }),
    ],
  ])("is an error if a predicate %s", async (_, nested) => {
    expect(await errorOf(() => counter({ properties: { nested } }))).toContain("uses eventually(…) as a boolean")
  })

  it.each([
    ["uses always(…) as a boolean", () => always(p)],
    ["uses reachable(…) as a boolean", () => reachable(p)],
    ["implies(…) takes two functions", () => implies(true as any, false as any)],
  ])("is an error within a quantifier: %s", async (message, inner) => {
    expect(await errorOf(() => counter({ properties: { nested: always(() => [1].every(inner)) } }))).toContain(message)
  })

  it("ends a direct walk, so that the compiled model reports it", () => {
    const walker = new DirectWalker({
      processes: [],
      ...counter({ initial: { n: 2 }, properties: { nested: always(forEach) } }),
    })
    walker.start(0)
    expect(walker.violated).toBe("nested")
  })
})

const Ping = Schema.TaggedStruct("Ping", {})
const { next, process, send, setTimer } = machine({ volatile: { n: Schema.Int }, messages: Ping, timers: ["wait"] })
const idle = { initial: { n: 0 }, receive: { Ping: () => ignore }, timers: { wait: () => ignore } } as const

const modelOf = (one: any): AnyModel => {
  const { eventually, model } = system({ name: "one", processes: [named("a", one)], network: fifo() })
  return model({ never: eventually(() => false) })
}

describe.each<[string, () => any]>([
  ["a promise", async () => false],
  ["a function", () => () => false],
  ["an Option", Option.none],
  ["an Effect", () => Effect.succeed(false)],
])("%s in place of a boolean", (_, guard) => {
  it.each<[string, () => AnyModel]>([
    [
      "timersWhen",
      () => timersWhen(modelOf(process({ ...idle, start: (state) => next(state, setTimer("wait")) })), "never", guard),
    ],
    ["exhausted", () => modelOf(process({ ...idle, exhausted: guard }))],
    ["isDone", () => modelOf(forgetful(process(idle), { blank: { n: 0 }, isDone: guard } as any))],
    ["defers", () => {
      const pinging = process({ ...idle, start: (state) => next(state, send("a", Ping.make({}))) })
      return modelOf(composedProcess({ pinging }, {}, { defers: guard }))
    }],
    ["the abstract model's goal", () => {
      const abstract = counter({ properties: { goal: eventually(guard) } })
      return counter({ properties: { same: refines(abstract, { n: (s: any) => s.n }, { liveness: true }) } })
    }],
  ])("is an error in %s", async (_, define) => {
    expect(await errorOf(define)).toContain("it must return true or false")
  })

  it("is an error in the constraint of a direct walk", () => {
    expect(() => new DrawingScheduler(counter({ constraint: guard })).walk(0, 2)).toThrow(
      "it must return true or false",
    )
  })
})
