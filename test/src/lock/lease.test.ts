import { describe, expect, it } from "vitest"
import { type Clock, InvalidDefinition } from "../../../src/index.ts"
import { LeaseTooShort, minDuration, minLease, minLeaseGranted, validateLease } from "../../../src/lock/index.ts"

describe("the minimum lease", () => {
  it.each<readonly [number, Clock, number]>([
    [1, {}, 2],
    [3, { late: 2 }, 6],
    [4, { rate: { min: 2, max: 3 }, late: 1 }, 10],
    [5, { rate: { min: 9, max: 10 } }, 11],
    [1, { horizon: 20, skew: 2 }, 10],
    [2, { horizon: 20, rate: { min: 2, max: 3 }, jumps: { total: 2, by: [-1, 1] } }, 8],
    [2, { horizon: 20, jumps: { total: "unbounded", by: [1] } }, Infinity],
    [2, { horizon: 20, jumps: { total: "unbounded", by: [-1] } }, Infinity],
    [2, { horizon: 20, jumps: { total: "unbounded", by: [] } }, 3],
  ])("for a term of %i and the clock %j is %i", (term, clock, least) => {
    expect(minLease(term, clock)).toBe(least)
  })
})

describe("a lease that is too short", () => {
  it("is rejected with an error that states the minimum", () => {
    const make = () => validateLease({ term: 4, lease: 9 }, { rate: { min: 2, max: 3 }, late: 1 })
    expect(make).toThrow(LeaseTooShort)
    expect(make).toThrow(
      "a lease of 9 ticks may expire at the server while a client still relies on it for its term of 4, with " +
        "these clocks; give a lease of 10 or more, or set mayOverlap to allow it",
    )
  })

  it("is rejected at any length if clock jumps are unbounded", () => {
    const clock: Clock = { horizon: 9, jumps: { total: "unbounded", by: [1] } }
    expect(() => validateLease({ term: 1, lease: 1000 }, clock)).toThrow(
      /; give the clock jumps a finite total, or set mayOverlap/,
    )
  })

  it("is allowed with mayOverlap", () => {
    expect(validateLease({ term: 4, lease: 1, mayOverlap: true }, {})).toMatchObject({ lease: 1 })
  })

  it.each([[{ term: 0, lease: 3 }, "the term of a lease is 0"], [{ term: 1, lease: 1.5 }, "a lease is 1.5"]])(
    "is rejected even with mayOverlap if a duration is invalid: %j",
    (lease, reason) => {
      const make = () => validateLease({ ...lease, mayOverlap: true }, {})
      expect(make).toThrow(InvalidDefinition)
      expect(make).toThrow(reason)
    },
  )
})

/** Real clocks run continuously, so a rule must also hold between the whole ticks that a model has. */
describe("the minimum lease in continuous time", () => {
  const rates = [[1, 1], [1, 2], [9, 10], [99, 100], [100, 101], [999, 1000], [9999, 10_001]] as const
  const terms = [1, 7, 149, 150, 1000, 15_000, 29_999]
  const cases = rates.flatMap(([min, max]) =>
    terms.flatMap((term) => [0, 13].map((late) => ({ min, max, term, late })))
  )

  it("outlasts the term of the slowest client on the fastest server", () => {
    const tooShort = cases.filter(({ late, max, min, term }) =>
      minLease(term, { rate: { min, max }, late }) / max <= (term + late) / min
    )
    expect(tooShort).toEqual([])
  })

  it("also outlasts the delay of the grant, if the term starts when the grant arrives", () => {
    const delay = { min: 0, max: 40 }
    const tooShort = cases.filter(({ late, max, min, term }) =>
      minLeaseGranted(term, { rate: { min, max }, late }, delay) / max <= delay.max + (term + late) / min
    )
    expect(tooShort).toEqual([])
  })

  it("lets a leader step down before a follower takes over", () => {
    const [delay, retryPeriod] = [{ min: 0, max: 40 }, 200]
    const tooShort = cases.filter(({ late, max, min, term }) => {
      const lease = { renewDeadline: term, retryPeriod, expiryBy: "change" } as const
      return minDuration(lease, { rate: { min, max }, late }, delay) / max <=
        delay.max + (retryPeriod + term + late) / min
    })
    expect(tooShort).toEqual([])
  })
})
