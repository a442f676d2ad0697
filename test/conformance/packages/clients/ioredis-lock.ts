/** `ioredis-lock`, used as in its README: https://www.npmjs.com/package/ioredis-lock/v/4.0.0 */
import ioredisLock from "ioredis-lock"
import Redis from "ioredis4"
import { type Locking, turnOf } from "../lock-package.ts"
import { connectTo } from "../redis-connections.ts"

export const ioredisLocking: Locking = async (servers, { commandTimeout, lease, waits = true }) => {
  const { clients: [client], end } = await connectTo(servers, { Client: Redis, commandTimeout })
  const lock = ioredisLock.createLock(client!, { timeout: lease, retries: waits ? 1_000 : 0, delay: 10 })
  return { acquire: () => lock.acquire("app:feature:lock"), release: () => lock.release(), [Symbol.asyncDispose]: end }
}

export default turnOf(ioredisLocking)
