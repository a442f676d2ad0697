/** The idempotency kit on a handler whose claims and receipts expire. */
import { expect, it } from "vitest"
import { checkIdempotency } from "../../../model-check/conformance/index.ts"
import { Documents } from "./subjects/documents.ts"

const MINUTE = 60_000

const check = (claimTtl: number, receiptTtl: number, subject: { retention?: number } = {}, replay?: string) =>
  checkIdempotency({
    ...subject,
    store: () => new Documents<string>(),
    handler: (db, charge) => async (key) => {
      if (!await db.put(key, "", { at: 0, ttl: claimTtl })) return (await db.get(key)).value || undefined
      const receipt = await charge(key)
      await db.put(key, receipt, { ttl: receiptTtl })
      return receipt
    },
  }, { effort: 0.1, ...replay && { replay } })

// Doubling intervals alone would retry after 8 and 16 minutes, and so miss the second claim.
it.each([5, 9])("blames a claim that expires after %i minutes of a retention of 10", async (minutes) => {
  const subject = [minutes * MINUTE, 10 * MINUTE, { retention: 10 * MINUTE }] as const
  const { property, replay } = await check(...subject)
  expect(property).toBe("atMostOnce")
  expect((await check(...subject, replay)).property).toBe("atMostOnce")
})

it.each([{}, { retention: 10 * MINUTE }])("says that a later retry repeated the effect, with %j", async (subject) => {
  const { assumptions, report, verdict } = await check(10 * MINUTE, 10 * MINUTE, subject)
  expect(verdict).toBe("passed")
  expect(assumptions![0]).toMatch(/^No client retries after .* ms\. .* took effect twice.*; set retention/)
  expect(report).toContain(assumptions![0])
})

it("assumes nothing about retries if no key expires", async () => {
  const { report, verdict } = await check(Infinity, Infinity, { retention: 10 * MINUTE })
  expect(verdict).toBe("passed")
  expect(report).not.toContain("No client retries")
})
