import { execFileSync } from "node:child_process"
import { join } from "node:path"
import { expect, it } from "vitest"

/** The function calls of each check. A commit that raises a number says why. */
const RECORD = {
  Sets: 11_185_692,
  Maps: 1_634_489,
  classes: 3_380_563,
  processes: 1_366_391,
  clock: 2_541_083,
  "step properties": 5_150_473,
  "message set": 2_425_954,
}

it.each(Object.entries(RECORD))("checks the model with %s in the recorded number of calls", (name, recorded) => {
  const command = ["--no-opt", "--no-maglev", join(import.meta.dirname, "count-calls.ts"), name]
  const calls = Number(execFileSync(process.execPath, command, { encoding: "utf8" }))
  expect(calls, "the checker does more work than before").toBeLessThanOrEqual(1.03 * recorded)
  expect(calls, "lower the record, so that it holds this gain").toBeGreaterThan(0.97 * recorded)
})
