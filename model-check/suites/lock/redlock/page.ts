/**
 * What the page of Redlock says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const isClient = (process: string): boolean => /^c\d/.test(process)

/** The page of Redlock. */
export const redlockPage: ProtocolPage = {
  group: "lock",
  purpose: "Clients take turns, and the lock survives the failure of a server.",
  idea:
    "The lock is a key on several servers that know nothing of each other. A client that has set it on a majority in time holds the lock.",
  surprise: "One clock jumps, or one client sleeps, and two clients hold the lock.",
  promises: "No two clients believe that they hold the lock, as long as everything is true that it assumes.",
  assumes:
    "Clocks run at about the same rate and never jump. No client sleeps while it holds the lock. A server that has crashed stays away for a while.",
  doesNotPromise:
    "Safety when a client sleeps, a clock jumps, or a server loses its keys. It has no fencing token that a resource could check.",
  costs: "With a majority of q servers: 2q messages, one after the other, to take the lock, and q to give it back.",
  good: {
    configuration: "alone-3",
    title: "When nothing fails, with three servers",
    reaches: (s) => s.phase.c1 === "holding",
  },
  look: (s, process) =>
    !isClient(process)
      ? s.owner[process] === null ? "free" : "waits"
      : s.phase[process] === "holding"
      ? "done"
      : "free",
  looks: { waits: "has the key", done: "believes that it holds the lock" },
  lanes: (all) => {
    const [first = "", ...others] = all.filter(isClient)
    return [first, ...all.filter((process) => !isClient(process)), ...others]
  },
  state: {
    process: (s, process) => s.status[process] ?? "up",
    key: (s, process) => isClient(process) ? "–" : s.owner[process] ?? "none",
    lock: (s, process) => isClient(process) ? s.phase[process] : "–",
  },
  words: {
    start: "The lock is free.",
    acquire: ({ process }) => `${process} wants the lock. It asks n1.`,
    Set: ({ after, before, from, process }) =>
      after.owner[process] === from && before.owner[process] !== from
        ? `${process} sets the key for ${from}.`
        : `${process} refuses ${from}.`,
    Ok: ({ after, before, from, process }) =>
      after.phase[process] === "holding" && before.phase[process] !== "holding"
        ? `${process} has enough keys. It holds the lock.`
        : `${process} has the key of ${from}, and asks on.`,
    Nil: ({ after, before, process }) =>
      after.phase[process] === "holding" && before.phase[process] !== "holding"
        ? `${process} holds the lock all the same.`
        : `${process} is refused.`,
    Del: ({ after, from, process }) =>
      after.owner[process] === null
        ? `${process} deletes the key for ${from}.`
        : `${process} keeps the key of another.`,
    timeout: ({ process, timer }) =>
      timer === "expire"
        ? `The key on ${process} ends.`
        : timer === "retry"
        ? `${process} tries again.`
        : timer === "end"
        ? `${process} gives the lock up.`
        : `${process} has too few keys, and gives them back.`,
    tick: "Time passes.",
    jump: ({ process }) => `The clock of ${process} jumps ahead.`,
    pause: ({ process }) => `${process} falls asleep.`,
    resume: ({ process }) => `${process} wakes up.`,
    crash: ({ process }) => `${process} crashes, and forgets the key.`,
    restart: ({ process }) => `${process} is back at once.`,
  },
  claims: {
    exclusive: "only one believes that it holds the lock",
    somebodyHolds: "a client gets the lock in the end",
    becomesFree: "the lock becomes free",
    failuresGiveBack: "a client that does not get the lock gives its keys back",
  },
  configurations: {
    "paused-before-check-3": { fails: "A client falls asleep before it looks at its clock" },
    "one-node-2": { fails: "Messages are slow, one server" },
    "one-node-on-disk-2": { fails: "The only server crashes, and has the key on its disk" },
    "one-node-delayed-restart-2": { fails: "The only server crashes, and stays away for a while" },
    "one-node-client-crashes-2": { fails: "A client crashes and comes back, one server" },
    "one-node-paused-before-check-2": { fails: "A client falls asleep before it looks at its clock, one server" },
    "margin-too-small-3": { fails: "Clocks run apart, and the lease is one tick too short" },
    "alone-3": { fails: "One client, twice" },
    "slow-3": { fails: "Messages are slow" },
    "clocks-run-apart-3": { fails: "Clocks run apart" },
    "client-stops-3": { fails: "A client stops for ever" },
    "on-disk-3": { fails: "A server crashes, and has the key on its disk" },
    "delayed-restart-3": { fails: "A server crashes, and stays away for a while" },
    "one-down-3": { fails: "A server stops for ever" },
    "one-down-for-two-3": { fails: "A server stops for ever, two clients" },
    "tried-again-at-different-times-3": { fails: "Both try again, after different times" },
    "paused-3": {
      fails: "A client falls asleep while it holds the lock",
      story: {
        id: "asleep",
        title: "A client sleeps, and two hold the lock",
        why: "It has looked at its clock, and then sleeps. The keys end, and another client sets them.",
        end: "Both believe that they hold the lock.",
        helps:
          "Check a token at the data, as a [lease with a fencing token](lock/fenced-lease) does. Redlock has none.",
        troubles: ["Two clients hold the lock", "A process was paused, and does harm when it wakes up"],
      },
    },
    "restarts-at-once-3": {
      fails: "A server crashes, and is back at once",
      story: {
        id: "server-forgets",
        title: "A server restarts, and two hold the lock",
        why: "It kept the key only in memory. After the crash it gives the key away once more.",
        end: "Both have a majority of the keys.",
        rule: "A server that has crashed stays away until all keys have ended, or has them on its disk.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "split-for-ever-3": {
      fails: "Both try again, after the same time",
      story: {
        id: "split-votes",
        title: "Both try for ever, and neither gets it",
        why: "Each gets one key, and gives it back. Then both try again at the same time.",
        end: "They begin again, and neither has held the lock.",
        rule: "Wait for a random time before you try again.",
        troubles: ["Everybody waits: deadlock, blocking"],
      },
    },
  },
  next: {
    "lock/fenced-lease": "safe even when a client sleeps, if the data can check a token",
    "lock/replicated-lock": "what happens with one server and a replica",
  },
}
