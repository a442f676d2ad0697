/** The idempotency kit on a handler whose claims and receipts expire. All times are in minutes. */
import { setTimeout as sleep } from "node:timers/promises"
import { expect, it } from "vitest"
import { checkIdempotency, type KitOptions } from "../../../model-check/conformance/index.ts"
import { Documents } from "./subjects/documents.ts"

const MINUTE = 60_000
const DAY = 1_440

interface Design {
  readonly claim: number
  readonly receipt: number
  readonly retention?: number
  /** Whether a duplicate polls until there is a receipt. */
  readonly polls?: boolean
  /** The milliseconds between its polls. */
  readonly gap?: number
  /** The period of an interval that each server sets. */
  readonly interval?: number
  /** The period of an interval that the store sets, and which no crash ends. */
  readonly cleanup?: number
  /** Whether the effect is a write to the store. */
  readonly isInStore?: boolean
  readonly recovers?: boolean
  /** How long the handler works before its effect. */
  readonly work?: number
  /** Whether it reads and writes its claim in two calls, so that two requests can both get it. */
  readonly isRacy?: boolean
  /** Is called with the milliseconds since the first request with the same key. */
  readonly onRequest?: (age: number) => void
}

class Orders extends Documents<string> {
  readonly #keys: Array<string> = []
  ship(key: string) {
    return `order-${this.#keys.push(key)}`
  }
  shipped(key: string) {
    return this.#keys.flatMap((one, at) => one === key ? [`order-${at + 1}`] : [])
  }
}

const firstRequests = new Map<string, number>()

const check = (
  { claim, cleanup, gap, interval, isInStore, isRacy, onRequest, polls, receipt, recovers, retention, work }: Design,
  options?: KitOptions,
) =>
  checkIdempotency(
    {
      ...retention && { retention: retention * MINUTE },
      ...isInStore && { receipts: (db: Orders, key: string) => db.shipped(key) },
      ...recovers !== undefined && { recovers },
      store: () => {
        firstRequests.clear()
        const db = new Orders()
        if (cleanup) {
          setInterval(() => db.delete("other"), cleanup * MINUTE).unref()
        }
        return db
      },
      handler: (db, charge) => {
        if (interval) setInterval(() => db.get("other").catch(() => {}), interval * MINUTE)
        return async (key) => {
          onRequest?.(Date.now() - firstRequests.getOrInsert(key, Date.now()))
          const isFree = !isRacy || (await db.get(key)).value === undefined
          if (isFree && await db.put(key, "", { ...!isRacy && { at: 0 }, ttl: claim * MINUTE })) {
            if (work) await sleep(work * MINUTE)
            const value = await (isInStore ? db.ship(key) : charge(key))
            await db.put(key, value, { ttl: receipt * MINUTE })
            return value
          }
          for (;; await sleep(gap ?? 100)) {
            const { value } = await db.get(key)
            if (value || !polls) return value || undefined
          }
        }
      },
    },
    { effort: 0.1, ...options },
  )

it.each<[Design, KitOptions?]>([
  [{ claim: 0.8, receipt: 10, retention: 1 }],
  [{ claim: 0.8, receipt: 10, retention: 1, recovers: true }],
  [{ claim: 5, receipt: 10, retention: 10 }],
  [{ claim: 9, receipt: 10, retention: 10 }],
  [{ claim: 9, receipt: 10, retention: 10 }, { without: ["crash"] }],
  [{ claim: DAY, receipt: 7 * DAY, retention: 7 * DAY }],
  [{ claim: DAY, receipt: 31 * DAY, retention: 30 * DAY }],
  [{ claim: Infinity, receipt: 7 * DAY, retention: 30 * DAY }],
  [{ claim: 30, receipt: 60, retention: 60, interval: 0.1 }],
  [{ claim: 30, receipt: 60, retention: 60, polls: true }],
  [{ claim: 30, receipt: 60, retention: 60, isInStore: true }],
  [{ claim: 30, receipt: 60, retention: 60, cleanup: 0.02 }],
  [{ claim: DAY / 2, receipt: DAY, retention: DAY, cleanup: 1 }],
  [{ claim: 30, receipt: 60, retention: 60, cleanup: 0.02, isInStore: true }],
  [{ claim: 10, receipt: 20, retention: 20, polls: true, gap: 1_000 }, { without: ["crash"] }],
  [{ claim: 30, receipt: 60, retention: 60, interval: 0.1 }, { without: ["crash"] }],
])("blames a key that expires within the retention: %j", async (design, options) => {
  const { property, replay } = await check(design, options)
  expect(property).toBe("atMostOnce")
  expect((await check(design, { ...options, replay: replay! })).property).toBe("atMostOnce")
})

it.each<Design>([
  { claim: DAY, receipt: DAY, retention: 1, work: 0.05, isInStore: true, isRacy: true },
  { claim: DAY, receipt: 5, retention: 10, work: 0.05, isInStore: true },
  { claim: DAY, receipt: 1.5, retention: 2, work: 0.2, isInStore: true },
  { claim: DAY, receipt: 1.5, retention: 2, work: 0.2 },
])("blames a slow handler although its repeat shows only after the retention: %j", async (design) => {
  expect((await check({ ...design, recovers: false }, { effort: 0.02 })).property).toBe("atMostOnce")
})

it.each([false, true])(
  "passes a slow handler whose keys last for the retention, in the store: %s",
  async (isInStore) => {
    const design = { claim: 1, receipt: 1, retention: 1, work: 0.2, isInStore, recovers: false }
    expect((await check(design, { effort: 0.02 })).verdict).toBe("passed")
  },
)

it.each<Design>([
  { claim: 1, receipt: 1, retention: 1 },
  { claim: 1.5, receipt: DAY, retention: 1 },
  { claim: 1, receipt: 1, retention: 1, isInStore: true, recovers: false },
  { claim: 90, receipt: 240, retention: 60 },
])("sends no request after a declared retention: %j", async (design) => {
  let oldest = 0
  const { report, verdict } = await check({ ...design, onRequest: (age) => oldest = Math.max(oldest, age) })
  expect(verdict).toBe("passed")
  expect(oldest / MINUTE / design.retention!).toSatisfy((share) => share > 0.9 && share < 1)
  expect(report).not.toContain("took effect twice")
})

it.each<Design>([
  { claim: 1.5, receipt: 1.5 },
  { claim: 10, receipt: 10 },
])("says that the effect was repeated after the default retention: %j", async (design) => {
  const { assumptions, report, verdict } = await check(design, { effort: 0.5 })
  expect(verdict).toBe("passed")
  expect(assumptions![0]).toMatch(
    /^No request is sent or still running more than .* ms .* took effect twice; retention/,
  )
  expect(report).toContain(assumptions![0])
})

it("allows a second effect if only progress has needed a retry after the retention", async () => {
  const { report, verdict } = await check({ claim: 1, receipt: 1, retention: 1, isInStore: true, recovers: true })
  expect([verdict, report]).toEqual(["passed", expect.stringContaining("took effect twice")])
})

it.each([false, true])("passes a handler whose keys never expire, with polls = %s", async (polls) => {
  const { report, verdict } = await check({ claim: Infinity, receipt: Infinity, retention: DAY, polls })
  expect(verdict).toBe("passed")
  expect(report).not.toContain("took effect twice")
  expect(report.includes("A blocked key outlives its retention.")).toBe(polls)
})

it("passes a retention of a month, and says if an interval has cut the wait short", async () => {
  const design = { claim: 31 * DAY, receipt: 31 * DAY, retention: 30 * DAY }
  const [idle, busy] = [await check(design), await check({ ...design, interval: 0.5 })]
  expect([idle.verdict, busy.verdict]).toEqual(["passed", "passed"])
  expect(idle.report).not.toContain("too many steps")
  expect(busy.report).toContain(
    "A completed key outlives its retention. In some executions, timers took too many steps",
  )
})

it("passes a correct handler whose store has a cleanup", async () => {
  expect((await check({ claim: DAY, receipt: DAY, retention: DAY, cleanup: 1 })).verdict).toBe("passed")
})
