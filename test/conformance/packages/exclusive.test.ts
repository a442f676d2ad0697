/**
 * Each lock package as it is meant to be used: clients in processes of their own, all of which want the same lock.
 *
 * @module
 */
import { describe, expect, it } from "vitest"
import { leased, mutex } from "../../../model-check/oracle/index.ts"
import { experiment, pause } from "../../../model-check/testing/experiment/index.ts"
import "../../../model-check/testing/vitest.ts"
import { postgresServer } from "../servers/postgres.ts"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"
import { LEASE } from "./lock-package.ts"

/** Four clients use what some servers keep for them. */
const settings = async (client: string, starts: ReadonlyArray<() => Promise<Server>>, used: AsyncDisposableStack) => {
  const servers = await Promise.all(starts.map(async (start) => used.use(await start())))
  return {
    clients: { file: `./clients/${client}.ts`, count: 4, turns: 20 },
    servers: Object.fromEntries(servers.map((server, index) => [`server${index}`, server])),
    answersWithin: 60_000,
  }
}

const three = [redisServer, redisServer, redisServer]

describe.each([
  { name: "redlock", client: "redlock", starts: three },
  // With three servers, its clients block each other now and then.
  { name: "@sesamecare-oss/redlock", client: "sesamecare-redlock", starts: [redisServer] },
  { name: "redlock-universal", client: "redlock-universal", starts: three },
  { name: "redis-semaphore", client: "redis-semaphore", starts: three },
  { name: "ioredis-lock", client: "ioredis-lock", starts: [redisServer] },
])("$name", ({ client, starts }) => {
  it("gives the lock to one of four processes at a time, and that of a paused one to the next when its lease is over", async () => {
    await using used = new AsyncDisposableStack()
    const run = await experiment({
      ...await settings(client, starts, used),
      object: leased(mutex(), { milliseconds: LEASE }),
      // Whoever has it first. These locks are not fair: a certain client may get its first turn when all others are done.
      faults: [pause({ turn: 0, after: "Lock", milliseconds: 3 * LEASE })],
    })
    expect(run).toBeLinearizable()
    // Who was paused still took the lock for his.
    expect(run).not.toBeLinearizable(mutex())
    expect(run.unanswered).toBe(0)
  })
})

describe.each([
  { name: "proper-lockfile", client: "proper-lockfile", starts: [] },
  { name: "advisory-lock", client: "advisory-lock", starts: [postgresServer] },
])("$name", ({ client, starts }) => {
  it("gives the lock to one of four processes at a time", async () => {
    await using used = new AsyncDisposableStack()
    const run = await experiment({ ...await settings(client, starts, used), object: mutex() })
    expect(run).toBeLinearizable()
    expect(run.unanswered).toBe(0)
  })
})
