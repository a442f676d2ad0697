/**
 * What the page of database locks says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const DATABASE = "database"

/** The page of database locks. */
export const databaseLockPage: ProtocolPage = {
  group: "lock",
  purpose: "Clients take turns, by a lock that their database keeps. So they need no other server.",
  idea:
    "A client locks a row, reads, writes and commits. SELECT … FOR UPDATE gives the lock back with the transaction, also when the client is gone.",
  surprise: "When the connection dies the lock is free, and its owner works on.",
  promises:
    "No update in the database is lost, however many connections die. A lock of a transaction becomes free when its client is gone.",
  assumes: "The client writes over the connection over which it has locked.",
  doesNotPromise:
    "Anything for work outside of the database. Nor that a client knows whether it has committed: the answer may be lost.",
  costs: "4 messages, and one write to disk that the client waits for.",
  good: {
    configuration: "row-3",
    title: "When nothing fails",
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
    acquire: ({ process }) => `${process} wants to add 1.`,
    release: ({ before, process }) => `${process} writes ${before.state[process].read + 1}, and commits.`,
    LockAndRead: ({ after, from }) => {
      const { owner } = after.state.database
      return owner === null
        ? `${from} reads, and locks nothing.`
        : owner === from
        ? `The database gives the lock to ${from}.`
        : `${from} must wait.`
    },
    Locked: ({ message, process }) => `${process} has read ${message.value}, and begins to work.`,
    WriteAndRelease: ({ from, message }) => `The database writes ${message.value} for ${from}.`,
    Committed: ({ process }) => `${process} knows that it has written.`,
    disconnect: ({ args }) => `The connection of ${args["ends"].find((end: string) => end !== DATABASE)} dies.`,
    closed: ({ after, args, before }) => {
      const { from, to } = args["end"]
      if (from !== DATABASE) return to === DATABASE ? `${from} notices.` : `${from} notices that ${to} is gone.`
      const { owner } = after.state.database
      return owner === before.state.database.owner
        ? "The database notices. The row stays."
        : `The database gives the lock to ${owner ?? "nobody"}.`
    },
    stop: ({ process }) => `${process} stops for ever.`,
  },
  claims: {
    exclusive: "only one believes that it holds the lock",
    noUpdateLost: "no update is lost",
    holdsWhoWaits: "only clients that wait get the lock",
    noDeadlock: "no client waits for ever",
    starvationFree: "each client that waits gets the lock in the end",
  },
  configurations: {
    "row-all-faults-5": { fails: "Five clients use a row lock under every kind of fault" },
    "unique-row-all-faults-5": { fails: "Five clients use a unique row under every kind of fault" },
    "row-3": { fails: "Nothing" },
    "row-dies-2": { fails: "Connections die, and a client stops" },
    "row-dies-3": { fails: "A connection dies" },
    "row-crashes-2": { fails: "A connection dies, and the database restarts" },
    "unique-row-dies-2": { fails: "Connections die, and a client stops; the lock is a row that is inserted" },
    "unique-row-crashes-2": {
      fails: "A connection dies, and the database restarts; the lock is a row that is inserted",
    },
    "connection-dies": {
      fails: "A connection dies",
      story: {
        id: "connection-dies",
        title: "The connection dies, and two hold the lock",
        why: "The database notices first, and gives the lock to the next client. The old one works on.",
        end: "Both believe that they hold the lock.",
        helps: "Do all that matters in the same transaction. What comes over a dead connection does not happen.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "read-unlocked": {
      fails: "SELECT without FOR UPDATE",
      story: {
        id: "select-locks-nothing",
        title: "SELECT locks nothing, and an update is lost",
        why: "Both read the same value. Then both write what they have made of it.",
        end: "Both have added 1, and the value is 1.",
        rule: "SELECT … FOR UPDATE: it locks what it reads.",
        troubles: ["Updates are lost"],
      },
    },
    "unique-row-owner-stops": {
      fails: "The lock is a row that is inserted, and its owner stops",
      story: {
        id: "row-stays",
        title: "The owner dies, and its row stays",
        why: "A row that is committed belongs to no connection. Nothing deletes it when its owner is gone.",
        end: "c1 waits for ever.",
        helps: "Use SELECT … FOR UPDATE. Or find another way to judge that the owner is gone, and delete the row.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
  },
  next: {
    "lock/pooled-lock": "what goes wrong behind a pool of connections",
    "lock/optimistic-lock": "no lock, and no lost update",
  },
}
