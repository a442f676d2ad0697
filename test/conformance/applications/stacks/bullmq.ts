import { Queue, Worker } from "bullmq"
import { deposit } from "./ioredis.ts"

const connection = { url: process.env["REDIS_URL"]! }
const queue = new Queue("deposits", { connection })

export const enqueue = (isFixed: boolean): Promise<unknown> => queue.add("deposit", { isFixed })

export const startWorker = async (): Promise<() => Promise<void>> => {
  const worker = new Worker("deposits", ({ data }) => deposit(data.isFixed), { connection })
  return () => worker.close()
}
