import { Wallet } from "@/wallet.entity"
import { DataSource } from "typeorm"

const db = new DataSource({ type: "postgres", url: process.env["DATABASE_URL"], entities: [Wallet] })

export const start = (): Promise<unknown> => db.initialize()

export const deposit = (isFixed: boolean): Promise<void> =>
  db.transaction(async (manager) => {
    const [wallet] = await manager.find(Wallet, isFixed ? { lock: { mode: "pessimistic_write" } } : {})
    await manager.update(Wallet, wallet.id, { balance: wallet.balance + 10 }) // lost update
  })

export const query = (text: string): Promise<unknown> => db.query(text)
