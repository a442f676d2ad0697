import { Redlock } from "@sesamecare-oss/redlock"
import { setTimeout } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { statusWithin } from "./call-status.ts"
import { threeServers } from "./three-servers.ts"

const fixture = threeServers()

describe("@sesamecare-oss/redlock", () => {
  it("never finishes releasing an expired lease if retries are unlimited", async () => {
    const { redis: [redis] } = fixture
    const lock = await new Redlock([redis], { retryCount: -1 }).acquire(["job"], 100)
    await setTimeout(200)
    const release = lock.release()
    expect(await statusWithin(2_000, release)).toBe("open")
    // Restore the key, so that the retries stop before the test ends.
    await redis.set("job", lock.value)
    await release
  })

  it("waits for a server that hangs when the other two do not agree", async () => {
    const { redis, servers } = fixture
    // Simulate a split vote, in which a concurrent client reached this server first.
    await redis[1].set("job", "another client", "PX", 60_000)
    process.kill(servers[2].pid, "SIGSTOP")
    const lock = new Redlock(redis).acquire(["job"], 1_000)
    expect(await statusWithin(2_000, lock)).toBe("open")
    process.kill(servers[2].pid, "SIGCONT")
    // By now the lease has expired, as its `expiration` shows.
    expect((await lock).expiration).toBeLessThan(Date.now())
  })
})
