import { createLock, createRedlock, IoredisAdapter } from "redlock-universal"
import { describe, expect, it } from "vitest"
import { connectTo } from "./redis-connections.ts"
import { threeServers } from "./three-servers.ts"

/** The command timeout in milliseconds. The package's default is 5,000. */
const COMMAND_TIMEOUT = 400

const fixture = threeServers()

const SILENT = { debug: () => {}, warn: () => {}, error: () => {} }

describe("redlock-universal", () => {
  it("extends a short lease continuously", async () => {
    const { redis: [redis] } = fixture
    const ttl = 1_000
    /** The remaining time to live at each extension. */
    const left: Array<number> = []
    const logger = {
      ...SILENT,
      info: (_: string, about?: Record<string, unknown>) => {
        if (typeof about?.["actualTTL"] === "number") left.push(about["actualTTL"])
      },
    }
    await createLock({ adapter: new IoredisAdapter(redis), key: "my-resource", ttl, logger }).using(async () => {
      await expect.poll(() => left.length, { timeout: 60_000 }).toBeGreaterThan(20)
    })
    // According to its documentation, it extends only when a fifth of the lease remains.
    expect(left.filter((milliseconds) => milliseconds > ttl / 2).length).toBeGreaterThan(10)
  })

  it("grants no lock while one of three servers hangs, if the lease does not outlast the command timeout", async () => {
    const { servers, used } = fixture
    const { clients, end } = await connectTo(servers)
    used.defer(end)
    const adapters = clients.map((client) => new IoredisAdapter(client, { timeout: COMMAND_TIMEOUT }))
    process.kill(servers[2].pid, "SIGSTOP")
    await expect(createRedlock({ adapters, key: "short", ttl: COMMAND_TIMEOUT }).acquire()).rejects.toThrow(
      "quorum not achieved: 2/2 required",
    )
  })

  it("does not extend a lease in time while one of three servers hangs", async () => {
    const { servers, used } = fixture
    const { clients, end } = await connectTo(servers)
    used.defer(end)
    const adapters = clients.map((client) => new IoredisAdapter(client, { timeout: COMMAND_TIMEOUT }))
    process.kill(servers[2].pid, "SIGSTOP")
    // The defaults have the same ratio of lease to command timeout.
    const lock = createRedlock({ adapters, key: "my-resource", ttl: 6 * COMMAND_TIMEOUT })
    await lock.using(async (signal) => {
      await expect.poll(() => signal.aborted, { timeout: 60_000 }).toBe(true)
    })
  })
})
