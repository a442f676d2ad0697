/** `redlock`, used as in its README: https://www.npmjs.com/package/redlock/v/4.2.0 */
import Redis from "ioredis4"
import Redlock, { type Lock } from "redlock"
import { type Locking, turnOf } from "../lock-package.ts"
import { connectTo } from "../redis-connections.ts"

export const redlock: Locking = async (servers, { commandTimeout, lease, waits = true }) => {
  const { clients, end } = await connectTo(servers, { Client: Redis, commandTimeout })
  const redlock = new Redlock(clients, { retryCount: waits ? 1_000 : 0, retryDelay: 20, retryJitter: 10 })
  let lock: Lock | undefined
  return {
    acquire: async () => lock = await redlock.lock("locks:job", lease),
    release: async () => lock?.unlock(),
    [Symbol.asyncDispose]: end,
  }
}

export default turnOf(redlock)
