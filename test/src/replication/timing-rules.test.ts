/**
 * The timing rules at the magnitudes of real deployments, against bounds computed in continuous time. A rule that relies
 * on events falling on tick boundaries passes in the model, and fails here.
 */
import { Effect } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { check } from "../../../model-check/touchstone.ts"
import { backOff, range, register, unordered } from "../../../src/index.ts"
import { minTimeout, viewstampedReplicationByHeartbeats } from "../../../src/replication/index.ts"
import { minAllowance, minKeyLifetime } from "../../../src/service/index.ts"
import { models } from "../../support/replay.ts"
import { slow } from "../../support/slow.ts"

const between = (min: number, max: number) =>
  fc.tuple(fc.integer({ min, max }), fc.integer({ min, max }))
    .map(([one, other]) => ({ min: Math.min(one, other), max: Math.max(one, other) }))

/** Exact clocks, clocks with up to 2 % of drift, and clocks with much more. */
const clocks = fc.record({
  rate: fc.oneof(fc.constant({ min: 1, max: 1 }), between(99, 101), between(990, 1_010), between(1, 10)),
  late: fc.integer({ min: 0, max: 50 }),
})

it("leastTimeout exceeds the longest real gap between two heartbeats", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 10_000 }), clocks, between(0, 200), (period, clock, delay) => {
      const { late, rate } = clock
      // The sender's clock is slowest and its timer late; one heartbeat is fast and the next slow.
      const gap = Math.max((period + late) / rate.min + delay.max - delay.min, delay.max)
      expect(minTimeout(period, clock, delay)).toBeGreaterThan(gap * rate.max)
    }),
    { numRuns: models(500) },
  )
})

it("leastTimeout for heartbeats every 50 ms", () => {
  expect(minTimeout(50, { late: 5 }, { min: 1, max: 20 })).toBe(75)
  // With 1 % of drift a global tick is 100 ms, and a message takes up to one. The real gap is at most 152.0 ms.
  expect(minTimeout(50, { rate: { min: 99, max: 101 } }, { min: 0, max: 1 })).toBe(203)
})

it("leastKeyLife exceeds the real time from the first arrival to the last", async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 10 }),
      between(1, 60_000),
      clocks,
      between(0, 200),
      (attempts, bounds, clock, delay) => {
        const wait = backOff("a client", bounds)
        const retrying = range(1, attempts - 1).reduce((sum, attempt) => sum + wait(attempt) + clock.late, 0)
        const span = (retrying / clock.rate.min + delay.max - delay.min) * clock.rate.max
        // The service reads whole ticks, so a key may expire almost one tick early.
        expect(minKeyLifetime({ attempts, backOff: bounds }, clock, delay) - 1).toBeGreaterThanOrEqual(span - 1e-6)
      },
    ),
    { numRuns: models(500) },
  )
})

it("leastAllowance exceeds the delay by the tick that reading a clock can lose", () => {
  expect(minAllowance({ min: 1, max: 40 })).toBe(41)
})

slow("a view change completes when messages take much longer than the heartbeat period", () => {
  const delay = { min: 5, max: 5 }
  const system = viewstampedReplicationByHeartbeats({
    object: register(0),
    replicas: ["r1", "r2", "r3"],
    clients: [],
    recovery: "viewOnDisk",
    period: 4,
    timeout: minTimeout(4, {}, delay),
    network: unordered({ delay }),
    clock: {},
    faults: { crashStop: { total: 1, of: ["r1"] } },
  })
  const model = system.model({
    oneViewChange: system.always(({ state }) => ["r2", "r3"].every((name) => Object(state[name]).view <= 2)),
    started: system.reachable(({ state }) =>
      Object(state["r3"]).view === 2 && Object(state["r3"]).status._tag === "Normal"
    ),
  })
  expect(Effect.runSync(check(model)).verdict).toBe("holds")
})
