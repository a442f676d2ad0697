import { Effect, Struct } from "effect"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import type { CheckOptions } from "../../../model-check/check/options.ts"
import { ParallelSearch } from "../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../model-check/engine/threads/threads.ts"
import { THREAD_SIZES } from "../../../model-check/engine/thresholds.ts"
import { Oracle } from "../../../model-check/oracle/traces/oracle.ts"
import { assertRefines } from "../../../model-check/testing/trace-assertion.ts"
import {
  type AnyModel,
  eventuallySynchronous,
  expectingFailures,
  range,
  unordered,
  variant,
} from "../../../src/index.ts"
import { primaryBackup } from "../../../src/replication/index.ts"
import { capturedWarnings } from "../../support/warnings.ts"
import { type Given, load, SYSTEMS } from "./failing-objects.ts"

const reportOf = (model: AnyModel, options: CheckOptions = {}) => Effect.runPromise(check(model, options))
const errorOf = async (model: AnyModel, options: CheckOptions = {}): Promise<any> =>
  Object(await Effect.runPromise(Effect.flip(check(model, options)))).reason

const OVERDRAFT = { kind: "exception", callback: "apply", error: "RangeError: overdraft" }
const TYPO = { kind: "programming-error", callback: "apply", error: expect.stringContaining("reading 'hits'") }

type Row = readonly [Omit<Given, "mistake">, CheckOptions]

describe("a check fails on a typo in apply, and lists other exceptions", () => {
  it.each<Row>([
    ...Struct.keys(SYSTEMS).map((service): Row => [{ service }, { maxStates: 300 }]),
    ...(["dfs", "dfid", "symbolic"] as const).map((search): Row => [{}, { search }]),
    ...(["swarm", "uniform", "profiles"] as const).map((
      scheduler,
    ): Row => [{}, { search: "walk", scheduler, walks: 5 }]),
    [{}, { reduce: true }],
    // A read changes no state, so its request resembles a dead message.
    [{ service: "chain", isQuery: () => true }, { reduce: true }],
  ])("in %j with %j", async (given, options) => {
    const typo = load({ ...given, mistake: "typo" })
    const error = await errorOf(typo, options)
    expect(error).toMatchObject({ _tag: "FunctionThrew", cause: { _tag: "CallbackFailed", callback: "apply" } })
    expect(error.at).toContain("failing-objects.ts")
    expect(error.trace.steps.length).toBeGreaterThan(1)
    expect((await reportOf(expectingFailures(typo), options)).caught).toEqual([TYPO])
    expect((await reportOf(load({ ...given, mistake: "refusal" }), options)).caught).toEqual([OVERDRAFT])
  })

  it("after a resume", async () => {
    const folder = mkdtempSync(join(tmpdir(), "caught-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const run = (limit: CheckOptions) => reportOf(load({ mistake: "refusal" }), { checkpoint: { folder }, ...limit })
    // Both servers have applied the operation by then, so the resumed search does not throw again.
    expect(await run({ maxDepth: 5 })).toMatchObject({ verdict: "incomplete", caught: [OVERDRAFT] })
    expect(await run({})).toMatchObject({ verdict: "holds", caught: [OVERDRAFT] })
  })

  it("on two threads", () => {
    const threads = new Threads(1)
    onTestFinished(() => threads.end())
    const run = (given: Given) => {
      const model = load(given)
      const source = { module: new URL("failing-objects.ts", import.meta.url).href, model: model.name, given }
      const search = new ParallelSearch(
        model,
        {},
        { threads, source, sizes: { ...THREAD_SIZES, alone: 0, transferSize: 1 } },
      )
      while (!search.run(100));
      return search.report()
    }
    expect(run({ service: "Viewstamped", mistake: "refusal" }).caught).toEqual([OVERDRAFT])
    expect(() => run({ service: "Viewstamped", mistake: "typo" })).toThrow("apply threw TypeError")
  })
})

it.each(
  [
    ["typo", "correct apply, or check expectingFailures(model) if this is intended"],
    ["notJson", "the new state is not JSON"],
    ["promise", "apply is async"],
    ["recursion", "Maximum call stack size exceeded"],
  ] as const,
)("names the programming error %s", async (mistake, text) => {
  expect((await errorOf(load({ mistake }))).message).toContain(text)
})

it.each(Struct.keys(SYSTEMS))("in %s, an apply that works in place has the states of a pure one", async (service) => {
  const countsOf = async (mistake: Given["mistake"]) =>
    Struct.pick(await reportOf(load({ service, mistake }), { maxStates: 300 }), ["verdict", "distinct", "caught"])
  expect(await countsOf("mutation")).toEqual(await countsOf("counting"))
})

it.each(Object.entries(SYSTEMS))("%s rejects a state with a Map, a Set or a class instance", (_, systemOf) => {
  class Counter {
    hits = 0
  }
  for (const value of [new Map(), new Set(), new Counter()]) {
    expect(() => systemOf({ initial: { value }, apply: (state) => [state, null] })).toThrow(/JSON|not plain data/)
  }
})

it("lists nothing for a correct object", async () => {
  expect(await reportOf(load({ mistake: "none" }))).not.toHaveProperty("caught")
})

it("keeps expecting failures in derived models, and rejects a system", async () => {
  const model = expectingFailures(load({ mistake: "typo" }))
  for (const derived of [variant(model, "same", () => ({})), eventuallySynchronous(model)]) {
    expect((await reportOf(derived)).caught).toEqual([TYPO])
  }
  expect(() => expectingFailures({ model } as never)).toThrow("for a system, pass system.model(…)")
})

it("describes five errors, and lists all", async () => {
  const apply = (_: number, amount: number): never => {
    throw new Error(`no ${amount}`)
  }
  const clients = [{ operations: range(1, 7), requests: 1 }]
  const { caught, remarks } = await reportOf(
    primaryBackup({
      servers: ["s1"],
      detector: "perfect",
      object: { initial: 0, apply },
      clients,
      network: unordered(),
    }).model(),
  )
  expect(caught).toHaveLength(7)
  expect(remarks?.slice(-2)).toEqual([
    "apply threw, and the protocol continued: Error: no 5",
    "the result's `caught` lists all 7 distinct errors",
  ])
})

describe.each([["Raft", "isRead"], ["chain", "isQuery"]] as const)("a read in %s", (service, callback) => {
  it("is listed if it changes the state", async () => {
    const { caught } = await reportOf(load({ service, mistake: "counting", isQuery: () => true }), { maxStates: 300 })
    expect(caught).toEqual([{
      kind: "dropped-update",
      callback,
      error: expect.stringContaining("so that operation fails"),
    }])
  })

  it("is named as a correction when a trace is rejected, unless the service has no reads", () => {
    const rejection = (given: Partial<Given>) =>
      new Oracle(load({ service, mistake: "counting", ...given })).record({
        action: "c1.ask",
        state: { state: { c1: { waiting: false } } },
      })
    const description = expect.stringContaining("returns OperationFailed")
    expect(rejection({ isQuery: () => true })).toMatchObject({ corrections: [{ after: "0.20.0", description }] })
    expect(rejection({})).not.toHaveProperty("corrections")
  })

  it(`fails the check if ${callback} has a typo`, async () => {
    const model = load({ service, mistake: "none", isQuery: (operation) => operation.kind.startsWith("get") })
    expect((await errorOf(model, { maxStates: 300 })).cause).toMatchObject({ _tag: "CallbackFailed", callback })
  })
})

it("trace validation accepts a failed operation, and lists its error once the trace has it", () => {
  const model = load({ mistake: "typo" })
  const events = [{ action: "c1.ask" }, { action: "deliver" }]
  const oracle = new Oracle(model)
  expect(events.map((event) => [oracle.record(event).verdict, oracle.caught])).toEqual([
    ["consistent", []],
    ["consistent", [TYPO]],
  ])
  const warnings = capturedWarnings()
  assertRefines(model, events)
  expect(warnings).toEqual([expect.stringContaining("apply threw, and the protocol continued: TypeError")])
})
