import { setTimeout as sleep } from "node:timers/promises"
import { expect, it } from "vitest"
import { checkIdempotency } from "../../../model-check/conformance/index.ts"

/** A handler whose server refuses a key for this many milliseconds after it has returned the key's receipt. */
const refusing = (milliseconds: number) =>
  checkIdempotency(
    {
      recovers: false,
      remote: { ordered: true },
      store: (charge) => {
        const receipts: Record<string, string> = {}
        return { chargeOnce: async (key: string) => receipts[key] ??= charge(key) }
      },
      handler: (db) => {
        const refusedUntil: Record<string, number> = {}
        return async (key) => {
          if (refusedUntil[key] > Date.now()) return undefined
          const receipt = await db.chargeOnce(key)
          refusedUntil[key] = Date.now() + milliseconds
          return receipt
        }
      },
    },
    { effort: 0.05 },
  )

it("finds a server that refuses a key which it has completed", async () => {
  expect(await refusing(Infinity)).toMatchObject({ verdict: "violated", property: "progress" })
})

it("does not blame a server that refuses a completed key only briefly", async () => {
  expect(await refusing(1_000)).toMatchObject({ verdict: "passed" })
})

it("does not blame a slow handler whose keys expire after the retention", async () => {
  const { report } = await checkIdempotency(
    {
      remote: { ordered: true },
      store: () => {
        const rows: Record<string, { receipt?: string; expires: number }> = {}
        return {
          /** Returns the row of an earlier claim, if there is one. */
          async claim(key: string) {
            if (rows[key]?.expires > Date.now()) return rows[key]
            rows[key] = { expires: Date.now() + 90_000 }
            return undefined
          },
          complete: async (key: string, receipt: string) => rows[key].receipt = receipt,
        }
      },
      handler: (db, charge) => async (key) => {
        const earlier = await db.claim(key)
        return earlier ? earlier.receipt : db.complete(key, await sleep(5_000, key).then(charge))
      },
    },
    { effort: 0.05, without: ["lost", "late", "crash"] },
  )
  expect(report).toMatch(/^checkIdempotency passed/)
})
