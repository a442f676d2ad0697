/**
 * Locks in several styles.
 *
 * @module
 */
import { Effect, Schedule } from "effect"
import { setTimeout as sleep } from "node:timers/promises"
import { checkLock } from "../../../../model-check/conformance/index.ts"
import { Documents } from "./documents.ts"
import { family } from "./family.ts"

const store = (): Documents<string> => new Documents()

export const leaseRow = family("a row with an expiry time", {
  "takes over a stale row unconditionally": "mutualExclusion",
  "releases unconditionally": "mutualExclusion",
  "expires 5 % early": "mutualExclusion",
  "extends by half a lease": "mutualExclusion",
  "takes a failed extension for a success": "mutualExclusion",
  "forgets the new revision after extending": "progress",
  "never takes over": "progress",
  "uses the clock as its token": "fencing",
}, (bug, options) =>
  checkLock({
    sharedClient: false,
    lease: 8_000,
    store: () => new Documents<number>(),
    client: (db) => ({
      async tryAcquire() {
        const start = Date.now()
        const { revision, value: until = 0 } = await db.get("lease")
        if (until > (bug === "never takes over" ? 0 : Date.now())) return null
        const at = bug === "takes over a stale row unconditionally" && until > 0 ? undefined : revision
        const own = await db.put("lease", Date.now() + (bug === "expires 5 % early" ? 7_600 : 8_000), { at })
        return own !== false &&
          { at: own, token: 2n ** 60n + BigInt(bug === "uses the clock as its token" ? start : own) }
      },
      async extend(grant: { at: number; token: bigint }) {
        const until = Date.now() + (bug === "extends by half a lease" ? 4_000 : 8_000)
        const at = await db.put("lease", until, { at: grant.at })
          .catch(() => bug === "takes a failed extension for a success" && grant.at)
        if (at && bug !== "forgets the new revision after extending") grant.at = at
        return at !== false
      },
      release: ({ at }) => db.put("lease", 0, bug === "releases unconditionally" ? {} : { at }),
    }),
    token: ({ token }) => token,
  }, options))

const renewed = (renews: boolean) => (bug: string | undefined, options = {}) =>
  checkLock({
    sharedClient: false,
    lease: 3_000,
    renews,
    store,
    client: (db) => ({
      async acquire() {
        const owner = crypto.randomUUID()
        while (!await db.put("lock", owner, { at: 0, ttl: 3_000 })) await sleep(250)
        const renew = async (): Promise<unknown> =>
          bug === "renews by overwriting"
            ? db.put("lock", owner, { ttl: 3_000 })
            : await db.touch("lock", owner, 3_000) ||
              (bug === "retakes the lock after its release" && db.put("lock", owner, { at: 0, ttl: 3_000 }))
        const start = bug === "renews only once" ? setTimeout : setInterval
        const tick = bug === "does not handle a failed renewal" ? renew : () => renew().catch(() => {})
        return { owner, timer: start(tick, bug === "renews too late" ? 3_000 : 1_000) }
      },
      async release({ owner, timer }) {
        if (bug === "keeps renewing if the release fails") await db.delete("lock", owner)
        if (bug !== "retakes the lock after its release") clearInterval(timer)
        await db.delete("lock", owner)
      },
    }),
  }, options)

export const locks = [
  leaseRow,
  family("a renewed lease", {
    "does not handle a failed renewal": "noUncaughtError",
    "renews only once": "mutualExclusion",
    "renews too late": "mutualExclusion",
    "renews by overwriting": "mutualExclusion",
    "retakes the lock after its release": "progress",
    "keeps renewing if the release fails": "progress",
  }, renewed(true)),
  family(
    "a renewed lease that is declared as a plain one",
    { "renews by overwriting": "mutualExclusion" },
    renewed(false),
  ),
  family(
    "a file with a heartbeat",
    { "removes a stale file that was just replaced": "mutualExclusion" },
    (bug, options) =>
      checkLock(
        {
          sharedClient: false,
          lease: 5_000,
          renews: true,
          store: () => new Documents<number>(),
          client: (files) => ({
            async tryAcquire() {
              const { value: modified = Infinity } = await files.get("lock")
              if (modified + 5_000 < Date.now()) await files.delete("lock", bug ? undefined : modified)
              let written = Date.now()
              if (!await files.put("lock", written, { at: 0 })) return false
              const beat = () => files.put("lock", written = Date.now())
              const timer = setInterval(beat, 2_100)
              return () => (clearInterval(timer), files.delete("lock", written))
            },
            release: (unlock) => unlock(),
          }),
        },
        { ...options, without: ["late", "lost", "pause"] },
      ),
  ),
  family("a long lease with fast polling, in Effect", {
    "compares the owner in the client": "mutualExclusion",
    "sets the expiry in a second call": "progress",
  }, (bug, options) =>
    checkLock({
      sharedClient: false,
      lease: 30_000,
      store,
      client: (db, id) => ({
        acquire: Effect.fnUntraced(function*() {
          const ttl = bug === "sets the expiry in a second call" ? Infinity : 30_000
          yield* Effect.tryPromise(() => db.put("lock", id, { at: 0, ttl }))
            .pipe(Effect.filterOrFail(Boolean), Effect.retry(Schedule.spaced(100)))
          if (ttl === Infinity) yield* Effect.tryPromise(() => db.touch("lock", id, 30_000))
        }),
        release: () =>
          Effect.tryPromise(async () =>
            bug === "compares the owner in the client"
              ? (await db.get("lock")).value === id && db.delete("lock")
              : db.delete("lock", id)
          ),
      }),
    }, options)),
  family("a majority of three servers", {
    "is content with one vote": "mutualExclusion",
    "keeps the votes of a failed attempt": "progress",
  }, (bug, options) =>
    checkLock({
      sharedClient: false,
      lease: 2_000,
      store: () => [store(), store(), store()],
      client: (servers) => {
        const release = (owner: string) => Promise.allSettled(servers.map((db) => db.delete("lock", owner)))
        const tryAcquire = async (): Promise<string | undefined> => {
          const owner = crypto.randomUUID()
          const votes = servers.map((db) => db.put("lock", owner, { at: 0, ttl: 2_000 }).catch(() => false))
          if (
            (await Promise.all(votes)).filter(Boolean).length >= (bug === "is content with one vote" ? 1 : 2)
          ) return owner
          if (bug !== "keeps the votes of a failed attempt") await release(owner)
          return undefined
        }
        return { tryAcquire, release }
      },
    }, options)),
  family("a queue at the server", {
    "wakes all waiters": "mutualExclusion",
    "keeps only two waiters": "progress",
    "gives up without leaving the queue": "progress",
  }, (bug, options) =>
    checkLock({
      sharedClient: false,
      store: () => {
        const queue: Array<() => void> = []
        return {
          enter: () =>
            new Promise<void>((admit) => {
              if (bug === "keeps only two waiters" && queue.length === 3) return
              if (queue.push(admit) === 1) admit()
            }),
          async leave() {
            queue.shift()
            for (const admit of bug === "wakes all waiters" ? queue : queue.slice(0, 1)) admit()
          },
        }
      },
      client: (server) => ({
        acquire: () =>
          new Promise<void>((resolve, reject) => {
            if (bug === "gives up without leaving the queue") setTimeout(reject, 1_000, new Error("timed out"))
            server.enter().then(resolve, reject)
          }),
        release: () => server.leave(),
      }),
    }, options)),
]
