import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { afterEach, describe, expect, it, vi } from "vitest"
import { check, type CheckOptions } from "../../../model-check/check/check.ts"
import type { FunctionProfile, Report } from "../../../model-check/engine/report.ts"
import { hintText } from "../../../model-check/report/diagnosis/hint.ts"
import { checkResult } from "../../../model-check/report/reporters/json.ts"
import { outcomeText } from "../../../model-check/report/reporters/outcome-text.ts"
import { CheckResult } from "../../../model-check/report/reporters/result-schema.ts"
import { plain } from "../../../model-check/report/text/paint.ts"
import { TwoPhase } from "../../../spec/tla/two-phase.ts"
import {
  add,
  type AnyModel,
  fifo,
  list,
  machine,
  named,
  range,
  record,
  set,
  symmetric,
  system,
  unordered,
  variables,
} from "../../../src/index.ts"
import { randomModel, soundDescription } from "../../support/random-model.ts"
import { models, replay } from "../../support/replay.ts"

const checked = (model: AnyModel, options: CheckOptions = {}): Report => Effect.runSync(check(model, options))

/** A model whose functions advance the clock by fixed milliseconds; nothing else does. */
const timed = (most: number, cost: { readonly count: number; readonly small: number }): AnyModel => {
  let now = 0
  vi.spyOn(performance, "now").mockImplementation(() => now)
  const { action, always, model } = variables({
    n: Schema.Int,
    flag: record(["a", "b"], Schema.Boolean),
    pair: record(["x", "y"], Schema.Boolean),
    queue: list([1], 2),
    seen: set([1, 2]),
  })
  return model({
    name: "timed",
    initial: { n: 0, flag: () => true, pair: () => true, queue: [], seen: [] },
    actions: {
      count: action((s) => {
        now += cost.count
        return s.n < most && s.flag.a && s.pair.x && s.pair.y && s.queue.length === 0 && { n: s.n + 1 }
      }),
      never: action((s) => s.seen.size > 0 && { seen: add(1) }),
    },
    properties: { small: always((s) => ((now += cost.small), s.n <= most)) },
  })
}

afterEach(() => void vi.restoreAllMocks())

describe("a profile", () => {
  it("gives the calls, the time and the reads of each function, the costliest first", () => {
    const { profile = [], seconds, userCalls } = checked(timed(20, { count: 3, small: 1 }), { profile: true })
    expect(profile.map(({ kind, name, reads }) => [kind, name, reads])).toEqual([
      ["action", "count", ["n", "flag.a", "pair", "queue"]],
      ["property", "small", ["n"]],
      ["action", "never", ["seen"]],
    ])
    expect(profile.reduce((sum, { calls }) => sum + calls, 0)).toBe(userCalls)
    const [first, second] = profile
    expect(first.seconds).toBeCloseTo(0.003 * first.calls)
    expect(first.share).toBeCloseTo(first.seconds / seconds)
    expect(second.readsPerCall).toBe(1)
  })

  it("has the reads of a function whose tree was abandoned", () => {
    const { action, model } = variables({ n: Schema.Int, late: [0] })
    // Each path reads the whole state, so the tree is gone long before `late` stops being read.
    const step = action((s) => s.n < 1_500 ? s.late === 0 && { n: s.n + 1 } : s.n < 3_000 && { n: s.n + 1 })
    const counter = model({ name: "counter", initial: { n: 0, late: 0 }, actions: { step } })
    const [{ reads, readsPerCall }] = checked(counter, { profile: true }).profile as [FunctionProfile]
    expect(reads).toEqual(["n", "late"])
    expect(readsPerCall).toBeGreaterThan(1.9)
    expect(readsPerCall).toBeLessThan(1.95)
  })

  it.each([unordered(), fifo()])("names the handlers of a system whose network is $order", (network) => {
    const { next, process, send, setTimer } = machine({
      durable: { got: Schema.Boolean },
      messages: Schema.TaggedUnion({ Ping: {}, Pong: {} }),
      timers: ["retry"],
    })
    const peer = (other: string) =>
      process({
        initial: { got: false },
        start: (state) => next(state, setTimer("retry")),
        timers: { retry: (state) => next(state, send(other, { _tag: "Ping" })) },
        receive: {
          Ping: (state) => next(state, send(other, { _tag: "Pong" })),
          Pong: () => next({ got: true }),
        },
      })
    const { model } = system({ name: "pair", processes: [named("a", peer("b")), named("b", peer("a"))], network })
    const { profile = [] } = checked(model({}), { profile: true })
    expect(profile.flatMap(({ handler, name }) => handler === undefined ? [] : `${name} ${handler}`).toSorted())
      .toEqual(["deliver Ping", "deliver Pong", "timeout retry"])
  })

  it.each(["bfs", "dfs", "dfid", "symbolic", "walk"] as const)("covers a refinement under %s", (search) => {
    const options = { search, profile: true, ...(search === "walk" && { walks: 5 }) }
    const { profile = [] } = checked(TwoPhase({ rms: 2 }), options)
    const kinds = profile.filter(({ reads }) => reads.length > 0).map(({ kind }) => kind)
    expect(new Set(kinds)).toEqual(new Set(["action", "property", "mapping", "abstract action"]))
  })

  it("has the reads of calls that symmetry reduction makes", () => {
    const { action, model } = variables({ n: Schema.Int, late: [0], on: record(symmetric(["a", "b"]), [0]) })
    // The first calls are purity checks, which are made without the reduction.
    const step = action((s) => s.n < 40 ? { n: s.n + 1 } : s.late === 0 && {})
    const counter = model({ name: "counter", initial: { n: 0, late: 0, on: () => 0 }, actions: { step } })
    expect(checked(counter, { profile: true })).toMatchObject({
      symmetric: [["a", "b"]],
      profile: [{ reads: ["n", "late"] }],
    })
  })

  it("changes nothing else in a report", async () => {
    const rest = (report: Report) => ({ ...report, profile: [], seconds: 0 })
    await fc.assert(
      fc.property(soundDescription, (description) => {
        const [on, off] = [true, false].map((profile) => checked(randomModel(description), { profile, maxStates: 200 }))
        expect(rest(on)).toEqual(rest(off))
        expect([on.profile === undefined, off.profile]).toEqual([false, undefined])
      }),
      { numRuns: models(10), ...replay },
    )
  })

  it("passes one argument to `onCall`, and calls the function that it returns", () => {
    const over = vi.fn<() => void>()
    const onCall = vi.fn<() => unknown>(() => over)
    const { userCalls } = checked(timed(2, { count: 0, small: 0 }), { profile: true, onCall })
    expect(onCall.mock.calls.map(({ length }) => length)).toEqual(range(1, userCalls).map(() => 1))
    expect(over).toHaveBeenCalledTimes(userCalls)
  })

  it("rejects an option that is not a boolean", () => {
    expect(() => checked(TwoPhase({ rms: 1 }), JSON.parse(`{ "profile": "yes" }`)))
      .toThrow("profile must be true or false, but is \"yes\"")
  })

  it("is a table in the text report, and a field in JSON", () => {
    const model = timed(20, { count: 3, small: 1 })
    const report = checked(model, { profile: true })
    const outcome = { suite: "", configuration: "timed", constants: {}, model, report }
    const expected = { verdict: "holds" } as const
    expect(outcomeText({ ...outcome, expected }, plain).split("\n\n").at(-1)).toMatchInlineSnapshot(`
      "  function        % time  calls  reads per call  reads
        action count      75.4     45             4.8  n, flag.a, pair, queue
        property small    24.6     44             1.0  n
        action never       0.0      4             0.0  seen
        the checker itself: 0.0% of the time
      "
    `)
    expect(Schema.decodeUnknownSync(CheckResult)(checkResult({ ...outcome, expected })).profile).toEqual(report.profile)
  })
})

describe("a bottleneck", () => {
  it("is the function that dominates a long run", () => {
    const { bottleneck, profile } = checked(timed(800, { count: 30, small: 10 }))
    expect(profile).toBeUndefined()
    expect(hintText({ kind: "bottleneck", profile: bottleneck! })).toMatchInlineSnapshot(
      `"action count takes 75% of the time, in 25 calls per second, because it reads n, flag.a, pair, queue; make it read less, or split these variables (touchstone check --profile lists all functions)"`,
    )
  })

  it("is not reported in a short run, or for a few slow calls", () => {
    expect(checked(timed(200, { count: 30, small: 10 })).bottleneck).toBeUndefined()
    expect(checked(timed(100, { count: 500, small: 10 })).bottleneck).toBeUndefined()
  })
})
