/**
 * `reduceAll` against the pinned verdicts of the shipped configurations that have a refinement.
 */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../../model-check/check/check.ts"
import { plan } from "../../../../../model-check/check/plan.ts"
import { withProperties } from "../../../../../model-check/engine/explore/safety-model.ts"
import { suites } from "../../../../../model-check/suites/index.ts"
import { isLiveness } from "../../../../../src/model/properties/liveness.ts"
import { lower } from "../../../../support/thresholds.ts"

/** The explicit searches that decide the safety part of a refinement. Their models have no other property. */
const cases = suites.flatMap((suite) =>
  suite.configurations.flatMap(({ constants, expected, long, model: build, name }) => {
    if (expected.reduceAll || (expected.verdict === "holds" && (expected.fuzz ?? expected.search) !== undefined)) {
      return []
    }
    const whole = build(constants)
    if (expected.verdict === "violated" && isLiveness(whole.properties[expected.property])) return []
    const model = withProperties(
      whole,
      ({ about }, property) =>
        about === "behaviours" && (expected.verdict === "holds" || property === expected.property),
    )
    if (Object.keys(model.properties).length === 0) return []
    return [[`${long ? "long" : "short"}: ${suite.name}/${name}`, model, expected.verdict] as const]
  })
)

const decouplable = cases.filter(([, model]) => {
  const { further } = plan(model, { reduceAll: true }).full
  return further !== undefined && further.undecoupled === undefined
})

it("covers refinements of both verdicts", () => {
  expect(decouplable.length).toBeGreaterThan(30)
  expect(new Set(decouplable.map(([, , verdict]) => verdict))).toEqual(new Set(["holds", "violated"]))
})

it.each(cases)("%s keeps its verdict", async (_, model, verdict) => {
  lower({})
  expect((await Effect.runPromise(check(model, { reduceAll: true }))).verdict).toBe(verdict)
}, 3_600_000)

it.each(decouplable)("%s keeps its verdict if the decoupled search runs first", async (_, model, verdict) => {
  lower({ HEAD_START_BUDGET: 0, ORDINARY_TURN_BUDGET: 0 })
  expect((await Effect.runPromise(check(model, { reduceAll: true }))).verdict).toBe(verdict)
}, 3_600_000)
