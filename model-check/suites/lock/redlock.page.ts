/**
 * The text of the specification page for Redlock.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { isClient } from "../client-name.ts"
import { isChanged, isSent, onlyIf } from "../step-effects.ts"

/** The page of Redlock. */
export const redlockPage: ProtocolPage = {
  group: "lock",
  keywords: ["Redis lock", "Kleppmann", "antirez"],
  usedIn: "Redis clients such as node-redlock and Redsync.",
  purpose: "Redlock is the distributed lock algorithm of Redis. It tolerates the failure of a minority of its servers.",
  idea:
    "The lock is a key with an expiry on several independent Redis servers. A client holds the lock if it sets the key on a majority within the validity time, its *term*.",
  surprise: "One clock jump or one process pause is enough for two clients to hold the lock.",
  promises: "At most one client believes that it holds the lock, provided that the assumptions hold.",
  assumes:
    "Clock drift is bounded, and clocks never jump. No client is paused while it holds the lock. A crashed server persists its key, or stays out for one lease.",
  doesNotPromise:
    "It is unsafe if a client is paused, a clock jumps, or a server loses its keys. It has no fencing token that a resource could check.",
  costs: "With a majority of q servers: 2q sequential messages to acquire the lock, and q to release it.",
  good: {
    configuration: "alone-3",
    title: "A run without failures, with three servers",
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
    acquire: ({ process }) => `${process} requests the lock, starting at n1.`,
    Set: ({ after, before, from, process }) =>
      after.owner[process] === from && before.owner[process] !== from
        ? `${process} sets the key for ${from}.`
        : `${process} rejects ${from}.`,
    Ok: (step) => {
      const { after, before, from, process } = step
      return after.phase[process] === "holding" && before.phase[process] !== "holding"
        ? `${process} has the key on ${from}, and holds the lock.`
        : `${process} has the key on ${from}${isSent(step, "Set") ? ", and asks the next node" : ""}.`
    },
    Nil: ({ after, before, process }) =>
      after.phase[process] === "holding" && before.phase[process] !== "holding"
        ? `${process} holds the lock regardless.`
        : `${process} is rejected.`,
    Del: ({ after, before, from, process }) => {
      if (before.owner[process] === null) return `${process} has no key to delete.`
      return after.owner[process] === null
        ? `${process} deletes the key for ${from}.`
        : `${process} keeps another client's key.`
    },
    timeout: onlyIf(isChanged, ({ process, timer }) =>
      timer === "expire"
        ? `The key on ${process} expires.`
        : timer === "retry"
        ? `${process} retries.`
        : timer === "end"
        ? `The term of ${process} ends.`
        : `${process} times out, and releases its keys.`),
    tick: "Time passes.",
    jump: ({ process }) => `The clock of ${process} jumps ahead.`,
    pause: ({ process }) => `${process} is paused.`,
    resume: ({ process }) => `${process} resumes.`,
    crash: ({ process }) => `${process} crashes, and forgets the key.`,
    restart: ({ process }) => `${process} restarts immediately.`,
  },
  claims: {
    exclusive: "at most one client believes that it holds the lock",
    somebodyHolds: "some client eventually gets the lock",
    becomesFree: "the lock becomes free",
    failuresGiveBack: "a failed attempt releases its keys",
    answersAreDue: "every waiting client has a request or a response in flight",
    clientsEnd: "in a terminal state, every live client is idle",
    noDeadlock: "in a terminal state, no live client waits for the lock or holds it",
    nodesEnd: "in a terminal state, no live node holds a lock",
  },
  configurations: {
    "paused-3": {
      story: {
        id: "asleep",
        title: "A process pause leaves two lock holders",
        why: "The client is paused after its clock check. The keys expire, and another client sets them.",
        end: "Both clients believe that they hold the lock.",
        helps:
          "Check a token at the resource, as a [lease with a fencing token](lock/fenced-lease) does. Redlock has none.",
        troubles: ["Two clients hold the lock", "A paused process acts on stale state"],
      },
    },
    "restarts-at-once-3": {
      story: {
        id: "server-forgets",
        title: "A server restart leaves two lock holders",
        why: "The server kept the key only in memory, so it grants the key again after the crash.",
        end: "Both clients have a majority of the keys.",
        rule: "A crashed server must persist its keys, or stay out until all of them have expired.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "split-for-ever-3": {
      story: {
        id: "split-votes",
        title: "A split vote repeats forever",
        why: "Each client gets one key and releases it. Both then retry at the same time.",
        end: "The cycle repeats, and neither client ever holds the lock.",
        rule: "Retry after a random delay.",
        troubles: ["Deadlock or blocking"],
      },
    },
  },
  next: {
    "lock/fenced-lease": "safe under pauses, if the resource can check a token",
    "lock/replicated-lock": "what happens with one server and a replica",
  },
}
