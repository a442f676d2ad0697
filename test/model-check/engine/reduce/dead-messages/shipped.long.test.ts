/**
 * The removal of dead messages against the pinned verdicts of the shipped configurations.
 */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../../model-check/check/check.ts"
import { plan } from "../../../../../model-check/check/plan.ts"
import { safetyModel } from "../../../../../model-check/engine/explore/safety-model.ts"
import { suites } from "../../../../../model-check/suites/index.ts"
import { isLiveness } from "../../../../../src/model/properties/liveness.ts"

/** The explicit searches that the option changes. It never applies to liveness. */
const cases = suites.flatMap((suite) =>
  suite.configurations.flatMap(({ constants, expected, long, model: build, name }) => {
    if (expected.reduceAll || (expected.verdict === "holds" && (expected.fuzz ?? expected.search) !== undefined)) {
      return []
    }
    const whole = build(constants)
    if (expected.verdict === "violated" && isLiveness(whole.properties[expected.property])) return []
    if (!plan(safetyModel(whole), { reduce: true }).full.on.has("reduce")) return []
    const model = () => safetyModel(build(constants))
    return [[`${long ? "long" : "short"}: ${suite.name}/${name}`, model, expected] as const]
  })
)

it("covers most shipped systems", () => {
  expect(cases.length).toBeGreaterThan(500)
})

it.each(cases)("%s has its expected verdict", async (_, model, expected) => {
  const { properties, verdict } = await Effect.runPromise(check(model(), { reduce: true }))
  const named = properties.find(({ name }) => expected.verdict === "violated" && name === expected.property)
  expect(named?.verdict ?? verdict).toBe(expected.verdict)
}, 3_600_000)

it.each(cases.filter(([, , { verdict }]) => verdict === "violated"))("%s is found with reduceAll", async (_, model) => {
  expect((await Effect.runPromise(check(model(), { reduceAll: true }))).verdict).toBe("violated")
}, 3_600_000)
