import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { AdaptiveFuzzer, isAdaptable } from "../../../../model-check/engine/walk/adaptive-fuzzer.ts"
import { RenewingWalker } from "../../../../model-check/engine/walk/renewing-walker.ts"
import { type AnyModel, ignore, machine, named, system, unordered, variables, variant } from "../../../../src/index.ts"
import { naiveReplay, naiveTrace, naiveTwin } from "../../../support/naive-twin.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { along } from "./along.ts"

const fuzz = (model: AnyModel, options: CheckOptions = {}) =>
  check(model, { search: "walk", walks: 40, depth: 50, ...options })
const fuzzed = (model: AnyModel, options?: CheckOptions): Report => Effect.runSync(fuzz(model, options))

/** The parts of a report that depend only on its walks. */
const walksOf = ({ depth, generated, properties, remarks, walks }: Report) => ({
  depth,
  generated,
  properties,
  remarks,
  walks,
})

it("the direct walks of the default fuzzer agree with the naive twin on random systems", async () => {
  const seen = { direct: 0, violations: 0 }
  const names = fc.subarray(["agree", "keeps", "lossless"], { minLength: 1 })
  await fc.assert(
    fc.property(systemDescription, names, (description, chosen) => {
      const whole = randomSystem(description)
      const model = { ...whole, properties: Object.fromEntries(chosen.map((name) => [name, whole.properties[name]])) }
      fc.pre(isAdaptable(model))
      const { systemFuzzer } = new AdaptiveFuzzer(model, new RenewingWalker(model))
      for (let seed = 0; seed < 5; seed++) {
        const { isDirect, length, violation } = systemFuzzer.walk(seed, 12, () => true)
        const { path } = systemFuzzer.direct
        expect(path).toHaveLength(length)
        const trace = naiveTrace(model, path.map(({ name, parameters }) => ({ action: name, parameters })))
        expect(naiveTwin(along(model, trace)).verdict).toBe(violation === undefined ? "holds" : "violated")
        if (violation !== undefined) seen.violations++
        if (isDirect) seen.direct++
      }
    }),
    reaching(60, { direct: 40, violations: 20 }, () => seen),
  )
})

describe("the default fuzzer", () => {
  interface State {
    readonly log: ReadonlyArray<number>
    readonly seen: ReadonlySet<number>
  }
  const { input, next, process } = machine({
    volatile: { log: Schema.Array(Schema.Int), seen: Schema.ReadonlySet(Schema.Int) },
    messages: Schema.TaggedStruct("None", {}),
  })
  /** A process that appends digits to its log, so its states never recur. */
  const logging = (bound = Infinity, entryOf: (state: State, digit: number) => number = (_, digit) => digit) => {
    const append = input({ digit: [0, 1, 2, 3] }, (state, { digit }) =>
      state.log.length >= bound
        ? ignore
        : next({ log: [...state.log, entryOf(state, digit)], seen: new Set([...state.seen, digit]) }))
    const logger = process({ initial: { log: [], seen: new Set() }, receive: {}, inputs: { append } })
    return system({ name: "logging", processes: [named("p", logger)], network: unordered() })
  }
  const { always, each, eventually, model, reachable, refines } = logging()
  const small = always((s) => s.state.p.log.every((digit) => digit < 4))
  const UNAUDITED = /^(\d+) of 40 walks skipped memoisation, and with it the audits of purity and insertion order; /

  it("makes most walks directly if states never recur, says so, and repeats them for a seed", () => {
    const witnessed = model({ small, long: reachable((s) => s.state.p.log.length > 3) })
    const report = fuzzed(witnessed)
    expect(Number(UNAUDITED.exec(report.remarks![0])![1])).toBeGreaterThan(25)
    expect(report.properties[1].reachedBy).toBeGreaterThan(25)
    expect(walksOf(fuzzed(witnessed))).toEqual(walksOf(report))
  })

  // The rows below make as many walks, so each differs from this one only by its own cause.
  const options = { walks: 12 }

  it("turns to direct walks early, unless a scheduler is named", () => {
    expect(fuzzed(model({ small }), options).remarks).toHaveLength(1)
    expect(fuzzed(model({ small }), { ...options, scheduler: "swarm" }).remarks).toBeUndefined()
  })

  const { action, model: plain } = variables({ length: Schema.Int })
  const counter = plain({
    name: "counter",
    initial: { length: 0 },
    actions: { up: action((s) => ({ length: s.length + 1 })) },
  })

  it.each<[string, AnyModel]>([
    ["behaviours that end before the depth", logging(49).model({ small })],
    ["a witness that no walk has reached", model({ small, never: reachable((s) => s.state.p.log.includes(4)) })],
    ["a liveness property", model({ starts: eventually((s) => s.state.p.log.length >= 0) })],
    ["a refinement", model({ counts: refines(counter, { length: (s) => s.state.p.log.length }) })],
    ["a property over a set", model({ none: always({ timer: each("timers") }, () => false) })],
    ["a constraint", variant(model({ small }), "constrained", () => ({ constraint: () => true }))],
  ])("makes the walks of the scheduler swarm on a system with %s", (_, given) => {
    expect(walksOf(fuzzed(given, options))).toEqual(walksOf(fuzzed(given, { ...options, scheduler: "swarm" })))
  })

  it("shrinks a violation that a direct walk has found, and gives numbers that replay it", () => {
    const pattern = model({ avoids: always((s) => !s.state.p.log.join("").includes("012301")) })
    const search = new AdaptiveFuzzer(pattern, new RenewingWalker(pattern))
    let index = 0
    while (search.walk(0, index, 50, () => true).violation === undefined) index++
    expect(search.systemFuzzer.direct.violated).toBe("avoids")
    const { properties: [found], remarks, walks } = fuzzed(pattern, { walks: 10_000 })
    expect([walks, remarks, found.trace!.steps.length]).toEqual([index + 1, undefined, 7])
    expect(naiveReplay(pattern, found.trace!, "avoids")).toBeUndefined()
    expect(fuzzed(pattern, { replay: found.replay! }).properties).toEqual([found])
  })

  it("still audits purity after it has turned to direct walks", () => {
    let [calls, cleanCalls] = [0, Infinity]
    const impure = logging(Infinity, (_, digit) => ++calls > cleanCalls ? calls : digit).model()
    expect(fuzzed(impure).remarks).toEqual([expect.stringMatching(UNAUDITED)])
    ;[calls, cleanCalls] = [0, calls]
    expect(Effect.runSync(Effect.flip(fuzz(impure, { walks: 10_000 }))).reason._tag).toBe("ImpureFunction")
  })

  it("audits insertion orders", () => {
    const ordered = logging(Infinity, ({ seen }, digit) => [...seen][0] ?? digit).model()
    expect(Effect.runSync(Effect.flip(fuzz(ordered))).reason._tag).toBe("OrderDependent")
  })
})
