/**
 * A `suite` whose state counts come from `measured-counts.ts`.
 *
 * @module
 */
import type { Expected } from "../suite-definition/expected.ts"
import { suite as define } from "../suite-definition/suite.ts"
import { measuredCounts } from "./measured-counts.ts"

/** Pins the measured counts of an exhaustive search that holds, unless its row has published ones. */
const pinned = (expected: Expected, [distinct, generated, depth]: ReadonlyArray<number> = []): Expected =>
  expected.verdict === "violated" || expected.fuzz !== undefined || expected.distinct !== undefined ? expected : {
    ...expected,
    ...distinct !== undefined && { distinct },
    ...generated !== undefined && { generated },
    ...depth !== undefined && { depth },
  }

/** Defines a suite, and pins the measured counts of its configurations. */
export const suite: typeof define = (definition) => {
  const defined = define(definition)
  return {
    ...defined,
    configurations: defined.configurations.map((configuration) => ({
      ...configuration,
      expected: pinned(configuration.expected, measuredCounts[defined.name]?.[configuration.name]),
    })),
  }
}
