import { createClient, WatchError } from "redis"

const redis = await createClient({ url: process.env["REDIS_URL"]! }).connect()

export const deposit = async (isFixed: boolean): Promise<void> => {
  if (isFixed) await redis.watch("balance")
  const balance = Number(await redis.get("balance"))
  try {
    await redis.multi().set("balance", balance + 10).exec() // lost update
  } catch (error) {
    if (!(error instanceof WatchError)) throw error
    await deposit(isFixed)
  }
}
