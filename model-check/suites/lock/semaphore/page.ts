/**
 * What the page of the semaphore says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { sharedLockLook } from "../shared-lock-look.ts"

/** The page of the semaphore. */
export const semaphorePage: ProtocolPage = {
  ...sharedLockLook,
  group: "lock",
  purpose: "So many clients may do something at the same time, and no more. The others wait for their turn.",
  idea: "A server has a number of permits, and gives them out for a while. A client that finds none waits in a queue.",
  surprise: "A client that was asleep goes on with a permit that another client has now.",
  promises:
    "No more clients rely on a permit than there are permits. No client is overtaken, and the permit of a dead client comes back.",
  assumes:
    "Messages take no longer than is known, clocks run at about the same rate, and no client sleeps while it has a permit.",
  doesNotPromise: "Anything to a client that sleeps. A permit has no token by which the data could refuse it.",
  costs: "2 messages to get a permit, and 1 to give it back. The server writes each change to its disk.",
  good: {
    configuration: "two-of-three",
    title: "Two permits, and three clients",
    reaches: (s) => s.phase.c1 === "holding" && s.phase.c2 === "holding" && s.state.server.queue.length === 1,
  },
  looks: { waits: "waits for a permit", done: "relies on its permit" },
  words: { ...sharedLockLook.words, start: "All permits are free." },
  claims: { ...sharedLockLook.claims, atMost: "no more rely on a permit than there are" },
  configurations: {
    "two-of-three": { fails: "Nothing: two permits, three clients" },
    "ask-twice-2": { fails: "Nothing: one permit, two clients" },
    "nobody-starves-2": { fails: "Nothing, and both ask again and again" },
    "uneven-clocks-2": { fails: "One clock runs twice as fast" },
    "crashes-2": { fails: "Anybody crashes and comes back" },
    "stops-2": { fails: "A client stops for ever" },
    paused: {
      fails: "A client falls asleep while it has a permit",
      story: {
        id: "asleep",
        title: "A client sleeps, and its permit moves on",
        why: "Its lease ends while it sleeps, and the next client has its turn. The sleeper does not notice.",
        end: "There is one permit, and both rely on it.",
        helps: "Let the data refuse the old holder: a [lease with a fencing token](lock/fenced-lease).",
        troubles: ["Two clients hold the lock", "A process was paused, and does harm when it wakes up"],
      },
    },
    "lease-too-short": {
      fails: "The lease is one tick too short",
      story: {
        id: "too-short",
        title: "The lease is too short: two have it",
        why: "The server's clock is twice as fast, and the client's timer is late. The lease does not allow for both.",
        end: "There is one permit, and both rely on it.",
        rule: "Make the lease longer than the term, the slowest message and the difference of the clocks.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "sabotage-grants-forgotten": {
      story: {
        id: "server-forgets",
        title: "The server restarts, and gives it again",
        why: "The server kept the holders only in memory. After the crash, all permits seem to be free.",
        end: "There is one permit, and both rely on it.",
        rule: "Write the holders of permits to the disk. Only then answer.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: {
    "lock/reader-writer-lock": "many readers, or one writer",
    "lock/fenced-lease": "safe even when a client sleeps, if the data can check a token",
  },
}
