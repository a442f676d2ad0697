/**
 * Leases whose clients have wrong clocks, with model-written bugs.
 *
 * @module
 */
import { checkLock } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

const LEASE = 1000
const maxSkew = 200

/** One row with an owner and an expiry. Each method is atomic, as an UPDATE is. */
class LeaseRow {
  row = { owner: "", expires: 0 }
  /** Uses the store's clock, unless the client sends its date. */
  async take(owner: string, duration: number, now = Date.now()) {
    if (this.row.expires > now) return false
    this.row = { owner, expires: now + duration }
    return true
  }
  async release(owner: string) {
    if (this.row.owner === owner) this.row.expires = 0
  }
}

const onStoreClock = family(
  "store's date with wrong clocks",
  {
    // A client whose clock is ahead finds the lease expired early.
    datedByClient: "mutualExclusion",
    // The holder's clock is set back, so `isHeld` stays true beyond the expiry in the store.
    deadlineOnWallClock: "mutualExclusion",
  },
  (bug, options) =>
    checkLock(
      {
        lease: LEASE,
        detectsLoss: true,
        sharedClient: true,
        store: () => new LeaseRow(),
        client(store) {
          const now = () => bug === "deadlineOnWallClock" ? Date.now() : performance.now()
          return {
            async tryAcquire() {
              const grant = { owner: crypto.randomUUID(), deadline: now() + LEASE }
              return await store.take(grant.owner, LEASE, bug === "datedByClient" ? Date.now() : undefined) && grant
            },
            isHeld: (grant: { deadline: number }) => now() < grant.deadline,
            release(grant: { owner: string; deadline: number }) {
              grant.deadline = 0
              return store.release(grant.owner)
            },
          }
        },
      },
      { maxSkew, ...options },
    ),
)

const withMargin = family("clients' dates with wrong clocks", {
  // The row outlives the lease by less than the clocks differ.
  marginTooSmall: "mutualExclusion",
}, (bug, options) =>
  checkLock(
    {
      lease: LEASE,
      sharedClient: true,
      store: () => new LeaseRow(),
      client: (store) => ({
        async tryAcquire() {
          const owner = crypto.randomUUID()
          const margin = bug === "marginTooSmall" ? maxSkew / 2 : maxSkew
          return await store.take(owner, LEASE + margin, Date.now()) && owner
        },
        release: (owner: string) => store.release(owner),
      }),
    },
    { maxSkew, ...options },
  ))

export const skewedLeases = [onStoreClock, withMargin]
