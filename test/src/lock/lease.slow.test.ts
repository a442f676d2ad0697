import { describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../model-check/engine/explore/explicit-search.ts"
import { mutualExclusion } from "../../../spec/lock/index.ts"
import { type Clock, unordered } from "../../../src/index.ts"
import { minLease, pessimisticLock } from "../../../src/lock/index.ts"

describe("the minimum lease", () => {
  const clocks: ReadonlyArray<readonly [number, Clock]> = [
    [1, {}],
    [2, { late: 1 }],
    [2, { rate: { min: 1, max: 2 } }],
    [3, { rate: { min: 2, max: 3 }, late: 1 }],
    [1, { horizon: 5, skew: 1 }],
    [1, { horizon: 4, jumps: { total: 1, by: [2] } }],
    [1, { horizon: 4, jumps: { total: 1, by: [-2] } }],
    [1, { horizon: 3, rate: { min: 1, max: 2 }, jumps: { total: 1, by: [-1] } }],
  ]
  const exclusive = (term: number, clock: Clock, lease: number) => {
    const system = pessimisticLock({
      clients: 2,
      lease: { term, lease, mayOverlap: true },
      requests: 1,
      extensions: 0,
      network: unordered(),
      clock,
    })
    const { exclusive } = mutualExclusion(system)
    const search = new ExplicitSearch(system.model({ exclusive }))
    while (!search.run(1_000));
    return search.report().verdict
  }

  it.each(clocks)("for a term of %i and the clock %j is exclusive, and one tick less is not", (term, clock) => {
    const least = minLease(term, clock)
    expect([exclusive(term, clock, least), exclusive(term, clock, least - 1)]).toEqual(["holds", "violated"])
  })
})
