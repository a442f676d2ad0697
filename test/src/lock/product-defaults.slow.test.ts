import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { mutualExclusion } from "../../../spec/lock/index.ts"
import { type AnyModel, unordered } from "../../../src/index.ts"
import {
  leaderElection,
  minLease,
  minLeaseGranted,
  NoTimeToStepDown,
  pessimisticLock,
  pooledLock,
  redlock,
  semaphore,
} from "../../../src/lock/index.ts"
import { models } from "../../support/replay.ts"

/** Enough for `c1` to get each lock. */
const MIN_WALKS = 15

/**
 * Returns the overall verdict, and whether `c1` ever held the lock. Uses random simulation, because these durations
 * make the state space too large.
 */
const simulate = (model: AnyModel) => {
  const walks = Math.max(MIN_WALKS, models(150))
  const { properties, verdict } = Effect.runSync(check(model, { search: "walk", walks, depth: 150, seed: 1 }))
  return [verdict, properties.find(({ name }) => name === "c1MayHold")?.verdict]
}
const NO_VIOLATION = ["incomplete", "holds"]

/** A tick is a second. */
describe("with the documented timings of real products", () => {
  it("Kubernetes' client-go has at most one leader: LeaseDuration 15 s, RenewDeadline 10 s, RetryPeriod 2 s", () => {
    const lease = { duration: 15, renewDeadline: 10, retryPeriod: 2, timeout: 5, expiryBy: "change" } as const
    const make = (times: Partial<Record<keyof typeof lease, number>>) =>
      leaderElection({
        candidates: 2,
        lease: { ...lease, ...times, expiryBy: "change" },
        strict: true,
        updates: "unbounded",
        network: unordered({ delay: { min: 0, max: 1 } }),
        clock: {},
      })
    const system = make({})
    expect(simulate(system.model(mutualExclusion(system)))).toEqual(NO_VIOLATION)
    // client-go accepts these values, although the old and the new leader can overlap for three seconds.
    expect(() => make({ duration: 16, renewDeadline: 14, retryPeriod: 5 })).toThrow(NoTimeToStepDown)
  })

  it("a lock in one Redis is exclusive: PX 30000, if the client stops a second earlier", () => {
    expect(minLease(29, {})).toBe(30)
    const system = pessimisticLock({
      clients: 2,
      lease: { term: 29, lease: 30 },
      requests: 3,
      extensions: 1,
      network: unordered(),
      clock: {},
    })
    expect(simulate(system.model(mutualExclusion(system)))).toEqual(NO_VIOLATION)
  })

  it("Redlock is exclusive: 5 nodes, a TTL of 10 s, and a timeout of less than a second per node", () => {
    const system = redlock({
      nodes: 5,
      clients: 2,
      lease: { term: 9, lease: 10 },
      persistence: "delayedRestart",
      requests: 3,
      network: unordered(),
      clock: {},
      faults: { crashRecovery: 1 },
    })
    expect(simulate(system.model(mutualExclusion(system)))).toEqual(NO_VIOLATION)
  })

  it("a lock in ZooKeeper is exclusive: sessions of 20 ticks of 2 s, and a client timeout of two thirds of that", () => {
    // The term starts at the last response, which may have been in flight for at most twelve seconds.
    const [term, lease, delay] = [27, 40, { min: 0, max: 12 }]
    expect(minLeaseGranted(term, {}, delay)).toBe(lease)
    const system = semaphore({ permits: 1, clients: 2, lease: { term, lease }, requests: 3, delay, clock: {} })
    expect(simulate(system.model(mutualExclusion(system)))).toEqual(NO_VIOLATION)
  })

  it("an advisory lock of PostgreSQL is exclusive behind PgBouncer: pool_mode session, and the last session first", () => {
    const verdict = (pooling: "session" | "transaction") => {
      const lock = { pooling, lock: "session", reuse: "last", clients: 2, sessions: 3, entries: 2 } as const
      const system = pooledLock({ ...lock, network: unordered() })
      return Effect.runSync(check(system.model(mutualExclusion(system)))).verdict
    }
    expect(verdict("session")).toBe("holds")
    expect(verdict("transaction")).toBe("violated")
  })
})
