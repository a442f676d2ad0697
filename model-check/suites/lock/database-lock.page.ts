/**
 * The text of the specification page for database locks.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { onlyIf } from "../step-effects.ts"

const DATABASE = "database"

/** The page of database locks. */
export const databaseLockPage: ProtocolPage = {
  group: "lock",
  keywords: ["SELECT FOR UPDATE", "row lock", "PostgreSQL"],
  usedIn: "PostgreSQL and MySQL (`SELECT … FOR UPDATE`).",
  purpose:
    "Clients get mutual exclusion from a row lock or a unique row in a SQL database such as PostgreSQL, without a separate lock service.",
  idea:
    "A client locks a row, reads, writes and commits. SELECT … FOR UPDATE releases the lock when the transaction ends, even if the client has crashed.",
  surprise: "When the connection drops, the lock is released while its owner keeps working.",
  promises:
    "No update in the database is lost, however many connections drop. A transaction's lock is released when its client crashes.",
  assumes: "The client writes over the connection on which it acquired the lock.",
  doesNotPromise:
    "Work outside the database is not protected. A client may not know whether it committed, since the response can be lost.",
  costs: "4 messages, and one disk write that the client waits for.",
  good: {
    configuration: "row-3",
    title: "A run without failures",
    reaches: (s) => s.committed.c1 === 1 && s.committed.c2 === 0 && s.phase.c2 === "holding",
  },
  look: (s, process) => process !== DATABASE && s.phase[process] === "holding" ? "done" : "free",
  looks: { done: "believes that it holds the lock" },
  lanes: ([database = "", first = "", ...others]) => [first, database, ...others],
  state: {
    lock: (s, process) => process === DATABASE ? s.state.database.owner ?? "free" : s.phase[process],
    value: (s, process) =>
      process === DATABASE
        ? String(s.value.database)
        : s.state[process].read === null
        ? "–"
        : `has read ${s.state[process].read}`,
  },
  labels: { LockAndRead: "Lock, read", WriteAndRelease: "Write, commit" },
  words: {
    start: "The lock is free, and the value is 0.",
    acquire: ({ process }) => `${process} requests the lock to add 1.`,
    release: ({ before, process }) => `${process} writes ${before.state[process].read + 1}, and commits.`,
    LockAndRead: ({ after, from }) => {
      const { owner } = after.state.database
      return owner === null
        ? `${from} reads without locking.`
        : owner === from
        ? `The database grants the lock to ${from}.`
        : `${from} must wait.`
    },
    Locked: ({ message, process }) => `${process} reads ${message.value}, and starts its work.`,
    WriteAndRelease: onlyIf(
      ({ after, message }) => after.state.database.value === message.value,
      ({ from, message }) => `The database writes ${message.value} for ${from}.`,
    ),
    Committed: ({ process }) => `${process} receives the acknowledgement.`,
    disconnect: ({ args }) => `The connection of ${args["ends"].find((end: string) => end !== DATABASE)} drops.`,
    closed: ({ after, args, before }) => {
      const { from, to } = args["end"]
      if (from !== DATABASE) return to === DATABASE ? `${from} notices.` : `${from} notices that ${to} is gone.`
      const { owner } = after.state.database
      return owner === before.state.database.owner
        ? "The database notices. The row stays."
        : `The database grants the lock to ${owner ?? "no client"}.`
    },
    stop: ({ process }) => `${process} crashes permanently.`,
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    noUpdateLost: "no update is lost",
    holdsWhoWaits: "only waiting clients get the lock",
    noDeadlock: "no client waits forever",
    starvationFree: "every waiting client eventually gets the lock",
  },
  configurations: {
    "connection-dies": {
      story: {
        id: "connection-dies",
        title: "A dropped connection leaves two lock holders",
        why: "The database notices first, and grants the lock to the next client. The previous holder keeps working.",
        end: "Both clients believe that they hold the lock.",
        helps: "Do all critical work in the same transaction. Statements on a dropped connection have no effect.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "read-unlocked": {
      story: {
        id: "select-locks-nothing",
        title: "A plain SELECT takes no lock, and loses an update",
        why: "Both clients read the same value, and then both write a result computed from it.",
        end: "Both clients have added 1, and the value is 1.",
        rule: "Use SELECT … FOR UPDATE, which locks the rows that it reads.",
        troubles: ["Lost updates"],
      },
    },
    "unique-row-owner-stops": {
      story: {
        id: "row-stays",
        title: "The owner crashes, and its lock row remains",
        why: "A committed row is not tied to a connection, so nothing deletes it when its owner crashes.",
        end: "c1 waits forever.",
        helps: "Use SELECT … FOR UPDATE. Otherwise, detect the owner's failure by other means and delete the row.",
        troubles: ["Deadlock or blocking"],
      },
    },
  },
  next: {
    "lock/pooled-lock": "what goes wrong behind a connection pool",
    "lock/optimistic-lock": "prevents lost updates without locking",
  },
}
