import { describe, expect, it } from "vitest"
import {
  checkAtomicCommit,
  checkIdempotency,
  checkLock,
  checkOptimisticLock,
  checkOutbox,
  type KitResult,
} from "../../../model-check/conformance/index.ts"
import { withOpenFacts } from "../../../model-check/conformance/kit/open-facts.ts"
import { type KitSettings, settingsOf } from "../../../model-check/conformance/kit/options.ts"
import { invalid } from "../../../model-check/simulation/base/simulation-error.ts"
import { slow, slowGroup } from "../../support/slow.ts"

const QUICK = { effort: 0.02 }

const failedFacts = ({ openFacts = [] }: KitResult): Array<string> =>
  openFacts.flatMap(({ name, result }) => result.property ? [`${name}: ${result.property}`] : [])

describe("the searches for open facts", () => {
  const PASS: KitResult = { verdict: "passed", executions: 10, report: "passed" }
  const VIOLATION: KitResult = { verdict: "violated", property: "small", executions: 1, report: "too large" }
  const RELEVANT = { detectsLoss: true, relays: true, recovers: false }
  const open = (subject: object, check: (subject: any, settings: KitSettings) => KitResult, lenient = PASS) =>
    withOpenFacts(
      "checkSize",
      lenient,
      { subject, settings: settingsOf("checkSize") },
      RELEVANT,
      async (...test) => check(...test),
    )

  it("make one fact strict at a time, with a share of the budget", async () => {
    const seen: Array<unknown> = []
    const result = await open({}, ({ detectsLoss, recovers, relays }, { effort }) => {
      seen.push([detectsLoss, relays, recovers, effort])
      return PASS
    })
    expect(seen).toEqual([[true, 1, undefined, 0.25], [false, 2, undefined, 1]])
    expect(result).toMatchObject({ verdict: "passed", executions: 30 })
    expect(result.report.split("\n").slice(1)).toEqual([
      "  detectsLoss is open: no violation with detectsLoss: true in 10 executions; declare it for a longer search",
      "  relays is open: no violation with relays: 2 in 10 executions",
    ])
  })

  it("do not run for a declared fact, or after a violation", async () => {
    expect(await open({ detectsLoss: false, relays: 1 }, () => VIOLATION)).toBe(PASS)
    expect(await open({}, () => PASS, VIOLATION)).toBe(VIOLATION)
  })

  it("ask only about the fact that fails", async () => {
    const { report, verdict } = await open({}, ({ relays }) => relays === 2 ? VIOLATION : PASS)
    expect([verdict, ...report.split("\n")]).toEqual([
      "incomplete",
      "checkSize is incomplete: the verdict depends on a fact that the test leaves open.",
      "  Can two relays overlap, as during a deployment?",
      "  If not, add relays: 1 to the subject.",
      "  If so, add relays: 2, which gives:",
      "too large",
    ])
  })

  it("report a violation if the failing workload also fails under the lenient value", async () => {
    const result = await open({}, ({ relays }, { replay }) => {
      if (relays === 2) return { ...VIOLATION, replay: "strict" }
      return replay === undefined ? PASS : { ...VIOLATION, replay: "lenient", report: `found from ${replay}` }
    })
    expect(result).toEqual({ ...VIOLATION, executions: 21, replay: "lenient", report: "found from lenient" })
  })

  it("cost no verdict by their own limits, but drop no failure", async () => {
    const cut: KitResult = { verdict: "incomplete", executions: 1, report: "cut off", replay: "checkSize/0/1" }
    expect((await open({}, () => cut)).verdict).toBe("passed")
    expect((await open({}, () => ({ ...cut, isSuspect: true }))).verdict).toBe("incomplete")
    const { report } = await open({}, () => {
      throw invalid("isHeld means something else")
    })
    expect(report).toMatch(/add detectsLoss: false[^]*isHeld means something else/)
  })

  it("call the methods of a subject with private fields", async () => {
    class Subject {
      #result = PASS
      result(): KitResult {
        return this.#result
      }
    }
    expect((await open(new Subject(), (subject) => subject.result())).verdict).toBe("passed")
  })
})

slowGroup("a kit asks", () => {
  const counter = () => {
    const row = { value: 0 }
    return {
      get: async () => row.value,
      swap: async (old: number, next: number) => row.value === old && (row.value = next, true),
    }
  }

  slow("about sharedClient if a client keeps its next value in a field", async () => {
    const subject = {
      store: counter,
      client: (db: ReturnType<typeof counter>) => {
        let next = 0
        return {
          read: () => db.get(),
          async update(change: (value: number) => number) {
            const old = await db.get()
            next = change(old)
            return await db.get() === old && db.swap(old, next)
          },
        }
      },
      remote: { ordered: true },
    }
    const result = await checkOptimisticLock(subject, QUICK)
    expect([result.verdict, ...failedFacts(result)]).toEqual(["incomplete", "sharedClient: noLostUpdate"])
    const { replay } = result.openFacts![0].result
    expect((await checkOptimisticLock({ ...subject, sharedClient: true }, { replay: replay! })).verdict).toBe(
      "violated",
    )
    expect((await checkOptimisticLock(subject, { replay: replay! })).report).toBe(result.openFacts![0].result.report)
    const options = { ...QUICK, replay: replay! }
    expect((await checkOptimisticLock({ ...subject, sharedClient: false }, options)).verdict).toBe("passed")
    // After an edit, the whole search follows, and not only that with a shared client.
    const client = (db: ReturnType<typeof counter>) => ({
      read: () => db.get(),
      update: (change: (value: number) => number) => db.get().then((old) => db.swap(old, change(old))),
    })
    expect(await checkOptimisticLock({ ...subject, client }, options)).toMatchObject({
      verdict: "passed",
      openFacts: [{ name: "sharedClient" }],
      warnings: [{ kind: "staleToken" }],
    })
  })

  slow("nothing if only the strict search has had the workload of a bug that needs no shared client", async () => {
    const subject = {
      remote: { ordered: true },
      store: () => {
        let holder: string | undefined
        return {
          // Only a workload with a shared client has a caller that arrives at 50 ms.
          take: async (owner: string, time: number) => (time === 50 ? holder = owner : holder ??= owner) === owner,
          free: async (owner: string) => holder === owner && (holder = undefined),
        }
      },
      client: (db: any) => ({
        async tryAcquire() {
          const owner = crypto.randomUUID()
          return await db.take(owner, Date.now() % 1_000) && owner
        },
        release: (owner: string) => db.free(owner),
      }),
    }
    const options = { effort: 0.02, without: ["late", "pause"] } as const
    expect((await checkLock({ ...subject, sharedClient: false }, options)).verdict).toBe("passed")
    const { property, replay, report, warnings } = await checkLock(subject, options)
    expect([property, warnings]).toEqual(["mutualExclusion", undefined])
    expect(report).not.toContain("share")
    expect((await checkLock({ ...subject, sharedClient: false }, { ...options, replay: replay! })).report).toBe(report)
  })

  slow("about ordered if a read is sent without waiting for the write before it", async () => {
    const check = (remote: object, options = {}) =>
      checkIdempotency(
        {
          recovers: false,
          remote,
          store: (charge) => {
            const receipts: Record<string, string> = {}
            return {
              chargeOnce: async (key: string) => void (receipts[key] ??= charge(key)),
              find: async (key: string) => receipts[key] ?? "no receipt",
            }
          },
          handler: (db) => async (key) => (await Promise.all([db.chargeOnce(key), db.find(key)]))[1],
        },
        { effort: 0.05, without: ["lost"], ...options },
      )
    const result = await check({})
    expect(failedFacts(result)).toEqual(["ordered: sameResponse"])
    expect(result.report).toContain("If not, add remote: { ordered: true } to the subject.")
    expect((await check({}, { replay: result.openFacts![0].result.replay })).property).toBe("sameResponse")
    expect((await check({ ordered: true })).verdict).toBe("passed")
  })

  slow("about recovers if a fake claims a key and charges it in two calls", async () => {
    const result = await checkIdempotency(
      {
        remote: { ordered: true },
        store: (charge) => {
          const receipts = new Map<string, string | undefined>()
          return {
            claim: async (key: string) => !receipts.has(key) && receipts.set(key, undefined).size > 0,
            pay: async (key: string) => receipts.set(key, charge(key)).get(key),
            find: async (key: string) => receipts.get(key),
          }
        },
        handler: (db) => async (key) => await db.claim(key) ? db.pay(key) : db.find(key),
      },
      { effort: 0.1 },
    )
    expect([result.verdict, ...failedFacts(result)]).toEqual(["incomplete", "recovers: progress"])
  })

  slow("about recovers if a commit protocol keeps its state in memory", async () => {
    const result = await checkAtomicCommit({
      participant: ({ vote }) => {
        let state = vote ? "prepared" : "aborted"
        return { state: () => state, vote: () => vote, end: (decision: string) => state = decision }
      },
      coordinator: ({ participants }) => ({
        async run() {
          const commits = (await Promise.all(participants.map((one) => one.vote()))).every(Boolean)
          await Promise.all(participants.map((one) => one.end(commits ? "committed" : "aborted")))
          return commits
        },
      }),
      state: (participant) => participant.state(),
    }, QUICK)
    expect(result).toMatchObject({
      verdict: "incomplete",
      openFacts: [{ name: "recovers", result: { verdict: "violated" } }],
    })
  })

  slow("about relays if a relay removes as many events as it has published", async () => {
    const result = await checkOutbox(
      {
        store: () => {
          const orders: Array<string> = []
          const events: Array<string> = []
          return {
            place: async (order: string) => (orders.push(order), events.push(order)),
            oldest: async () => events[0],
            dropOldest: async () => events.shift(),
            orders: async () => orders,
          }
        },
        service: (db) => (order) => db.place(order),
        relay: (db, publish) => async () => {
          const order = await db.oldest()
          if (order !== undefined) await publish(order).then(() => db.dropOldest())
        },
        committed: (db) => db.orders(),
      },
      { ...QUICK, without: ["lost", "late", "crash"] },
    )
    expect([result.verdict, ...failedFacts(result)]).toEqual(["incomplete", "relays: noLostEvent"])
  })
})
