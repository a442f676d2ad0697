/**
 * A fenced lease and a semaphore on Redis-like stores, with model-written bugs.
 *
 * @module
 */
import { checkLock } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

const LEASE = 1000
const PERMITS = 2

/** One key with a TTL, and a counter. Each method is atomic, as a Lua script is. */
class LeaseStore {
  key = { owner: "", expires: 0 }
  counter = 0
  async owner() {
    return this.#owner()
  }
  async increment() {
    return ++this.counter
  }
  /** Returns the fencing token, or nothing if the lock is taken. */
  async acquire(owner: string, ttl: number, counterExpires: boolean) {
    if (this.#owner() !== undefined) return undefined
    if (counterExpires && this.key.owner !== "") this.counter = 0
    this.key = { owner, expires: Date.now() + ttl }
    return ++this.counter
  }
  async expire(ttl: number, ifOwner = this.key.owner) {
    if (this.#owner() !== ifOwner) return false
    this.key.expires = Date.now() + ttl
    return true
  }
  async delete(ifOwner = this.key.owner) {
    if (this.#owner() === ifOwner) this.key = { owner: "", expires: 0 }
  }
  #owner() {
    return this.key.expires > Date.now() ? this.key.owner : undefined
  }
}

interface Grant {
  readonly owner: string
  readonly token: number
  deadline: number
}

const lease = family("fenced lease", {
  // A holder that has overrun its lease deletes the key of its successor.
  releaseIgnoresOwner: "mutualExclusion",
  // The lease passes to another client between the GET and the PEXPIRE, which then reports success.
  extendChecksInClient: "mutualExclusion",
  // A crash between SETNX and PEXPIRE leaves a key that never expires.
  ttlSetSeparately: "progress",
  // Two clients draw their tokens in one order, and get the lock in the other.
  tokenDrawnBeforeGrant: "fencing",
  // The counter expires with the key, so the holder after an expired lease gets token 1 again.
  counterExpires: "fencing",
  // After a late reply, `isHeld` stays true beyond the expiry in the store.
  deadlineFromReply: "mutualExclusion",
  // Two callers in one process have the same owner, so the release of an expired grant frees the current one.
  ownerIsProcessId: "mutualExclusion",
}, (bug, options) =>
  checkLock({
    lease: LEASE,
    detectsLoss: true,
    sharedClient: true,
    token: (grant: Grant) => grant.token,
    store: () => new LeaseStore(),
    client: (store, id) => ({
      async tryAcquire() {
        const owner = bug === "ownerIsProcessId" ? id : crypto.randomUUID()
        const start = Date.now()
        const drawn = bug === "tokenDrawnBeforeGrant" ? await store.increment() : undefined
        const token = await store.acquire(
          owner,
          bug === "ttlSetSeparately" ? Infinity : LEASE,
          bug === "counterExpires",
        )
        if (token === undefined) return undefined
        if (bug === "ttlSetSeparately") await store.expire(LEASE, owner)
        return { owner, token: drawn ?? token, deadline: (bug === "deadlineFromReply" ? Date.now() : start) + LEASE }
      },
      async extend(grant: Grant) {
        const start = Date.now()
        const isExtended = bug === "extendChecksInClient"
          ? await store.owner() === grant.owner && await store.expire(LEASE)
          : await store.expire(LEASE, grant.owner)
        if (isExtended) grant.deadline = start + LEASE
        return isExtended
      },
      isHeld: (grant: Grant) => Date.now() < grant.deadline,
      async release(grant: Grant) {
        grant.deadline = 0
        await store.delete(bug === "releaseIgnoresOwner" ? undefined : grant.owner)
      },
    }),
  }, options))

const semaphore = family("semaphore", {
  // Two clients count the same free permit, and both add themselves.
  countThenAdd: "mutualExclusion",
  // The comparison admits one holder too many.
  offByOne: "mutualExclusion",
  // The permits of crashed holders are never reclaimed.
  neverPurges: "progress",
  // A holder that has overrun its lease returns the permit of another.
  releasesAnyPermit: "mutualExclusion",
  // Only the first holder sets the TTL of the set, so the permits of later holders expire early.
  oneTtlForAll: "mutualExclusion",
}, (bug, options) =>
  checkLock({
    lease: LEASE,
    permits: PERMITS,
    store() {
      let holders: Array<{ owner: string; expires: number }> = []
      const count = () => {
        if (bug !== "neverPurges") holders = holders.filter(({ expires }) => expires > Date.now())
        return holders.length
      }
      const add = (owner: string) => {
        const shared = bug === "oneTtlForAll" ? holders[0]?.expires : undefined
        return holders.push({ owner, expires: shared ?? Date.now() + LEASE }) > 0
      }
      return {
        count: async () => count(),
        add: async (owner: string) => add(owner),
        addIfFree: async (owner: string) => count() < (bug === "offByOne" ? PERMITS + 1 : PERMITS) && add(owner),
        async remove(owner: string) {
          const at = holders.findIndex((holder) => holder.owner === owner)
          if (at >= 0 || bug === "releasesAnyPermit") holders.splice(at, 1)
        },
      }
    },
    client: (store) => ({
      async tryAcquire() {
        const owner = crypto.randomUUID()
        if (bug === "countThenAdd") return await store.count() < PERMITS && await store.add(owner) && owner
        return await store.addIfFree(owner) && owner
      },
      release: (owner: string) => store.remove(owner),
    }),
  }, options))

export const locks = [lease, semaphore]
