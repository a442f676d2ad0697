/**
 * Confirms findings of the lock kit without the simulation, on a real server and in real time.
 *
 * @module
 */
import { once } from "node:events"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"
import { linkTo } from "./link.ts"
import type { Address } from "./lock-package.ts"
import { libraryNamed } from "./redis-libraries.ts"

/** Some have no types, and some have those of another client library. */
const load = (name: string): Promise<any> => import(name)

let server: Server
beforeAll(async () => void (server = await redisServer()))
afterAll(() => server[Symbol.asyncDispose]())

const connect = async (used: AsyncDisposableStack, library: string, address: Address = server): Promise<any> =>
  used.adopt(await libraryNamed(library).connect(address), (client) => client.disconnect())

const until = (condition: () => Promise<unknown>): Promise<unknown> =>
  vi.waitUntil(condition, { timeout: 30_000, interval: 20 })

it("redis-lock deletes the next owner's lock with a release that was sent in time", async () => {
  await using used = new AsyncDisposableStack()
  const { default: redisLock } = await load("redis-lock")
  const link = used.use(await linkTo(server))
  const [slow, direct] = [await connect(used, "node-redis 4", link), await connect(used, "node-redis 4")]

  const release = await redisLock(slow)("job", 2_000)
  link.hold("requests")
  const released = release()
  await redisLock(direct)("job", 600_000)
  link.pass()
  expect(await released).toBe(1)
  // A third client acquires the lock, although the second has neither released it nor timed out.
  await expect(redisLock(direct)("job", 600_000)).resolves.toBeTypeOf("function")
})

it("simple-redis-mutex gives an expired owner a higher fencing token than its successor", async () => {
  await using used = new AsyncDisposableStack()
  const { tryLock } = await load("simple-redis-mutex")
  const link = used.use(await linkTo(server))
  // The package closes its subscriber when the first client that it has seen ends.
  const direct = await connect(used, "node-redis 5")
  await tryLock(direct, "warm-up")
  const slow = await connect(used, "node-redis 5", link)

  link.hold("answers")
  const first = tryLock(slow, "job", { timeout: 2_000 })
  await until(() => direct.exists("@simple-redis-mutex:lock-job"))
  const [, second] = await until(async () => {
    const attempt = await tryLock(direct, "job", { timeout: 600_000 })
    return attempt[0] && attempt
  }) as [true, { fencingToken: number }]
  link.pass()
  const [hasLock, { fencingToken }] = await first
  expect([hasLock, fencingToken]).toEqual([true, second.fencingToken + 1])
})

it("redlock 5 aborts using at its start after a long wait, and lets another client in", async () => {
  await using used = new AsyncDisposableStack()
  const { default: Redlock } = await load("redlock5")
  const client = await connect(used, "ioredis 5")
  const redlock = new Redlock([client], { retryCount: -1, retryDelay: 20, retryJitter: 0 })
  const LEASE = 1_000

  await redlock.acquire(["job"], 1.5 * LEASE)
  let observed: unknown
  await redlock.using(["job"], LEASE, async (signal: AbortSignal & { error?: Error }) => {
    if (!signal.aborted) await once(signal, "abort")
    const error = signal.error?.message
    const next = await redlock.acquire(["job"], 600_000)
    observed = [signal.aborted, error, next.expiration > Date.now()]
    // Otherwise the release of `using` would retry for ever.
    redlock.release = async () => {}
  })
  expect(observed).toEqual([true, "Cannot extend an already-expired lock.", true])
})
