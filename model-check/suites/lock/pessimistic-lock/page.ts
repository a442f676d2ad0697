/**
 * What the page of the pessimistic lock says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isClient = (process: string): boolean => /^c\d/.test(process)

/** The page of the pessimistic lock. */
export const pessimisticLockPage: ProtocolPage = {
  group: "lock",
  purpose: "Clients take turns with something. If one of them dies, the next one gets its turn all the same.",
  idea:
    "A server gives the lock to one client at a time, and only for a while: the lease. The client looks at its clock, and stops in time.",
  surprise: "A client that was asleep does not notice that the lock has ended.",
  promises: "No two clients believe that they hold the lock, as long as everything is true that it assumes.",
  assumes: "Clocks run at about the same rate. No client sleeps between a look at the clock and the work.",
  doesNotPromise: "Anything to a client that sleeps. Nor that every client that asks gets the lock: there is no queue.",
  costs: "2 messages to take the lock, and 2 to give it back.",
  good: {
    configuration: "extended-2",
    title: "When nothing fails",
    reaches: (s) => s.phase.c1 === "idle" && s.phase.c2 === "holding" && s.state.c1.requests === 1,
  },
  look: (s, process) => isClient(process) && s.phase[process] === "holding" ? "done" : "free",
  looks: { done: "believes that it holds the lock" },
  lanes: (all) => {
    const [first = "", ...others] = all.filter(isClient)
    return [first, "server", ...others]
  },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    lock: (s, process) => isClient(process) ? s.phase[process] : s.state.server.owner ?? "free",
  },
  words: {
    start: "The lock is free.",
    acquire: ({ process }) => `${process} wants the lock.`,
    release: ({ process }) => `${process} gives it back.`,
    extend: ({ process }) => `${process} needs it for longer.`,
    Acquire: ({ after, before, from }) =>
      after.state.server.owner === from && before.state.server.owner !== from
        ? `The server gives it to ${from}.`
        : `The server refuses ${from}.`,
    Granted: ({ process }) => `${process} holds the lock.`,
    Refused: ({ process }) => `${process} does not get it.`,
    Release: "The server has it back.",
    Released: ({ process }) => `${process} knows that the lock is free.`,
    timeout: ({ process, timer }) =>
      timer === "expire" ? "The lease has ended. The lock is free." : `${process} looks at its clock, and stops.`,
    tick: "Time passes.",
    pause: ({ process }) => `${process} falls asleep.`,
    resume: ({ process }) => `${process} wakes up.`,
    crash: ({ process }) => isClient(process) ? `${process} crashes.` : "The server crashes.",
    restart: ({ process }) => isClient(process) ? `${process} is back.` : "The server is back.",
  },
  claims: {
    exclusive: "only one believes that it holds the lock",
    becomesFree: "the lock becomes free",
    onlyTheOwnerReleases: "only its owner gives the lock back",
    starvationFree: "everybody gets the lock in the end",
  },
  configurations: {
    "asks-again-1": { fails: "Messages are slow, one client" },
    "slow-2": { fails: "Messages are slow" },
    "extended-2": { fails: "Messages are slow, and clients need longer" },
    "extended-twice-2": { fails: "Messages are slow, and clients need longer" },
    "paused-client-2": { fails: "A client falls asleep: the server keeps its promises" },
    "loses-2": { fails: "A message is lost" },
    "duplicates-2": { fails: "A message is repeated" },
    "client-crashes-2": { fails: "A client crashes and comes back" },
    "client-crashes-extending-2": { fails: "A client crashes and comes back" },
    "client-stops-2": { fails: "A client stops for ever" },
    "server-crashes-2": { fails: "The server crashes and comes back" },
    "clocks-run-apart-2": { fails: "Clocks run apart" },
    "paused-before-check-2": { fails: "A client falls asleep before it has the lock" },
    "starves-2": { fails: "The other client gets it again and again" },
    "margin-too-small-2": { fails: "Clocks run apart, and the lease is one tick too short" },
    "paused-2": {
      fails: "A client falls asleep while it holds the lock",
      story: {
        id: "asleep",
        title: "A client falls asleep, and two hold it",
        why: "Its lease ends while it sleeps. It cannot look at its clock, and another one gets the lock.",
        end: "Both believe that they hold the lock.",
        helps: "Let the data refuse the old holder: a [lease with a fencing token](lock/fenced-lease).",
        troubles: ["Two clients hold the lock", "A process was paused, and does harm when it wakes up"],
      },
    },
    "no-margin-2": {
      fails: "The lease is a little too short",
      story: {
        id: "no-margin",
        title: "The lease is too short: two hold it",
        why: "It has to last for the work, and for the messages before. Here it is one tick shorter.",
        end: "Both believe that they hold the lock.",
        rule: "Make the lease longer than the work and the slowest message together.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "sabotage-server-forgets": {
      story: {
        id: "server-forgets",
        title: "The server restarts, and two hold it",
        why: "The name of the holder was only in memory. After the crash, the server gives the lock away again.",
        end: "Both believe that they hold the lock.",
        rule: "Write the holder of the lock to the disk. Only then answer.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: {
    "lock/fenced-lease": "safe even when a client sleeps, if the data can check a token",
    "lock/optimistic-lock": "no client waits, and some begin again",
  },
}
