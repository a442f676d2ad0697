/** `redlock-universal`, used as in its README: https://www.npmjs.com/package/redlock-universal/v/0.8.5 */
import { createRedlock, IoredisAdapter, type LockHandle } from "redlock-universal"
import { type Locking, turnOf } from "../lock-package.ts"
import { connectTo } from "../redis-connections.ts"

export const redlockUniversal: Locking = async (servers, { commandTimeout, lease, waits = true }) => {
  const { clients, end } = await connectTo(servers)
  const adapters = clients.map((client) =>
    new IoredisAdapter(client, { ...(commandTimeout !== undefined && { timeout: commandTimeout }) })
  )
  const lock = createRedlock({ adapters, key: "job", ttl: lease, retryAttempts: waits ? 1_000 : 0, retryDelay: 20 })
  let handle: LockHandle | undefined
  return {
    acquire: async () => handle = await lock.acquire(),
    release: async () => handle && lock.release(handle),
    [Symbol.asyncDispose]: end,
  }
}

export default turnOf(redlockUniversal)
