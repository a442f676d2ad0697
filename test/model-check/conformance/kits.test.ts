import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import {
  assertLock,
  checkBalancer,
  checkBreaker,
  checkIdempotency,
  checkLock,
  checkOptimisticLock,
  type LockSubject,
} from "../../../model-check/conformance/index.ts"
import { excerptOf } from "../../../model-check/conformance/kit/diagram-excerpt.ts"
import { runKit } from "../../../model-check/conformance/kit/kit.ts"
import { settingsOf } from "../../../model-check/conformance/kit/options.ts"
import { runClientKit } from "../../../model-check/conformance/kit/store-clients.ts"
import { StoreConnector } from "../../../model-check/conformance/kit/store-connector.ts"
import { slow } from "../../support/slow.ts"
import { ring } from "./subjects/balancers.ts"
import { Documents } from "./subjects/documents.ts"
import { leaseRow } from "./subjects/locks.ts"

const QUICK = { effort: 0.02 }
const store = (): Documents<string> => new Documents()
const lock: LockSubject<Documents<string>, unknown> = {
  sharedClient: false,
  store,
  client: (db, id) => ({ tryAcquire: () => db.put("lock", id, { at: 0 }), release: () => db.delete("lock") }),
}
const withClient = (client: (db: Documents<string>) => unknown) => checkLock({ store, client: client as never }, QUICK)
const KIT = {
  name: "checkSize",
  properties: { small: "It is small." },
  faults: [],
  cases: {},
  reference: "lock/redlock",
}

/** A kit whose plan is a number, which must be below a limit. */
const checkSize = (limit: number, replay?: string) =>
  runClientKit<never, { readonly size: number }>({
    ...KIT,
    connector: new StoreConnector(),
    fixed: [{ plan: { size: 1 } }],
    generated: (fc) => fc.record({ size: fc.nat(100) }),
    describe: ({ size }) => `size ${size}`,
    scenario: ({ size }) => (world) => world.process("a", () => size < limit || world.fail("small", "too large")),
    maxDelay: 1,
  }, settingsOf("checkSize", { effort: 0.06, ...replay && { replay } }))

describe("the verdict of a kit", () => {
  slow("is `passed` after a sample, and lists properties, faults and workloads", async () => {
    const { report, verdict } = await assertLock(lock, { ...QUICK, without: ["pause"] })
    expect(verdict).toBe("passed")
    expect(report.replaceAll(/\d+(,\d+)*/g, "N").split("\n")).toEqual([
      "checkLock passed: no violation in N executions (N steps, seed N, effort reduced to N.N)",
      "  properties: mutualExclusion, progress",
      "  methods: tryAcquire, release",
      "  faults: N late; without pause",
      "  workloads: N fixed (N in all schedules), and a sample of N generated",
      "  limits:",
      "    A delay or pause lasts at most N ms, and a client waits about N ms for other holders.",
      "    Without a lease, no client crashes, no message is lost, and a hold lasts at most N ms.",
      "    Each caller has a client of its own, as sharedClient: false declares.",
      "  For N further limits of this search, print the result's limits and assumptions.",
    ])
  })

  slow("is `holds` if every schedule of the fixed workloads ran", async () => {
    expect((await checkSize(101)).verdict).toBe("holds")
  })

  slow("is incomplete if the clients bypass the store, so that no message can be late", async () => {
    let shared = store()
    const bypassing = { store: () => shared = store(), client: (_: unknown, id: string) => lock.client(shared, id) }
    await expect(assertLock(bypassing, QUICK)).rejects.toThrow(/is incomplete[^]*no execution had the fault "late"/)
  })

  it("is incomplete if an execution is cut off, and names the cases that none reached", async () => {
    const check = (steps: number, reached: boolean) =>
      runKit({ ...KIT, cases: { growth: "it grow" } }, settingsOf("checkSize"), {
        scenario: (world, reach) => {
          if (reached) reach("growth")
          const db = world.remote("db", store())
          world.process("a", () => db.get("x"))
        },
        options: { maxSteps: steps },
        workloads: "one",
      })
    expect((await check(9, true)).verdict).toBe("passed")
    expect(await check(1, true)).toMatchObject({ verdict: "incomplete", report: expect.stringContaining("cut off") })
    expect(await check(9, false))
      .toMatchObject({ verdict: "incomplete", report: expect.stringContaining("but in no execution did it grow") })
  })
})

describe("the report of a violation", () => {
  slow("has the property, source lines, a diagram, a replay token and the reference", async () => {
    const { replay, report } = await leaseRow.check("releases unconditionally", QUICK)
    expect(report).toMatch(/^checkLock: mutualExclusion is violated. It requires that no two clients hold the lock at/)
    expect(report).toMatch(/a → store.put\('lease', 0, {}\).*subjects[/\\]locks.ts:\d+\n/)
    expect(readFileSync(/diagram: (.*)/.exec(report)![1], "utf8")).toContain("<svg")
    expect(report).toMatch(/reference: touchstone\/src\/lock\/fenced-lease.ts$/)
    expect(await leaseRow.check("releases unconditionally", { replay: replay! })).toMatchObject({
      report,
      executions: 1,
    })
  })

  slow("has a generated workload that is shrunk, and replays it", async () => {
    const { replay, report } = await checkSize(7)
    expect(report).toContain("Workload: size 7\n")
    expect((await checkSize(7, replay)).report).toBe(report)
  })

  slow("comes from a new search if the workload of a token no longer fails", async () => {
    const { replay } = await checkSize(7)
    const stale = { warnings: [{ kind: "staleToken" }] }
    expect(await checkSize(8, replay)).toMatchObject({
      report: expect.stringContaining("Workload: size 8\n"),
      ...stale,
    })
    expect(await checkSize(101, replay)).toMatchObject({ verdict: "holds", ...stale })
  })

  it("prints only tokens that the kit accepts, also if a replay finds another violation", async () => {
    const check = (property: string, replay?: string) =>
      runKit(KIT, settingsOf("checkSize", { ...replay && { replay } }), {
        scenario: (world) => {
          const db = world.remote("db", store())
          // The other violation takes more steps, so the token does not fit.
          for (const name of property === "small" ? ["a"] : ["b", "c"]) world.process(name, () => db.get("x"))
          return () => world.fail(property, "it fails")
        },
        options: { maxTotalSteps: 100 },
        workloads: "one",
      })
    const { report } = await check("other", (await check("small")).replay)
    expect(report).toContain("another violation")
    const [, printed] = /replay: "(.*?)"/.exec(report)!
    expect(await check("other", printed)).toMatchObject({ verdict: "violated", property: "other" })
  })

  slow("has the fewest backends that show a balancer's bug", async () => {
    const { report } = await ring.check("awaits between reading and moving the cursor")
    expect(report).toContain("create(a: weight 1, b: weight 1)")
    expect(report).toContain("2 concurrent picks: a a")
  })

  it("draws only both ends of a long execution", () => {
    const { messages, rows } = excerptOf({
      lanes: ["a", "b"],
      rows: [..."0123456"].map((says) => ({ says, changes: [], lanes: [0], isFault: false, looks: [] })),
      messages: [0, 2, 4].map((sentAt) => ({ from: 0, to: 1, sentAt, endsAt: sentAt + 2, how: "arrives", label: "" })),
      state: { columns: [], rows: [] },
    }, 2)
    expect(rows.map(({ says }) => says)).toEqual(["0", "1", "… 3 steps", "5", "6"])
    expect(messages).toMatchObject([{ sentAt: 0, endsAt: 2 }, { sentAt: 2, endsAt: 4 }])
  })

  it("reports an error in a timer as a violation of noUncaughtError", async () => {
    const { property } = await withClient((db) => {
      setTimeout(() => JSON.parse(""), 5)
      return lock.client(db, "a")
    })
    expect(property).toBe("noUncaughtError")
  })

  it("suggests receipts for a handler that never calls the kit's effect", async () => {
    const { report } = await checkIdempotency({ store, handler: (db) => (key) => db.put(key, "").then(String) })
    expect(report).toContain("If the handler writes its effect to the store itself, add receipts")
  })

  it("suggests tryAcquire for an acquire that returns false", async () => {
    const { report } = await withClient((db) => {
      const { release, tryAcquire } = lock.client(db, "a")
      return { acquire: tryAcquire, release }
    })
    expect(report).toContain("If false means that the lock is taken, return false from a method named tryAcquire")
  })
})

describe("a mistake in the test", () => {
  const counter = (value: unknown) =>
    checkOptimisticLock({ store, client: () => ({ read: () => value as 0, update() {} }) })

  const breaker = (fields: object) => checkBreaker({ coolDown: 1_000, breaker: (service) => service, ...fields })

  it.each<[string, () => Promise<unknown>]>([
    ["unknown key ttl in the subject of checkLock", () => checkLock({ ...lock, ttl: 1 } as never)],
    ["client in the subject of checkLock is missing", () => checkLock({ store } as never)],
    ["lease in the subject of checkLock is 0; it must be a positive number", () => checkLock({ ...lock, lease: 0 })],
    ["renews in the subject of checkLock needs a lease", () => checkLock({ ...lock, renews: true })],
    ["unknown key runs in the options of checkLock", () => checkLock(lock, { runs: 1 } as never)],
    ["checkLock got the extra argument", () => Reflect.apply(assertLock, undefined, [lock, {}, { effort: 2 }])],
    ["maxSkew in the options of checkLock is 0", () => checkLock(lock, { maxSkew: 0 })],
    ["a fault in without is 'loss'", () => checkLock(lock, { without: ["loss" as never] })],
    ["a token that checkLock printed", () => checkLock(lock, { replay: "checkBalancer//1" })],
    ["replay is 'checkLock/xyz/1'", () => checkLock(lock, { replay: "checkLock/xyz/1" })],
    ["store returns undefined", () => checkLock({ ...lock, store: (async () => {}) as never })],
    ["client of checkLock returns a promise", () => withClient(async () => ({}))],
    ["client of checkLock returns undefined", () => withClient(() => {})],
    ["without the method release", () => withClient(() => ({ acquire() {}, unlock() {} }))],
    ["neither tryAcquire nor acquire", () => withClient(() => ({ lock() {}, release() {} }))],
    ["token of checkLock returns '1'", () => checkLock({ ...lock, token: String as never })],
    ["returns 5 for a new store", () => counter(5)],
    ["returns nothing; return a number", () => counter(undefined)],
    ["it must return a function", () => checkIdempotency({ store, handler: () => ({}) as never })],
    ["is 'fastest'; expected one of", () => checkBalancer({ policy: "fastest", create() {} } as never)],
    ["without the method pick", () => checkBalancer({ policy: "random", create: () => ({}) as never })],
    ["the name of a backend", () => checkBalancer({ policy: "random", create: ([a]) => ({ pick: () => a as never }) })],
    ["coolDown in the subject of checkBreaker is missing", () => breaker({ coolDown: undefined })],
    ["probes in the subject of checkBreaker is 0; expected an integer of at least 1", () => breaker({ probes: 0 })],
    ["probes in the subject of checkBreaker is 1.5", () => breaker({ probes: 1.5 })],
    ["contradicts rests: false", () => breaker({ rests: false, ignoresOldCalls: true })],
    ["a function that makes one call through it", () => breaker({ breaker: () => ({ fire() {} }) })],
  ])("is an error: %s", async (message, check) => {
    const result = check()
    await expect(result).rejects.toThrow(message)
    await expect(result).rejects.toMatchObject({ reason: "invalid" })
  })

  slow("is an error if a balancer searches forever for a healthy backend", async () => {
    const searching = checkBalancer({
      policy: "roundRobin",
      create: (backends) => {
        const down = new Set<string>()
        return {
          setHealth: (name, healthy) => healthy ? down.delete(name) : down.add(name),
          async pick() {
            do backends.push(backends.shift()!)
            while (down.has(backends[0].name))
            return backends[0].name
          },
        }
      },
    })
    await expect(searching).rejects.toThrow("loops forever when no backend is healthy")
  })

  slow("is an error that names the line of a retry loop without a sleep", async () => {
    const spinning = withClient((db) => ({
      async acquire() {
        while (!await db.put("lock", "", { at: 0 }));
      },
      release: () => db.delete("lock"),
    }))
    await expect(spinning).rejects.toThrow(/kits.test.ts:\d+/)
  })
})
