/**
 * A small service as people write one: Hono, Drizzle on a module-level pool, pino and `fetch`. It knows nothing of
 * Touchstone. The routes under `/v1` have a bug each, which those under `/v2` repair.
 *
 * @module
 */
import { eq } from "drizzle-orm"
import { drizzle } from "drizzle-orm/node-postgres"
import { boolean, integer, pgTable, timestamp } from "drizzle-orm/pg-core"
import { Hono } from "hono"
import { Pool } from "pg"
import pino from "pino"

const stock = pgTable("stock", { id: integer().primaryKey(), units: integer().notNull() })
const orders = pgTable("orders", {
  id: integer().primaryKey(),
  cents: integer().notNull(),
  paid: boolean().notNull(),
  created: timestamp().defaultNow(),
})

export const pool = new Pool({ connectionString: process.env["DATABASE_URL"] })
const db = drizzle(pool)
const log = pino(pino.destination(process.env["LOG_FILE"] ?? 1))

const charge = async (cents: number, headers: Record<string, string>): Promise<Response> => {
  for (let attempt = 1;; attempt++) {
    try {
      const request = { method: "POST", headers, body: JSON.stringify({ cents }), signal: AbortSignal.timeout(5_000) }
      return await fetch("https://payments.example/charges", request)
    } catch (error) {
      log.warn({ attempt, err: error }, "the charge failed")
      if (attempt === 3) throw error
    }
  }
}

export const app = new Hono()
  .post("/:version/orders/:id/pay", async (c) => {
    const id = Number(c.req.param("id"))
    const [order] = await db.select().from(orders).where(eq(orders.id, id))
    if (order === undefined) return c.notFound()
    if (!order.paid) {
      await charge(order.cents, c.req.param("version") === "v1" ? {} : { "idempotency-key": `order-${id}` })
      await db.update(orders).set({ paid: true }).where(eq(orders.id, id))
      log.info({ id }, "paid")
    }
    return c.json({ ...order, paid: true })
  })
  .post("/:version/stock/:id/reserve", async (c) => {
    const id = Number(c.req.param("id"))
    const units = await db.transaction(async (tx) => {
      const query = tx.select().from(stock).where(eq(stock.id, id))
      const [item] = await (c.req.param("version") === "v1" ? query : query.for("update"))
      await tx.update(stock).set({ units: item!.units - 1 }).where(eq(stock.id, id))
      return item!.units - 1
    })
    log.info({ id, units }, "reserved")
    return c.json({ units })
  })
  .onError((error, c) => {
    log.error(error)
    return c.json({ error: "internal" }, 500)
  })
