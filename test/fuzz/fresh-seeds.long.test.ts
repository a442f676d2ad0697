/**
 * A fuzzed configuration makes the same few walks in each run of its suite, and these may miss a violation for good. So
 * the nightly run makes many more, with its own seed. It uses every scheduler: a violation that takes one of them a
 * thousand walks may take another fifty.
 *
 * @module
 */
import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { obstacleToDirectWalks } from "../../model-check/engine/walk/direct-walker.ts"
import { withoutProperties } from "../../model-check/suite-definition/witness.ts"
import { suites } from "../../model-check/suites/index.ts"
import { fuzz } from "../../model-check/testing/testing.ts"
import type { AnyModel } from "../../src/index.ts"
import { models, replay } from "../support/replay.ts"

/** With a tenth of these walks, only two of six seeds found an unsafe replacement of a disk in Raft. */
const FACTOR = 10

/** The suites check the witnesses, with seeds that are known to reach them. */
const withoutWitnesses = (model: AnyModel): AnyModel =>
  withoutProperties(model, Object.keys(model.properties).filter((name) => model.properties[name].sought === "example"))

const configurations = suites.flatMap((suite) =>
  suite.configurations.flatMap(({ constants, expected, model, name }) =>
    expected.verdict === "holds" && expected.fuzz !== undefined
      ? [[`${suite.name}/${name}`, expected.fuzz, withoutWitnesses(model(constants))] as const]
      : []
  )
)

// Vitest would shorten a `$name`, and `-t` could then not select its row.
describe.each(configurations)("no walk violates a property of %s", (_, own, model) => {
  const direct = obstacleToDirectWalks(model) === undefined ? ["profiles", "rounds"] as const : []
  const schedulers = ["swarm", "uniform", ...direct] as const

  it.each(schedulers)("with the scheduler %s", { timeout: 3_600_000 }, async (scheduler) => {
    // The number of walks was chosen for the configuration's own scheduler. Another may be much slower.
    const [share, depth] = scheduler === own.scheduler ? [1, 2 * own.depth] : [1 / 4, own.depth]
    const walks = models(Math.ceil(FACTOR * share * own.walks))
    const report = await Effect.runPromise(fuzz(model, { scheduler, walks, depth, seed: replay.seed }))
    expect(report.walks).toBe(walks)
  })
})
