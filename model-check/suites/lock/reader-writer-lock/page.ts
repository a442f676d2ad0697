/**
 * What the page of the reader–writer lock says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { sharedLockLook } from "../shared-lock-look.ts"

/** The page of the reader–writer lock. */
export const readerWriterLockPage: ProtocolPage = {
  ...sharedLockLook,
  group: "lock",
  purpose: "Many clients may read at the same time. A client that writes must be alone.",
  idea:
    "A server gives the lock to all readers that ask, or to one writer, and only for a while. A client that must wait stands in a queue.",
  surprise: "If readers may always enter, a writer waits for ever.",
  promises:
    "While a writer relies on the lock, no other client does. Each has its turn in the order in which it asked.",
  assumes:
    "Messages take no longer than is known, clocks run at about the same rate, and no client sleeps while it has the lock.",
  doesNotPromise:
    "Anything to a client that sleeps. Nor that readers are quick: behind a writer that waits, they wait too.",
  costs: "2 messages to take the lock, and 1 to give it back. The server writes each change to its disk.",
  good: {
    configuration: "two-readers",
    title: "Two read, and the writer waits",
    reaches: (s) => s.phase.r1 === "holding" && s.phase.r2 === "holding" && s.state.server.queue.length === 1,
  },
  looks: { waits: "waits for the lock", done: "reads or writes" },
  words: {
    ...sharedLockLook.words,
    start: "The lock is free.",
    acquire: ({ process }) => `${process} wants to ${process.startsWith("w") ? "write" : "read"}.`,
    Granted: ({ process }) => `${process} ${process.startsWith("w") ? "writes" : "reads"}.`,
  },
  claims: {
    ...sharedLockLook.claims,
    oneWriter: "only one writes",
    noReaderWithWriter: "no client reads while another one writes",
  },
  configurations: {
    "two-readers": { fails: "Nothing: two readers, one writer" },
    "two-writers": { fails: "Nothing: one reader, two writers" },
    "nobody-starves": { fails: "Nothing, and both ask again and again" },
    "uneven-clocks": { fails: "One clock runs twice as fast" },
    crashes: { fails: "Anybody crashes and comes back" },
    stops: { fails: "A client stops for ever" },
    "writers-starve": {
      fails: "Readers go first, and ask again and again",
      story: {
        id: "writer-starves",
        title: "They read and read, and the writer waits",
        why: "A reader may enter as long as readers have the lock. So it is never free for the writer.",
        end: "It begins again, and w1 has never written.",
        rule: "If a writer waits, a reader that comes later waits too.",
        troubles: ["Somebody is never served: starvation"],
      },
    },
    paused: {
      fails: "A writer falls asleep",
      story: {
        id: "asleep",
        title: "A writer sleeps, and a reader reads",
        why: "Its lease ends while it sleeps. It cannot look at its clock, and believes that it may write.",
        end: "r1 reads what w1 is about to write.",
        helps: "Let the data refuse the old holder: a [lease with a fencing token](lock/fenced-lease).",
        troubles: ["Two clients hold the lock", "A process was paused, and does harm when it wakes up"],
      },
    },
    "readers-first": { fails: "Readers go first" },
    "lease-too-short": { fails: "The lease is one tick too short" },
  },
  next: {
    "lock/semaphore": "so many at a time, readers or writers",
    "lock/fenced-lease": "safe even when a client sleeps, if the data can check a token",
  },
}
