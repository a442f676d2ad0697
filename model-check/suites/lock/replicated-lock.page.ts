/**
 * The text of the specification page for the lock with a replica.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isClient } from "../client-name.ts"
import { isSent, onlyIf } from "../step-effects.ts"

/** The page of the lock with a replica. */
export const replicatedLockPage: ProtocolPage = {
  group: "lock",
  keywords: ["Redis Sentinel", "asynchronous replication"],
  usedIn: "Locks on Redis with a replica and Sentinel failover.",
  purpose: "A lock on a Redis primary with failover to a replica is safe only if replication is synchronous.",
  idea:
    "The primary replicates the lock's owner to the replica. Safety depends on whether it responds to the client before or after the replica acknowledges.",
  surprise: "If the primary crashes before replicating a grant, the lock is granted twice.",
  promises:
    "At most one client believes that it holds the lock, provided that the primary responds only after the replica acknowledges.",
  assumes:
    "Channels are reliable and FIFO. A server that restarts no longer serves, so progress needs a replica that does not fail.",
  doesNotPromise:
    "It is unsafe with asynchronous replication, which Redis uses. The lock stays taken if its holder crashes.",
  costs: "2 messages to acquire the lock with asynchronous replication, and 4 with synchronous replication.",
  good: {
    configuration: "fails-over-2",
    title: "A run without failures, with synchronous replication",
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
    acquire: ({ process }) => `${process} requests the lock.`,
    release: ({ process }) => `${process} releases the lock.`,
    Acquire: (step) => {
      const { after, before, from, process } = step
      return isSent(step, "Granted") || (after.state[process].owner === from && before.state[process].owner !== from)
        ? `The ${process} grants the lock to ${from}.`
        : `The ${process} rejects ${from}.`
    },
    Granted: onlyIf(
      ({ after, process }) => after.state[process].phase === "holding",
      ({ process }) => `${process} holds the lock.`,
    ),
    Refused: ({ process }) => `${process} does not get the lock.`,
    Copy: onlyIf(
      ({ after, message, process }) => after.state[process].owner === message.owner,
      ({ message }) => `The replica records the owner: ${message.owner ?? "none"}.`,
    ),
    Copied: "The primary receives the acknowledgement.",
    timeout: ({ process }) =>
      isClient(process) ? `${process} fails over to the replica.` : "The replica takes over, with no recorded owner.",
    stop: ({ process }) => `The ${process} crashes permanently.`,
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    serversEnd: "no server is left with an owner",
    clientsEnd: "in a terminal state, every live client is idle",
    noDeadlock: "in a terminal state, no live client waits for the lock or holds it",
    nobodyWaits: "in a terminal state, no live client waits",
  },
  configurations: {
    "lost-in-failover-2": {
      story: {
        id: "lost-in-failover",
        title: "A failover leaves two lock holders",
        why: "The primary responded before replicating the grant, so the replica considers the lock free.",
        end: "Both clients believe that they hold the lock.",
        rule: "Respond only after the replica has acknowledged.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "only-slow-2": {
      story: {
        id: "only-slow",
        title: "A false suspicion leaves two lock holders",
        why: "The primary is only slow, but is suspected. The replica does not know which client holds the lock.",
        end: "Both clients believe that they hold the lock.",
        rule: "Respond only after the replica has acknowledged.",
        troubles: ["Two clients hold the lock", "A live server is suspected"],
      },
    },
  },
  next: {
    "lock/redlock": "uses independent servers instead of replication",
    "lock/fenced-lease": "safe even if two clients hold the lock",
  },
}
