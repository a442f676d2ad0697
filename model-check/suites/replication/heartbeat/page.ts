/**
 * What the page of heartbeats says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const WATCHER = "watcher"

/** The page of heartbeats. */
export const heartbeatPage: ProtocolPage = {
  group: "replication",
  purpose: "One process finds out that another one is dead, so that another server can take over.",
  idea:
    "A server says again and again that it is there. A watcher that hears nothing of it for too long takes it for dead.",
  surprise: "A server that only sleeps is taken for dead, wakes up, and goes on.",
  promises:
    "The watcher notices a server that stops, and trusts it again when it comes back. It takes no server for dead wrongly, as long as time is as assumed.",
  assumes:
    "It is known how long a message takes at most, and how much faster one clock is than another. No process sleeps.",
  doesNotPromise:
    "That a server taken for dead is dead. On a real network a message is too late at some time. So taking over must be safe without that.",
  costs:
    "One message for each server and period. The shorter the time-out, the sooner others take over, and the more often for nothing.",
  good: {
    configuration: "stops",
    title: "When a server stops, the watcher notices",
    reaches: ({ status, suspected }) => status.s1 === "stopped" && suspected.watcher.includes("s1"),
  },
  look: (s, process) => process === WATCHER || !s.suspected.watcher.includes(process) ? "free" : "undone",
  looks: { undone: "is taken for dead" },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    "takes for dead": (s, process) => process === WATCHER ? s.suspected.watcher.join(", ") || "nobody" : "–",
  },
  words: {
    start: "Each server says that it is there.",
    Heartbeat: ({ before, from }) =>
      before.suspected.watcher.includes(from) ? `The watcher trusts ${from} again.` : `The watcher hears of ${from}.`,
    timeout: ({ process, timer }) =>
      process === WATCHER ? `The watcher takes ${timer} for dead.` : `${process} says again that it is there.`,
    tick: "Time passes.",
    pause: ({ process }) => `${process} falls asleep.`,
    resume: ({ process }) => `${process} wakes up.`,
  },
  claims: {
    complete: "a server that has stopped is noticed",
    trustsAgain: "a server that is up is trusted again",
    accurate: "no server is taken for dead wrongly",
  },
  configurations: {
    stops: { fails: "One of two servers stops for ever" },
    drifting: { fails: "A clock is twice as fast as another one" },
    restarts: { fails: "A server crashes and comes back" },
    paused: {
      fails: "A server sleeps",
      story: {
        id: "asleep",
        title: "A server sleeps, and is taken for dead",
        why: "A long garbage collection is enough. For the watcher, it looks like a crash.",
        end: "s1 is taken for dead. When it wakes up, it goes on.",
        helps: "No time-out helps. Let the data refuse an old leader, as a [fencing token](lock/fenced-lease) does.",
        troubles: [
          "There are two leaders: split brain",
          "A process was paused, and does harm when it wakes up",
          "A server is taken for dead, and is not",
        ],
      },
    },
    "too-short": {
      fails: "The time-out is one tick too short",
      story: {
        id: "too-short",
        title: "A heartbeat comes one moment too late",
        why: "It was sent in time. But the time-out leaves too little for its way.",
        end: "s1 is up, and is taken for dead.",
        rule: "The time-out is longer than the period and the slowest message together.",
        troubles: ["A server is taken for dead, and is not"],
      },
    },
    "too-short-drifting": { fails: "The same, and the clock of the watcher is too fast" },
    "finer-clocks": { fails: "A server stops, and the clocks tick twice while a message is on its way" },
    "too-short-finer": {
      fails: "The time-out is one tick too short, and the clocks tick twice while a message is on its way",
    },
    "sabotage-beats-once": { fails: "A server says only twice that it is there" },
    "sabotage-waits-once": { fails: "The watcher sets its alarm only once" },
  },
  next: {
    "replication/primary-backup": "takes over, and is safe if the server was only slow",
    "lock/fenced-lease": "keeps the data safe from a server that wakes up",
  },
}
