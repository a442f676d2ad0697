/**
 * What the page of Maekawa's algorithm says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { clientLook } from "../shared-lock-look.ts"

const others = (name: string, process: string): string => name === process ? "itself" : name

/** The page of Maekawa's algorithm. */
export const maekawaPage: ProtocolPage = {
  group: "lock",
  purpose: "Nodes take turns with something that only one may use. Each asks only some of the others.",
  idea:
    "Each node has a few whose yes it needs. Any two nodes have one of these in common, and it says yes to one at a time.",
  surprise: "As it was first published, it can deadlock.",
  promises: "No two nodes hold the lock. Each node that asks gets it in the end, if every holder gives it back.",
  assumes: "Every message arrives, once and in order. No node fails, and none forgets to whom it has said yes.",
  doesNotPromise: "Anything when a node is down. Nor that the first to ask is the first to get the lock.",
  costs: "Each of n nodes asks about √n. If it asks k: 3(k − 1) messages, and about 5(k − 1) when all compete.",
  good: {
    configuration: "all-compete-3",
    title: "When no other node asks: p1 needs two of three",
    reaches: (s) => s.phase.p1 === "holding",
  },
  look: clientLook,
  looks: { waits: "wants the lock", done: "holds the lock" },
  state: {
    lock: (s, process) => s.phase[process],
    "has the yes of": (s, process) => s.state[process].locked.join(", ") || "nobody",
    "says yes to": (s, process) => s.lockedFor[process]?.from ?? "nobody",
  },
  labels: { Locked: "Yes", Failed: "Not yet", Inquire: "Yes back?", Relinquish: "Yes, back" },
  words: {
    start: "The lock is free.",
    acquire: ({ process }) => `${process} wants the lock, and asks.`,
    release: ({ process }) => `${process} gives the lock back.`,
    Request: ({ after, from, process }) => {
      const yes = after.lockedFor[process].from
      return yes === from
        ? `${process} says yes to ${others(from, process)}.`
        : `${process} has said yes to ${others(yes, process)}. ${from} waits.`
    },
    Locked: ({ after, from, process }) =>
      after.phase[process] === "holding"
        ? `${process} has every yes: the lock.`
        : `${process} has ${from === process ? "its own yes" : `the yes of ${from}`}.`,
    Failed: ({ process }) => `${process} hears that another goes first.`,
    Inquire: ({ after, from, process }) =>
      after.state[process].locked.includes(from)
        ? `${from} wants its yes back. ${process} keeps it.`
        : `${process} gives ${from} its yes back.`,
    Relinquish: ({ after, process }) =>
      `${process} gives its yes to ${others(after.lockedFor[process].from, process)} instead.`,
    Release: ({ after, process }) => {
      const next = after.lockedFor[process]
      return next === null
        ? `${process} is free to say yes again.`
        : `${process} says yes to ${others(next.from, process)}.`
    },
    stop: ({ process }) => `${process} stops for ever.`,
    crash: ({ process }) => `${process} crashes, and forgets its yes.`,
    restart: ({ process }) => `${process} is back.`,
  },
  claims: {
    exclusive: "only one has the lock",
    leaveOfAll: "a node that has the lock has every yes",
    noDeadlock: "no node waits for ever",
    starvationFree: "each node that asks gets the lock in the end",
  },
  configurations: {
    "all-compete-3": { fails: "All three ask at once" },
    "two-compete-twice-3": { fails: "Two ask twice" },
    "all-ask-two-3": { fails: "All three ask the same two" },
    "plain-form-deadlocks": {
      fails: "No node asks for a yes back",
      story: {
        id: "circle",
        title: "Three nodes wait in a circle",
        why: "Each has its own yes, and needs that of the next. No node gives one back.",
        end: "All three wait for ever, and the lock is free.",
        rule: "A node that hears of an earlier request asks for its yes back.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "published-form-deadlocks": {
      fails: "As published: a node that is overtaken does not hear of it",
      story: {
        id: "published-form",
        title: "The published form deadlocks all the same",
        why: "A node gives a yes back only if it knows that another goes first. Not every node hears that.",
        end: "p1 and p2 have one yes each, and wait for the other.",
        rule: "When an earlier request arrives, tell also the nodes that waited already.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "leave-forgotten": {
      fails: "A node crashes, and forgets to whom it has said yes",
      story: {
        id: "forgotten",
        title: "It forgets its yes, and two hold it",
        why: "It has said yes to one, crashes, and says yes to another.",
        end: "Both believe that they hold the lock.",
        helps: "Write each yes to the disk before you send it.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "one-stops-all": { fails: "A node stops for ever" },
  },
  next: {
    "lock/ricart-agrawala": "asks all others, and never deadlocks",
    "lock/queue-lock": "survives the death of a client",
  },
}
