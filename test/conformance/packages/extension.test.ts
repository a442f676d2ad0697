/**
 * Tests the packages that extend a lease automatically, and signal a failed extension.
 *
 * @module
 */
import { Redlock } from "@sesamecare-oss/redlock"
import type { Redis } from "ioredis"
import { setTimeout } from "node:timers/promises"
import { Mutex } from "redis-semaphore"
import { createLock, IoredisAdapter } from "redlock-universal"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"
import { linkTo } from "./link.ts"
import { connectTo } from "./redis-connections.ts"

/** In milliseconds. */
const LEASE = 5_000

/** Runs `work` under a lock. `hasLock` returns whether the package still considers the lock held. */
type WithLock = (
  client: Redis,
  lock: { readonly key: string; readonly retries: number },
  work: (hasLock: () => boolean) => Promise<void>,
) => Promise<unknown>

const packages: ReadonlyArray<{ readonly name: string; readonly working: WithLock }> = [
  {
    name: "@sesamecare-oss/redlock",
    working: (client, { key, retries }, work) =>
      new Redlock([client], { retryCount: 0, automaticExtensionThreshold: LEASE / 5 })
        .using([key], LEASE, { retryCount: retries }, (signal) => work(() => !signal.aborted)),
  },
  {
    name: "redlock-universal",
    working: (client, { key, retries }, work) =>
      createLock({ adapter: new IoredisAdapter(client), key, ttl: LEASE, retryAttempts: retries })
        .using((signal) => work(() => !signal.aborted)),
  },
  {
    name: "redis-semaphore",
    working: async (client, { key }, work) => {
      const mutex = new Mutex(client, key, { lockTimeout: LEASE, onLockLost: () => {} })
      await mutex.acquire()
      try {
        await work(() => mutex.isAcquired)
      } finally {
        await mutex.release()
      }
    },
  },
]

let server: Server
beforeAll(async () => {
  server = await redisServer()
})
afterAll(() => server[Symbol.asyncDispose]())

// These tests mostly wait, so they run concurrently.
describe.concurrent.each(packages)("$name", ({ name, working }) => {
  it("extends a lease while its owner works", async () => {
    const { clients: [ann, bob], end } = await connectTo([server, server])
    const lock = { key: `extended ${name}`, retries: 100 }
    const order: Array<string> = []
    let next: Promise<unknown> | undefined
    await working(ann!, lock, async (hasLock) => {
      next = working(bob!, lock, async () => void order.push("bob has it"))
      await setTimeout(1.5 * LEASE)
      order.push(hasLock() ? "ann still has it" : "ann has lost it")
    })
    await next
    expect(order).toEqual(["ann still has it", "bob has it"])
    await end()
  })

  it("does not notify a partitioned owner that its lease has expired", async () => {
    using link = await linkTo(server)
    const { clients: [ann, bob], end } = await connectTo([link, server])
    const key = `cut off ${name}`
    let claimsLock: boolean | undefined
    await working(ann!, { key, retries: 0 }, async (hasLock) => {
      link.hold("requests")
      await working(bob!, { key, retries: 100 }, async () => {
        claimsLock = hasLock()
      })
      link.pass()
    }).catch(() => {})
    expect(claimsLock).toBe(true)
    await end()
  })
})
