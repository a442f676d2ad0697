/**
 * What the page of the queue lock says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { clientLook } from "../shared-lock-look.ts"

const ENSEMBLE = "ensemble"

/** The page of the queue lock. */
export const queueLockPage: ProtocolPage = {
  group: "lock",
  purpose: "Clients take turns, in the order in which they ask. ZooKeeper's lock works like this.",
  idea:
    "Each client gets a number in a queue, and the lowest has the lock. The number vanishes when the session of its client ends.",
  surprise: "A client whose answer is lost can stand in the queue twice, and wait for itself.",
  promises:
    "Only the first in the queue has the lock. When it is gone, the next one has its turn, and no other client is woken.",
  assumes:
    "A session ends only when its client is down. In practice a slow client can lose its session too, and then two may hold the lock.",
  doesNotPromise: "That only one believes that it holds the lock, when the session of a living client ends.",
  costs: "4 messages to take the lock, and 2 to give it back. A client that must wait needs 5 more.",
  good: {
    configuration: "ask-twice-2",
    title: "When no other client is in the queue",
    reaches: (s) => s.phase.c1 === "holding",
  },
  look: (s, process) =>
    process === ENSEMBLE
      ? "free"
      : clientLook(s, process),
  looks: { waits: "waits for its turn", done: "holds the lock" },
  lanes: ([ensemble = "", first = "", ...others]) => [first, ensemble, ...others],
  state: {
    lock: (s, process) => process === ENSEMBLE ? "–" : s.phase[process],
    queue: (s, process) =>
      process === ENSEMBLE
        ? s.state.ensemble.nodes.map(({ number, session }: any) => `${number}: ${session}`).join(", ") || "empty"
        : s.state[process].number === null
        ? "–"
        : `is ${s.state[process].number}`,
  },
  labels: {
    GetChildren: "Who is there?",
    Children: "The queue",
    Exists: "Tell me",
    Present: "I will",
    NodeDeleted: "Gone",
  },
  words: {
    start: "The queue is empty.",
    acquire: ({ process }) => `${process} wants the lock.`,
    release: ({ process }) => `${process} gives the lock back.`,
    Create: ({ after, from }) => `${from} gets number ${after.state.ensemble.created}.`,
    Created: ({ message, process }) => `${process} is ${message.number}, and asks for the queue.`,
    GetChildren: ({ from }) => `The ensemble sends the queue to ${from}.`,
    Children: ({ after, process }) => {
      if (after.phase[process] === "holding") return `${process} is first. It holds the lock.`
      const watched = after.channels[`${process} → ${ENSEMBLE}`].at(-1)?.number
      return watched === undefined
        ? `${process} finds no number of its own.`
        : `${process} is not first, and watches ${watched}.`
    },
    Exists: ({ from, message }) => `${from} will hear when ${message.number} is gone.`,
    Present: ({ process }) => `${process} waits.`,
    Absent: ({ process }) => `That number is gone. ${process} looks again.`,
    NodeDeleted: ({ process }) => `${process} hears that the one before is gone.`,
    Delete: ({ message }) => `Number ${message.number} leaves the queue.`,
    Deleted: ({ process }) => `${process} is done.`,
    Expired: ({ process }) => `${process} hears that its session has ended.`,
    timeout: ({ timer }) => `The ensemble ends the session of ${timer}.`,
    stop: ({ process }) => `${process} stops for ever.`,
    disconnect: ({ args }) => `The connection of ${args["ends"].find((end: string) => end !== ENSEMBLE)} breaks.`,
    closed: ({ args }) =>
      args["end"].from === ENSEMBLE ? "The ensemble notices." : `${args["end"].from} notices, and asks again.`,
  },
  claims: {
    exclusive: "only one believes that it holds the lock",
    lowestHolds: "only the first in the queue has the lock",
    oneNodeEach: "no client stands in the queue twice",
    noHerd: "only one is woken",
    certain: "a client that has lost the lock knows it",
    suspends: "a client that loses its connection stops",
    noDeadlock: "no client waits for ever",
    starvationFree: "each client that waits gets the lock in the end",
  },
  configurations: {
    "ask-twice-2": { fails: "Nothing" },
    "served-2": { fails: "Nothing" },
    "served-although-one-stops-2": { fails: "A client stops for ever" },
    "one-stops-3": { fails: "A client stops for ever" },
    "one-expires-3": { fails: "The session of a living client ends: two may hold the lock" },
    "disconnected-3": { fails: "A connection breaks" },
    "disconnected-2": { fails: "Connections break" },
    "disconnected-and-stops-2": { fails: "A connection breaks, and a client stops" },
    "ensemble-restarts-2": { fails: "The servers restart, and a client stops" },
    "answer-lost-no-identifier": {
      fails: "An answer is lost, and the client asks again",
      story: {
        id: "waits-for-itself",
        title: "A client waits for itself, for ever",
        why: "The answer to its request is lost. So it asks again, and stands in the queue behind itself.",
        end: "c1 is number 2, and waits for number 1: itself.",
        rule: "Put a name of your own into the request. Look for it before you ask again.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
    "expired-too-early": {
      fails: "The session of a living client ends",
      story: {
        id: "session-ends",
        title: "A session ends, and two hold the lock",
        why: "The client is only slow, but is taken for dead. It has not heard of that yet.",
        end: "Both believe that they hold the lock.",
        helps: "Show the number to the data, as a [fencing token](lock/fenced-lease). They refuse the lower one.",
        troubles: ["Two clients hold the lock", "A process was paused, and does harm when it wakes up"],
      },
    },
    "sabotage-herd": {
      story: {
        id: "herd",
        title: "One is done, and all others wake up",
        why: "All clients that wait watch the first one in the queue. When it goes, they all ask at once.",
        end: "When c1 is done, c2 and c3 both wake up.",
        rule: "Watch only the one before you.",
        troubles: ["Everybody comes at the same moment"],
      },
    },
  },
  next: {
    "lock/fenced-lease": "safe even if two hold the lock",
    "lock/leader-election": "the same need, with one record",
  },
}
