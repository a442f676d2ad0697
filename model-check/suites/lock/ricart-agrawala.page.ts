/**
 * The text of the specification page for Ricart–Agrawala.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isSent } from "../step-effects.ts"
import { clientStyle } from "./shared-lock-style.ts"

/** The page of Ricart–Agrawala. */
export const ricartAgrawalaPage: ProtocolPage = {
  group: "lock",
  keywords: ["distributed mutual exclusion", "Lamport timestamp"],
  nodes: { p: "node" },
  purpose: "The Ricart–Agrawala algorithm is distributed mutual exclusion among peers, without a lock server.",
  idea:
    "A node sends a timestamped request to all others, and enters when all have replied. A node with an earlier request defers its reply.",
  surprise: "If one node crashes, no other node can get the lock.",
  promises: "No two nodes hold the lock. Every requesting node eventually gets it, in timestamp order.",
  assumes: "Every message is delivered exactly once. No node fails, and every holder releases the lock.",
  doesNotPromise: "A crashed node or a lost message blocks the others, and a duplicated reply breaks mutual exclusion.",
  costs: "With n nodes: 2(n − 1) messages, in 2 rounds. No node writes to a disk.",
  good: {
    configuration: "enter-twice-2",
    title: "Both nodes request the lock concurrently",
    reaches: (s) => s.number.p1 === 1 && s.number.p2 === 1 && s.phase.p1 === "idle" && s.phase.p2 === "holding",
  },
  look: clientStyle,
  looks: { waits: "waits for replies", done: "holds the lock" },
  state: {
    lock: (s, process) => s.phase[process],
    request: (s, process) => s.phase[process] === "idle" ? "–" : String(s.number[process]),
    defers: (s, process) => s.state[process].deferred.join(", ") || "nobody",
  },
  words: {
    start: "The lock is free.",
    acquire: ({ after, process }) => `${process} sends request ${after.number[process]} to all others.`,
    Request: (step) => {
      const { after, before, from, process } = step
      if (after.state[process].deferred.length === before.state[process].deferred.length) {
        return isSent(step, "Reply") ? `${process} replies to ${from}.` : undefined
      }
      return `${process} ${after.phase[process] === "holding" ? "has the lock" : "goes first"}. ${from} must wait.`
    },
    Reply: ({ after, from, process }) =>
      after.phase[process] === "holding"
        ? `${process} has all replies, and the lock.`
        : `${process} receives the reply of ${from}.`,
    release: (step) => {
      const { before, process } = step
      const { deferred } = before.state[process]
      return !isSent(step, "Reply")
        ? `${process} releases the lock.`
        : `${process} is done, and replies to ${deferred.join(" and ")}.`
    },
    stop: ({ process }) => `${process} crashes permanently.`,
    lose: ({ from, message }) => `The ${message._tag.toLowerCase()} from ${from} is lost.`,
  },
  claims: {
    exclusive: "at most one node holds the lock",
    inOrder: "nodes enter in request order",
    increasing: "each request has a higher number",
    heard: "a node records the number of each request that it receives",
    noDeadlock: "no node waits forever",
    starvationFree: "every requesting node eventually gets the lock",
    nodesEnd: "in a terminal state, no live node holds a lock",
  },
  configurations: {
    "one-stops-all": {
      story: {
        id: "one-stops-all",
        title: "One crash blocks every other node",
        why: "Each node needs the reply of all others. A node that is down never replies.",
        end: "p1 waits forever, although the lock is free.",
        helps:
          "Store the lock on servers, as a [queue lock](lock/queue-lock) does. A crashed client's turn then expires.",
        troubles: ["Deadlock or blocking"],
      },
    },
    "reply-repeated": {
      story: {
        id: "reply-repeated",
        title: "A duplicated reply leaves two lock holders",
        why: "The copy arrives after a later request, and looks like the reply to that request.",
        end: "Both clients believe that they hold the lock.",
        helps: "Include the request number in each reply.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "sabotage-no-tie-break": {
      story: {
        id: "no-tie-break",
        title: "Without a tie-break, both nodes enter",
        why: "Their requests have the same number, so each yields to the other.",
        end: "Both clients believe that they hold the lock.",
        rule: "Break ties between equal numbers by node name.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: {
    "lock/maekawa": "asks only a quorum of the other nodes",
    "lock/queue-lock": "tolerates a client crash",
  },
}
