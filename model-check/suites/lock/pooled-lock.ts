/**
 * The suite for advisory locks behind a pool: the safe and the unsafe combinations of lock scope and pooling mode.
 *
 * @module
 */
import { mutualExclusion, noDeadlock, starvationFree } from "../../../spec/lock/mutual-exclusion.ts"
import { freedByAsManyUnlocks, poolIsFree, sessionOfLock } from "../../../spec/lock/pooled-lock.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { andThen, names, unordered } from "../../../src/index.ts"
import { AdvisoryLock, pooledLock, Pooling, type PoolReuse } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires } from "../progress.ts"
import { mapCommands, next } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { pooledLockPage } from "./pooled-lock.page.ts"

const constants = {
  pooling: Pooling.annotate({ description: "how long a client keeps its assigned session" }),
  lock: AdvisoryLock.annotate({ description: "the scope of the lock" }),
  clients: atLeast(1, "clients"),
  sessions: atLeast(1, "sessions in the pool"),
  entries: atLeast(1, "acquisitions per client"),
}

type Constants = ConstantsOf<typeof constants>

/** `reuse` selects the free session that the pool assigns: by default, the one that was freed first. */
interface Scenario extends Timing {
  readonly reuse?: PoolReuse
}

const pooled = (constants: Constants, { reuse = "first" }: Scenario) =>
  pooledLock({ ...constants, reuse, network: unordered() })

const allProperties = (system: ReturnType<typeof pooled>, { clients }: Constants) => ({
  ...mutualExclusion(system),
  ...sessionOfLock(system),
  noDeadlock: noDeadlock(system),
  poolIsFree: poolIsFree(system),
  clientsEnd: endsIn(system, names("c", clients), { phase: "idle", entries: 0 }),
  databaseEnds: endsIn(system, ["database"], { holds: 0 }),
})

const { again, broken, modelWith, violating } = configurationRows(pooled, [allProperties, {
  freedByAsManyUnlocks,
  starvationFree,
}], {})

/** Each client keeps its session for as long as it has the lock. */
const pinned = modelWith({}, allProperties, { starvationFree })

/**
 * The pool reuses sessions in LIFO order, as PgBouncer does. A single client always gets the same session, which hides
 * the bug.
 */
const singleClient = modelWith({ reuse: "last" }, mutualExclusion, { noDeadlock, poolIsFree })

/** Two clients share the session that owns the lock, so it is acquired reentrantly and needs two unlocks. */
const takenTwice = modelWith({}, { freedByAsManyUnlocks }, {
  mayHaveItTwice: ({ reachable }) => reachable((s) => s.state.database.holds === 2),
}, { poolIsFree })

const session = { pooling: "session", lock: "session", clients: 2, sessions: 2, entries: 1 } as const
/** A session-level lock with transaction pooling. */
const transaction = { ...session, pooling: "transaction" } as const
/** The lock ends with its transaction, which ends with its statement. */
const statement = { ...session, pooling: "statement", lock: "transaction" } as const

/** The suite `pooled-lock`. */
export const pooledLockSuite: Suite = suite({
  name: "lock/pooled-lock",
  page: pooledLockPage,
  aliases: ["pooled-lock"],
  description: "PostgreSQL advisory locks behind a connection pool",
  source: "the documentation of PostgreSQL and of PgBouncer",
  constants,
  pairwise: {
    features: {
      lockWait: (s) => s.state.database.queue.length > 0,
      exhaustedPool: (s) => s.state.database.free.length === 0,
    },
    progress: acquires,
  },
  configurations: [
    holds("pinned-3", { ...session, clients: 3, sessions: 3 }, pinned),
    holds("pinned-twice-2", { ...session, entries: 2 }, pinned),
    holds("transaction-3", { ...transaction, lock: "transaction", clients: 3 }, pinned),
    holds("lone-tester", { ...transaction, clients: 1, sessions: 3, entries: 2 }, singleClient),
    holds("taken-twice", { ...transaction, sessions: 1 }, takenTwice),
    holds("transaction-pinned-2", { ...session, lock: "transaction", entries: 2 }, pinned),
    fuzzed(
      "pinned-5",
      { ...session, clients: 5, sessions: 3, entries: 2 },
      pinned,
      { walks: 50, depth: 120 },
      "lockWait + exhaustedPool",
    ),
    // A client unlocks in a different session from the one in which it locked, so the lock is never released.
    violating("unlocked-in-another-session", { ...session, pooling: "statement", clients: 1 }, "poolIsFree", 6, {}),
    violating("unlocked-in-another-transaction", { ...transaction, clients: 1 }, "poolIsFree", 6, {}),
    violating("others-wait-forever", { ...transaction, sessions: 3 }, "starvationFree", 8, {}),
    // A client is assigned the session in which another client locked, and is granted the lock.
    violating("given-the-owner", { ...transaction, sessions: 1 }, "exclusive", 6, {}),
    // The pool of `lone-tester`, with a second client.
    violating("two-testers", { ...transaction, sessions: 3 }, "exclusive", 6, { reuse: "last" }),
    violating("ends-with-statement", { ...statement, clients: 1, sessions: 1 }, "heldBySession", 3, {}),
    violating("ends-with-statement-for-two", statement, "exclusive", 6, {}),
    // The database grants the lock to every requester.
    broken("sabotage-given-to-all", session, "exclusive", 6, "database", {
      receive: { Lock: (original, state) => original({ ...state, owner: null }) },
    }),
    // One unlock frees the lock, however often it was acquired.
    broken("sabotage-freed-by-one-unlock", { ...transaction, sessions: 1 }, "freedByAsManyUnlocks", 7, "database", {
      receive: { Unlock: (original, state) => original({ ...state, holds: Math.min(state.holds, 1) }) },
    }),
    // An unlock does not notify the next waiting client.
    broken("sabotage-silent-unlock", session, "noDeadlock", 8, "database", {
      receive: { Unlock: (original) => mapCommands(original(), ([answer]) => [answer]) },
    }),
    // A client that unlocks keeps its session.
    broken("sabotage-session-left", { ...session, clients: 1, sessions: 1 }, "poolIsFree", 6, "database", {
      receive: { Unlock: (original, { kept }) => andThen(original(), (after) => next({ ...after, kept })) },
    }),
    // A client returns its session to the pool while it holds the lock.
    broken("sabotage-session-given-back", { ...session, clients: 1 }, "heldBySession", 3, "database", {
      receive: {
        Lock: (original) =>
          andThen(original(), ({ free, kept, ...after }) => {
            const sessions = kept.map(({ session }: { readonly session: string }) => session)
            return next({ ...after, kept: [], free: [...free, ...sessions] })
          }),
      },
    }),
    // A session returns to the pool with its lock, which stays held.
    again("sabotage-session-given-back-stays-held", "sabotage-session-given-back", {}, "databaseEnds", 6),
    // An unlock is not announced, so a client never finishes.
    again("sabotage-silent-unlock-unfinished", "sabotage-silent-unlock", {}, "clientsEnd", 8),
  ],
})
