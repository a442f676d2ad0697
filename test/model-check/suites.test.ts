import { Effect } from "effect"
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import { suites } from "../../model-check/suites/index.ts"
import { LARGE, outcome } from "./suite-tiers.ts"

const large = new Set(readFileSync(LARGE, "utf8").split("\n"))
const small = suites
  .flatMap(({ configurations, name }) => configurations.map((one) => [`${name}/${one.name}`, one] as const))
  .filter(([name, { expected, long = false }]) => !long && !isFuzzed(expected) && !large.has(name))

it.each(small)("%s is as expected", async (_, { constants, expected, model }) => {
  const report = await Effect.runPromise(check(model(constants)))
  expect(outcome(report, expected)).toMatchObject(expected)
})
