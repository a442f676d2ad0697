import { expect, it } from "vitest"
import { expectedUnder, optionsFor, withOptionalWitnesses } from "../../../model-check/check/configured-search.ts"
import { TwoPhase } from "../../../spec/tla/index.ts"
import { twoPhaseCommit } from "../../../src/commit/index.ts"
import { unordered } from "../../../src/index.ts"

const pinned = { verdict: "holds", distinct: 1 } as const

it("ignores the pinned counts of a system under reduce, even if the reduction cannot apply", () => {
  const model = twoPhaseCommit({ participants: 2, maxDecisionRequests: 1, network: unordered() }).model()
  expect(expectedUnder(model, pinned, {})).toEqual(pinned)
  expect(expectedUnder(model, pinned, { reduce: true, search: "symbolic" })).toEqual({ verdict: "holds" })
  expect(expectedUnder(TwoPhase({ rms: 2 }), pinned, { reduce: true })).toEqual(pinned)
})

it.each(
  [
    [{}, true],
    [{ seed: 0, maxSeconds: 9 }, true],
    [{ seed: 3 }, true],
    [{ seed: 1 }, false],
    [{ walks: 1 }, false],
    [{ scheduler: "uniform" }, false],
    [{ replay: [0] }, true],
  ] as const,
)("a shipped configuration must reach its witnesses only in its own walks: %j", (requested, mustReach) => {
  const expected = { verdict: "holds", fuzz: { walks: 5, depth: 5, seed: 3 } } as const
  expect("fuzz" in withOptionalWitnesses(expected, optionsFor(expected, requested))).toBe(mustReach)
})
