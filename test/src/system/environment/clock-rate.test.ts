import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { register, unordered } from "../../../../src/index.ts"
import { leaderElection, minDuration, minLease, minLeaseGranted, redlock } from "../../../../src/lock/index.ts"
import { longestLease, minTimeout, viewstampedReplicationByHeartbeats } from "../../../../src/replication/index.ts"
import { timingOf } from "../../../../src/runtime/node/timing.ts"
import { minKeyLifetime } from "../../../../src/service/index.ts"
import { models } from "../../../support/replay.ts"

const ordered = (one: fc.Arbitrary<number>) =>
  fc.tuple(one, one).map((both) => ({ min: Math.min(...both), max: Math.max(...both) }))

/** Round durations make products that are whole numbers, which floating point misses by a hair. */
const durations = fc.tuple(fc.integer({ min: 1, max: 300 }), fc.constantFrom(1, 100, 10 ** 6, 10 ** 11))
  .map(([digits, unit]) => digits * unit)

/** A rate of `min / per` to `max / per`. */
const fractions = fc.constantFrom(1, 10, 100, 10 ** 6).chain((per) =>
  ordered(fc.integer({ min: Math.ceil(per / 2), max: 3 * per })).map((rate) => ({ ...rate, per }))
)

const ceiling = (dividend: bigint, divisor: bigint): bigint => (dividend + divisor - 1n) / divisor

it("every timing formula equals its definition in exact rational arithmetic", async () => {
  const late = fc.integer({ min: 0, max: 20 })
  const delays = ordered(fc.integer({ min: 0, max: 500 })).filter(({ max }) => max > 0)
  await fc.assert(
    fc.property(fractions, durations, late, delays, (fraction, term, late, delay) => {
      const clock = { rate: { min: fraction.min / fraction.per, max: fraction.max / fraction.per }, late }
      const [min, max, per] = [fraction.min, fraction.max, fraction.per].map(BigInt)
      const global = (ticks: number): number => Number(ceiling(BigInt(ticks + late) * per, min))
      const local = (ticks: number): number => Number(ceiling(BigInt(ticks) * max, per))
      const spread = delay.max - delay.min
      const lease = { renewDeadline: term, retryPeriod: 7 }
      const duration = local(global(term + 7)) + 1 + local(delay.max)
      const drift = min === max ? 0 : local(term) - Number(BigInt(term) * min / per)
      expect({
        lease: minLease(term, clock),
        granted: minLeaseGranted(term, clock, delay),
        byChange: minDuration({ ...lease, expiryBy: "change" }, clock, delay),
        byStamp: minDuration({ ...lease, expiryBy: "stamp" }, { ...clock, horizon: term }, delay),
        timeout: minTimeout(term, clock, delay),
        leaderLease: longestLease(term, clock),
        lifetime: minKeyLifetime({ attempts: 3, backOff: { min: term, max: term } }, clock, delay),
      }).toEqual({
        lease: local(global(term)) + 1,
        granted: local(global(term)) + 1 + local(delay.max),
        byChange: duration,
        byStamp: duration + local(delay.max) + drift,
        timeout: local(Math.max(global(term) + spread, delay.max)) + 1,
        leaderLease: Number(BigInt(term) * min / max),
        lifetime: local(2 * global(term) + spread) + 1,
      })
      // The bound in continuous time, without any rounding.
      expect(BigInt(minLease(term, clock)) * min).toBeGreaterThan(BigInt(term + late) * max)
    }),
    { numRuns: models(1_000) },
  )
})

it("rounds the exact product, not its floating-point neighbour", () => {
  expect(minLease(100, { rate: { min: 1, max: 1.1 } })).toBe(111)
  expect(longestLease(100, { rate: { min: 0.57, max: 1 } })).toBe(57)
})

describe("a system with a drift of 1 %", () => {
  const clock = { rate: { min: 0.99, max: 1.01 } }
  const network = unordered({ delay: { min: 0, max: 333 } })
  const lease = { duration: 15_000, renewDeadline: 10_000, retryPeriod: 2_000, timeout: 1_500 }
  const election = (changed: Partial<typeof lease> = {}) =>
    leaderElection({
      candidates: 2,
      lease: { ...lease, ...changed, expiryBy: "change" },
      strict: true,
      updates: 2,
      network,
      clock,
    })

  it("names whole minimums for settings that are too short", () => {
    expect(() => election({ duration: 12_581 })).toThrow("give a duration of 12582 or more")
    expect(() => election({ timeout: 673 })).toThrow("give a timeout of 674 or more")
    expect(() => election({ renewDeadline: 1_300, retryPeriod: 100 })).toThrow("give a renewDeadline of 1348 or more")
  })

  it("gets whole default timeouts", () => {
    const common = { network, clock }
    const lock = { nodes: 3, clients: 1, lease: { term: 900, lease: 1_000 }, persistence: "disk", requests: 1 } as const
    expect(() => redlock({ ...common, ...lock })).not.toThrow()
    const service = { object: register(0), replicas: ["r1", "r2", "r3"], clients: [], recovery: "viewOnDisk" } as const
    expect(() => viewstampedReplicationByHeartbeats({ ...common, ...service, period: 100, timeout: 500 })).not.toThrow()
  })

  it("has no model, and says how to scale it", () => {
    expect(() => election().model()).toThrow(
      "give the model the rate { min: 99, max: 101 }, and divide its message delay and any horizon by 100",
    )
  })

  it("runs on nodes whose ticks differ by at most that drift", () => {
    const { definition } = election()
    const conflictAt = (milliseconds: number, tick: number) =>
      timingOf(definition, definition.processes[1].process, { name: "c1", milliseconds })
        .conflict("c2", { tick })
    for (let factor = 1; factor <= 20; factor++) expect(conflictAt(99 * factor, 101 * factor)).toBeUndefined()
    expect(conflictAt(99, 102)).toContain("more drift than the clock")
  })
})
