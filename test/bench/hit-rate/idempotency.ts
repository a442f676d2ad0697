/**
 * Idempotency keys with a TTL around a remote payment, with model-written bugs.
 *
 * @module
 */
import { checkIdempotency } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

const HOUR = 3_600_000
const TTL = 24 * HOUR
const PENDING = "pending"

class Cache {
  entries = new Map<string, { value: string; expires: number }>()
  async get(key: string) {
    return this.#live(key)
  }
  async set(key: string, value: string, ttl: number, ifAbsent = false) {
    if (ifAbsent && this.#live(key) !== undefined) return false
    this.entries.set(key, { value, expires: Date.now() + ttl })
    return true
  }
  async delete(key: string) {
    this.entries.delete(key)
  }
  #live(key: string) {
    const entry = this.entries.get(key)
    return entry && entry.expires > Date.now() ? entry.value : undefined
  }
}

export const idempotencyKeys = family("idempotency keys", {
  // Two duplicates both find no key, and both charge.
  checkThenSet: "atMostOnce",
  // A charge whose reply was lost frees the key, and the retry charges again.
  releasesOnError: "atMostOnce",
  // A server crashes after the charge, its claim expires after 30 s, and a retry charges again.
  claimExpiresEarly: "atMostOnce",
  // The TTL of a receipt is passed in seconds instead of milliseconds, so a retry after 87 s charges again.
  ttlInSeconds: "atMostOnce",
  // A duplicate whose claim fails with an error charges anyway.
  failsOpen: "atMostOnce",
  // A concurrent duplicate gets the marker of the claim as its receipt.
  returnsMarker: "sameResponse",
}, (bug, options) =>
  checkIdempotency({
    retention: HOUR,
    store: () => new Cache(),
    handler(cache, charge) {
      const claim = async (key: string) => {
        if (bug === "checkThenSet") return await cache.get(key) === undefined && cache.set(key, PENDING, TTL)
        const claimed = cache.set(key, PENDING, bug === "claimExpiresEarly" ? 30_000 : TTL, true)
        return bug === "failsOpen" ? claimed.catch(() => true) : claimed
      }
      return async (key) => {
        if (!await claim(key)) {
          const saved = await cache.get(key)
          return saved === PENDING && bug !== "returnsMarker" ? undefined : saved
        }
        const receipt = await charge(key).catch(async (error: unknown) => {
          if (bug === "releasesOnError") await cache.delete(key)
          throw error
        })
        await cache.set(key, receipt, bug === "ttlInSeconds" ? TTL / 1000 : TTL)
        return receipt
      }
    },
  }, options))
