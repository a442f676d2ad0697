/**
 * The text of the specification page for Maekawa's algorithm.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { clientStyle } from "./shared-lock-style.ts"

const others = (name: string, process: string): string => name === process ? "itself" : name

/** The page of Maekawa's algorithm. */
export const maekawaPage: ProtocolPage = {
  group: "lock",
  keywords: ["quorum-based mutual exclusion"],
  nodes: { p: "node" },
  purpose:
    "Maekawa's algorithm is quorum-based distributed mutual exclusion: a node needs permission from about √n of the n nodes.",
  idea:
    "Each node collects votes from its own request set. Any two request sets share a member, which votes for one node at a time.",
  surprise: "The algorithm as first published can deadlock.",
  promises: "No two nodes hold the lock. Every requesting node eventually gets it, provided that holders release it.",
  assumes: "Channels are reliable and FIFO. No node fails or forgets its vote.",
  doesNotPromise: "A node that is down can block the others. Requests are not served in global FIFO order.",
  costs: "With request sets of k ≈ √n nodes: 3(k − 1) messages, and about 5(k − 1) under full contention.",
  good: {
    configuration: "all-compete-3",
    title: "Without contention, p1 needs two votes of three",
    reaches: (s) => s.phase.p1 === "holding",
  },
  look: clientStyle,
  looks: { waits: "waits for the lock", done: "holds the lock" },
  state: {
    lock: (s, process) => s.phase[process],
    "has votes from": (s, process) => s.state[process].locked.join(", ") || "nobody",
    "votes for": (s, process) => s.lockedFor[process]?.from ?? "nobody",
  },
  labels: { Locked: "Vote", Failed: "Failed", Inquire: "Inquire", Relinquish: "Relinquish" },
  words: {
    start: "The lock is free.",
    acquire: ({ process }) => `${process} requests the lock.`,
    release: ({ process }) => `${process} releases the lock.`,
    Request: ({ after, from, process }) => {
      const yes = after.lockedFor[process].from
      return yes === from
        ? `${process} votes for ${others(from, process)}.`
        : `${process} has voted for ${others(yes, process)}. ${from} waits.`
    },
    Locked: ({ after, from, process }) =>
      after.phase[process] === "holding"
        ? `${process} has all votes, and holds the lock.`
        : `${process} has ${from === process ? "its own vote" : `the vote of ${from}`}.`,
    Failed: ({ process }) => `${process} learns that another request goes first.`,
    Inquire: ({ after, from, process }) =>
      after.state[process].locked.includes(from)
        ? `${from} asks for its vote back. ${process} keeps it.`
        : `${process} returns the vote of ${from}.`,
    Relinquish: ({ after, process }) =>
      `${process} votes for ${others(after.lockedFor[process].from, process)} instead.`,
    Release: ({ after, process }) => {
      const next = after.lockedFor[process]
      return next === null
        ? `${process} can vote again.`
        : `${process} votes for ${others(next.from, process)}.`
    },
    stop: ({ process }) => `${process} crashes permanently.`,
    crash: ({ process }) => `${process} crashes, and forgets its vote.`,
    restart: ({ process }) => `${process} restarts.`,
  },
  claims: {
    exclusive: "at most one node holds the lock",
    leaveOfAll: "the holder has all votes of its request set",
    noDeadlock: "no node waits forever",
    starvationFree: "every requesting node eventually gets the lock",
    nodesEnd: "in a terminal state, no live node holds a lock",
  },
  configurations: {
    "plain-form-deadlocks": {
      story: {
        id: "circle",
        title: "Three nodes deadlock in a circular wait",
        why: "Each has its own vote and needs that of the next node. No node returns a vote.",
        end: "All three wait forever, although the lock is free.",
        rule: "A member that receives an earlier request must ask for its vote back.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "published-form-deadlocks": {
      story: {
        id: "published-form",
        title: "The published algorithm still deadlocks",
        why:
          "A node returns a vote only if it knows that another request goes first, and an overtaken node is never told.",
        end: "p1 and p2 have one vote each, and wait for the other.",
        rule: "When an earlier request arrives, also notify the nodes that are already queued.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "leave-forgotten": {
      story: {
        id: "forgotten",
        title: "A forgotten vote gives two lock holders",
        why: "A node votes for one requester, crashes, and then votes for another.",
        end: "Both clients believe that they hold the lock.",
        helps: "Write each vote to disk before sending it.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: {
    "lock/ricart-agrawala": "asks all other nodes, and never deadlocks",
    "lock/queue-lock": "tolerates a client crash",
  },
}
