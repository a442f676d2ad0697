/**
 * Rediscovers the findings of `docs/case-studies.md` that concern ordering or timing. Each scenario states a guarantee and
 * a fault budget; the search finds the schedule.
 *
 * @module
 */
import { Redlock as SesameRedlock } from "@sesamecare-oss/redlock"
import Bluebird from "bluebird"
import type { Redis } from "ioredis"
import ioredisLock from "ioredis-lock"
import assert from "node:assert"
import { setTimeout as sleep } from "node:timers/promises"
import lockfile from "proper-lockfile"
import { Mutex, RedlockMutex } from "redis-semaphore"
import Redlock from "redlock"
import { createLock, createRedlock, IoredisAdapter } from "redlock-universal"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { mutex } from "../../../model-check/oracle/index.ts"
import { type Scenario, simulate, type SimulationOptions, type World } from "../../../model-check/simulation/index.ts"
import { redisServer } from "../servers/redis.ts"
import { connectTo } from "./redis-connections.ts"

const used = new AsyncDisposableStack()
let real: Array<Redis>
beforeAll(async () => {
  const { clients, end } = await connectTo(await Promise.all([1, 2, 3].map(async () => used.use(await redisServer()))))
  used.defer(end)
  real = clients
  // Two of the packages use Bluebird, whose default scheduler is the `setImmediate` that it saved when it was loaded.
  used.adopt(Bluebird.setScheduler((drain) => process.nextTick(drain)), Bluebird.setScheduler)
})
afterAll(() => used.disposeAsync())

const withRedis =
  (count: number, setUp: (world: World, servers: Array<Redis>) => ReturnType<Scenario>): Scenario => async (world) => {
    await Promise.all(real.slice(0, count).map((client) => client.flushall()))
    return setUp(world, real.slice(0, count).map((client, index) => world.redis(client, { name: `redis${index + 1}` })))
  }

/** The violation that a search finds, or its verdict. A slow machine must not change either. */
const outcomeOf = async (scenario: Scenario, options: SimulationOptions = {}): Promise<string> => {
  const { verdict, violation } = await simulate(scenario, { ...options, maxSeconds: 500, stallSeconds: 100 })
  return violation?.message ?? verdict
}

const within = async (milliseconds: number, work: Promise<unknown>): Promise<void> => {
  const timer = setTimeout(() => assert.fail("no result in time"), milliseconds)
  await work.finally(() => clearTimeout(timer))
}

const succeeds = (work: PromiseLike<unknown>): Promise<boolean> => Promise.resolve(work).then(() => true, () => false)

type Acquire = (servers: Array<Redis>, lease: number, retries?: number) => Promise<unknown>

const acquire = {
  redlock: async (servers, lease, retryCount = 0) => new Redlock(servers, { retryCount }).lock("job", lease),
  "@sesamecare-oss/redlock": (servers, lease, retryCount = 0) =>
    new SesameRedlock(servers, { retryCount }).acquire(["job"], lease),
  "redlock-universal": (servers, ttl, retryAttempts = 0) =>
    createRedlock({ adapters: servers.map((server) => new IoredisAdapter(server)), key: "job", ttl, retryAttempts })
      .acquire(),
  "redis-semaphore": (servers, lockTimeout, retries = 0) =>
    new RedlockMutex(servers, "job", { lockTimeout, refreshInterval: 0, acquireAttemptsLimit: retries + 1 }).acquire(),
} satisfies Record<string, Acquire>

const LATE = { faults: { late: 1 }, maxDeviations: 1 }

describe("in simulation", () => {
  it.each(
    [
      ["redlock", "no result in time"],
      ["redis-semaphore", "no result in time"],
      ["redlock-universal", "quorum not achieved"],
      ["@sesamecare-oss/redlock", "incomplete"],
    ] as const,
  )("%s, while one of three servers hangs: %s", async (name, expected) => {
    const scenario = withRedis(
      3,
      (world, servers) => world.process("a", () => within(10_000, acquire[name](servers, 1_000))),
    )
    expect(await outcomeOf(scenario, { maxDeviations: 0 })).toBe("incomplete")
    expect(await outcomeOf(scenario, LATE)).toContain(expected)
  })

  it.each(
    [
      ["@sesamecare-oss/redlock", "gets a lease that another client has"],
      ["redis-semaphore", "gets a lease that another client has"],
      ["redlock", "incomplete"],
      ["redlock-universal", "incomplete"],
    ] as const,
  )("%s, when a reply is late: %s", async (name, expected) => {
    const scenario = withRedis(1, (world, servers) => {
      let heldUntil = 0
      for (const start of [1, 1_500]) {
        world.process(`from ${start} ms`, async () => {
          await sleep(start)
          const earliestEnd = Date.now() + 1_000
          if (!await succeeds(acquire[name](servers, 1_000))) return
          assert.ok(heldUntil <= Date.now(), "gets a lease that another client has")
          heldUntil = earliestEnd
        })
      }
    })
    expect(await outcomeOf(scenario, { ...LATE, faults: { late: 1, maxDelay: 2_000 } })).toContain(expected)
  })

  /** Works under a lock that the package extends, and can ask the package whether the lock is still held. */
  const using = {
    "@sesamecare-oss/redlock": (server, work) =>
      new SesameRedlock([server], { retryCount: 0 }).using(["job"], 5_000, (signal) => work(() => !signal.aborted)),
    "redlock-universal": (server, work) =>
      createLock({ adapter: new IoredisAdapter(server), key: "job", ttl: 5_000, retryAttempts: 0 })
        .using((signal) => work(() => !signal.aborted)),
    "redis-semaphore": async (server, work) => {
      const lock = new Mutex(server, "job", { lockTimeout: 5_000, acquireAttemptsLimit: 1, onLockLost: () => {} })
      await lock.acquire()
      await work(() => lock.isAcquired).finally(() => lock.release())
    },
  } satisfies Record<string, (server: Redis, work: (isHeld: () => boolean) => Promise<void>) => Promise<unknown>>

  it.each(Object.entries(using))("%s does not notify a partitioned owner", async (_, run) => {
    const scenario = withRedis(1, (world, [server]) => {
      const start = Date.now()
      let isHeld = (): boolean => false
      world.process("owner", () =>
        succeeds(run(server!, async (hasLock) => {
          // A lease that arrives late is the finding above.
          if (Date.now() === start) isHeld = hasLock
          await sleep(8_000)
          isHeld = () => false
        })))
      let wasNotified = true
      world.process(
        "next",
        () => succeeds(sleep(6_000).then(() => run(server!, async () => void (wasNotified = !isHeld())))),
      )
      return () => assert.ok(wasNotified, "the owner was not notified")
    })
    expect(await outcomeOf(scenario)).toBe("holds")
    expect(await outcomeOf(scenario, LATE)).toContain("the owner was not notified")
  })

  describe("@sesamecare-oss/redlock", () => {
    const take = acquire["@sesamecare-oss/redlock"]

    it("lets three clients block each other", async () => {
      const scenario = withRedis(3, (world, servers) => {
        const start = Date.now()
        let waited = Infinity
        for (const name of "abc") {
          world.process(name, () => take(servers, 60_000, 3).then(() => waited = Date.now() - start, () => {}))
        }
        // Each retry waits for at least 100 ms, so no client has given up and released its votes before 300 ms.
        return () => assert.ok(waited < 300, "no client gets the lock")
      })
      expect(await outcomeOf(scenario, { search: "random" })).toContain("no client gets the lock")
    })

    it("waits for a server that hangs when the other two disagree", async () => {
      const scenario = withRedis(3, (world, servers) => {
        for (const name of "ab") world.process(name, () => within(10_000, succeeds(take(servers, 60_000))))
      })
      expect(await outcomeOf(scenario, { search: "random", faults: { late: 1 } })).toContain("no result in time")
    })

    it("never finishes releasing an expired lease", async () => {
      const scenario = withRedis(1, (world, servers) =>
        world.process("a", async () => {
          const lock = await new SesameRedlock(servers, { retryCount: -1 }).acquire(["job"], 100)
          await within(10_000, succeeds(lock.release()))
        }))
      expect(await outcomeOf(scenario)).toBe("holds")
      expect(await outcomeOf(scenario, { faults: { late: 1, maxDelay: 200 } })).toContain("no result in time")
    })
  })

  describe("redlock-universal", () => {
    it("loses the lock while one of three servers hangs", async () => {
      const scenario = withRedis(3, (world, servers) => {
        const adapters = servers.map((server) => new IoredisAdapter(server))
        world.process("a", () =>
          createRedlock({ adapters, key: "job", ttl: 30_000 }).using(async (signal) => {
            await sleep(40_000)
            assert.ok(!signal.aborted, "the lock is lost")
          }))
      })
      expect(await outcomeOf(scenario, { maxDeviations: 0 })).toBe("incomplete")
      expect(await outcomeOf(scenario, LATE)).toContain("the lock is lost")
    })

    it.each([[1_000, "extends without a pause"], [30_000, "holds"]])(
      "with a lease of %i ms: %s",
      async (ttl, expected) => {
        const outcome = await outcomeOf(withRedis(1, (world, [original]) => {
          const server = original.duplicate()
          const send = server.sendCommand.bind(server)
          let commands = 0
          server.sendCommand = (command) => (commands++, send(command))
          world.invariant("extends without a pause", () => assert.ok(commands < 20, "extends without a pause"))
          const lock = createLock({ adapter: new IoredisAdapter(server), key: "job", ttl })
          world.process("a", () => lock.using(() => sleep(ttl)))
        }))
        expect(outcome).toContain(expected)
      },
    )
  })

  describe("redis-semaphore", () => {
    it("exceeds acquireTimeout while its server hangs", async () => {
      const scenario = withRedis(1, (world, [server]) => {
        const lock = new Mutex(server!, "job", { acquireTimeout: 200, refreshInterval: 0 })
        world.process("a", () => within(2_000, succeeds(lock.acquire())))
      })
      expect(await outcomeOf(scenario)).toBe("holds")
      expect(await outcomeOf(scenario, LATE)).toContain("no result in time")
    })

    it("crashes the process when an extension fails", async () => {
      const scenario = withRedis(
        1,
        (world, [server]) => world.process("a", () => succeeds(using["redis-semaphore"](server!, () => sleep(6_000)))),
      )
      expect(await outcomeOf(scenario)).toBe("holds")
      expect(await outcomeOf(scenario, { faults: { lost: 1 } })).toContain("a has an unhandled rejection")
    })
  })

  it("ioredis-lock releases the wrong one of two keys", async () => {
    const scenario: Scenario = async (world) => {
      await real[0].flushall()
      // Its lock ids come from a counter in a module.
      const server = world.redis(real[0], { volatile: true })
      const lock = ioredisLock.createLock(server)
      for (const [key, work] of [["first", 10], ["second", 20]] as const) {
        world.process(key, async () => {
          if (!await succeeds(lock.acquire(key))) return
          await sleep(work)
          assert.ok(await server.get(key), "another owner has released the key")
          await succeeds(lock.release())
        })
      }
    }
    expect(await outcomeOf(scenario)).toContain("another owner has released the key")
  })

  describe("proper-lockfile", () => {
    /** A fake disk on which the lock is a directory. `onRemove` receives its owner and the process that removes it. */
    const disk = (world: World, onRemove = (_owner: string, _by: string): void => {}) => {
      let directory: { owner: string; mtime: Date } | undefined
      type Done = (error: Error | null, result?: unknown) => void
      const failure = (code: string): Error => Object.assign(new Error(code), { code })
      const existing = (done: Done, use: (found: NonNullable<typeof directory>) => unknown): void =>
        directory === undefined ? done(failure("ENOENT")) : done(null, use(directory))
      return (name: string) => {
        const fs = world.remote(
          "disk",
          {
            mkdir: (_path: string, done: Done) =>
              directory ? done(failure("EEXIST")) : done((directory = { owner: name, mtime: new Date() }, null)),
            stat: (_path: string, done: Done) => existing(done, ({ mtime }) => ({ mtime })),
            utimes: (_path: string, _atime: Date, mtime: Date, done: Done) =>
              existing(done, (found) => void (found.mtime = mtime)),
            rmdir: (_path: string, done: Done) =>
              existing(done, ({ owner }) => (onRemove(owner, name), directory = undefined)),
          },
          { callbacks: true },
        )
        // The package keeps its locks in a module, by file. So each process names another file for the same lock.
        return () => lockfile.lock(`/${name}`, { fs, lockfilePath: "/lock", realpath: false, onCompromised: () => {} })
      }
    }

    it("gives the lock of a crashed owner to two clients", async () => {
      const scenario: Scenario = (world) => {
        const locker = disk(world)
        const call = world.record(mutex())
        for (const [name, start] of [["owner", 1], ["a", 20_000], ["b", 20_000]] as const) {
          const lock = locker(name)
          world.process(name, async () => {
            await sleep(start)
            let release: (() => Promise<void>) | undefined
            await call({ _tag: "TryLock" }, async () => {
              release = await lock().catch(() => undefined)
              return { _tag: "TryLockOk", locked: release !== undefined }
            })
            if (release === undefined) return
            await sleep(10)
            await call({ _tag: "Unlock" }, release)
          })
        }
      }
      expect(await outcomeOf(scenario, { maxDeviations: 2 })).toBe("incomplete")
      expect(await outcomeOf(scenario, { faults: { crash: 1 } })).toMatch(/TryLock[^]*TryLock/)
    })

    it("lets a paused owner release its successor's lock", async () => {
      const scenario: Scenario = (world) => {
        const releasing = new Set<string>()
        const locker = disk(
          world,
          (owner, by) => assert.ok(owner === by || !releasing.has(by), "releases another lock"),
        )
        for (const [name, start] of [["a", 1], ["b", 20_000]] as const) {
          const lock = locker(name)
          world.process(name, async () => {
            const release = await sleep(start).then(lock).catch(() => undefined)
            await sleep(10)
            releasing.add(name)
            await release?.().catch(() => {})
          })
        }
      }
      expect(await outcomeOf(scenario)).toBe("holds")
      expect(await outcomeOf(scenario, { faults: { pause: 1, maxDelay: 20_000 } })).toContain("releases another lock")
    })
  })
})
