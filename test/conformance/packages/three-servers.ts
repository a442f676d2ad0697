/**
 * Three independent Redis servers, as Redlock requires.
 *
 * @module
 */
import type { Redis } from "ioredis"
import { afterAll, afterEach, beforeAll, beforeEach } from "vitest"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"
import { connectTo } from "./redis-connections.ts"

type Three<T> = readonly [T, T, T]

/** The fixture of one test. */
export interface RedisFixture {
  readonly servers: Three<Server>
  /** The test's own connections. */
  readonly redis: Three<Redis>
  /** Resources to dispose of after the test. */
  readonly used: AsyncDisposableStack
}

/**
 * Starts the servers for all tests of a file. A test may suspend them: they are resumed and flushed before the next.
 */
export const threeServers = (): RedisFixture => {
  let servers: Three<Server>
  let redis: Three<Redis>
  let used: AsyncDisposableStack
  beforeAll(async () => {
    servers = await Promise.all([redisServer(), redisServer(), redisServer()])
  })
  beforeEach(async () => {
    for (const { pid } of servers) process.kill(pid, "SIGCONT")
    const { clients: [one, two, three], end } = await connectTo(servers)
    redis = [one!, two!, three!]
    used = new AsyncDisposableStack()
    used.defer(end)
    await Promise.all(redis.map((client) => client.flushall()))
  })
  afterEach(() => used.disposeAsync())
  afterAll(() => Promise.all(servers.map((server) => server[Symbol.asyncDispose]())))
  return {
    get servers() {
      return servers
    },
    get redis() {
      return redis
    },
    get used() {
      return used
    },
  }
}
