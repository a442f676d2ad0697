import * as fc from "fast-check"
import { expect, it } from "vitest"
import { runPlan } from "../../../../model-check/check/run-plan.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import { choices, errorOf, expectReplays, expectSound, summary, twinSummary } from "../../../support/agreement.ts"
import { withSplit } from "../../../support/forced-split.ts"
import { naiveTwin } from "../../../support/naive-twin.ts"
import { modelDescription, randomModel } from "../../../support/random-model.ts"
import { tablesDescription, withTables } from "../../../support/random-tables.ts"
import { thresholds } from "../../../support/random-thresholds.ts"
import { reaching } from "../../../support/reaching.ts"

const MAX_STATES = 120

it("agrees with the naive twin on random models whose tables are split", async () => {
  const seen = { split: 0, violated: 0, errors: 0 }
  const described = fc.tuple(modelDescription, fc.nat(2), tablesDescription)
  await fc.assert(
    fc.property(described, choices, thresholds, fc.nat(20), ([base, rules, tables], choices, lowered, headStart) => {
      const model = withTables(randomModel({ ...base, rules: base.rules.slice(0, rules) }), tables)
      const rejections = new Set<string>()
      const twin = naiveTwin(model, { maxStates: MAX_STATES, onRefused: ({ message }) => rejections.add(message) })
      fc.pre(twin.distinct < MAX_STATES)
      const explore = (options: SearchOptions) =>
        withSplit(() => {
          const search = runPlan(model, { ...options, seed: choices.seed })
          while (!search.run(choices.slice));
          return search.report()
        }, { ...lowered, GROUPED_INSTANCES: undefined, TABLE_FORECAST: headStart })
      if (rejections.size > 0) {
        seen.errors++
        return rejections.has(errorOf(() => explore({ keepGoing: true }))!)
      }

      const whole = explore({ keepGoing: true })
      expect(summary(whole, true)).toEqual(twinSummary(twin, true))
      expectReplays(model, whole.properties)
      // A split search that gave up would hide its own mistakes.
      expect(whole.tables?.length === 4 || twin.distinct <= 20).toBe(true)
      if (twin.distinct > 20) seen.split++

      const first = explore({})
      expectSound(first, twin)
      expect(first.verdict).toBe(twin.verdict)
      expectReplays(model, first.properties)
      for (const { name, trace } of first.properties.filter(({ trace }) => trace !== undefined)) {
        expect(trace!.steps.length - 1).toBe(twin.properties[name].steps)
      }
      if (first.tables !== undefined && first.verdict === "violated") seen.violated++

      const { maxDepth, maxStates, memory } = choices
      expect(summary(explore({ keepGoing: true, maxDepth }), true))
        .toEqual(twinSummary(naiveTwin(model, { maxDepth }), true))
      expectSound(explore({ keepGoing: true, maxStates }), twin)
      expectSound(explore({ keepGoing: true, memory }), twin)
      return true
    }),
    reaching(24, { split: 4, violated: 4, errors: 1 }, () => seen),
  )
})
