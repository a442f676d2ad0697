/** The slow tier has `suites.slow.test.ts` in place of this file, so add no check here that it lacks. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { suites } from "../../model-check/suites/index.ts"
import { measuredCounts } from "../../model-check/suites/measured-counts.ts"
import { isCounted, isLarge, outcome } from "./suite-tiers.ts"

const counted = suites.flatMap(({ configurations, name }) =>
  configurations.filter(isCounted).map((one) => [`${name}/${one.name}`, one, measuredCounts[name]?.[one.name]] as const)
)
const small = counted.filter(([, { long = false }, counts]) => !long && !isLarge(counts))

/** Learning all these models would take a minute, so the quick tier checks every sixtieth. */
const sample = small.filter((_, index) => index % 60 === 1)

it.each(sample)("%s is as expected", async (_, { constants, expected, model }) => {
  const report = await Effect.runPromise(check(model(constants), { showsTraces: () => false }))
  expect(outcome(report, expected)).toMatchObject(expected)
})
