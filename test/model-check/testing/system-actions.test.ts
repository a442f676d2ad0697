import { expect, expectTypeOf, it } from "vitest"
import { assertConforms } from "../../../model-check/testing/conformance.ts"
import { twoPhaseCommit } from "../../../src/commit/index.ts"
import { unordered } from "../../../src/index.ts"

it("types the parameters of a system's actions", async () => {
  const tags = new Set<string>()
  const model = twoPhaseCommit({ participants: 1, maxDecisionRequests: 1, network: unordered() }).model()
  await assertConforms(model, {
    system: () => tags,
    actions: {
      deliver: (system, { envelope }) => {
        // @ts-expect-error: no message has this tag
        expect(envelope.message._tag === "Comit").toBe(false)
        system.add(envelope.message._tag)
      },
      timeout: (_, { timer }) => expectTypeOf(timer).not.toBeAny(),
      "p1.vote": (system) => system.size,
    },
    observe: () => ({ cut: null }),
    walks: 30,
  })
  expect(tags).toContain("Commit")
})
