/**
 * Tests each lock package in normal use: clients in separate processes contend for one lock.
 *
 * @module
 */
import { describe, expect, it } from "vitest"
import { experiment, pause } from "../../../model-check/experiment/index.ts"
import { leased, mutex } from "../../../model-check/oracle/index.ts"
import "../../../model-check/testing/vitest.ts"
import { postgresServer } from "../servers/postgres.ts"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"
import { LEASE } from "./lock-package.ts"

/** Starts the servers, and returns the settings of an experiment with four clients. */
const settings = async (client: string, starts: ReadonlyArray<() => Promise<Server>>, used: AsyncDisposableStack) => {
  const servers = await Promise.all(starts.map(async (start) => used.use(await start())))
  return {
    clients: { file: `./clients/${client}.ts`, count: 4, turns: 20 },
    servers: Object.fromEntries(servers.map((server, index) => [`server${index}`, server])),
    operationTimeout: 60_000,
  }
}

const three = [redisServer, redisServer, redisServer]

describe.each([
  { name: "redlock", client: "redlock", starts: three },
  // With three servers, its clients occasionally block each other.
  { name: "@sesamecare-oss/redlock", client: "sesamecare-redlock", starts: [redisServer] },
  { name: "redlock-universal", client: "redlock-universal", starts: three },
  { name: "redis-semaphore", client: "redis-semaphore", starts: three },
  { name: "ioredis-lock", client: "ioredis-lock", starts: [redisServer] },
])("$name", ({ client, starts }) => {
  it("provides mutual exclusion among four processes, and passes on a paused holder's lock when its lease expires", async () => {
    await using used = new AsyncDisposableStack()
    const run = await experiment({
      ...await settings(client, starts, used),
      object: leased(mutex(), { milliseconds: LEASE }),
      // Pause the first holder. These locks are unfair, so a fixed client might not acquire until the others finish.
      faults: [pause({ turn: 0, after: "Lock", milliseconds: 3 * LEASE })],
    })
    expect(run).toBeLinearizable()
    // The paused client still believed that it held the lock.
    expect(run).not.toBeLinearizable(mutex())
    expect(run.unanswered).toBe(0)
  })
})

describe.each([
  { name: "proper-lockfile", client: "proper-lockfile", starts: [] },
  { name: "advisory-lock", client: "advisory-lock", starts: [postgresServer] },
])("$name", ({ client, starts }) => {
  it("provides mutual exclusion among four processes", async () => {
    await using used = new AsyncDisposableStack()
    const run = await experiment({ ...await settings(client, starts, used), object: mutex() })
    expect(run).toBeLinearizable()
    expect(run.unanswered).toBe(0)
  })
})
