/**
 * The checks in which bugs are planted.
 *
 * @module
 */
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { isCore } from "../../model-check/suites/core-selection.ts"
import { cheapestFirst, companionRowName, sizePlan } from "../../model-check/suites/size-plan.ts"

const passingInCore = ({ configurations, name: suite }: Suite): ReadonlyArray<string> =>
  configurations
    .filter(({ expected, long }) => expected.verdict === "holds" && long !== true)
    .filter(({ expected, name }) => isCore({ suite, configuration: name, expected }))
    .map(({ name }) => name)

/** The names of the configurations that pass in `--core`, and the checks of `--size 5` that are among them, or not. */
export const checksOf = (suite: Suite, companions: ReadonlyArray<Suite>) => {
  const core = [
    ...passingInCore(suite),
    ...companions.flatMap((one) => passingInCore(one).map((name) => companionRowName(one.name, name))),
  ]
  const plan = sizePlan(suite, suite.size!, 5, false, companions)
  const shared = plan.preliminary.filter(({ name }) => core.includes(name))
  return { core, shared, onlySized: cheapestFirst(plan).filter((row) => !shared.includes(row)) }
}
