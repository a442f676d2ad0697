import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { afterEach, describe, expect, it, vi } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { DeepeningSearch } from "../../../../model-check/engine/explore/deepening-search.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import { Kernel } from "../../../../model-check/engine/kernel/kernel.ts"
import { StepGraph } from "../../../../model-check/engine/liveness/step-graph.ts"
import type { Report, Stopped } from "../../../../model-check/engine/report.ts"
import { FingerprintSet } from "../../../../model-check/engine/state/visited-set.ts"
import { progressLine } from "../../../../model-check/report/reporters/progress.ts"
import { replay as replayed } from "../../../../model-check/testing/replay.ts"
import { type AnyModel, fair, range, variables, view } from "../../../../src/index.ts"
import { naiveLasso, naiveLiveness } from "../../../support/naive-liveness.ts"
import { naiveInitial, naiveSteps } from "../../../support/naive-twin.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { finished, lengths, liveSystems, paintedGraphs, smallGraphs, timeless } from "./live-models.ts"

afterEach(() => void vi.restoreAllMocks())

/** The values of `at` in each level of a small graph. */
const levelsOf = (model: AnyModel): ReadonlyArray<ReadonlyArray<unknown>> => {
  const levels = [naiveInitial(model)]
  const seen = new Set(levels[0]?.map((s) => s["at"]))
  for (const level of levels) {
    const next = level.flatMap((s) => naiveSteps(model, s)).map(({ state }) => state)
      .filter((s) => seen.size < seen.add(s["at"]).size)
    if (next.length > 0) levels.push(next)
  }
  return levels.map((level) => level.map((s) => s["at"]))
}

/** By definition: the properties that have a lasso whose cycle stays in these states. */
const violatedWithin = (model: AnyModel, expanded: ReadonlyArray<unknown>): ReadonlyArray<string> =>
  Object.entries(naiveLiveness({ ...model, constraint: (s) => expanded.includes(s.at) }, { most: 9 }) ?? {})
    .flatMap(([name, verdict]) => verdict === "violated" ? [name] : [])

/** The properties with a lasso. Each lasso is validated independently against the whole model. */
const lassosIn = (model: AnyModel, { properties }: Report): ReadonlyArray<string> => {
  const lassos = properties.filter(({ trace }) => trace?.loop !== undefined)
  expect(lassos.flatMap((result) => naiveLasso(model, result) ?? [])).toEqual([])
  return lassos.map(({ name }) => name)
}

const enabled = ({ coverage }: Report) => coverage.map(({ enabled }) => enabled)

const withoutInvariant = (model: AnyModel): AnyModel => {
  const { avoids: _, ...properties } = model.properties
  return { ...model, properties }
}

describe("a partial graph of a random model", () => {
  it("has exactly the brute-force lassos at a depth limit, and at least those at a state limit", async () => {
    const seen = { early: 0, hidden: 0 }
    await fc.assert(
      fc.property(smallGraphs, fc.integer({ min: 1, max: 7 }), (model, limit) => {
        const levels = levelsOf(model)
        const search = (options: SearchOptions) => finished(new ExplicitSearch(model, { keepGoing: true, ...options }))
        const expected = violatedWithin(model, levels.slice(0, limit - 1).flat())
        const deep = search({ maxDepth: limit })
        expect(lassosIn(model, deep)).toEqual(expected)
        const known = levels.filter((_, depth) => levels.slice(0, depth + 2).flat().length <= limit)
        const many = search({ maxStates: limit })
        expect(lassosIn(model, many)).toEqual(expect.arrayContaining([...violatedWithin(model, known.flat())]))
        for (const { properties, stopped } of [deep, many]) {
          const held = properties.filter(({ kind, verdict }) => verdict === "holds" && kind !== "reachable")
          expect(stopped === undefined ? [] : held).toEqual([])
        }
        if (deep.stopped === undefined) return
        seen.early += expected.length
        seen.hidden += violatedWithin(model, levels.flat()).length - expected.length
      }),
      reaching(100, { early: 10, hidden: 10 }, () => seen),
    )
  })

  it("ends the search at the first periodic check that has a lasso, whatever the slices", async () => {
    let early = 0
    await fc.assert(
      fc.property(smallGraphs.map(withoutInvariant), fc.constantFrom(1, 2, 3), (model, first) => {
        const levels = levelsOf(model)
        let [expected, stopped]: [ReadonlyArray<string>, Stopped?] = [violatedWithin(model, levels.flat())]
        for (let [depth, next] = [1, first]; depth < levels.length && stopped === undefined; depth++) {
          const expanded = levels.slice(0, depth).flat()
          if (expanded.length <= next) continue
          while (next < expanded.length) next *= 2
          const violated = violatedWithin(model, expanded)
          if (violated.length > 0) [expected, stopped] = [violated, "violation"]
        }
        const [report, sliced] = [Infinity, 0].map((slice) =>
          finished(new ExplicitSearch(model, {}, { cycles: { first } }), slice)
        ) as [Report, Report]
        expect([lassosIn(model, report), report.stopped]).toEqual([expected, stopped])
        expect(timeless(sliced)).toEqual(timeless(report))
        if (stopped !== undefined) early++
      }),
      reaching(100, { early: 10 }, () => ({ early })),
    )
  })

  it.each([["graphs", paintedGraphs, 20], ...slowRows([["systems", liveSystems, 10]] as const)] as const)(
    "changes no result of a search that continues, and has only real lassos after an interrupt: %s",
    async (_, source, runs) => {
      let lassos = 0
      await fc.assert(
        fc.property(source, fc.constantFrom("bfs", "dfs"), fc.nat(100), (model, search, percent) => {
          const options = { search, keepGoing: true, maxStates: 400 }
          const whole = finished(new ExplicitSearch(model, options))
          fc.pre(whole.stopped === undefined)
          const checked = finished(new ExplicitSearch(model, options, { cycles: { first: 1 } }))
          expect([lengths(checked), checked.distinct, checked.generated, enabled(checked)])
            .toEqual([lengths(whole), whole.distinct, whole.generated, enabled(whole)])
          const interrupted = new ExplicitSearch(model, options, { cycles: { first: 8 } })
          while (!interrupted.run(0) && interrupted.progress().generated < (25 + percent) / 100 * whole.generated);
          interrupted.stop(percent % 2 === 0 ? "interrupted" : "memory")
          for (const { name, trace, verdict } of finished(interrupted).properties) {
            expect(["incomplete", lengths(whole)[name]?.[0]]).toContain(verdict)
            if (trace?.loop === undefined) continue
            const alone = { ...model, properties: { [name]: model.properties[name] } }
            expect(replayed(alone, trace).violation?.property).toBe(name)
            lassos++
          }
        }),
        reaching(runs, { lassos: 3 }, () => ({ lassos })),
      )
    },
  )
})

it.each([["graphs", paintedGraphs, 30], ...slowRows([["systems", liveSystems, 8]] as const)] as const)(
  "the kernel changes nothing in a search with liveness properties: %s",
  async (_, source, runs) => {
    const build = vi.spyOn(Kernel.prototype, "build")
    const relist = vi.spyOn(Kernel.prototype, "relist")
    const step = vi.spyOn(StepGraph.prototype, "step")
    const options = fc.record({ search: fc.constantFrom("bfs", "dfs"), maxStates: fc.integer({ min: 100, max: 800 }) })
    let [built, relisted] = [0, 0]
    await fc.assert(
      fc.property(source, options, fc.constantFrom(4, 1_000), (model, options, first) => {
        const [fast, plain] = [0, Infinity].map((kernel) => {
          const search = new ExplicitSearch(model, { ...options, keepGoing: true }, { kernel, cycles: { first } })
          const report = timeless(finished(search))
          const { abstractStates, labels, levels } = search.exploration.liveness!.recorded
          const steps = step.mock.calls.splice(0).join(";")
          return { report, steps, abstractStates, levels, labels: labels.chunks.map((chunk) => [...chunk]) }
        })
        expect(fast).toEqual(plain)
        for (const { type, value } of build.mock.results) if (type === "return") built += value.count
        relist.mock.results.forEach(({ type, value }, at) => {
          if (type === "return") relisted += value.end - relist.mock.calls[at][0]
        })
        vi.clearAllMocks()
      }),
      reaching(runs, { built: runs, relisted: runs }, () => ({ built, relisted })),
    )
  },
)

const { action, always, eventually, model } = variables({ job: ["waits", "here", "there", "done"], count: Schema.Int })

/** A job can be passed back and forth forever after one step. Beside that, a counter grows. */
const endless = (max = Infinity) =>
  model({
    name: "endless",
    initial: { job: "waits", count: 0 },
    actions: {
      count: fair(action((s) => s.job === "waits" && s.count < max && { count: s.count + 1 }), "weak"),
      finish: fair(action((s) => s.job === "waits" && { job: "done" }), "weak"),
      start: action((s) => s.job === "waits" && s.count === 0 && { job: "here" }),
      pass: fair(
        action((s) => (s.job === "here" && { job: "there" }) || (s.job === "there" && { job: "here" })),
        "weak",
      ),
    },
    properties: { ends: eventually((s) => s.job === "done"), counts: always((s) => s.count >= 0) },
  })

const LIVELOCK = { ends: ["violated", 4], counts: ["incomplete", undefined] }

describe("a livelock in a search that never ends", () => {
  it.each<readonly [Stopped, CheckOptions]>([
    ["max-states", { maxStates: 50 }],
    ["max-states", { maxStates: 50, search: "dfs" }],
    ["max-depth", { maxDepth: 9 }],
    ["max-depth", { maxDepth: 9, search: "dfid" }],
  ])("is reported at %s, with %o", (stopped, options) => {
    const report = Effect.runSync(check(endless(), options))
    expect([report.verdict, report.stopped, lengths(report)]).toEqual(["violated", stopped, LIVELOCK])
  })

  it("is reported at the time limit", () => {
    const search = new ExplicitSearch(endless())
    while (search.progress().distinct < 50) search.run(0)
    let now = performance.now()
    vi.spyOn(performance, "now").mockImplementation(() => now += 1e6)
    search.stop("max-seconds")
    const report = finished(search)
    expect([report.stopped, lengths(report)]).toEqual(["max-seconds", LIVELOCK])
  })

  it("is reported at the memory limit", () => {
    const report = finished(new ExplicitSearch(endless(), { memory: 1_000_000 }))
    expect([report.stopped, lengths(report)]).toEqual(["memory", LIVELOCK])
  })

  it("fails the check if a state's successors change on re-expansion", () => {
    const search = new ExplicitSearch(endless(), {}, { cycles: { first: 8 } })
    const { insert } = FingerprintSet.prototype
    vi.spyOn(FingerprintSet.prototype, "insert").mockImplementation(function(this: FingerprintSet, batch) {
      if (search.isCheckingCycles) batch.lo[0] ^= 1
      insert.call(this, batch)
    })
    expect(() => finished(search)).toThrow("a state had different successors when it was expanded again")
  })

  it("is reported by iterative deepening without a limit", () => {
    expect(lengths(finished(new DeepeningSearch(endless(), {}, 50)))).toEqual(LIVELOCK)
  })

  slow("is reported without any limit", () => {
    const { action, eventually, model } = variables({ at: range(0, 2), digits: Schema.Int, low: range(0, 4_095) })
    const wide = model({
      name: "wide",
      initial: { at: 0, digits: 0, low: 0 },
      actions: {
        carry: fair(action((s) => s.at === 0 && { digits: s.digits + 1 }), "weak"),
        double: action({ bit: [0, 1] }, (s, { bit }) => s.at === 0 && s.low < 2_048 && { low: 2 * s.low + bit }),
        turn: fair(action((s) => s.at > 0 && { at: 3 - s.at }), "weak"),
        enter: action((s) => s.at === 0 && s.digits === 0 && s.low === 0 && { at: 1 }),
      },
      properties: { counts: eventually((s) => s.digits > 0) },
    })
    const report = Effect.runSync(check(wide))
    expect([report.stopped, lengths(report)]).toEqual(["violation", { counts: ["violated", 4] }])
  })
})

describe("when only the search for fair cycles is cut short", () => {
  const stoppedInCycles = (model: AnyModel, reason: Stopped) => {
    const search = new ExplicitSearch(model)
    const phases = new Set<string>()
    while (search.progress().phase !== "liveness cycles" && !search.run(0)) {
      phases.add(progressLine("m", search.progress()).split(" · ")[0])
    }
    expect([...phases]).toEqual(["liveness graph", "liveness cycles"])
    search.stop(reason)
    return finished(search)
  }

  it.each(["max-seconds", "memory", "interrupted"] as const)("by %s, the invariants keep their verdict", (reason) => {
    const report = stoppedInCycles(endless(30), reason)
    expect([report.stopped, report.vacuous, report.phase]).toEqual([reason, [], undefined])
    expect(lengths(report)).toEqual({ ...LIVELOCK, counts: ["holds", undefined] })
  })

  it("a liveness property that holds is incomplete", () => {
    const { start: _, ...actions } = endless(30).actions
    const report = stoppedInCycles({ ...endless(30), actions }, "max-seconds")
    expect([report.verdict, report.properties.map(({ verdict }) => verdict)])
      .toEqual(["incomplete", ["incomplete", "holds"]])
  })

  it("the view on which these verdicts rest is still audited", () => {
    const { action, always, eventually, model } = variables({ n: Schema.Int, at: range(0, 1) })
    const unsound = view(
      model({
        name: "unsound",
        initial: { n: 0, at: 0 },
        actions: { step: fair(action((s) => ({ n: s.n + 1, at: 1 - s.at })), "weak") },
        properties: { low: always((s) => s.n !== 77), never: eventually(() => false) },
      }),
      { nothing: ["n"] },
    )
    const controller = new AbortController()
    const onProgress: CheckOptions["onProgress"] = ({ phase }) => phase === "liveness cycles" && controller.abort()
    const { reason } = Effect.runSync(Effect.flip(check(unsound, { slice: 0, signal: controller.signal, onProgress })))
    expect([controller.signal.aborted, reason._tag]).toEqual([true, "StatesToldApart"])
  })
})
