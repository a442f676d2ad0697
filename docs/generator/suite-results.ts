/**
 * The reports of the suites' configurations, for the site and the slow tests.
 *
 * Checking them all takes minutes, so `.ci/run` does it once: it names a new folder in `TOUCHSTONE_RESULTS`, and loads
 * `record-results.ts` into `npm run model-check`. Nothing checks that the folder matches the sources, so it is never a
 * default. Without it, every report is computed afresh.
 *
 * @module
 */
import { Effect } from "effect"
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { deserialize } from "node:v8"
import { check } from "../../model-check/check/check.ts"
import { optionsFor } from "../../model-check/check/configured-search.ts"
import type { Report } from "../../model-check/engine/report.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { recordedLimit } from "../../model-check/suites/state-limit.ts"

/** The report of a configuration with its own constants. By default, its search stops far beyond its recorded count. */
export const checked = async (
  { name: suite }: Suite,
  { constants, expected, model, name }: Suite["configurations"][number],
  { isUnlimited = false }: { readonly isUnlimited?: boolean } = {},
): Promise<Report> => {
  const folder = process.env["TOUCHSTONE_RESULTS"]
  const limit = isUnlimited ? {} : recordedLimit({ suite, configuration: name, expected })
  return folder && existsSync(join(folder, suite, name))
    ? deserialize(readFileSync(join(folder, suite, name))) as Report
    : await Effect.runPromise(check(model(constants), optionsFor(expected, limit)))
}
