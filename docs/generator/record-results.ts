/**
 * Loaded into the command with `--import`, this writes each configuration's report into the folder `TOUCHSTONE_RESULTS`,
 * where `suite-results.ts` reads it.
 *
 * @module
 */
import { subscribe } from "node:diagnostics_channel"
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { serialize } from "node:v8"
import type { Outcome } from "../../model-check/report/outcome/judgement.ts"

const folder = process.env["TOUCHSTONE_RESULTS"]
if (!folder) throw new Error("set TOUCHSTONE_RESULTS to the folder for the reports")

subscribe("touchstone:outcome", (message) => {
  const { configuration, error, report, suite } = message as Outcome
  if (error !== undefined) return
  mkdirSync(join(folder, suite), { recursive: true })
  writeFileSync(join(folder, suite, configuration), serialize(report))
})
