/**
 * Locks and idempotency keys on real Redis servers that fail over, with model-written bugs.
 *
 * @module
 */
import { createRequire } from "node:module"
import { checkIdempotency, checkLock } from "../../../model-check/conformance/index.ts"
import { redisServer } from "../../conformance/servers/redis.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

const LEASE = 1000
const RELEASE = `if redis.call("get", KEYS[1]) == ARGV[1] then redis.call("del", KEYS[1]) end`

/** The part of ioredis that is used here. Only the conformance tests install that package. */
interface Redis {
  set(key: string, value: string, ...options: Array<string | number>): Promise<"OK" | null>
  get(key: string): Promise<string | null>
  wait(replicas: number, timeout: number): Promise<number>
  eval(script: string, keys: number, ...args: Array<string>): Promise<unknown>
  flushdb(): Promise<unknown>
  disconnect(): void
}

/** The servers start on first use, so the other kits run without them. */
export const servers = new AsyncDisposableStack()
const clients: Array<Redis> = []

const emptyServers = async (count: number): Promise<Array<Redis>> => {
  while (clients.length < count) {
    const ioredis = createRequire(new URL("../../conformance/packages/", import.meta.url))("ioredis")
    const { port } = servers.use(await redisServer())
    clients.push(servers.adopt<Redis>(new ioredis.Redis(port, "127.0.0.1"), (client) => client.disconnect()))
  }
  return Promise.all(clients.slice(0, count).map((client) => client.flushdb().then(() => client)))
}

/** By default, ioredis resends the commands of a closed connection. */
const FAILS_OVER = { failover: true, remote: { resend: true } }

type Bug = "noWait" | "waitIgnored" | "waitResent"

/** Whether a replica has the key that this client has just set. */
const isReplicated = async (redis: Redis, key: string, value: string, bug: Bug | undefined): Promise<boolean> => {
  if (bug === "noWait") return true
  const isConfirmed = await redis.wait(1, 100) === 1 || bug === "waitIgnored"
  return isConfirmed && (bug === "waitResent" || await redis.get(key) === value)
}

const majorityLock = (count: number, bug: Bug | undefined) => ({
  ...FAILS_OVER,
  lease: LEASE,
  sharedClient: false,
  store: () => emptyServers(count),
  client(stores: Array<Redis>) {
    const release = (owner: string) => Promise.allSettled(stores.map((redis) => redis.eval(RELEASE, 1, "job", owner)))
    return {
      async tryAcquire() {
        const owner = crypto.randomUUID()
        const take = async (redis: Redis) =>
          await redis.set("job", owner, "PX", LEASE, "NX") === "OK" && isReplicated(redis, "job", owner, bug)
        const grants = await Promise.all(stores.map((redis) => take(redis).catch(() => false)))
        if (2 * grants.filter(Boolean).length > count) return owner
        await release(owner)
        return false
      },
      release,
    }
  },
})

const oneServer = family("one server with failover", {
  // The promoted replica has missed the key.
  noWait: "mutualExclusion",
  // WAIT times out, and the client goes on.
  waitIgnored: "mutualExclusion",
  // WAIT succeeds on a new connection, which has written nothing.
  waitResent: "mutualExclusion",
}, (bug, options) => checkLock(majorityLock(1, bug), options))

const threeServers = family("three servers with failover", {
  // A holder has a bare majority, and one server of it loses the key.
  noWait: "mutualExclusion",
}, (bug, options) => checkLock(majorityLock(3, bug), options))

export const replicatedLocks = [oneServer, threeServers]

export const replicatedClaims = family("claims with failover", {
  // In each case, the promoted replica has missed the claim, so a retry charges again.
  noWait: "atMostOnce",
  waitIgnored: "atMostOnce",
  waitResent: "atMostOnce",
}, (bug, options) =>
  checkIdempotency({
    ...FAILS_OVER,
    recovers: false,
    store: async () => (await emptyServers(1))[0],
    handler: (redis, charge) => async (key) => {
      const claim = crypto.randomUUID()
      if (await redis.set(`claim:${key}`, claim, "NX") === null) return redis.get(`receipt:${key}`)
      if (!await isReplicated(redis, `claim:${key}`, claim, bug)) return null
      const receipt = await charge(key)
      await redis.set(`receipt:${key}`, receipt)
      return receipt
    },
  }, options))
