/**
 * The text of the specification page for advisory locks behind a pool.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

const DATABASE = "database"

/** The page of the lock through a pool. */
export const pooledLockPage: ProtocolPage = {
  group: "lock",
  keywords: ["pg_advisory_lock", "advisory lock", "PgBouncer", "connection pool"],
  usedIn: "PostgreSQL behind PgBouncer.",
  purpose:
    "PostgreSQL advisory locks give mutual exclusion behind a connection pool only if the pooling mode matches the scope of the lock.",
  idea:
    "An advisory lock belongs to a database session. Behind a pool such as PgBouncer, each statement can run in a different session.",
  surprise: "Behind a pool, the unlock can run in a different session from the lock.",
  promises: "At most one client holds the lock, provided that it keeps its session for the lifetime of the lock.",
  assumes:
    "No process fails. A session-level lock needs session pooling. A transaction-level lock needs session or transaction pooling.",
  doesNotPromise: "Other combinations of lock and pooling mode are unsafe, although a test with one client can pass.",
  costs: "2 messages to lock and 2 to release. No other client can use the session in between.",
  good: {
    configuration: "pinned-3",
    title: "When each client keeps its session",
    reaches: (s) => s.phase.c1 === "idle" && s.state.c1.entries === 0 && s.phase.c2 === "holding",
  },
  look: (s, process) => process !== DATABASE && s.phase[process] === "holding" ? "done" : "free",
  looks: { done: "believes that it holds the lock" },
  lanes: ([database = "", first = "", ...others]) => [first, database, ...others],
  state: {
    lock: (s, process) => process === DATABASE ? s.owner.database ?? "free" : s.phase[process],
    "next session": (s, process) => process === DATABASE ? s.state.database.free[0] ?? "none" : "–",
  },
  words: {
    start: "The lock is free.",
    acquire: ({ process }) => `${process} requests the lock.`,
    release: ({ process }) => `${process} releases the lock.`,
    Lock: ({ after, before, from }) => {
      const [previous, current] = [before.state.database, after.state.database]
      if (current.queue.length > previous.queue.length) return `${from} must wait.`
      if (current.owner === null) return `${from} locks, and the lock ends with the statement.`
      return previous.owner === null
        ? `${from} locks in session ${current.owner}.`
        : `${from} gets ${current.owner}, which owns the lock.`
    },
    Locked: ({ process }) => `${process} is granted the lock.`,
    Unlock: ({ after, before, from }) =>
      after.owner.database === before.owner.database && before.state.database.holds === after.state.database.holds
        ? `${from} unlocks in ${before.state.database.free[0]}, which holds no lock.`
        : `The database releases the lock of ${from}.`,
    Unlocked: ({ message, process }) => message.wasLocked ? `${process} is done.` : `${process} overlooks the warning.`,
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    heldBySession: "the holder's session owns the lock",
    poolIsFree: "the lock becomes free",
    freedByAsManyUnlocks: "n acquisitions need n unlocks",
    noDeadlock: "no client waits forever",
    starvationFree: "every waiting client eventually gets the lock",
    clientsEnd: "in a terminal state, every live client is idle",
    databaseEnds: "in a terminal state, no session holds the lock",
  },
  configurations: {
    "unlocked-in-another-session": {
      story: {
        id: "never-free",
        title: "An unlock in another session leaks the lock",
        why: "The pool runs the unlock in a session that holds no lock. The only sign is a warning.",
        end: "c1 is done, and session s1 holds the lock forever.",
        helps: "Use `pg_advisory_xact_lock` in a transaction. It needs no unlock.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "two-testers": {
      story: {
        id: "same-session",
        title: "Two clients share a session, and the lock",
        why:
          "The owning session can acquire the lock again immediately, and the pool assigns that session to another client.",
        end: "Both clients believe that they hold the lock.",
        helps: "Use `pg_advisory_xact_lock` in a transaction, or use session pooling.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: {
    "lock/database-lock": "what happens when the connection drops",
    "lock/fenced-lease": "a lock that needs no session",
  },
}
