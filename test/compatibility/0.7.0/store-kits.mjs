// Faulty subjects of the lock, optimistic lock and idempotency kits. Each runs with the kits that it is given.
const keys = () => {
  const entries = new Map()
  const get = (key) => entries.get(key)?.until > Date.now() ? entries.get(key).value : null
  const set = (key, value, ttl = Infinity) => Boolean(entries.set(key, { value, until: Date.now() + ttl }))
  return {
    get,
    set,
    setNx: (key, value, ttl) => get(key) === null && set(key, value, ttl),
    swap: (key, old, value, ttl) => get(key) === old && set(key, value, ttl),
    drop: (key, value) => get(key) === value && entries.delete(key),
  }
}
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

const lock = (changes) => ({ checkLock }, options) =>
  checkLock({
    lease: 1000,
    store: keys,
    client: (db, id) => ({
      tryAcquire: () => db.setNx("lock", id, 1000),
      release: () => db.drop("lock", id),
      ...changes(db, id),
    }),
  }, options)

const counter = (update) => ({ checkOptimisticLock }, options) =>
  checkOptimisticLock({
    store: keys,
    client: (db) => ({ read: async () => await db.get("n") ?? 0, update: (change) => update(db, change) }),
  }, options)

const swap = async (db, change) => {
  const old = await db.get("n")
  return db.swap("n", old, change(old ?? 0))
}

const handler = (ttl, onError) => ({ checkIdempotency }, options) =>
  checkIdempotency({
    store: keys,
    handler: (db, charge) => async (key) => {
      if (!await db.setNx(key, "", ttl)) return await db.get(key) || null
      const receipt = await charge(key).catch((error) => onError(db, key, error))
      return await db.set(key, receipt) && receipt
    },
  }, options)

export const releaseInTwoCalls = lock((db, id) => ({
  release: async () => await db.get("lock") === id && db.set("lock", null),
}))
export const expiryInSecondCall = lock((db, id) => ({
  tryAcquire: async () => await db.setNx("lock", id) && db.set("lock", id, 1000),
}))
export const secondMethodGivesUp = lock((db, id) => ({
  isHeld: () => true,
  async acquire() {
    for (let tried = 0; tried < 3 && !await db.setNx("lock", id, 1000); tried++) await sleep(40)
  },
}))
export const blindExtension = lock((db, id) => ({ extend: () => db.set("lock", id, 1000) }))
export const blindWrite = counter(async (db, change) => db.set("n", change(await db.get("n") ?? 0)))
export const retryAfterError = counter((db, change) => swap(db, change).catch(() => swap(db, change)))
export const claimExpires = handler(100_000, (_db, _key, error) => Promise.reject(error))
export const claimFreed = handler(Infinity, (db, key, error) => db.drop(key, "").then(() => Promise.reject(error)))
