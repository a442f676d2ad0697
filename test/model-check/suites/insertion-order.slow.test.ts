/**
 * The shipped configurations are exempt from the audits (`model-check/suites/audit-exemption.ts`), so these run here:
 * on a sample, or with `TOUCHSTONE_ALL=true` on all of them.
 */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { suites } from "../../../model-check/suites/index.ts"
import { all, replay } from "../../support/replay.ts"

const configurations = suites.flatMap((suite) =>
  suite.configurations.map((configuration) => ({ ...configuration, name: `${suite.name}/${configuration.name}` }))
).filter((_, index) => all || (index + replay.seed) % 60 === 0)

it.each(configurations)("$name does not depend on insertion order", async ({ constants, model }) => {
  const { orderIndependent, ...audited } = model(constants)
  expect(orderIndependent).toBeDefined()
  await expect(Effect.runPromise(check(audited, { maxStates: all ? 20_000 : 500 }))).resolves.toBeDefined()
})
