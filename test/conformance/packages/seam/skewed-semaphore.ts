/**
 * A program that tries to take the only permit of redis-semaphore's `Semaphore`, on a clock that is ahead.
 *
 * @module
 */
import { Redis } from "ioredis"
import { Semaphore } from "redis-semaphore"

/** The permit lasts for an hour, by the dates that the clients send. */
export const LEASE = 3_600_000

/** Returns whether the client has got the permit. */
export const tryPermit = (redis: Redis): Promise<boolean> =>
  new Semaphore(redis, "permit", 1, { lockTimeout: LEASE, acquireAttemptsLimit: 1, refreshInterval: 0 }).tryAcquire()

if (import.meta.main) {
  const [url, lead] = process.argv.slice(2)
  const { now } = Date
  Date.now = () => now() + Number(lead)
  const redis = new Redis(url)
  process.stdout.write(String(await tryPermit(redis)))
  redis.disconnect()
}
