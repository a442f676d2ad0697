/**
 * Further designs for the lock, optimistic lock and idempotency kits. Each bug needs a feature or workload of its own.
 *
 * @module
 */
import { Effect, Ref } from "effect"
import { setTimeout as sleep } from "node:timers/promises"
import { checkIdempotency, checkLock, checkOptimisticLock } from "../../../../model-check/conformance/index.ts"
import { Documents } from "./documents.ts"
import { family } from "./family.ts"

const LEASE = 2_000
const DAY = 86_400_000

/** Each method is one script of a server. */
class Leases {
  #holders: Array<{ owner: string; until: number; isShared: boolean }> = []
  #token = 0
  #lastGrant = Date.now()
  readonly #bug: string | undefined
  readonly #permits: number

  constructor(bug?: string, permits = 1) {
    this.#bug = bug
    this.#permits = permits
  }

  async take(owner: string, isShared = false, until = Date.now() + LEASE): Promise<number | false> {
    const holders = this.#holders.filter((holder) => holder.until > Date.now())
    // As with a sorted set of readers, only an exclusive attempt removes expired entries.
    if (!isShared) this.#holders = [...holders]
    if (holders.filter((holder) => !(isShared && holder.isShared)).length >= this.#permits) {
      if (this.#bug === "renews the TTL when it refuses") holders[0].until = until
      return false
    }
    const first = this.#bug === "keeps the TTL of the first holder" ? holders[0] : undefined
    this.#holders.push({ owner, isShared, until: first?.until ?? until })
    return this.increment()
  }

  async increment(): Promise<number> {
    const isExpired = this.#bug === "lets its counter expire after 30 days" && Date.now() - this.#lastGrant > 30 * DAY
    this.#lastGrant = Date.now()
    return this.#token = isExpired ? 1 : this.#token + 1
  }

  async drop(owner: string, isShared = false): Promise<void> {
    if (this.#bug === "releases all holders" && this.#holders.some((holder) => holder.owner === owner)) {
      this.#holders = []
    }
    if (this.#bug === "releases the oldest reader" && this.#holders[0]?.isShared && isShared) this.#holders.shift()
    else this.#holders = this.#holders.filter((holder) => holder.owner !== owner)
  }
}

const clientOf = (leases: Leases, isShared = false, name = "") => ({
  async tryAcquire() {
    const owner = name || crypto.randomUUID()
    return await leases.take(owner, isShared) !== false && owner
  },
  release: (owner: string) => leases.drop(owner, isShared),
})

const ONE_TTL = { "keeps the TTL of the first holder": "mutualExclusion", "releases all holders": "mutualExclusion" }

export const lockDesigns = [
  family("a fenced lock with isHeld", {
    "draws the token in a second call": "fencing",
    "lets its counter expire after 30 days": "fencing",
    "renews the TTL when it refuses": "progress",
    "uses its id as the owner, which a late release matches": "mutualExclusion",
    "counts its lease from the reply": "mutualExclusion",
    "stays busy after an error": "progress",
    "believes in its lease 5 % too long": "mutualExclusion",
    "never believes in its lease": "progress",
  }, (bug, options) =>
    checkLock({
      remote: { ordered: true },
      sharedClient: false,
      lease: LEASE,
      store: async () => new Leases(bug),
      token: ({ token }) => token,
      detectsLoss: true,
      client: (leases, id) => {
        let isBusy = false
        const trusted = bug === "believes in its lease 5 % too long" ? 1.05 : bug === undefined ? 0.8 : 1
        return {
          async tryAcquire() {
            const [start, owner] = [Date.now(), bug?.startsWith("uses its id") ? id : crypto.randomUUID()]
            if (isBusy) return false
            isBusy = bug === "stays busy after an error"
            let token = await leases.take(owner)
            isBusy = false
            if (token && bug === "draws the token in a second call") token = await leases.increment()
            return token !== false &&
              { owner, token, since: bug === "counts its lease from the reply" ? Date.now() : start }
          },
          isHeld: ({ since }) => bug !== "never believes in its lease" && Date.now() < since + trusted * LEASE,
          release: ({ owner }) => leases.drop(owner),
        }
      },
    }, options)),
  family(
    "a lock that renews itself",
    {
      "takes a failed renewal for a success": "mutualExclusion",
      "ignores a refused renewal": "mutualExclusion",
      "trusts a renewal 3 % too long": "mutualExclusion",
    },
    (bug, options) =>
      checkLock({
        remote: { ordered: true },
        sharedClient: false,
        lease: LEASE,
        renews: true,
        detectsLoss: true,
        store: () => new Documents<string>(),
        client: (db) => ({
          async tryAcquire() {
            const lease = { owner: crypto.randomUUID(), until: Date.now() + LEASE }
            if (!await db.put("lock", lease.owner, { at: 0, ttl: LEASE })) return false
            const renew = async (start = Date.now()): Promise<void> => {
              const isRenewed = await db.touch("lock", lease.owner, LEASE)
                .then((isOwner) => isOwner || bug === "ignores a refused renewal")
                .catch(() => bug?.startsWith("takes") && start < lease.until)
              if (isRenewed) lease.until = start + (bug?.startsWith("trusts") ? 1.03 : 1) * LEASE
            }
            return { lease, timer: setInterval(renew, LEASE / 5) }
          },
          isHeld: ({ lease }) => Date.now() < lease.until,
          release({ lease, timer }) {
            clearInterval(timer)
            return db.delete("lock", lease.owner)
          },
        }),
      }, options),
  ),
  ...["a synchronous", "an asynchronous"].map((kind) =>
    family(
      `a lock with ${kind} isHeld that steps down after a failed renewal`,
      { "deletes its key, and still believes in it": "mutualExclusion" },
      (bug, options) =>
        checkLock({
          remote: { ordered: true },
          sharedClient: false,
          lease: LEASE,
          renews: true,
          detectsLoss: true,
          store: () => new Documents<string>(),
          client: (db) => ({
            async tryAcquire() {
              const lease = { owner: crypto.randomUUID(), until: Date.now() + LEASE }
              if (!await db.put("lock", lease.owner, { at: 0, ttl: LEASE })) return false
              let hasSteppedDown = false
              const timer = setInterval(async (start = Date.now()) => {
                if (await db.touch("lock", lease.owner, LEASE).catch(() => false)) {
                  if (!hasSteppedDown) lease.until = start + LEASE
                  return
                }
                hasSteppedDown = true
                clearInterval(timer)
                if (!bug) lease.until = 0
                await db.delete("lock", lease.owner).catch(() => {})
              }, LEASE / 5)
              return { lease, timer }
            },
            isHeld: ({ lease }) =>
              kind === "a synchronous" ? Date.now() < lease.until : Promise.resolve(Date.now() < lease.until),
            release({ lease, timer }) {
              clearInterval(timer)
              return db.delete("lock", lease.owner)
            },
          }),
        }, options),
    )
  ),
  family(
    "a TTL of four declared leases",
    { "releases any owner's lock": "mutualExclusion" },
    (bug, options) =>
      checkLock({
        remote: { ordered: true },
        sharedClient: false,
        lease: LEASE / 4,
        store: () => new Documents<string>(),
        client: (db) => ({
          async tryAcquire() {
            const owner = crypto.randomUUID()
            return await db.put("lock", owner, { at: 0, ttl: LEASE }) !== false && owner
          },
          release: (owner) => db.delete("lock", bug ? undefined : owner),
        }),
      }, options),
  ),
  family("withLock", {
    "does not await the section": "mutualExclusion",
    "does not release after an error": "progress",
    "runs the section after its last attempt": "mutualExclusion",
    "computes the expiry before it waits": "mutualExclusion",
    "keeps the owner in the shared client": "mutualExclusion",
  }, (bug, options) =>
    checkLock({
      remote: { ordered: true },
      lease: LEASE,
      sharedClient: true,
      store: () => new Leases(),
      client: (leases) => {
        let latest: string
        return {
          async withLock(section) {
            const owner = latest = crypto.randomUUID()
            const until = bug === "computes the expiry before it waits" ? Date.now() + LEASE : undefined
            for (let tried = 1; !await leases.take(owner, false, until); tried++) {
              if (tried === 10 && bug === "runs the section after its last attempt") break
              await sleep(500)
            }
            const release = () => leases.drop(bug === "keeps the owner in the shared client" ? latest : owner)
            if (bug === "does not await the section") return Promise.all([section(), release()])
            return bug === "does not release after an error" ? section().then(release) : section().finally(release)
          },
        }
      },
    }, options)),
  family(
    "a semaphore",
    ONE_TTL,
    (bug, options) =>
      checkLock(
        {
          remote: { ordered: true },
          sharedClient: false,
          lease: LEASE,
          permits: 3,
          store: () => new Leases(bug, 3),
          client: (leases) => clientOf(leases),
        },
        options,
      ),
  ),
  family(
    "a semaphore without a lease",
    { "lets a waiter in after 10 s": "mutualExclusion" },
    (bug, options) =>
      checkLock({
        remote: { ordered: true },
        sharedClient: false,
        permits: 3,
        store: () => new Leases(bug, 3),
        client: (leases, id) => ({
          async acquire() {
            const patience = Date.now() + (bug ? 10_000 : Infinity)
            while (!await leases.take(id, false, Infinity) && Date.now() < patience) await sleep(1_000)
          },
          release: () => leases.drop(id),
        }),
      }, options),
  ),
  family("a reader–writer lock", {
    ...ONE_TTL,
    "releases the oldest reader": "mutualExclusion",
    "names the readers of a client alike": "mutualExclusion",
  }, (bug, options) =>
    checkLock({
      remote: { ordered: true },
      lease: LEASE,
      sharedMode: true,
      sharedClient: true,
      store: () => new Leases(bug),
      client: (leases, id) => ({
        ...clientOf(leases),
        shared: clientOf(leases, true, bug?.startsWith("names") ? id : ""),
      }),
    }, options)),
  family("an election", {
    "stops campaigning after an error": "progress",
    "leads until a renewal is refused": "mutualExclusion",
    "takes a failed renewal for a success": "mutualExclusion",
    "renews with a read and a write": "mutualExclusion",
    "trusts its lease 3 % too long": "mutualExclusion",
  }, (bug, options) =>
    checkLock({
      remote: { ordered: true },
      lease: LEASE,
      store: () => new Documents<string>(),
      client: (db, id) => {
        let until = 0
        const renew = async (): Promise<unknown> =>
          bug === "renews with a read and a write"
            ? (await db.get("leader"))?.value === id && db.put("leader", id, { ttl: LEASE })
            : db.touch("leader", id, LEASE)
        const campaign = async (): Promise<void> => {
          const start = Date.now()
          const renewal = renew()
          const isRenewed = await (bug?.startsWith("takes") ? renewal.catch(() => start < until) : renewal)
          const leads = isRenewed || await db.put("leader", id, { at: 0, ttl: LEASE })
          const trusted = bug === "leads until a renewal is refused" ? Infinity : bug?.startsWith("trusts") ? 1.03 : 1
          until = leads ? start + trusted * LEASE : 0
        }
        const again = (): unknown => sleep(700).then(loop)
        const loop = (): unknown => campaign().then(again, () => bug === "stops campaigning after an error" || again())
        loop()
        return { isHeld: () => Date.now() < until }
      },
    }, options)),
  family(
    "an election whose leader deletes its key after a failed renewal",
    {
      "steps down only after the deletion": "mutualExclusion",
      "steps down late, with a safety margin": "mutualExclusion",
    },
    (bug, options) =>
      checkLock({
        remote: { ordered: true },
        lease: LEASE,
        store: () => new Documents<string>(),
        client: (db) => {
          let until = 0
          const term = async (owner = crypto.randomUUID(), start = Date.now()): Promise<void> => {
            if (!await db.put("leader", owner, { at: 0, ttl: LEASE }).catch(() => false)) return
            do {
              until = start + (bug?.endsWith("margin") ? 0.7 : 1) * LEASE
              await sleep(LEASE / 5)
              start = Date.now()
            } while (await db.touch("leader", owner, LEASE).catch(() => false))
            if (!bug) until = 0
            await db.delete("leader", owner).catch(() => {})
            until = 0
          }
          const loop = (): unknown => term().then(() => sleep(LEASE / 5)).then(loop)
          loop()
          return { isHeld: () => Date.now() < until }
        },
      }, options),
  ),
  family(
    "an election whose leader resigns",
    { "deletes the key unconditionally": "mutualExclusion" },
    (bug, options) =>
      checkLock({
        remote: { ordered: true },
        lease: LEASE,
        store: () => new Documents<string>(),
        client: (db) => {
          let until = 0
          const term = async (owner = crypto.randomUUID(), start = Date.now()): Promise<void> => {
            if (!await db.put("leader", owner, { at: 0, ttl: LEASE })) return
            for (let renewal = 0; renewal < 3; renewal++) {
              until = start + LEASE
              await sleep(0.3 * LEASE)
              start = Date.now()
              if (!await db.touch("leader", owner, LEASE)) break
            }
            until = 0
            await db.delete("leader", bug ? undefined : owner)
            // It sits out the next term, so only a third candidate can take the deleted key.
            await sleep(LEASE)
          }
          const loop = (): unknown => term().catch(() => {}).then(() => sleep(0.3 * LEASE)).then(loop)
          loop()
          return { isHeld: () => Date.now() < until }
        },
      }, options),
  ),
  family(
    "an election in Effect",
    { "counts its lease from the reply": "mutualExclusion" },
    (bug, options) =>
      checkLock({
        remote: { ordered: true },
        lease: LEASE,
        store: () => {
          let leader = { id: "", until: 0 }
          return {
            campaign: (id: string) =>
              Effect.sync(() => {
                if (leader.id === id || leader.until <= Date.now()) leader = { id, until: Date.now() + LEASE }
                return leader.id === id && leader.until
              }),
          }
        },
        client: (db, id) => {
          let until = 0
          db.campaign(id).pipe(
            Effect.map((end) => until = end === false ? 0 : bug ? Date.now() + LEASE : end),
            Effect.ignore,
            Effect.andThen(Effect.sleep(700)),
            Effect.forever,
            Effect.runFork,
          )
          return { isHeld: () => Date.now() < until }
        },
      }, options),
  ),
]

export const optimisticLockDesigns = [
  family("a store in Effect", {
    "retries the write": "noEffectOnConflict",
    "takes an unchanged version after an error for a conflict": "noEffectOnConflict",
  }, (bug, options) =>
    checkOptimisticLock({
      remote: { ordered: true },
      sharedClient: false,
      store: () =>
        Effect.map(Ref.make({ value: 0, version: 0 }), (ref) => ({
          row: Ref.get(ref),
          save: (value: number, version: number) =>
            Ref.modify(ref, (row) => row.version === version ? [true, { value, version: version + 1 }] : [false, row]),
        })),
      client: (table) => ({
        read: () => Effect.map(table.row, ({ value }) => value),
        update: (change) =>
          Effect.flatMap(table.row, ({ value, version }) =>
            table.save(change(value), version).pipe(
              Effect.retry({ times: bug === "retries the write" ? 1 : 0 }),
              Effect.catchIf(
                () => bug?.startsWith("takes") === true,
                (error) =>
                  Effect.flatMap(
                    table.row,
                    (row) => row.version === version ? Effect.succeed(false) : Effect.fail(error),
                  ),
              ),
            )),
      }),
    }, options)),
]

export const handlerDesigns = [
  family("a transaction behind a map of requests", {
    "truncates the key": "sameResponse",
    "forgets a key after an hour": "atMostOnce",
    "keeps a failed request in the map": "progress",
  }, (bug, options) =>
    checkIdempotency({
      remote: { ordered: true },
      recovers: true,
      retention: DAY,
      store: (ship) => {
        const saved = new Map<string, { receipt: string; until: number }>()
        return async (key: string) => {
          const id = bug === "truncates the key" ? key.slice(0, 32) : key
          const until = Date.now() + (bug === "forgets a key after an hour" ? 3_600_000 : DAY)
          if ((saved.get(id)?.until ?? 0) <= Date.now()) saved.set(id, { receipt: ship(key), until })
          return saved.get(id)!.receipt
        }
      },
      handler: (transact) => {
        const running: Record<string, Promise<string>> = {}
        return (key) => running[key] ??= transact(key).finally(() => bug?.startsWith("keeps") || delete running[key])
      },
    }, options)),
  family("an effect in the store", {
    "looks for the order in a separate call": "atMostOnce",
    "returns its own receipt for a duplicate": "sameResponse",
  }, (bug, options) =>
    checkIdempotency({
      remote: { ordered: true },
      recovers: true,
      store: () => {
        const orders: Array<{ key: string; id: string }> = []
        const find = (key: string) => orders.filter((order) => order.key === key).map(({ id }) => id)
        return {
          find,
          insert(key: string, id: string) {
            if (bug?.startsWith("looks") || find(key).length === 0) orders.push({ key, id })
            return find(key)[0]
          },
        }
      },
      receipts: (db, key) => db.find(key),
      handler: (db) => async (key) => {
        const id = crypto.randomUUID()
        const stored = (await db.find(key))[0] ?? await db.insert(key, id)
        return bug?.startsWith("returns") ? id : stored
      },
    }, options)),
]
