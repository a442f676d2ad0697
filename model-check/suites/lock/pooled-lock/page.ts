/**
 * What the page of the lock through a pool says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const DATABASE = "database"

/** The page of the lock through a pool. */
export const pooledLockPage: ProtocolPage = {
  group: "lock",
  purpose: "Clients take turns by an advisory lock of PostgreSQL, and have their connections from a pool.",
  idea:
    "The lock belongs to a session of the database. Behind a pool such as PgBouncer, each statement may reach another session.",
  surprise: "Behind a pool, the unlock may reach another session than the lock did.",
  promises: "Only one client holds the lock, if it keeps its session for as long as the lock is to last.",
  assumes:
    "No process fails. A lock of a session needs a pool that gives sessions. A lock of a transaction needs a pool that gives at least transactions.",
  doesNotPromise: "Anything with any other pair of lock and pool. A test with one client may show nothing wrong.",
  costs: "2 messages to lock, and 2 to give the lock back. Meanwhile no other client can use the session.",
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
    acquire: ({ process }) => `${process} wants the lock.`,
    release: ({ process }) => `${process} gives the lock back.`,
    Lock: ({ after, before, from }) => {
      const [was, is] = [before.state.database, after.state.database]
      if (is.queue.length > was.queue.length) return `${from} must wait.`
      if (is.owner === null) return `${from} locks, and the lock ends at once.`
      return was.owner === null
        ? `${from} locks in session ${is.owner}.`
        : `${from} gets ${is.owner}, which has the lock.`
    },
    Locked: ({ process }) => `${process} hears that it has the lock.`,
    Unlock: ({ after, before, from }) =>
      after.owner.database === before.owner.database && before.state.database.holds === after.state.database.holds
        ? `${from} unlocks in ${before.state.database.free[0]}, which has no lock.`
        : `The database has the lock back from ${from}.`,
    Unlocked: ({ message, process }) => message.wasLocked ? `${process} is done.` : `${process} overlooks the warning.`,
  },
  claims: {
    exclusive: "only one believes that it holds the lock",
    heldBySession: "if a client holds the lock, its session has it",
    poolIsFree: "the lock becomes free",
    freedByAsManyUnlocks: "the lock is free after as many unlocks",
    noDeadlock: "no client waits for ever",
    starvationFree: "each client that waits gets the lock in the end",
  },
  configurations: {
    "pinned-3": { fails: "Each client keeps its session" },
    "pinned-twice-2": { fails: "Each client keeps its session" },
    "transaction-3": { fails: "Each client keeps its transaction, and so does the lock" },
    "transaction-pinned-2": { fails: "The lock ends with the transaction, and each client keeps its session" },
    "lone-tester": { fails: "One client alone, with the wrong pool" },
    "taken-twice": { fails: "A session takes the lock twice" },
    "unlocked-in-another-session": {
      fails: "Each statement has another session",
      story: {
        id: "never-free",
        title: "The unlock goes elsewhere: never free again",
        why: "The pool gives the unlock another session, which has no lock. Only a warning says so.",
        end: "c1 is done, and session s1 has the lock for ever.",
        helps: "Use `pg_advisory_xact_lock` in a transaction. It needs no unlock.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "two-testers": {
      fails: "Each transaction has another session, two clients",
      story: {
        id: "same-session",
        title: "Two get the same session, and the lock",
        why: "A session that has the lock may take it again at once. The pool gives it to another client.",
        end: "Both believe that they hold the lock.",
        helps: "Use `pg_advisory_xact_lock` in a transaction, or let each client keep its session.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "unlocked-in-another-transaction": { fails: "Each transaction has another session" },
    "others-wait-forever": { fails: "Each transaction has another session, and another client waits" },
    "given-the-owner": { fails: "There is only one session for two clients" },
    "ends-with-statement": { fails: "The lock ends with the statement" },
    "ends-with-statement-for-two": { fails: "The lock ends with the statement, two clients" },
  },
  next: {
    "lock/database-lock": "what happens when the connection dies",
    "lock/fenced-lease": "a lock that needs no session",
  },
}
