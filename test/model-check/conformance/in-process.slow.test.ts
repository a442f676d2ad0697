import { Mutex, Semaphore as AsyncSemaphore, withTimeout } from "async-mutex"
import { Effect, Semaphore } from "effect"
import { setTimeout as sleep } from "node:timers/promises"
import pLimit from "p-limit"
import { describe, expect, it } from "vitest"
import { checkLock, type KitResult, type StoreKitOptions } from "../../../model-check/conformance/index.ts"
import { inProcessLocks, Permits } from "./subjects/in-process-locks.ts"

const OVERTAKEN = "frees its permit before it wakes a waiter"
const QUICK = { effort: 0.02 }
const local = { inProcess: true, sharedClient: true }

const withRelease = (mutex: Permits) => ({ acquire: () => mutex.take(), release: () => mutex.give() })
const withSection = (mutex: Permits) => ({ withLock: (section: () => Promise<void>) => mutex.run(section) })

describe.each(inProcessLocks)("$name", ({ bugs, check }) => {
  it("holds", async () => expect((await check(undefined)).verdict).toBe("holds"))

  it.each(Object.entries(bugs))("if it %s, violates %s", async (bug, expected) => {
    const { property, replay, report } = await check(bug)
    expect(property).toBe(expected)
    expect((await check(bug, { replay: replay! })).report).toBe(report)
  })
})

it.each<[string, () => Promise<KitResult>]>([
  ["async-mutex, with a timeout", () =>
    checkLock({
      inProcess: true,
      store: () => withTimeout(new Mutex(), 500),
      client: (mutex) => ({ acquire: () => mutex.acquire(), release: (release) => release() }),
    })],
  ["p-limit, which ignores the signal", () =>
    checkLock({
      ...local,
      permits: 2,
      store: () => pLimit(2),
      client: (limit) => ({ withLock: (section, _signal) => limit(section) }),
    })],
  ["Effect's Semaphore, whose waiters are interrupted", () =>
    checkLock({
      ...local,
      store: () => Semaphore.make(1),
      client: (semaphore) => ({
        withLock: (section, signal) =>
          Effect.runPromise(semaphore.withPermit(Effect.promise(() => section())), { signal }),
      }),
    })],
  ["a semaphore whose optional parameter is a weight", () =>
    checkLock({
      ...local,
      store: () => new AsyncSemaphore(1),
      client: (semaphore) => ({ acquire: (weight = 1) => semaphore.acquire(weight), release: ([, free]) => free() }),
    })],
  ["a lease that polls with a backoff, and gives up", () =>
    checkLock({
      ...local,
      lease: 1_000,
      store: () => ({ until: 0 }),
      client: (lease) => ({
        async acquire(signal) {
          for (let delay = 20; lease.until > Date.now(); delay *= 2) {
            if (delay > 200) throw new Error("the lock is busy")
            await sleep(delay, undefined, { signal })
          }
          return lease.until = Date.now() + 1_000
        },
        release: (until) => lease.until === until && (lease.until = 0),
      }),
    })],
])("a correct lock passes: %s", async (_, check) => {
  expect((await check()).report).toMatch(/^checkLock (holds|passed)/)
})

it("finds a writer that overtakes a woken reader", async () => {
  const { property } = await checkLock({
    ...local,
    sharedMode: true,
    store: () => ({ readers: 0, isWritten: false, changed: Promise.withResolvers<void>() }),
    client: (lock) => {
      const notify = (): void => {
        lock.changed.resolve()
        lock.changed = Promise.withResolvers()
      }
      return {
        async acquire() {
          while (lock.isWritten || lock.readers > 0) await lock.changed.promise
          lock.isWritten = true
        },
        release: () => (lock.isWritten = false, notify()),
        shared: {
          async acquire() {
            if (lock.isWritten) await lock.changed.promise
            lock.readers++
          },
          release: () => (lock.readers--, notify()),
        },
      }
    },
  })
  expect(property).toBe("mutualExclusion")
})

it("a counterexample names the microtask, and the caller that waits forever", async () => {
  const [{ check }] = inProcessLocks
  expect((await check("does so long after its release has returned")).report)
    .toMatch(/a: calls release\n.* 41 microtasks after a releases:\n.* c: calls acquire\n/)
  expect((await check("hands its permit to a waiter that has given up")).report)
    .toMatch(/b: its signal is aborted\n[^]*\nc still waits for acquire/)
})

it("a pass has no limit about faults, and says if no waiter gives up", async () => {
  const { limits } = await checkLock({ ...local, store: () => new Permits(), client: withRelease }, QUICK)
  expect(limits!.join("\n")).toContain("write acquire(signal)")
  expect(limits!.join("\n")).not.toMatch(/delay|pause|fault|message|crash|store/)
})

it.each<[string, object, StoreKitOptions?]>([
  ["remote does not apply", { remote: { callbacks: false } }],
  ["failover does not apply", { failover: true }],
  ["maxSkew does not apply", {}, { maxSkew: 10 }],
  ["without does not apply", {}, { without: ["pause"] }],
  ["acquire gets an AbortSignal, but uses it as a number", {
    store: () => new Permits(OVERTAKEN),
    client: (mutex: Permits) => ({
      ...withRelease(mutex),
      acquire(timeout?: number) {
        const controller = new AbortController()
        if (timeout !== undefined) setTimeout(() => controller.abort(), timeout)
        return mutex.take(controller.signal)
      },
    }),
  }],
  ["other processes can reach; remove inProcess", { store: () => "redis://127.0.0.1:1" }],
  ["a process of its own; remove inProcess", { lease: 1_000, client: () => ({ isHeld: () => false }) }],
])(
  "a mistake in the test is an error: %s",
  (message, fields, options) =>
    expect(checkLock({ ...local, store: () => new Permits(), client: withRelease, ...fields }, options)).rejects
      .toMatchObject({ reason: "invalid", message: expect.stringContaining(message) }),
)

describe("a store with callbacks: false", () => {
  const remote = { sharedClient: false, remote: { callbacks: false } }

  it.each([withRelease, withSection])(
    "gets no pass if it is a lock that fails within one process: %#",
    async (client) => {
      const subject = { ...remote, store: () => new Permits(OVERTAKEN), client }
      const { openFacts, report, verdict } = await checkLock(subject, QUICK)
      expect([verdict, report]).toEqual(["incomplete", expect.stringContaining("If so, add inProcess: true")])
      expect((await checkLock(subject, { replay: openFacts![0].result.replay! })).property).toBe("mutualExclusion")
      expect((await checkLock({ ...subject, inProcess: false }, QUICK)).verdict).toBe("passed")
    },
  )

  it.each<[string, (mutex: Permits) => object]>([
    ["acquire holds a section open", (mutex) => ({
      acquire: () => new Promise((grant) => mutex.run(() => new Promise<void>(grant))),
      release: (end: () => void) => end(),
    })],
    ["acquire passes a callback", (mutex) => ({
      acquire: () => new Promise<void>((grant) => mutex.enter(async () => grant())),
      release: () => mutex.give(),
    })],
    ["the section calls the release", (mutex) => ({
      withLock: (section: () => Promise<void>) => mutex.enter(() => section().finally(() => mutex.give())),
    })],
  ])("gets no pass either if %s", async (_, client) => {
    const { report } = await checkLock({ ...remote, store: () => new Permits(OVERTAKEN), client }, QUICK)
    expect(report).toMatch(/^checkLock is incomplete[^]*If so, add inProcess: true[^]*mutualExclusion is violated/)
  })

  it("passes if it is a correct lock", async () => {
    const { report } = await checkLock({ ...remote, store: () => new Permits(), client: withSection }, QUICK)
    expect(report).toMatch(/^checkLock passed[^]*no violation with inProcess: true/)
  })

  it("gets the advice to add inProcess if it fails behind the network", async () => {
    const { report } = await checkLock({
      ...remote,
      store: () => new Permits(),
      client: (mutex) => ({ ...withRelease(mutex), acquire: () => mutex.take(AbortSignal.timeout(500)) }),
    })
    expect(report).toMatch(/progress is violated[^]*replace remote in the subject with inProcess: true/)
  })

  it("stays remote if it is a database with transactions", async () => {
    const { openFacts, verdict } = await checkLock({
      ...remote,
      store: () => {
        // Its methods are atomic only behind the network.
        const row = new Permits(OVERTAKEN)
        return {
          transaction: (body: (tx: { lockRow(): Promise<void> }) => Promise<void>) =>
            body({ lockRow: async () => row.take() }).finally(() => row.give()),
        }
      },
      client: (db) => ({ withLock: (section) => db.transaction((tx) => tx.lockRow().then(section)) }),
    }, QUICK)
    expect([verdict, openFacts]).toEqual(["passed", undefined])
  })

  it("passes if it is a database with atomic updates", async () => {
    const { verdict } = await checkLock({
      ...remote,
      store: () => {
        let isTaken = false
        return { update: async (change: (old: boolean) => boolean) => [isTaken, isTaken = change(isTaken)][0] }
      },
      client: (db) => ({ tryAcquire: async () => !await db.update(() => true), release: () => db.update(() => false) }),
    }, QUICK)
    expect(verdict).toBe("passed")
  })
})
