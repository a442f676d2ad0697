/**
 * A transactional outbox with two relays that lease batches, and an idempotent consumer, with model-written bugs.
 *
 * @module
 */
import { checkOutbox } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

const BATCH = 10
const LEASE = 5000

class Database {
  orders: Array<string> = []
  events: Array<{ id: number; order: string; attempts: number; leasedUntil: number }> = []
  lastId = 0
  /** One transaction. */
  async insert(order: string, ...tables: Array<"orders" | "events">) {
    if (tables.includes("orders")) this.orders.push(order)
    if (tables.includes("events")) this.events.push({ id: ++this.lastId, order, attempts: 0, leasedUntil: 0 })
  }
  async lease(duration: number, maxAttempts: number) {
    const batch = this.events
      .filter(({ attempts, leasedUntil }) => leasedUntil <= Date.now() && attempts < maxAttempts)
      .slice(0, BATCH)
    for (const event of batch) {
      Object.assign(event, { attempts: event.attempts + 1, leasedUntil: Date.now() + duration })
    }
    return batch
  }
  async deleteRange(first: number, last: number) {
    this.events = this.events.filter(({ id }) => id < first || id > last)
  }
  async allOrders() {
    return this.orders
  }
}

export const leasedOutbox = family("leased outbox", {
  // The service crashes between the two transactions, after the order.
  eventAfterCommit: "noLostEvent",
  // The service crashes between the two transactions, after the event.
  eventBeforeCommit: "onlyCommitted",
  // The event is deleted although the broker never received it.
  publishNotAwaited: "noLostEvent",
  // `DELETE … WHERE id <= $1` also deletes an unpublished event that the other relay has leased.
  deletesUpToId: "noLostEvent",
  // The batch of a crashed relay is never leased again.
  leaseNeverExpires: "noLostEvent",
  // An outage of the broker outlasts the five attempts of an event.
  givesUpAfterFive: "noLostEvent",
  // Each attempt has a new event id, so the consumer does not recognise a duplicate.
  idPerAttempt: "once",
  // The consumer keeps only the highest id, and drops an event that a later one has overtaken.
  highWaterMark: "noLostEvent",
}, (bug, options) =>
  checkOutbox({
    relays: 2,
    store: () => new Database(),
    committed: (db) => db.allOrders(),
    service: (db) => async (order) => {
      if (bug === "eventAfterCommit") return db.insert(order, "orders").then(() => db.insert(order, "events"))
      if (bug === "eventBeforeCommit") return db.insert(order, "events").then(() => db.insert(order, "orders"))
      return db.insert(order, "orders", "events")
    },
    relay: (db, publish) => async () => {
      const batch = await db.lease(
        bug === "leaseNeverExpires" ? Infinity : LEASE,
        bug === "givesUpAfterFive" ? 5 : Infinity,
      )
      for (const { id, order } of batch) {
        const published = publish(order, bug === "idPerAttempt" ? crypto.randomUUID() : id)
        if (bug === "publishNotAwaited") published.catch(() => {})
        else await published
        await db.deleteRange(bug === "deletesUpToId" ? 0 : id, id)
      }
    },
    consumer: ({ apply, disk }) => (order, id: number) => {
      const key = bug === "highWaterMark" ? "highest" : `seen ${id}`
      if (bug === "highWaterMark" ? id <= (disk.get(key) ?? 0) : disk.get(key) !== undefined) return
      apply(order)
      disk.set(key, id)
    },
  }, options))
