import { PgBoss } from "pg-boss"
import { deposit } from "./pg.ts"

const boss = await new PgBoss(process.env["DATABASE_URL"]!).start()
await boss.createQueue("deposits")

export const enqueue = (isFixed: boolean): Promise<unknown> => boss.send("deposits", { isFixed })

export const startWorker = async (): Promise<() => Promise<void>> => {
  await boss.work<{ isFixed: boolean }>("deposits", async ([{ data }]) => void await deposit(data.isFixed))
  return () => boss.stop()
}
