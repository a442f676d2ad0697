import { Schema } from "effect"
import * as fc from "fast-check"
import { afterEach, expect, it, vi } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { FairComponents } from "../../../../model-check/engine/liveness/fair-components.ts"
import { replay as replayed } from "../../../../model-check/testing/replay.ts"
import { type AnyModel, fair, range, variables } from "../../../../src/index.ts"
import { models, replay } from "../../../support/replay.ts"
import { finished, modelsOf } from "./live-models.ts"

afterEach(() => void vi.restoreAllMocks())

const { action, eventually, leadsTo, model } = variables({ delay: Schema.Int, holder: Schema.Int })

/** Clients that preempt each other forever. A fair cycle needs all of them, in any order. */
const livelocks = (delays: fc.Arbitrary<number>): fc.Arbitrary<AnyModel> =>
  modelsOf(
    fc.tuple(delays, fc.integer({ min: 14, max: 40 }), fc.constantFrom("weak", "strong"), fc.boolean()),
    ([delay, clients, strength, hasTrigger]) => {
      const client = range(1, clients)
      return model({
        name: "preemption",
        initial: { delay, holder: 0 },
        actions: {
          wait: fair(action((s) => s.delay > 0 && { delay: s.delay - 1 }), "weak"),
          preempt: fair(action({ client }, (s, { client }) => s.delay === 0 && { holder: client }), strength),
        },
        properties: {
          finishes: hasTrigger
            ? leadsTo((s) => s.holder === 2, (s) => s.holder < 0)
            : eventually({ client }, (s, { client }) => s.holder === -client),
        },
      })
    },
  )

/** A clock that advances by a second at each reading, so that every slice and the grace period end immediately. */
const useFastClock = (): void => {
  let now = 0
  vi.spyOn(performance, "now").mockImplementation(() => now += 1_000)
}

const violationOf = (model: AnyModel, search: ExplicitSearch) =>
  replayed(model, finished(search).properties[0].trace!).violation?.property

it("pauses while it shortens a lasso, and keeps the violation wherever it is stopped", async () => {
  useFastClock()
  const [searches, ends] = [vi.spyOn(FairComponents.prototype, "find"), vi.spyOn(FairComponents.prototype, "free")]
  await fc.assert(
    // With a long delay, the cycle lies beyond the states that the check after a stop always covers.
    fc.property(livelocks(fc.constantFrom(0, 300)), fc.nat(8), (model, slices) => {
      vi.clearAllMocks()
      const search = new ExplicitSearch(model)
      while (searches.mock.calls.length === 0) search.run(0)
      for (let slice = 0; slice < slices; slice++) search.run(0)
      expect(ends, "the first shortening is still in progress").not.toHaveBeenCalled()
      search.stop("interrupted")
      expect(violationOf(model, search)).toBe("finishes")
    }),
    { numRuns: models(20), ...replay },
  )
})

it("does not shorten a lasso that it finds after the time is up", async () => {
  useFastClock()
  await fc.assert(
    fc.property(livelocks(fc.nat(20)), (model) => {
      const search = new ExplicitSearch(model)
      while (!search.isCheckingCycles) search.run(0)
      search.stop("interrupted")
      while (search.report().verdict !== "violated") {
        expect(search.run(0) && search.report().verdict).not.toBe("incomplete")
      }
      let slices = 0
      while (!search.run(0)) slices++
      // Only `leadsTo` builds a second graph, in a slice per level.
      expect(slices).toBeLessThan(10)
      expect(violationOf(model, search)).toBe("finishes")
    }),
    { numRuns: models(8), ...replay },
  )
})
