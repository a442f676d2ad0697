/**
 * Tests the packages that claim to implement Redlock, in the scenarios of its description:
 * https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/#the-redlock-algorithm. Proxies that hold
 * messages and suspended servers force each scenario, so no run depends on timing.
 *
 * @module
 */
import { describe, expect, it } from "vitest"
import { statusWithin } from "./call-status.ts"
import { redisSemaphore } from "./clients/redis-semaphore.ts"
import { redlockUniversal } from "./clients/redlock-universal.ts"
import { redlock } from "./clients/redlock.ts"
import { sesamecareRedlock } from "./clients/sesamecare-redlock.ts"
import { linkTo } from "./link.ts"
import type { Lock, Locking } from "./lock-package.ts"
import { ownersOf } from "./owners.ts"
import { drainConnections } from "./redis-connections.ts"
import { threeServers } from "./three-servers.ts"

/** In milliseconds: longer than a test takes. */
const LONG = 60_000
const LONG_POLL = { timeout: LONG }

/**
 * A client that has locked and unlocked once, so that all servers have its scripts. Its connections are drained,
 * because a package may return before the last server responds.
 */
const clientOf = async (locking: Locking, ...[servers, options]: Parameters<Locking>): Promise<Lock> => {
  const lock = await locking(servers, options)
  await lock.acquire()
  await drainConnections(servers)
  await lock.release()
  await drainConnections(servers)
  return lock
}

/** The packages, with their deviations from the algorithm. */
const packages: ReadonlyArray<{
  readonly name: string
  readonly locking: Locking
  readonly waitsForAll?: true
  readonly ignoresTime?: true
  readonly keepsVotes?: true
}> = [
  { name: "redlock", locking: redlock, waitsForAll: true },
  { name: "@sesamecare-oss/redlock", locking: sesamecareRedlock, ignoresTime: true, keepsVotes: true },
  { name: "redlock-universal", locking: redlockUniversal, waitsForAll: true },
  { name: "redis-semaphore", locking: redisSemaphore, waitsForAll: true, ignoresTime: true },
]

const fixture = threeServers()

describe.each(packages)("$name", ({ ignoresTime = false, keepsVotes = false, locking, waitsForAll = false }) => {
  it(`${waitsForAll ? "grants no lock" : "grants the lock"} while one of three servers hangs`, async () => {
    const { servers, used } = fixture
    const lock = used.use(await clientOf(locking, servers, { lease: 1_000 }))
    process.kill(servers[2].pid, "SIGSTOP")
    expect(await statusWithin(waitsForAll ? 2_000 : LONG, lock.acquire())).toBe(waitsForAll ? "open" : "done")
  })

  it("grants the lock while one of three servers hangs, given a one-second command timeout", async () => {
    const { servers, used } = fixture
    const lock = used.use(await clientOf(locking, servers, { lease: 5_000, commandTimeout: 1_000 }))
    process.kill(servers[2].pid, "SIGSTOP")
    expect(await statusWithin(LONG, lock.acquire())).toBe("done")
  })

  it(`${ignoresTime ? "grants a lease" : "grants no lease"} that expires before the response arrives`, async () => {
    const { redis, servers, used } = fixture
    const link = used.use(await linkTo(servers[0]))
    const ann = used.use(await clientOf(locking, [link], { lease: 2_000, waits: false }))
    const bob = used.use(await clientOf(locking, [servers[0]], { lease: LONG }))
    const owners = ownersOf({ ann: ann.acquire, bob: bob.acquire })
    link.hold("answers")
    const status = statusWithin(LONG, owners.acquire("ann"))
    await expect.poll(() => redis[0].dbsize(), LONG_POLL).toBe(1)
    await owners.acquire("bob")
    link.pass()
    expect(await status).toBe(ignoresTime ? "done" : "failed")
    expect(owners.verdict()).toBe(ignoresTime ? "inconsistent" : "consistent")
  })

  it(`${keepsVotes ? "blocks all clients" : "serves all clients"} after a three-way split vote`, async () => {
    const { redis, servers, used } = fixture
    // Warm up sequentially: a failed concurrent attempt could leave a vote behind.
    const clients = await Array.fromAsync(servers, async (first) => {
      const links = await Promise.all(servers.map(async (server) => ({ server, link: used.use(await linkTo(server)) })))
      const lock = used.use(await clientOf(locking, links.map(({ link }) => link), { lease: LONG }))
      return { lock, others: links.filter(({ server }) => server !== first).map(({ link }) => link) }
    })
    const others = clients.flatMap(({ others }) => others)
    for (const link of others) link.hold("requests")
    const turns = clients.map(({ lock }) => statusWithin(keepsVotes ? 3_000 : LONG, lock.acquire().then(lock.release)))
    await expect.poll(() => Promise.all(redis.map((server) => server.dbsize())), LONG_POLL).toEqual([1, 1, 1])
    for (const link of others) link.pass()
    expect(new Set(await Promise.all(turns))).toEqual(new Set([keepsVotes ? "open" : "done"]))
  })

  it("grants the lock to two clients after a server loses its data, which the algorithm allows", async () => {
    const { redis, servers, used } = fixture
    const [first, second, third] = servers
    const link = await linkTo(third)
    const ann = used.use(await clientOf(locking, [first, second, link], { lease: LONG, commandTimeout: 1_000 }))
    const bob = used.use(await clientOf(locking, servers, { lease: LONG }))
    const owners = ownersOf({ ann: ann.acquire, bob: bob.acquire })
    // The request never reaches the third server.
    link.hold("requests")
    await owners.acquire("ann")
    link[Symbol.dispose]()
    // Simulate a restart of the second server without persistence.
    await redis[1].flushall()
    await owners.acquire("bob")
    expect(owners.verdict()).toBe("inconsistent")
  })
})
