import * as fc from "fast-check"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest"
import { LIVENESS_FORMAT, openFolder } from "../../../../model-check/engine/checkpoint/checkpoint-folder.ts"
import { ResumableSearch } from "../../../../model-check/engine/checkpoint/resumable-search.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import type { Search } from "../../../../model-check/engine/explore/search.ts"
import { CallAuditor } from "../../../../model-check/engine/memo/call-auditor.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { ParallelSearch } from "../../../../model-check/engine/threads/parallel-search.ts"
import { Threads } from "../../../../model-check/engine/threads/threads.ts"
import { THREAD_SIZES } from "../../../../model-check/engine/thresholds.ts"
import type { AnyModel } from "../../../../src/index.ts"
import { naiveLasso, naiveLiveness } from "../../../support/naive-liveness.ts"
import { naiveInitial, naiveSteps, naiveTwin, text } from "../../../support/naive-twin.ts"
import { thresholds } from "../../../support/random-thresholds.ts"
import { reaching } from "../../../support/reaching.ts"
import { lower } from "../../../support/thresholds.ts"
import { finished, lengths } from "../liveness/live-models.ts"
import { runToEnd, verdicts } from "../threads/report-summary.ts"
import { setsDescription, setsModel } from "./random-sets.ts"

/** Every decision tree is abandoned at its first miss during the search, as if its sets had thousands of elements. */
const DIRECT = { LONG_PATH: 0, LONG_READS_PER_CALL: 0, FEW_LONG_READS: 0 }

/** Thresholds under which decision trees are abandoned immediately or after a few paths. The others may be random. */
const abandoning = fc.tuple(fc.oneof(fc.constant({}), thresholds), fc.constantFrom(0, 0, 32))
  .map(([others, FEW_LONG_READS]) => ({ ...others, ...DIRECT, FEW_LONG_READS }))

/** The naive twin is too slow for larger models. */
const MAX_STATES = 120
const WHOLE = { keepGoing: true, symmetry: false }
/** Sizes at which even a small model is divided between threads, and suspended within a level. */
const sizes = { ...THREAD_SIZES, alone: 0, again: 0, page: 1, transferSize: 1, log2: 1, maxLog2: 12, rest: 1e6 }

/** The hits in member trees on this thread. */
let hits = 0
beforeEach(() => {
  hits = 0
  // The audits repeat all hits of a small model, and log all reads. The search must be right without that help.
  vi.spyOn(CallAuditor.prototype, "revisitOf").mockImplementation(() => void hits++)
  vi.spyOn(CallAuditor.prototype, "needsReads", "get").mockReturnValue(false)
  return () => vi.restoreAllMocks()
})

const twinOf = (model: AnyModel) => {
  const { distinct, generated, properties } = naiveTwin(model, { maxStates: MAX_STATES })
  fc.pre(distinct > 4 && distinct < MAX_STATES)
  return { distinct, generated, properties }
}
const summaryOf = (report: Report) => ({
  distinct: report.distinct,
  generated: report.generated,
  properties: verdicts(report),
})

/** Counts the states up to a swap of the owners, by taking each step in a state and in its mirror image. */
const naiveOrbits = (model: AnyModel): number => {
  const swapped = (value: unknown) => text(value).replaceAll(/p[12]/g, (name) => name === "p1" ? "p2" : "p1")
  const pairs = naiveInitial(model).map((state) => [state, state])
  const orbits = new Set<string>()
  for (const pair of pairs) {
    if (orbits.size === orbits.add(pair.map(text).toSorted()[0]).size) continue
    const [steps, mirrored] = pair.map((state) => naiveSteps(model, state))
    for (const { action, parameters, state } of steps) {
      const image = mirrored.find((step) => step.action === action && text(step.parameters) === swapped(parameters))
      pairs.push([state, image!.state])
    }
  }
  return orbits.size
}

describe("with member trees, the search agrees with the naive twin", () => {
  it("on counts and verdicts, with and without symmetry", async () => {
    await fc.assert(
      fc.property(setsDescription, abandoning, fc.constantFrom(0, Infinity), (description, thresholds, slice) => {
        const model = setsModel(description, "safety")
        const twin = twinOf(model)
        lower(thresholds)
        expect(summaryOf(finished(new ExplicitSearch(model, WHOLE), slice))).toEqual(twin)
        const reduced = finished(new ExplicitSearch(model, { keepGoing: true, symmetry: true }), slice)
        expect([reduced.distinct, verdicts(reduced)]).toEqual([naiveOrbits(model), twin.properties])
      }),
      reaching(40, { hits: 4_000 }, () => ({ hits })),
    )
  }, 7_200_000)

  it("on liveness", async () => {
    const seen = { holds: 0, violated: 0, incomplete: 0 }
    await fc.assert(
      fc.property(setsDescription, abandoning, (description, thresholds) => {
        const model = setsModel(description, "liveness")
        lower({})
        const usual = finished(new ExplicitSearch(model, { ...WHOLE, maxStates: MAX_STATES }))
        fc.pre(usual.stopped === undefined)
        lower(thresholds)
        const report = finished(new ExplicitSearch(model, WHOLE))
        expect(lengths(report)).toEqual(lengths(usual))
        const lassos = report.properties.filter(({ trace }) => trace !== undefined)
        expect(lassos.flatMap((result) => naiveLasso(model, result) ?? [])).toEqual([])
        // The twin tries every set of states, and so decides only the smallest models.
        for (const [name, verdict] of Object.entries(naiveLiveness(model, { least: 4, most: 12 }) ?? {})) {
          expect(verdicts(report)[name].verdict).toBe(verdict)
          seen[verdict]++
        }
      }),
      reaching(32, { holds: 4, violated: 4, hits: 2_000 }, () => ({ ...seen, hits })),
    )
  }, 7_200_000)

  it("after it resumes from a checkpoint", async () => {
    const folder = fs.mkdtempSync(join(tmpdir(), "touchstone-members-"))
    const clear = () => fs.rmSync(folder, { recursive: true, force: true })
    onTestFinished(clear)
    await fc.assert(
      fc.property(setsDescription, abandoning, fc.integer({ min: 20, max: 80 }), (description, thresholds, percent) => {
        const [model, live] = [setsModel(description, "safety"), setsModel(description, "liveness")]
        const twin = twinOf(model)
        lower({})
        const usual = finished(new ExplicitSearch(live, WHOLE))
        lower(thresholds)
        /** Searches a part of the states, and then the rest. */
        const resumed = (create: (options: SearchOptions) => Search): Report => {
          clear()
          const part = finished(create({ ...WHOLE, maxStates: Math.ceil(twin.distinct * percent / 100) }))
          fc.pre(part.stopped === "max-states")
          return finished(create(WHOLE))
        }
        const help = { threads: new Threads(0), source: { module: "", model: model.name }, sizes }
        const safety = resumed((options) =>
          new ParallelSearch(model, options, { ...help, folder: openFolder(folder, {}) })
        )
        expect(summaryOf(safety)).toEqual(twin)
        const liveness = resumed((options) =>
          new ResumableSearch(live, options, openFolder(folder, {}, LIVENESS_FORMAT), { page: 2, rest: 1e6 })
        )
        expect([liveness.distinct, lengths(liveness)]).toEqual([twin.distinct, lengths(usual)])
      }),
      reaching(16, { hits: 1_000 }, () => ({ hits })),
    )
  }, 7_200_000)

  const threads = new Threads(1, undefined, new URL("fixtures/lowering-worker.ts", import.meta.url))
  afterAll(() => threads.end())

  it("on two threads", async () => {
    // Both threads must make the same calls, or they would take their models for different ones.
    vi.restoreAllMocks()
    const revisits = vi.spyOn(CallAuditor.prototype, "revisitOf")
    const module = new URL("random-sets.ts", import.meta.url).href
    await fc.assert(
      fc.property(setsDescription, fc.constantFrom(0, 32), (description, FEW_LONG_READS) => {
        const model = setsModel(description, "safety")
        const twin = twinOf(model)
        const given = { description, thresholds: { ...DIRECT, FEW_LONG_READS } }
        lower(given.thresholds)
        const search = new ParallelSearch(model, WHOLE, {
          threads,
          source: { module, model: model.name, given },
          sizes,
        })
        expect([summaryOf(runToEnd(search)), search.threads]).toEqual([twin, 2])
      }),
      reaching(16, { hits: 500 }, () => ({ hits: revisits.mock.calls.length })),
    )
  }, 7_200_000)
})
