/** `@sesamecare-oss/redlock`, used as in its README: https://www.npmjs.com/package/@sesamecare-oss/redlock/v/1.4.0 */
import { type Lock, Redlock } from "@sesamecare-oss/redlock"
import { type Locking, turnOf } from "../lock-package.ts"
import { connectTo } from "../redis-connections.ts"

export const sesamecareRedlock: Locking = async (servers, { commandTimeout, lease, waits = true }) => {
  const { clients, end } = await connectTo(servers, { commandTimeout })
  const redlock = new Redlock(clients)
  const settings = { retryCount: waits ? 1_000 : 0, retryDelay: 20, retryJitter: 10 }
  let lock: Lock | undefined
  return {
    acquire: async () => lock = await redlock.acquire(["job"], lease, settings),
    release: async () => lock?.release(),
    [Symbol.asyncDispose]: end,
  }
}

export default turnOf(sesamecareRedlock)
