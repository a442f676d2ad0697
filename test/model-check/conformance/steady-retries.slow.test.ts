import { expect, it } from "vitest"
import { checkIdempotency } from "../../../model-check/conformance/index.ts"

/** A correct handler, whose store also refuses a request if `isExcessive` objects to the times of its key's requests. */
const limited = (isExcessive: (times: ReadonlyArray<number>, isCompleted: boolean) => boolean) =>
  checkIdempotency(
    {
      recovers: true,
      store: (ship) => {
        const requests: Record<string, Array<number>> = {}
        const leases: Record<string, number> = {}
        const receipts: Record<string, string> = {}
        return {
          async claim(key: string) {
            requests[key] = [...requests[key] ?? [], Date.now()]
            if (isExcessive(requests[key], key in receipts)) return false
            if (key in receipts) return true
            if (leases[key] > Date.now()) return false
            leases[key] = Date.now() + 40_000
            return true
          },
          shipOnce: async (key: string) => receipts[key] ??= ship(key),
        }
      },
      handler: (db) => async (key) => await db.claim(key) ? db.shipOnce(key) : undefined,
    },
    { effort: 0.05 },
  )

it("steady retries do not blame a handler that limits the attempts of a key", async () => {
  expect(await limited((times, isCompleted) => !isCompleted && times.length > 20)).toMatchObject({ verdict: "passed" })
})

it("steady retries do not blame a handler that limits the rate of requests", async () => {
  expect(await limited((times) => times.filter((time) => time > Date.now() - 60_000).length > 30))
    .toMatchObject({ verdict: "passed" })
})
