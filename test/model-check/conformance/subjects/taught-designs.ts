/**
 * The designs of the tutorials' suites and of the manual, as ordinary code. A bug of a tutorial has the name of its
 * configuration.
 *
 * @module
 */
import { randomInt, randomUUID } from "node:crypto"
import { setTimeout as sleep } from "node:timers/promises"
import {
  checkAtomicCommit,
  checkBalancer,
  checkConsensus,
  checkIdempotency,
  checkLock,
  type CommitState,
} from "../../../../model-check/conformance/index.ts"
import { consensus } from "./consensus.ts"
import { Documents } from "./documents.ts"
import { type Family, family } from "./family.ts"
import { severalTransactions } from "./locking-commit.ts"

const roundRobin = family("tutorials/round-robin", {
  "throws-dice": "fairShare",
  "no-health-check": "onlyHealthy",
  "counts-the-living": "fairShare",
}, (bug, options) =>
  checkBalancer({
    policy: "roundRobin",
    create: (backends) => {
      const servers = backends.map(({ name }) => name)
      const down = new Set<string>()
      let i = 0
      return {
        setHealth: (name, isUp) => isUp ? down.delete(name) : down.add(name),
        pick() {
          const healthy = servers.filter((name) => !down.has(name))
          if (bug === "throws-dice") return healthy[randomInt(healthy.length || 1)]
          if (bug === "counts-the-living") return healthy[i++ % healthy.length]
          if (bug === "no-health-check" || healthy.length === 0) return servers[i++ % servers.length]
          while (down.has(servers[i % servers.length])) i++
          return servers[i++ % servers.length]
        },
      }
    },
  }, options))

const redisLock = family("tutorials/redis-lock", {
  "answer-ignored": "mutualExclusion",
  "set-overwrites": "mutualExclusion",
  "deletes-anothers": "mutualExclusion",
  "does-not-notice": "mutualExclusion",
  "needs-longer": "mutualExclusion",
}, (bug, options) =>
  checkLock({
    sharedClient: false,
    // A client that does not watch its lease trusts the lock for longer than the key lives, or for ever.
    ...bug !== "does-not-notice" && { lease: bug === "needs-longer" ? 20_000 : 10_000 },
    store: () => new Documents<string>(),
    client: (redis) => ({
      async tryAcquire() {
        const owner = randomUUID()
        const isSet = await redis.put("lock", owner, { at: bug === "set-overwrites" ? undefined : 0, ttl: 10_000 })
        return (isSet !== false || bug === "answer-ignored") && owner
      },
      release: (owner) => redis.delete("lock", bug === "deletes-anothers" ? undefined : owner),
    }),
  }, options))

const twoPhaseCommit = family("tutorials/two-phase-commit", {
  "nobody-commits": "progress",
  "commit-not-awaited": "progress",
  "rollback-not-awaited": "progress",
  "decides-again": "agreement",
  "exception-escapes": "progress",
  "no-time-out": "progress",
  "no-identifier": "agreement",
  "no-log": "agreement",
  "no-log-of-participant": "progress",
}, (bug, options) => {
  // A rollback that names no transaction applies to the one that is prepared.
  if (bug === "no-identifier") return severalTransactions.check("rolls back the holder of the lock", options)
  // The tutorial's nodes wait to be told. The repaired ones also ask, which would make up for a missing message.
  const asks = bug === undefined || bug.startsWith("no-") || bug === "decides-again"
  return checkAtomicCommit({
    recovers: asks,
    state: (participant) => participant.state(),
    participant: ({ coordinator, disk, vote }) => {
      let state = disk.get<CommitState>("state") ?? "working"
      const enter = (next?: CommitState): void => {
        state = next ?? state
        if (bug !== "no-log-of-participant") disk.set("state", state)
      }
      if (asks) setInterval(() => state === "prepared" && coordinator.decision().then(enter, () => {}), 2_000)
      return {
        state: () => state,
        enter,
        prepare() {
          if (state === "working") enter(vote ? "prepared" : "aborted")
          if (state === "aborted") throw new Error("cannot commit")
        },
      }
    },
    coordinator: ({ disk, participants }) => {
      let decision: CommitState | undefined = disk.get("decision") ?? "aborted"
      // A node that is down does not respond at all.
      const onFailure = ({ message }: Error) =>
        bug === "no-time-out" && message !== "cannot commit" ? new Promise<never>(() => {}) : false
      return {
        decision: () => decision,
        async run() {
          decision = undefined
          const votes = participants.map((one) => one.prepare().then(() => true))
          const results = await Promise.all(
            bug === "exception-escapes" ? votes : votes.map((one) => one.catch(onFailure)),
          )
          const commits = results.every(Boolean)
          decision = commits ? "committed" : "aborted"
          if (bug !== "no-log") disk.set("decision", decision)
          if (bug === "nobody-commits" && commits) throw new Error("'NoneType' object has no attribute 'finish'")
          // In Python, a coroutine that is never awaited never runs.
          if (bug === (commits ? "commit-not-awaited" : "rollback-not-awaited")) return commits
          const done = await Promise.allSettled(participants.map((one) => one.enter(decision)))
          return commits && (bug !== "decides-again" || done.every(({ status }) => status === "fulfilled"))
        },
      }
    },
  }, options)
})

/** No variant is correct, since the repair is Paxos. Lost votes are planted there, or blocking would hide them. */
const unanimousVote = family("tutorials/paxos", {
  "voter-stops": "progress",
  "two-proposers": "progress",
  "majority-never-learns": "progress",
  "votes-change": "agreement",
  "votes-in-memory": "agreement",
}, (bug, options) =>
  bug === "votes-in-memory" ? consensus[0].check("forgets its vote", options) : checkConsensus({
    node: ({ disk, peers }) => {
      return {
        accept(value: string) {
          if (disk.get("vote") === undefined || bug === "votes-change") disk.set("vote", value)
          return disk.get("vote") === value
        },
        async propose(value) {
          const votes = await Promise.all(peers.map((peer) => peer.accept(value).catch(() => false)))
          const needed = bug === "majority-never-learns" || bug === "votes-change" ? 2 : 3
          return votes.filter(Boolean).length >= needed ? value : null
        },
      }
    },
  }, options))

/** The families that stand for a suite of that name. */
export const tutorials: ReadonlyArray<Family> = [roundRobin, redisLock, twoPhaseCommit, unanimousVote]

/** The faulty designs of the manual that are neither a tutorial's nor run by a kit in a guide's transcript. */
export const manualDesigns: ReadonlyArray<Family> = [
  family("redundant workers", {
    "send no key": "atMostOnce",
    "store the key after the charge": "atMostOnce",
  }, (bug, options) =>
    checkIdempotency({
      store: () => new Documents<string | undefined>(),
      handler: (db, charge) => async (key) => {
        if (bug === "send no key") return charge(key)
        const isNew = bug === undefined ? await db.put(key, undefined, { at: 0 }) : (await db.get(key)).revision === 0
        if (isNew) await db.put(key, await charge(key))
        return (await db.get(key)).value
      },
    }, options)),
  family(
    "a lock that waits until it is free",
    { "takes it a moment later": "mutualExclusion" },
    (bug, options) =>
      checkLock({
        sharedClient: false,
        lease: 1_000,
        store: () => new Documents<string>(),
        client: (db) => ({
          async tryAcquire() {
            const owner = randomUUID()
            return (await db.get("lock")).revision === 0 &&
              await db.put("lock", owner, { at: bug ? undefined : 0, ttl: 1_000 }) !== false && owner
          },
          release: (owner) => db.delete("lock", owner),
        }),
      }, options),
  ),
  family("an election", { "relies on a timer to step down": "mutualExclusion" }, (bug, options) =>
    checkLock({
      lease: 1_000,
      store: () => new Documents<string>(),
      client: (db) => {
        let [leads, until] = [false, 0]
        const campaign = async (): Promise<void> => {
          for (;; await sleep(500)) {
            const end = Date.now() + 900
            if (!await db.put("leader", "", { at: 0, ttl: 1_000 }).catch(() => false) || Date.now() >= end) continue
            ;[leads, until] = [true, end]
            leads = await sleep(end - Date.now(), false)
          }
        }
        void campaign()
        return { isHeld: () => leads && (bug !== undefined || Date.now() < until) }
      },
    }, options)),
]
