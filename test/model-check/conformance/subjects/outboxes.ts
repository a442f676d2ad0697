/**
 * Outboxes in several styles.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { checkOutbox } from "../../../../model-check/conformance/index.ts"
import { family } from "./family.ts"

interface Row {
  readonly id: number
  readonly order: string
  readonly created: number
  isSent?: boolean
  attempts?: number
  due?: number
}

/** A database whose sequence is not transactional, so that ids may commit out of order. */
class Database {
  #orders: Array<string> = []
  #outbox: Array<Row> = []
  #sequence = 0
  #cursor = 0
  async transaction(
    body: (tx: { addOrder(order: string): Promise<void>; addEvent(order: string): Promise<number> }) => unknown,
  ) {
    const [orders, events]: [Array<string>, Array<Row>] = [[], []]
    await body({
      addOrder: async (order) => void orders.push(order),
      addEvent: async (order) => (events.push({ id: ++this.#sequence, order, created: Date.now() }), this.#sequence),
    })
    this.#orders.push(...orders)
    this.#outbox = [...this.#outbox, ...events].toSorted((a, b) => a.id - b.id)
  }
  /** Assigns the id at the commit, as a change log does. */
  async append(order: string) {
    this.#orders.push(order)
    this.#outbox.push({ id: ++this.#sequence, order, created: Date.now() })
  }
  async orders() {
    return this.#orders
  }
  async unsent(above = 0) {
    return this.#outbox.filter(({ id, isSent }) => !isSent && id > above).slice(0, 100)
  }
  async update(ids: ReadonlyArray<number> | "all", change: Partial<Row>) {
    for (const row of this.#outbox) if (ids === "all" || ids.includes(row.id)) Object.assign(row, change)
  }
  async claim(lease: number) {
    const rows = this.#outbox.filter(({ due = 0, isSent }) => !isSent && due <= Date.now()).slice(0, 10)
    for (const row of rows) row.due = Date.now() + lease
    return rows
  }
  async cursor(next = this.#cursor) {
    return this.#cursor = next
  }
}

const base = {
  relays: 1,
  store: () => new Database(),
  remote: { callbacks: false },
  committed: (db: Database) => db.orders(),
  service: (db: Database) => (order: string) =>
    db.transaction(async (tx) => {
      await tx.addEvent(order)
      await tx.addOrder(order)
    }),
}

const polling = family("a relay that marks each event", {
  "writes the event in a later transaction": "noLostEvent",
  "writes the event in an earlier transaction": "onlyCommitted",
  "publishes inside the transaction": "onlyCommitted",
  "marks before it publishes": "noLostEvent",
  "marks an event whose publication failed": "noLostEvent",
  "polls above the last id": "noLostEvent",
  "polls above the last timestamp": "noLostEvent",
  "never marks": "progress",
  "stops after an error": "noLostEvent",
}, (bug, options) =>
  checkOutbox({
    ...base,
    service: (db, publish) => async (order) => {
      if (bug === "writes the event in an earlier transaction") await db.transaction((tx) => tx.addEvent(order))
      await db.transaction(async (tx) => {
        await tx.addOrder(order)
        if (!bug?.startsWith("writes the event")) await tx.addEvent(order)
        if (bug === "publishes inside the transaction") await publish(order)
      })
      if (bug === "writes the event in a later transaction") await db.transaction((tx) => tx.addEvent(order))
    },
    relay: (db, publish) => {
      const last = { id: 0, created: -1 }
      let isBusy = false
      return async () => {
        if (isBusy && bug === "stops after an error") return
        isBusy = true
        for (const { created, id, order } of await db.unsent(bug === "polls above the last id" ? last.id : 0)) {
          if (bug === "polls above the last timestamp" && created < last.created) continue
          if (bug === "marks before it publishes") await db.update([id], { isSent: true })
          if (bug === "marks an event whose publication failed") await publish(order).catch(() => {})
          else await publish(order)
          if (bug !== "never marks") await db.update([id], { isSent: true })
          Object.assign(last, { id, created })
        }
        isBusy = false
      }
    },
  }, options))

export const outboxes = [
  polling,
  family("a relay that loops over batches, with a consumer", {
    "marks all rows, not those that it has read": "noLostEvent",
    "marks up to the highest id": "noLostEvent",
    "marks a batch of which a part has failed": "noLostEvent",
    "draws a new event id for each attempt": "once",
    "deduplicates in memory": "once",
    "remembers only the last id": "once",
    "drops ids below the highest": "noLostEvent",
  }, (bug, options) =>
    checkOutbox({
      ...base,
      relay: (db, publish) => async () => {
        for (;; await sleep(500)) {
          const rows = await db.unsent()
          if (rows.length === 0) continue
          const results = await Promise.allSettled(
            rows.map(({ id, order }) => publish(order, bug?.startsWith("draws") ? crypto.randomUUID() : id)),
          )
          const sent = rows.filter((_, index) => results[index].status === "fulfilled").map(({ id }) => id)
          const isWhole = sent.length === rows.length
          const upTo = Array.from({ length: rows.at(-1)!.id }, (_, index) => index + 1)
          if (isWhole && bug === "marks all rows, not those that it has read") await db.update("all", { isSent: true })
          if (isWhole && bug === "marks up to the highest id") await db.update(upTo, { isSent: true })
          const isCareless = bug === "marks a batch of which a part has failed" && sent.length > 0
          await db.update(isCareless ? rows.map(({ id }) => id) : sent, { isSent: true })
        }
      },
      consumer: ({ apply, disk }) => {
        const seen = bug === "deduplicates in memory" ? new Map<string, any>() : disk
        return (order, id: number) => {
          const key = bug === "remembers only the last id" || bug === "drops ids below the highest" ? "last" : `${id}`
          if (bug === "drops ids below the highest" ? id <= seen.get(key) : id === seen.get(key)) return
          apply(order)
          seen.set(key, id)
        }
      },
    }, options)),
  family("two relays that claim rows, with backoff", {
    "never lets a claim expire": "noLostEvent",
    "gives up after ten attempts": "noLostEvent",
    "claims an event, but never marks it": "progress",
  }, (bug, options) =>
    checkOutbox({
      ...base,
      relays: 2,
      relay: (db, publish) => async () => {
        const lease = bug === "never lets a claim expire" ? Infinity : 300_000
        for (const { attempts = 0, id, order } of await db.claim(lease)) {
          const isSent = await publish(order).then(() => true, () => attempts === 9 && bug?.startsWith("gives up"))
          if (bug === "claims an event, but never marks it") continue
          await db.update([id], {
            isSent: Boolean(isSent),
            attempts: attempts + 1,
            due: Date.now() + 500 * 2 ** attempts,
          })
        }
      },
    }, options)),
  family("a cursor in a change log, and a fast path", {
    "saves the cursor before it publishes": "noLostEvent",
    "starts at the end of the log": "noLostEvent",
  }, (bug, options) =>
    checkOutbox({
      ...base,
      service: (db, publish) => async (order) => {
        await db.append(order)
        publish(order).catch(() => {})
      },
      relay: (db, publish) => {
        let isNew = true
        return async () => {
          const rows = await db.unsent(await db.cursor())
          const isSkipped = isNew && bug === "starts at the end of the log"
          isNew = false
          if (rows.length === 0) return
          if (bug === "saves the cursor before it publishes") await db.cursor(rows.at(-1)!.id)
          for (const { order } of isSkipped ? [] : rows) await publish(order)
          await db.cursor(rows.at(-1)!.id)
        }
      },
    }, options)),
]
