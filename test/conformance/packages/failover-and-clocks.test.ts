/**
 * The lock kit on redlock and redis-semaphore, with a failover of Redis and with wrong clocks.
 *
 * @module
 */
import type { Redis } from "ioredis"
import { Mutex, RedlockMutex, Semaphore } from "redis-semaphore"
import { describe, expect, it, vi } from "vitest"
import { checkLock, type LockUnderTest } from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"
import { threeServers } from "./three-servers.ts"

/** It has the types of another version of ioredis. */
const { default: Redlock } = await import("redlock5" as string)

const fixture = threeServers()

/** The default of redis-semaphore, which refreshes it after 8 s. */
const LEASE = 10_000
/** By default, redlock subtracts 1 % and 2 ms for drift. */
const REDLOCK_LEASE = 0.99 * LEASE - 2
const PASSED = /^checkLock passed/

/** A pass uses up its budget, so only the nightly run gives it the default one. */
const effort = all ? 1 : 0.2

type Client = (servers: Array<Redis>) => LockUnderTest<any>

const subject = (client: Client, servers: number, lease = LEASE) => ({
  lease,
  sharedClient: false,
  store: () => Promise.all(fixture.redis.slice(0, servers).map((redis) => redis.flushall().then(() => redis))),
  client,
})

const redlock: Client = (servers) => {
  const locks = new Redlock(servers, { retryCount: 0 })
  return { tryAcquire: () => locks.acquire(["job"], LEASE).catch(() => false), release: (lock) => lock.release() }
}

/** A client of redis-semaphore, with one lock object for each attempt. */
const attempts = (create: (servers: Array<Redis>) => Mutex | RedlockMutex | Semaphore): Client => (servers) => ({
  async tryAcquire() {
    const lock = create(servers)
    return await lock.tryAcquire() && lock
  },
  release: (lock) => lock.release(),
})

const ONCE = { acquireAttemptsLimit: 1, onLockLost: () => {} }
const UNREFRESHED = { ...ONCE, refreshInterval: 0 }
const mutex = attempts(([redis]) => new Mutex(redis!, "job", UNREFRESHED))
const redlockMutex = attempts((servers) => new RedlockMutex(servers, "job", UNREFRESHED))

describe("a failover", () => {
  it.each([
    ["redlock on one server", subject(redlock, 1, REDLOCK_LEASE)],
    ["redlock on three servers", subject(redlock, 3, REDLOCK_LEASE)],
    ["the Mutex of redis-semaphore", subject(mutex, 1)],
    ["the RedlockMutex of redis-semaphore", subject(redlockMutex, 3)],
  ])("gives %s two holders", async (_, lock) => {
    const { report } = await checkLock({ ...lock, failover: true })
    expect(report).toMatch(/mutualExclusion is violated[^]*fails over, and loses/)
  })

  it("finds a bare majority early, even if lost commands are resent", async () => {
    const lock = { ...subject(redlock, 3, REDLOCK_LEASE), failover: true, remote: { resend: true } }
    const { executions, replay, report } = await checkLock(lock, { effort })
    expect(report).toMatch(/mutualExclusion is violated[^]*are late[^]*fails over, and loses/)
    expect(executions).toBeLessThan(20)
    expect(await checkLock(lock, { replay: replay! })).toMatchObject({ property: "mutualExclusion", executions: 1 })
  })

  it("of one server in three gives redlock two holders without the simulation", async () => {
    const [busy, failing] = fixture.redis
    const take = () => new Redlock(fixture.redis, { retryCount: 0 }).acquire(["job"], 600_000)
    // An earlier holder's release is still in flight, so the first client gets a bare majority.
    await busy.set("job", "earlier")
    await take()
    await busy.del("job")
    await expect(take()).rejects.toThrow("quorum")
    // The promoted replica has missed the write.
    await failing.del("job")
    await expect(take()).resolves.toMatchObject({ resources: ["job"] })
  })
})

describe("wrong clocks", () => {
  it.each([
    ["redlock", subject(redlock, 1, REDLOCK_LEASE)],
    ["the Mutex of redis-semaphore", subject(mutex, 1)],
  ])("do not affect %s", async (_, lock) => {
    expect((await checkLock(lock, { maxSkew: 3_000, effort })).report).toMatch(PASSED)
  })

  const semaphore = (options = {}) => ({
    ...subject(attempts(([redis]) => new Semaphore(redis!, "job", 1, { ...ONCE, ...options })), 1),
    renews: true,
  })
  // A lost refresh ends the process, whatever the clocks.
  const SKEWED = { maxSkew: 3_000, without: ["lost"] } as const

  it("give the permit of a Semaphore to a second client, before its holder refreshes it", async () => {
    const { report } = await checkLock(semaphore(), { ...SKEWED, without: ["lost", "jump"] })
    expect(report).toMatch(/mutualExclusion is violated[^]*FAULT the clock of \w is 3000 ms/)
  })

  it("do not affect a Semaphore whose refresh leaves a margin for them", async () => {
    const { report } = await checkLock(semaphore({ refreshInterval: 5_000 }), { ...SKEWED, effort })
    expect(report).toMatch(PASSED)
  })

  it.each([[0, false], [3_000, true]])(
    "without the simulation, a clock that is %d ms ahead takes over a permit that is 7.5 s old: %s",
    async (lead, isGranted) => {
      const start = Date.now()
      using clock = vi.spyOn(Date, "now")
      const takeAt = (time: number) => {
        clock.mockReturnValue(start + time)
        return new Semaphore(fixture.redis[0], "job", 1, UNREFRESHED).tryAcquire()
      }
      expect([await takeAt(0), await takeAt(7_500 + lead)]).toEqual([true, isGranted])
    },
  )
})
