import { Effect } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/touchstone.ts"
import { atomicCommitment, withErasedDecisions } from "../../../spec/commit/index.ts"
import { forgetfulPresumedAbort } from "../../../src/commit/index.ts"
import { unordered } from "../../../src/index.ts"

it("participants that erase their records are symmetric", () => {
  const system = withErasedDecisions(forgetfulPresumedAbort({
    participants: 2,
    maxDecisionRequests: "unbounded",
    maxAnnouncements: "unbounded",
    network: unordered({ duplication: "unbounded" }),
  }))
  const model = system.model(atomicCommitment(system))
  const [all, reduced] = [false, true].map((symmetry) => Effect.runSync(check(model, { symmetry })))
  expect([all?.verdict, reduced?.verdict]).toEqual(["holds", "holds"])
  expect(reduced?.distinct).toBeLessThan(all.distinct)
})
