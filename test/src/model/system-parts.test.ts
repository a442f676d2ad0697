import { expect, it } from "vitest"
import { twoPhaseCommit } from "../../../src/commit/index.ts"
import { unordered } from "../../../src/index.ts"
import { assumptionsOf } from "../../../src/model/properties/assumption.ts"

it("reads the fairness rules of a system from a copy of release 0.8.0, where they are a field of the model", () => {
  const { eventually, model } = twoPhaseCommit({ participants: 1, maxDecisionRequests: 1, network: unordered() })
  const current = model({ ends: eventually(() => true) })
  const { system, ...fields } = current
  expect(assumptionsOf({ ...fields, ...system })).toEqual(assumptionsOf(current))
  expect(assumptionsOf(fields)).not.toEqual(assumptionsOf(current))
})
