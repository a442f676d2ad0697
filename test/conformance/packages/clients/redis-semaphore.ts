/** `redis-semaphore`, used as in its README: https://www.npmjs.com/package/redis-semaphore/v/5.8.0 */
import { RedlockMutex } from "redis-semaphore"
import { type Locking, turnOf } from "../lock-package.ts"
import { connectTo } from "../redis-connections.ts"

export const redisSemaphore: Locking = async (servers, { commandTimeout, lease, waits = true }) => {
  const { clients, end } = await connectTo(servers, { commandTimeout })
  const mutex = new RedlockMutex(clients, "job", {
    lockTimeout: lease,
    acquireAttemptsLimit: waits ? Infinity : 1,
    onLockLost: () => {},
  })
  return { acquire: () => mutex.acquire(), release: () => mutex.release(), [Symbol.asyncDispose]: end }
}

export default turnOf(redisSemaphore)
