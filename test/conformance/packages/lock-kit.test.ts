/**
 * The lock kit on unmodified packages. The tests of each package confirm these violations on real servers and files,
 * and `kit-findings.test.ts` those that the kit found first.
 *
 * @module
 */
import { Redlock as SesameRedlock } from "@sesamecare-oss/redlock"
import Bluebird from "bluebird"
import type { Redis } from "ioredis"
import ioredisLock from "ioredis-lock"
import lockfile from "proper-lockfile"
import { Mutex } from "redis-semaphore"
import Redlock from "redlock"
import { createLock, IoredisAdapter } from "redlock-universal"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { checkLock, type KitOptions, type LockUnderTest } from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"
import { redisServer } from "../servers/redis.ts"
import type { Server } from "../servers/server.ts"
import { connectTo } from "./redis-connections.ts"
import { libraryNamed } from "./redis-libraries.ts"

/** Some have no types, and some have those of another client library. */
const load = (name: string): Promise<any> => import(name)

const LEASE = 2_000
const used = new AsyncDisposableStack()
let addresses: Array<Server>
let real: Array<Redis>
beforeAll(async () => {
  addresses = await Array.fromAsync([1, 2, 3], async () => used.use(await redisServer()))
  const { clients, end } = await connectTo(addresses)
  used.defer(end)
  real = clients
  // Bluebird's default scheduler is the `setImmediate` that it saved when it was loaded.
  used.adopt(Bluebird.setScheduler((drain) => process.nextTick(drain)), Bluebird.setScheduler)
})
afterAll(() => used.disposeAsync())

const flushed = async <Client>(client: Client): Promise<Client> => {
  await real[0].flushall()
  return client
}

const connect = async (library: string): Promise<any> =>
  used.adopt(await libraryNamed(library).connect(addresses[0]), (client) => client.disconnect())

const onRedis = async <Handle = any>(
  client: (servers: Array<Redis>) => LockUnderTest<Handle>,
  { renews = false, servers = 1, ...options }: KitOptions & { renews?: boolean; servers?: number } = {},
): Promise<string> => {
  const store = (): Promise<Array<Redis>> =>
    Promise.all(real.slice(0, servers).map((server) => server.flushall().then(() => server)))
  // Some packages draw their lock ids from a counter in a module.
  const remote = { volatile: true }
  return (await checkLock({ lease: LEASE, renews, store, client, remote }, options)).report
}

const PASSED = /^checkLock passed/

/** A pass uses up its budget, so only the nightly run gives it the default one. */
const BRIEF: KitOptions = { effort: all ? 1 : 0.2 }

describe("the lock kit", { timeout: 600_000 }, () => {
  it("passes redlock, on three servers", async () => {
    const report = await onRedis((servers) => {
      const redlock = new Redlock(servers, { retryCount: 0 })
      return {
        tryAcquire: async () => redlock.lock("job", LEASE),
        extend: async (lock) => Boolean(await lock.extend(LEASE)),
        release: (lock) => lock.unlock(),
      }
    }, { servers: 3, ...BRIEF })
    expect(report).toMatch(PASSED)
  })

  it("passes @sesamecare-oss/redlock, on three servers", async () => {
    const report = await onRedis((servers) => {
      const redlock = new SesameRedlock(servers, { retryCount: 2 })
      return { acquire: () => redlock.acquire(["job"], LEASE), release: (lock) => lock.release() }
    }, { servers: 3, ...BRIEF })
    expect(report).toMatch(PASSED)
  })

  it("finds the endless release of @sesamecare-oss/redlock", async () => {
    const report = await onRedis((servers) => {
      const redlock = new SesameRedlock(servers, { retryCount: -1 })
      return { acquire: () => redlock.acquire(["job"], LEASE), release: (lock) => lock.release() }
    })
    expect(report).toMatch(/progress is violated[^]*still waits for release/)
  })

  it("passes redlock-universal", async () => {
    const report = await onRedis(([server]) => {
      const lock = createLock({ adapter: new IoredisAdapter(server!), key: "job", ttl: LEASE, retryAttempts: 0 })
      return {
        tryAcquire: () => lock.acquire(),
        extend: (handle) => lock.extend(handle, LEASE),
        release: (handle) => lock.release(handle),
      }
    }, BRIEF)
    expect(report).toMatch(PASSED)
  })

  it("passes ioredis-lock", async () => {
    const report = await onRedis(([server]) => ({
      async tryAcquire() {
        const lock = ioredisLock.createLock(server!, { timeout: LEASE, retries: 0 })
        await lock.acquire("job")
        return lock
      },
      release: (lock) => lock.release(),
    }), BRIEF)
    expect(report).toMatch(PASSED)
  })

  it("finds the unhandled rejection of redis-semaphore, which passes if no message is lost", async () => {
    const client = ([server]: Array<Redis>): LockUnderTest<void> =>
      new Mutex(server!, "job", { lockTimeout: LEASE, retryInterval: 200, onLockLost: () => {} }) as LockUnderTest<any>
    expect(await onRedis(client, { renews: true })).toMatch(/noUncaughtError is violated[^]*unhandled rejection/)
    expect(await onRedis(client, { renews: true, without: ["lost"], ...BRIEF })).toMatch(PASSED)
  })

  describe.each([
    ["affected", /mutualExclusion is violated[^]*returns true .* had the lock at/],
    ["fixed", PASSED],
  ])("on the %s version of redis-semaphore, whose refresh revived a lease", (version, expected) => {
    const options = { lockTimeout: LEASE, acquireAttemptsLimit: 1, onLockLost: () => {} }
    const store = () => flushed(real[0])

    it.each([1, 2])("checks an extension, with %d permits", async (permits) => {
      const library = await load(`redis-semaphore-${version}`)
      const client = (redis: Redis) => {
        // With an identifier, `tryAcquire` refreshes that lock.
        const take = async (externallyAcquiredIdentifier?: string) => {
          const own = { ...options, refreshInterval: 0, externallyAcquiredIdentifier }
          const lock = permits > 1
            ? new library.Semaphore(redis, "job", permits, own)
            : new library.Mutex(redis, "job", own)
          return await lock.tryAcquire() && lock
        }
        return {
          tryAcquire: () => take(),
          extend: (lock: Mutex) => take(lock.identifier).then(Boolean),
          release: (lock: Mutex) => lock.release(),
        }
      }
      expect((await checkLock({ lease: LEASE, permits, store, client })).report).toMatch(expected)
    })

    it("checks a renewal in the background", async () => {
      const library = await load(`redis-semaphore-${version}`)
      const client = (redis: Redis) => ({
        async tryAcquire() {
          const lock = new library.Mutex(redis, "job", options)
          return await lock.tryAcquire() && lock
        },
        isHeld: async (lock: Mutex) => await redis.get("mutex:job") === lock.identifier,
        release: (lock: Mutex) => lock.release(),
      })
      const subject = { lease: LEASE, renews: true, detectsLoss: true, store, client }
      // A lost refresh ends the process in either version.
      expect((await checkLock(subject, { without: ["lost"] })).report).toMatch(expected)
    })
  })

  it.each<[string, (redis: Redis, section: (isHeld: () => boolean) => Promise<void>) => unknown]>([
    [
      "@sesamecare-oss/redlock",
      (redis, section) =>
        new SesameRedlock([redis], { retryCount: 0 }).using(["job"], LEASE, (signal) => section(() => !signal.aborted)),
    ],
    [
      "redlock-universal",
      (redis, section) =>
        createLock({ adapter: new IoredisAdapter(redis), key: "job", ttl: LEASE, retryAttempts: 0 })
          .using((signal) => section(() => !signal.aborted)),
    ],
    ["redis-semaphore", async (redis, section) => {
      const mutex = new Mutex(redis, "job", { lockTimeout: LEASE, acquireAttemptsLimit: 1, onLockLost: () => {} })
      await mutex.acquire()
      await section(() => mutex.isAcquired).finally(() => mutex.release())
    }],
  ])("finds that %s does not tell an owner whose messages are late", async (_, withLock) => {
    const { report } = await checkLock(
      {
        lease: LEASE,
        renews: true,
        detectsLoss: true,
        remote: { volatile: true },
        store: () => flushed(real[0]),
        client: (redis) => ({
          withLock: (section: any) => withLock(redis, section),
          isHeld: (isHeld: any) => isHeld(),
        }),
      },
      { without: ["lost", "pause"] },
    )
    expect(report).toMatch(/mutualExclusion is violated[^]*isHeld of \w returns true/)
  })

  it("finds the late DEL of redis-lock", async () => {
    const { default: redisLock } = await load("redis-lock")
    const redis = await connect("node-redis 4")
    const { report } = await checkLock({
      lease: LEASE,
      store: () => flushed(redis),
      client: (store) => ({ acquire: () => redisLock(store)("job", LEASE), release: (done: any) => done() }),
    })
    expect(report).toMatch(/mutualExclusion is violated[^]*FAULT late: a → store: DEL lock.job/)
  })

  it("finds the fencing tokens of simple-redis-mutex out of order, and passes its lock", async () => {
    const { tryLock } = await load("simple-redis-mutex")
    const redis = await connect("node-redis 5")
    // The first call opens a subscription for the whole module, which only `lock` needs.
    await tryLock(redis, "warm-up")
    const subject = {
      lease: LEASE,
      store: () => flushed(redis),
      client: (store: unknown) => ({
        async tryAcquire() {
          const [hasLock, release] = await tryLock(store, "job", { timeout: LEASE })
          return hasLock && release
        },
        release: (release: any) => release(),
      }),
    }
    const { report } = await checkLock({ ...subject, token: (release) => release.fencingToken })
    expect(report).toMatch(/fencing is violated[^]*INCR/)
    expect((await checkLock(subject, BRIEF)).report).toMatch(PASSED)
  })

  it("finds that using of redlock 5 does not extend its lease after a long wait", async () => {
    const { default: Redlock5 } = await load("redlock5")
    const redis = await connect("ioredis 5")
    const { report } = await checkLock({
      lease: LEASE,
      renews: true,
      store: () => flushed(redis),
      client: (store) => {
        const redlock = new Redlock5([store], { retryCount: 100 })
        return { withLock: (section: any) => redlock.using(["job"], LEASE, section) }
      },
    })
    expect(report).toMatch(/mutualExclusion is violated[^]*while b holds it/)
    expect(report).not.toContain("FAULT")
  })

  it("passes @verrou/core", async () => {
    const [{ LockFactory }, { RedisStore }] = [await load("@verrou/core"), await load("@verrou/core/drivers/redis")]
    const report = await onRedis(([connection]) => {
      const locks = new LockFactory(new RedisStore({ connection }))
      return {
        async tryAcquire() {
          const lock = locks.createLock("job", LEASE)
          return await lock.acquireImmediately() && lock
        },
        extend: (lock) => lock.extend(LEASE).then(() => true),
        release: (lock) => lock.release(),
      }
    }, BRIEF)
    expect(report).toMatch(PASSED)
  })

  it("finds both races of proper-lockfile", async () => {
    type Done = (error: Error | null, result?: unknown) => void
    const failure = (code: string): Error => Object.assign(new Error(code), { code })
    const check = (without: NonNullable<KitOptions["without"]>) =>
      checkLock(
        {
          lease: 10_000,
          remote: { callbacks: true },
          store: () => {
            let mtime: Date | undefined
            const existing = (done: Done, use: () => unknown): void =>
              mtime ? done(null, use()) : done(failure("ENOENT"))
            return {
              mkdir: (_path: string, done: Done) =>
                mtime ? done(failure("EEXIST")) : done(null, void (mtime = new Date())),
              stat: (_path: string, done: Done) => existing(done, () => ({ mtime })),
              utimes: (_path: string, _atime: Date, time: Date, done: Done) =>
                existing(done, () => void (mtime = time)),
              rmdir: (_path: string, done: Done) => existing(done, () => mtime = undefined),
            }
          },
          client: (disk, id) => {
            // The package keeps state on `fs` and, by file, in a module. So each client has its own of both.
            const options = { fs: { ...disk }, lockfilePath: "/lock", realpath: false, onCompromised() {} }
            return { tryAcquire: () => lockfile.lock(`/${id}`, options), release: (release) => release() }
          },
        },
        { without },
      )
    expect((await check(["pause", "late", "lost"])).report).toMatch(/mutualExclusion is violated[^]*crashes/)
    expect((await check(["crash", "late", "lost"])).report).toMatch(/mutualExclusion is violated[^]*pauses/)
  })
})
