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
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires } from "../progress.ts"
import { fuzzed, holds } from "../rows.ts"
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
const takenTwice = modelWith(
  {},
  { freedByAsManyUnlocks },
  { mayHaveItTwice: ({ reachable }) => reachable((s) => s.state.database.holds === 2) },
  { poolIsFree },
)

const session = { pooling: "session", lock: "session", clients: 2, sessions: 2, entries: 1 } as const
/** A session-level lock with transaction pooling. */
const transaction = { ...session, pooling: "transaction" } as const
/** The lock ends with its transaction, which ends with its statement. */
const statement = { ...session, pooling: "statement", lock: "transaction" } as const

/** The suite `pooled-lock`. */
export const pooledLockSuite: Suite = suite({
  name: "lock/pooled-lock",
  page: pooledLockPage,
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
  // dprint-ignore
  configurations: [
    holds("pinned-3", "Session pooling, with a session-level lock", {
      constants: { ...session, clients: 3, sessions: 3 }, model: pinned,
    }),
    holds("pinned-twice-2", "Session pooling, with a session-level lock", {
      constants: { ...session, entries: 2 }, model: pinned,
    }),
    holds("transaction-3", "Transaction pooling, with a transaction-level lock", {
      constants: { ...transaction, lock: "transaction", clients: 3 }, model: pinned,
    }),
    holds("lone-tester", "A single client, with the wrong pooling mode", {
      constants: { ...transaction, clients: 1, sessions: 3, entries: 2 }, model: singleClient,
    }),
    holds("taken-twice", "A session acquires the lock twice", {
      constants: { ...transaction, sessions: 1 }, model: takenTwice,
    }),
    holds("transaction-pinned-2", "Session pooling, with a transaction-level lock", {
      constants: { ...session, lock: "transaction", entries: 2 }, model: pinned,
    }),
    fuzzed("pinned-5", "Five clients share three sessions", {
      constants: { ...session, clients: 5, sessions: 3, entries: 2 }, model: pinned, fuzz: { walks: 50, depth: 120 },
      covers: ["lockWait + exhaustedPool"],
    }),
    // A client unlocks in a different session from the one in which it locked, so the lock is never released.
    violating("unlocked-in-another-session", "Statement pooling, with a session-level lock", {
      constants: { ...session, pooling: "statement", clients: 1 }, scenario: {}, violates: "poolIsFree", steps: 6,
    }),
    violating("unlocked-in-another-transaction", "Transaction pooling, with a session-level lock", {
      constants: { ...transaction, clients: 1 }, scenario: {}, violates: "poolIsFree", steps: 6,
    }),
    violating("others-wait-forever", "Transaction pooling, with a session-level lock and a waiting client", {
      constants: { ...transaction, sessions: 3 }, scenario: {}, violates: "starvationFree", steps: 8,
    }),
    // A client is assigned the session in which another client locked, and is granted the lock.
    violating("given-the-owner", "One session for two clients", {
      constants: { ...transaction, sessions: 1 }, scenario: {}, violates: "exclusive", steps: 6,
    }),
    // The pool of `lone-tester`, with a second client.
    violating("two-testers", "Transaction pooling, with a session-level lock and two clients", {
      constants: { ...transaction, sessions: 3 }, scenario: { reuse: "last" }, violates: "exclusive", steps: 6,
    }),
    violating("ends-with-statement", "The lock ends with the statement", {
      constants: { ...statement, clients: 1, sessions: 1 }, scenario: {}, violates: "heldBySession", steps: 3,
    }),
    violating("ends-with-statement-for-two", "The lock ends with the statement; two clients", {
      constants: statement, scenario: {}, violates: "exclusive", steps: 6,
    }),
    broken("sabotage-given-to-all", "The database grants the lock to every requester", {
      constants: session, violates: "exclusive", steps: 6,
      target: "database", bug: { receive: { Lock: (original, state) => original({ ...state, owner: null }) } },
    }),
    broken("sabotage-freed-by-one-unlock", "One unlock frees the lock, however often it was acquired", {
      constants: { ...transaction, sessions: 1 }, violates: "freedByAsManyUnlocks", steps: 7, target: "database",
      bug: { receive: { Unlock: (original, state) => original({ ...state, holds: Math.min(state.holds, 1) }) } },
    }),
    broken("sabotage-silent-unlock", "An unlock does not notify the next waiting client", {
      constants: session, violates: "noDeadlock", steps: 8,
      target: "database", bug: { receive: { Unlock: (original) => mapCommands(original(), ([answer]) => [answer]) } },
    }),
    broken("sabotage-session-left", "A client that unlocks keeps its session", {
      constants: { ...session, clients: 1, sessions: 1 }, violates: "poolIsFree", steps: 6, target: "database",
      bug: {
        receive: { Unlock: (original, { kept }) => andThen(original(), (after) => next({ ...after, kept })) },
      },
    }),
    broken("sabotage-session-given-back", "A client returns its session to the pool while it holds the lock", {
      constants: { ...session, clients: 1 }, violates: "heldBySession", steps: 3, target: "database",
      bug: {
        receive: {
          Lock: (original) =>
            andThen(original(), ({ free, kept, ...after }) => {
              const sessions = kept.map(({ session }: { readonly session: string }) => session)
              return next({ ...after, kept: [], free: [...free, ...sessions] })
            }),
        },
      },
    }),
    again("sabotage-session-given-back-stays-held", "A session returns to the pool with its lock, which stays held", {
      repeats: "sabotage-session-given-back", violates: "databaseEnds", steps: 6,
    }),
    again("sabotage-silent-unlock-unfinished", "An unlock is not announced, so a client never finishes", {
      repeats: "sabotage-silent-unlock", violates: "clientsEnd", steps: 8,
    }),
  ],
})
