/**
 * The kernel's removal of dead messages against that of JavaScript.
 */
import * as fc from "fast-check"
import { expect, it, vi } from "vitest"
import { plan } from "../../../../../model-check/check/plan.ts"
import { DeadMessageSearch } from "../../../../../model-check/engine/explore/dead-message-search.ts"
import { Fallback } from "../../../../../model-check/engine/explore/fallback.ts"
import { safetyModel } from "../../../../../model-check/engine/explore/safety-model.ts"
import { Kernel } from "../../../../../model-check/engine/kernel/kernel.ts"
import { suites } from "../../../../../model-check/suites/index.ts"
import type { AnyModel } from "../../../../../src/index.ts"
import { reaching } from "../../../../support/reaching.ts"
import { lower } from "../../../../support/thresholds.ts"
import { randomProtocol } from "./random-protocol.ts"

const thresholds = fc.record({
  WORD_BITS: fc.constantFrom(8, 32),
  INTERNED_BITS: fc.constantFrom(1, 4),
  COUNT_BITS: fc.constantFrom(1, 2),
  STABLE_MIN: fc.constantFrom(0, 64),
  BATCH: fc.constantFrom(3, 2_048),
  RECENT: fc.constantFrom(4, 64, 2 ** 14),
  FRONTIER_PAGE: fc.constantFrom(2, 1_024),
  SMALLEST_HEAP: fc.constantFrom(2 ** 16, 2 ** 22),
  REMOVAL_BUDGET: fc.constantFrom(100, 2 ** 21, 2 ** 21),
})

/** The report, including traces and call counts, but not time or memory; or the reason for a fallback. */
const reportOf = (model: AnyModel, symmetry: boolean, kernel: number) => {
  try {
    const search = new DeadMessageSearch(model, { keepGoing: true, maxStates: 2_000, symmetry }, { kernel })
    search.run(Infinity)
    const { memoryBytes: _, peakMemoryBytes: __, seconds: ___, ...report } = search.report()
    return report
  } catch (error) {
    if (!(error instanceof Fallback)) throw error
    return error.obstacle
  }
}

const shipped = suites.flatMap(({ configurations }) => configurations)
  .filter(({ expected }) => expected.verdict === "holds" && expected.fuzz === undefined)

it.each([
  { kind: "random systems", runs: 150, make: (seed: number) => randomProtocol(seed, () => {}).model },
  {
    kind: "shipped systems",
    runs: 16,
    make: (seed: number) => {
      const { constants, model } = shipped[seed % shipped.length]
      return safetyModel(model(constants))
    },
  },
])("gives identical reports with and without the kernel on $kind", async ({ make, runs }) => {
  const removeDead = vi.spyOn(Kernel.prototype, "removeDead")
  let steps = 0
  await fc.assert(
    fc.property(fc.noShrink(fc.noBias(fc.nat())), thresholds, (seed, low) => {
      lower(low)
      const model = make(seed)
      const { off, on } = plan(model, { reduce: true }).full
      fc.pre(on.has("reduce"))
      expect(reportOf(model, !off.has("symmetry"), 0)).toEqual(reportOf(model, !off.has("symmetry"), Infinity))
      removeDead.mock.results.forEach(({ type, value }, at) => {
        if (type === "return") steps += value.end - removeDead.mock.calls[at][1].end
      })
      removeDead.mockClear()
    }),
    reaching(runs, { steps: 2_000 }, () => ({ steps })),
  )
  removeDead.mockRestore()
}, 3_600_000)
