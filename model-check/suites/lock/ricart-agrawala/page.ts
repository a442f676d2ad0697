/**
 * What the page of Ricart–Agrawala says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { clientLook } from "../shared-lock-look.ts"

/** The page of Ricart–Agrawala. */
export const ricartAgrawalaPage: ProtocolPage = {
  group: "lock",
  purpose: "Nodes take turns with something that only one may use. No server keeps the lock.",
  idea:
    "A node that wants the lock asks all others, and has it when all have replied. A node that has asked earlier replies later.",
  surprise: "If one node dies, no other node gets the lock.",
  promises: "No two nodes hold the lock. Each node that asks gets it in the end, in the order of the requests.",
  assumes: "Every message arrives, and only once. No node ever fails, and each gives the lock back.",
  doesNotPromise: "Anything when a node is down, or a message is lost or repeated.",
  costs: "With n nodes: 2(n − 1) messages, in 2 rounds. No node writes to a disk.",
  good: {
    configuration: "enter-twice-2",
    title: "Both ask at the same time",
    reaches: (s) => s.number.p1 === 1 && s.number.p2 === 1 && s.phase.p1 === "idle" && s.phase.p2 === "holding",
  },
  look: clientLook,
  looks: { waits: "waits for replies", done: "holds the lock" },
  state: {
    lock: (s, process) => s.phase[process],
    request: (s, process) => s.phase[process] === "idle" ? "–" : String(s.number[process]),
    "makes wait": (s, process) => s.state[process].deferred.join(", ") || "nobody",
  },
  words: {
    start: "The lock is free.",
    acquire: ({ after, process }) => `${process} asks all others, with number ${after.number[process]}.`,
    Request: ({ after, before, from, process }) => {
      if (after.state[process].deferred.length === before.state[process].deferred.length) {
        return `${process} replies to ${from}.`
      }
      return `${process} ${after.phase[process] === "holding" ? "has the lock" : "goes first"}. ${from} must wait.`
    },
    Reply: ({ after, from, process }) =>
      after.phase[process] === "holding"
        ? `${process} has all replies, and the lock.`
        : `${from} agrees with ${process}.`,
    release: ({ before, process }) => {
      const { deferred } = before.state[process]
      return deferred.length === 0
        ? `${process} gives the lock back.`
        : `${process} is done, and replies to ${deferred.join(" and ")}.`
    },
    stop: ({ process }) => `${process} stops for ever.`,
    lose: ({ from, message }) => `The ${message._tag.toLowerCase()} of ${from} is lost.`,
  },
  claims: {
    exclusive: "only one has the lock",
    inOrder: "the first to ask is the first to get it",
    increasing: "each request has a higher number",
    heard: "a node that hears a request remembers its number",
    noDeadlock: "no node waits for ever",
    starvationFree: "each node that asks gets the lock in the end",
  },
  configurations: {
    "enter-twice-2": { fails: "Nothing" },
    "enter-once-3": { fails: "Nothing" },
    "one-stops-3": { fails: "A node stops for ever: others may wait, and never do two have the lock" },
    "one-stops-all": {
      fails: "A node stops for ever",
      story: {
        id: "one-stops-all",
        title: "One node dies, and none gets the lock",
        why: "Each node needs the reply of all others. A node that is down never replies.",
        end: "p1 waits for ever, and nobody has the lock.",
        helps:
          "Let servers keep the lock, as a [queue lock](lock/queue-lock) does. There, the turn of a client that dies ends.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "reply-repeated": {
      fails: "A reply arrives twice",
      story: {
        id: "reply-repeated",
        title: "A reply comes twice, and two hold it",
        why: "The second copy arrives after a later request, and looks like the answer to that request.",
        end: "Both believe that they hold the lock.",
        helps: "Write into each reply the number of the request that it answers.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "sabotage-no-tie-break": {
      story: {
        id: "no-tie-break",
        title: "Both ask at once, and both hold it",
        why: "Their requests have the same number. So each lets the other go first.",
        end: "Both believe that they hold the lock.",
        rule: "Of two requests with the same number, that of the lesser name goes first.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: {
    "lock/maekawa": "asks only some of the others",
    "lock/queue-lock": "survives the death of a client",
  },
}
