import { Effect } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { runPlan } from "../../../../model-check/check/run-plan.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { safetyModel } from "../../../../model-check/engine/explore/safety-model.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { type AnyModel, variant } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { counters } from "./counters.ts"
import { finished, lengths, symmetricModels, timeless } from "./live-models.ts"

const phased = (model: AnyModel, options: SearchOptions, firstCheck = 2 ** 20) =>
  runPlan(
    model,
    options,
    ({ model, on }) =>
      new ExplicitSearch(model, { ...options, symmetry: on.has("symmetry") }, { cycles: { first: firstCheck } }),
    { headStart: 2, alone: 0, width: 0, firstCheck },
  )

slow(
  "two phases agree with one search on random symmetric models, and keep the safety verdicts at a limit",
  async () => {
    let kept = 0
    await fc.assert(
      fc.property(symmetricModels, fc.constantFrom(2, 8), (model, firstCheck) => {
        const options = { keepGoing: true, maxStates: 150 }
        const whole = finished(new ExplicitSearch(model, { ...options, symmetry: false }))
        fc.pre(whole.stopped === undefined)
        const both = finished(phased(model, options, firstCheck))
        expect([lengths(both), both.distinct, both.generated, both.verdict, both.vacuous])
          .toEqual([lengths(whole), whole.distinct, whole.generated, whole.verdict, whole.vacuous])

        // Without `keepGoing`, either search may end the check.
        const [stopping, sliced] = [Infinity, 0].map((slice) => finished(phased(model, {}, firstCheck), slice))
        expect(timeless(sliced)).toEqual(timeless(stopping))
        for (const { name, verdict } of stopping?.properties ?? []) {
          expect(["incomplete", lengths(whole)[name]?.[0]]).toContain(verdict)
        }

        const reduced = finished(new ExplicitSearch(safetyModel(model), options))
        // The limit does not apply to initial states.
        if (reduced.distinct === whole.distinct || whole.depth === 1) return
        const limited = finished(phased(model, { keepGoing: true, maxStates: reduced.distinct }))
        const { advances: _, isFree: __, ...safety } = lengths(whole)
        expect([limited.stopped, lengths(limited)]).toEqual(["max-states", expect.objectContaining(safety)])
        expect(limited.verdict).not.toBe("holds")
        kept++
      }),
      reaching(20, { kept: 4 }, () => ({ kept })),
    )
  },
)

it("a long safety phase gives turns to the liveness search, whose lasso ends the check", () => {
  const long = counters(2, 60)
  const { fairness: _, ...increment } = long.actions["increment"]
  const stalling = { ...long, actions: { increment } }
  const [report, sliced] = [Infinity, 0].map((slice) => timeless(finished(phased(stalling, {}, 16), slice)))
  expect([report?.stopped, report?.properties.map(({ verdict }) => verdict)])
    .toEqual(["violation", ["incomplete", "violated"]])
  expect(report?.distinct).toBeLessThan(50)
  expect(sliced).toEqual(report)
})

const checked = (model: AnyModel, options: CheckOptions = {}) => {
  const phases: Array<string> = []
  const report = Effect.runSync(check(model, {
    ...options,
    onProgress: (progress, report) => {
      if (progress.phase !== undefined && progress.phase !== phases.at(-1)) phases.push(progress.phase)
      options.onProgress?.(progress, report)
    },
  }))
  return { ...report, phases, verdicts: report.properties.map(({ verdict }) => verdict) }
}

describe("a symmetric model with a liveness property", () => {
  // 4⁷ = 16,384 states, in 120 orbits.
  const model = counters(7, 3)
  const remarks = ["symmetry reduction applies only to the safety phase, which found 120 states"]

  slow("reports the counts of the whole graph, and names its phases", () => {
    const { phases, ...report } = checked(model, { slice: 0 })
    expect(report).toMatchObject({ verdict: "holds", distinct: 16_384, remarks })
    expect([report.symmetric, report.phase]).toEqual([undefined, undefined])
    expect(phases.slice(0, 3)).toEqual(["liveness graph", "safety", "liveness graph"])
  })

  it.each([200, ...slowRows([10_000])])("keeps the verdict of its invariant at a limit of %d states", (maxStates) => {
    expect(checked(model, { maxStates }))
      .toMatchObject({ verdict: "incomplete", stopped: "max-states", verdicts: ["holds", "incomplete"], remarks })
  })

  slow("keeps the verdict of its invariant if interrupted after the safety phase", () => {
    const controller = new AbortController()
    const onProgress: CheckOptions["onProgress"] = ({ distinct }) => distinct > 8_000 && controller.abort()
    expect(checked(model, { slice: 0, signal: controller.signal, onProgress }))
      .toMatchObject({ stopped: "interrupted", verdicts: ["holds", "incomplete"], vacuous: [] })
  })

  slow("stops at a violation in the safety phase, with a shortest trace", () => {
    const broken = variant(model, "broken", ({ always }) => ({
      properties: {
        ...model.properties,
        bounded: always((s: any) => Object.values(s.count).some((count) => count !== 3)),
      },
    }))
    const report = checked(broken)
    expect(report).toMatchObject({ stopped: "violation", distinct: 120, verdicts: ["violated", "incomplete"] })
    expect(report.properties[0]?.trace?.steps).toHaveLength(22)
  })

  slow("is not rejected if an invariant is not symmetric", () => {
    const skewed = variant(model, "skewed", ({ always }) => ({
      properties: { ...model.properties, bounded: always((s: any) => s.count.c1 < 3 || s.count.c2 < 3) },
    }))
    const report = checked(skewed, { keepGoing: true, maxStates: 5_000 })
    expect(report.verdicts).toEqual(["violated", "incomplete"])
    expect(report.remarks?.at(-1)).toMatch(/^symmetry reduction is off: .*bounded/)
  })

  it("leaves a refinement with liveness incomplete if only the safety phase finishes", () => {
    const refining = variant(model, "refining", ({ refines }) => ({
      properties: { same: refines(model, { count: (s) => s.count }, { liveness: true }) },
    }))
    expect(checked(refining, { maxStates: 200 })).toMatchObject({ verdicts: ["incomplete"], remarks })
  })

  it("is searched once without symmetry reduction", () => {
    expect(checked(counters(3, 3), { symmetry: false, slice: 0 }).phases).not.toContain("safety")
  })
})

slow("worker threads load the model with its liveness properties, and join its safety phase", async () => {
  const model = counters(4, 3)
  const options = { symmetry: false }
  const threads = new Threads(1)
  let parallel: ParallelSearch | undefined
  const search = runPlan(model, { ...options, threads: { count: 2, module: "" } }, ({ model, on }) =>
    !on.has("threads")
      ? new ExplicitSearch(model, { ...options, maxStates: 100 }, { cycles: { first: 8 } })
      : parallel = new ParallelSearch(model, options, {
        threads,
        source: { module: new URL("counters.ts", import.meta.url).href, model: model.name, given: 4 },
        sizes: {
          alone: 0,
          again: 0,
          page: 2,
          transferSize: 1,
          log2: 4,
          maxLog2: 12,
          transfer: 2 ** 16,
          rest: 0,
          probe: 4,
        },
      }), { headStart: 0, alone: 0, width: 0, firstCheck: 8 })
  const { properties, remarks } = finished(search)
  await threads.end()
  expect([properties.map(({ verdict }) => verdict), remarks, parallel?.threads])
    .toEqual([["holds", "incomplete"], ["threads apply only to the safety phase, which found 256 states"], 2])
})
