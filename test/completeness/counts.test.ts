import { expect, it } from "vitest"
import { suites } from "../../model-check/suites/index.ts"
import { measuredCounts } from "../../model-check/suites/measured-counts.ts"
import { isCounted } from "../model-check/suite-tiers.ts"

const counted = suites.flatMap(({ configurations, name }) =>
  configurations.filter(isCounted).map((one) => [`${name}/${one.name}`, one] as const)
)

it("has no missing or unused count (npm run counts -- --missing corrects both)", () => {
  const recorded = Object.entries(measuredCounts)
    .flatMap(([suite, rows]) => Object.keys(rows).map((name) => `${suite}/${name}`))
  expect(recorded.toSorted()).toEqual(counted.map(([name]) => name).toSorted())
  const unpinned = counted.filter(([, { expected }]) => expected.verdict === "holds" && expected.distinct === undefined)
  expect(unpinned.map(([name]) => name)).toEqual([])
})
