import ioredisLock from "ioredis-lock"
import { describe, expect, it } from "vitest"
import { ownersOf } from "./owners.ts"
import { threeServers } from "./three-servers.ts"

const fixture = threeServers()

describe("ioredis-lock", () => {
  it("releases the wrong key if one lock object acquired two concurrently", async () => {
    const { redis: [redis] } = fixture
    const shared = ioredisLock.createLock(redis)
    const other = ioredisLock.createLock(redis)
    const owners = ownersOf({ ann: () => shared.acquire("second"), bob: () => other.acquire("second") })
    await Promise.all([shared.acquire("first"), owners.acquire("ann")])
    // The holder of the first key tries to release it.
    await shared.release()
    expect([await redis.exists("first"), await redis.exists("second")]).toEqual([1, 0])
    await owners.acquire("bob")
    expect(owners.verdict()).toBe("inconsistent")
  })

  it("rejects a second acquisition while it holds a key", async () => {
    const { redis: [redis] } = fixture
    const lock = ioredisLock.createLock(redis)
    await lock.acquire("first")
    await expect(lock.acquire("second")).rejects.toThrow("Lock already held")
  })
})
