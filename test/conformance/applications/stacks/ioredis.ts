import { Redis } from "ioredis"

const redis = new Redis(process.env["REDIS_URL"]!)

export const deposit = async (isFixed: boolean): Promise<unknown> => {
  if (isFixed) return await redis.incrby("balance", 10)
  const balance = Number(await redis.get("balance"))
  return await redis.set("balance", balance + 10) // lost update
}
