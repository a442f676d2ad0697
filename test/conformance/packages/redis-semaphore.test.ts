import { Mutex } from "redis-semaphore"
import { describe, expect, it } from "vitest"
import { statusWithin } from "./call-status.ts"
import { startOwner } from "./owner-process.ts"
import { threeServers } from "./three-servers.ts"

const fixture = threeServers()

describe("redis-semaphore", () => {
  it("waits for longer than `acquireTimeout` while its server hangs", async () => {
    const { redis: [redis], servers } = fixture
    const mutex = new Mutex(redis, "lockingResource", { acquireTimeout: 200 })
    process.kill(servers[0].pid, "SIGSTOP")
    const acquired = mutex.acquire()
    expect(await statusWithin(2_000, acquired)).toBe("open")
    process.kill(servers[0].pid, "SIGCONT")
    await acquired
    await mutex.release()
  })
  it("crashes the process without calling `onLockLost` when an extension times out", async () => {
    const { servers: [server] } = fixture
    using owner = await startOwner(`
      import { Redis } from "ioredis"
      import { Mutex } from "redis-semaphore"
      const redis = new Redis({ host: "127.0.0.1", port: ${server.port}, commandTimeout: 1_000 })
      const mutex = new Mutex(redis, "lockingResource", { lockTimeout: 2_000, onLockLost: () => console.log("told") })
      await mutex.acquire()
      console.log("working")
      setTimeout(() => {}, 60_000)`)
    process.kill(server.pid, "SIGSTOP")
    const { errors, said, status } = await owner.end
    expect([said, status]).toEqual(["working\n", 1])
    expect(errors).toContain("Command timed out")
  })
})
