import { Effect } from "effect"
import { readFileSync } from "node:fs"
import { posix } from "node:path"
import { expect, it } from "vitest"
import { touchstoneFor } from "../../../../model-check/cli/cli.ts"

/** The modules that the check of a history loads on demand. */
const ENTRIES = [
  "launch",
  "program",
  "cli",
  "judge/judge-process",
  "judge/judge",
  "judge/judge-history",
  "judge/judge-transactions",
]
const IMPORT = /^(?:import|export) (?!type )(?:[\w\s,{}*]+ from )?"(\.[^"]+)"/gm

it("loads few modules to check a history, and none of the model checker", () => {
  const importers = new Map(ENTRIES.map((name) => [`model-check/cli/${name}.ts`, "the command"]))
  // Iteration includes the entries that it adds.
  for (const file of importers.keys()) {
    for (const [, path] of readFileSync(new URL(`../../../../${file}`, import.meta.url), "utf8").matchAll(IMPORT)) {
      const imported = posix.join(posix.dirname(file), path)
      if (!importers.has(imported)) importers.set(imported, file)
    }
  }
  expect(importers.has("model-check/oracle/formats/edn.ts")).toBe(true)
  expect([...importers].filter(([file]) => /^(model-check\/(engine|check|suites)|src\/system)\//.test(file))).toEqual(
    [],
  )
  expect(importers.size).toBeLessThanOrEqual(220)
})

it("builds no other subcommand for judge", async () => {
  const { subcommands } = await Effect.runPromise(touchstoneFor(["judge", "history.jsonl"]))
  expect(subcommands.flatMap(({ commands }) => commands.map(({ name }) => name))).toEqual(["judge"])
})
