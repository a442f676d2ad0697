/**
 * What the page of the lock with a replica says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isClient = (process: string): boolean => /^c\d/.test(process)

/** The page of the lock with a replica. */
export const replicatedLockPage: ProtocolPage = {
  group: "lock",
  purpose: "Clients take turns, and when the server of the lock fails, its replica takes over.",
  idea:
    "The server tells its replica which client has the lock. What counts is whether it answers the client before or after that.",
  surprise: "The server fails before it has told its replica, and the lock is given twice.",
  promises: "No two clients believe that they hold the lock, if the server answers only when its replica knows.",
  assumes: "Messages stay in order, and the replica does not fail. A server that restarts serves no more.",
  doesNotPromise:
    "Anything if the server answers at once, as Redis does. Nor that the lock becomes free when a client dies.",
  costs: "2 messages to take the lock if the server answers at once, and 4 if it waits for its replica.",
  good: {
    configuration: "fails-over-2",
    title: "When nothing fails, and the server waits for its replica",
    reaches: (s) => s.phase.c1 === "holding" && s.status.primary === "up",
  },
  look: (s, process) => isClient(process) && s.phase[process] === "holding" ? "done" : "free",
  looks: { done: "believes that it holds the lock" },
  lanes: (all) => {
    const [first = "", ...others] = all.filter(isClient)
    return [first, "primary", "replica", ...others]
  },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    lock: (s, process) => isClient(process) ? s.phase[process] : s.state[process].owner ?? "free",
  },
  words: {
    start: "The lock is free.",
    acquire: ({ process }) => `${process} wants the lock.`,
    release: ({ process }) => `${process} gives it back.`,
    Acquire: ({ after, before, from, process }) =>
      after.state[process].owner === from && before.state[process].owner !== from
        ? `The ${process} gives the lock to ${from}.`
        : `The ${process} refuses ${from}.`,
    Granted: ({ process }) => `${process} holds the lock.`,
    Refused: ({ process }) => `${process} does not get it.`,
    Copy: ({ message }) => `The replica knows: ${message.owner ?? "nobody"} has it.`,
    Copied: "The primary knows that the replica knows.",
    timeout: ({ process }) =>
      isClient(process) ? `${process} turns to the replica.` : "The replica takes over. It knows no holder.",
    stop: ({ process }) => `The ${process} stops for ever.`,
  },
  claims: {
    exclusive: "only one believes that it holds the lock",
    serversEnd: "everybody gets an answer",
  },
  configurations: {
    "fails-over-2": { fails: "The server stops for ever" },
    "wrongly-suspected-2": { fails: "The server is slow, and taken for dead" },
    "restarts-2": { fails: "Anybody crashes and comes back" },
    "lost-in-failover-2": {
      fails: "The server answers at once, and stops",
      story: {
        id: "lost-in-failover",
        title: "The server dies, and two hold the lock",
        why: "It has answered before its replica knew. So the replica takes the lock for free.",
        end: "Both believe that they hold the lock.",
        rule: "Answer only when the replica knows.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "only-slow-2": {
      fails: "The server answers at once, and is slow",
      story: {
        id: "only-slow",
        title: "Nothing has failed, and two hold the lock",
        why: "The server is only slow, and is taken for dead. Its replica does not know which client has the lock.",
        end: "Both believe that they hold the lock.",
        rule: "Answer only when the replica knows.",
        troubles: ["Two clients hold the lock", "A server is taken for dead, and is not"],
      },
    },
  },
  next: {
    "lock/redlock": "several servers, and no replica",
    "lock/fenced-lease": "safe even if two hold the lock",
  },
}
