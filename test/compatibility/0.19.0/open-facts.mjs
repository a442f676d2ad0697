// Subjects that fail only under the strict value of a fact. Each takes the kits, its declarations, and options.
const cell = () => {
  let [value, until] = [null, 0]
  const get = () => until > Date.now() ? value : null
  return {
    get,
    swap: (old, next, ttl = Infinity) => get() === old && Boolean([value, until] = [next, Date.now() + ttl]),
  }
}

const lock = (client) => ({ checkLock }, declared, options) =>
  checkLock({ lease: 1000, store: cell, remote: { ordered: true }, client, ...declared }, options)

export const ownerInField = lock((db) => {
  let owner
  return {
    async tryAcquire() {
      const mine = crypto.randomUUID()
      return await db.swap(null, mine, 1000) && Boolean(owner = mine)
    },
    release: () => db.swap(owner, null),
  }
})

export const alwaysHeld = lock((db) => ({
  async tryAcquire() {
    const owner = crypto.randomUUID()
    return await db.swap(null, owner, 1000) && owner
  },
  release: (owner) => db.swap(owner, null),
  isHeld: () => true,
}))

export const valueInField = ({ checkOptimisticLock }, declared, options) =>
  checkOptimisticLock({
    store: cell,
    remote: { ordered: true },
    client(db) {
      let old
      return {
        read: async () => await db.get() ?? 0,
        async update(change) {
          const next = change((old = await db.get()) ?? 0)
          await new Promise((resolve) => setTimeout(resolve, 1))
          const isSwapped = await db.swap(old, next)
          if (isSwapped) old = next
          return isSwapped
        },
      }
    },
    ...declared,
  }, options)

export const claimStays = ({ checkIdempotency }, declared, options) =>
  checkIdempotency({
    remote: { ordered: true },
    store(charge) {
      const receipts = new Map()
      return {
        claim: (key) => !receipts.has(key) && Boolean(receipts.set(key, null)),
        complete: (key) => receipts.set(key, charge(key)).get(key),
        find: (key) => receipts.get(key),
      }
    },
    handler: (db) => async (key) => await db.claim(key) ? db.complete(key) : db.find(key),
    ...declared,
  }, options)
