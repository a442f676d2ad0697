/**
 * What the page of the Redis lock of tutorials says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const SERVER = "server"

/** The page of the Redis lock, as tutorials teach it. */
export const tutorialLockPage: ProtocolPage = {
  group: "tutorials",
  purpose: "Clients take turns, by a key on a server of Redis. So it stands in many tutorials.",
  idea: "SET takes the lock, and DEL gives it back. The key ends by itself, in case the client dies.",
  surprise: "A client deletes the lock of another.",
  promises:
    "Only one client believes that it holds the lock, if everything on this page is repaired, and no client sleeps.",
  assumes: "The work takes less time than the key lasts, and every client looks at the answer.",
  doesNotPromise: "Anything to a client that sleeps, or takes longer than it thought.",
  good: {
    configuration: "in-time-2",
    title: "When nothing fails, and no client sleeps",
    reaches: (s) =>
      s.owner.server === null && s.state.c1.phase === "idle" && s.state.c2.phase === "idle" &&
      s.foreignRelease.server === false,
  },
  look: (s, process) => process === SERVER ? "free" : s.phase[process] === "holding" ? "done" : "free",
  looks: { done: "believes that it holds the lock" },
  lanes: ([server = "", first = "", ...others]) => [first, server, ...others],
  state: {
    key: (s, process) => process === SERVER ? s.state.server.owner ?? "none" : "–",
    lock: (s, process) => process === SERVER ? "–" : s.phase[process],
  },
  words: {
    start: "The lock is free.",
    lock: ({ process }) => `${process} wants the lock.`,
    Set: ({ from }) => `The server answers the SET of ${from}.`,
    Ok: ({ process }) => `${process} gets OK, and begins to work.`,
    Nil: ({ after, process }) =>
      after.phase[process] === "holding" ? `${process} ignores the refusal, and works.` : `${process} is refused.`,
    Del: ({ from }) => `The server deletes the key for ${from}.`,
    timeout: ({ process, timer }) => timer === "expire" ? "The key has ended." : `${process} is done, and sends DEL.`,
    tick: "Time passes.",
    pause: ({ process }) => `${process} falls asleep.`,
  },
  claims: {
    exclusive: "only one believes that it holds the lock",
    onlyTheOwnerReleases: "only its owner deletes the key",
  },
  configurations: {
    "in-time-2": { fails: "All is repaired, and no client sleeps" },
    "set-overwrites": {
      fails: "SET without NX",
      story: {
        id: "set-without-nx",
        title: "SET without NX, and both hold the lock",
        why: "SET overwrites the key of another client, and answers OK.",
        end: "Both believe that they hold the lock.",
        rule: "SET key value NX: only if there is none.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "deletes-anothers": {
      fails: "DEL without a look at the owner",
      story: {
        id: "deletes-anothers",
        title: "A client deletes the lock of another",
        why: "Its own key has ended, and another client has set it anew. DEL does not ask whose it is.",
        end: "The key of c2 is gone, while c2 works.",
        rule: "Delete the key only if it has the value that you have set.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "needs-longer": {
      fails: "The work takes longer than the key lasts",
      story: {
        id: "needs-longer",
        title: "The work takes longer than the lock",
        why: "The key ends in the middle of the work. The server gives the lock to the next client.",
        end: "Both believe that they hold the lock.",
        helps: "Use a [lease with a fencing token](lock/fenced-lease), and let the data refuse the old holder.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: { "lock/pessimistic-lock": "the same lock, done right", "lock/fenced-lease": "and with data that are safe" },
}
