import { describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../model-check/engine/explore/explicit-search.ts"
import { mutualExclusion } from "../../../spec/lock/index.ts"
import { type Clock, unordered } from "../../../src/index.ts"
import { type ElectionLease, leaderElection, minDuration } from "../../../src/lock/index.ts"
import { all } from "../../support/replay.ts"

const network = unordered({ delay: { min: 0, max: 1 } })

describe("leader election by lease", () => {
  it.each<readonly [Clock, ElectionLease["expiryBy"], number]>([
    [{}, "change", 4],
    ...all ? [[{ rate: { min: 1, max: 2 } }, "change", 7] as const] : [],
    [{ horizon: 7 }, "stamp", 5],
  ])(
    "with the clock %j and expiry by %s, is safe with a lease of %i ticks, and unsafe with one tick less",
    (clock, expiryBy, least) => {
      const times = { renewDeadline: 1, retryPeriod: 1, expiryBy } as const
      expect(minDuration(times, clock, network.delay)).toBe(least)
      const verdict = (duration: number) => {
        const lease = { ...times, duration, timeout: 9 }
        const system = leaderElection({ candidates: 2, lease, mayOverlap: true, updates: 1, network, clock })
        const { exclusive } = mutualExclusion(system)
        const search = new ExplicitSearch(system.model({ exclusive }))
        while (!search.run(1_000));
        return search.report().verdict
      }
      expect([verdict(least), verdict(least - 1)]).toEqual(["holds", "violated"])
    },
  )
})
