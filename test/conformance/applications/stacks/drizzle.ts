import { integer, pgTable } from "drizzle-orm/pg-core"
import { drizzle } from "drizzle-orm/postgres-js"

const db = drizzle(process.env["DATABASE_URL"]!)
const wallet = pgTable("wallet", { balance: integer().notNull() })

export const deposit = (isFixed: boolean): Promise<void> =>
  db.transaction(async (tx) => {
    const query = tx.select().from(wallet)
    const [{ balance }] = await (isFixed ? query.for("update") : query)
    await tx.update(wallet).set({ balance: balance + 10 }) // lost update
  })

export const query = (text: string): Promise<unknown> => db.execute(text)
