/**
 * The text of the specification page for the reader–writer lock.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { sharedLockStyle } from "./shared-lock-style.ts"

/** The page of the reader–writer lock. */
export const readerWriterLockPage: ProtocolPage = {
  ...sharedLockStyle,
  group: "lock",
  keywords: ["RWLock", "read-write lock", "shared lock"],
  nodes: { r: "reader", w: "writer" },
  purpose: "A distributed reader–writer lock lets many clients read concurrently, and gives a writer exclusive access.",
  idea:
    "A server grants leases to any number of readers, or to one writer. Other clients wait in a FIFO queue. A client's *term* is the time for which it trusts its lease.",
  surprise: "If readers always have priority, a writer can starve.",
  promises: "While a writer relies on the lock, no other client does. Clients are served in FIFO order.",
  assumes:
    "Message delay and clock drift have known bounds, and no client is paused while it holds the lock. A client asks again if a message may be lost.",
  doesNotPromise:
    "A paused client is not excluded. Readers are not always fast, since they queue behind a waiting writer.",
  costs: "2 messages to acquire the lock, and 1 to release it. The server writes each change to disk.",
  good: {
    configuration: "two-readers",
    title: "Two clients read while the writer waits",
    reaches: (s) => s.phase.r1 === "holding" && s.phase.r2 === "holding" && s.state.server.queue.length === 1,
  },
  looks: { waits: "waits for the lock", done: "reads or writes" },
  words: {
    ...sharedLockStyle.words,
    start: "The lock is free.",
    acquire: ({ process }) => `${process} wants to ${process.startsWith("w") ? "write" : "read"}.`,
    Granted: ({ process }) => `${process} ${process.startsWith("w") ? "writes" : "reads"}.`,
  },
  claims: {
    ...sharedLockStyle.claims,
    oneWriter: "at most one client writes",
    noReaderWithWriter: "no client reads while another one writes",
    clientsEnd: "in a terminal state, every live client is idle",
    serverEnds: "in a terminal state, the server has no lease left",
  },
  configurations: {
    "writers-starve": {
      story: {
        id: "writer-starves",
        title: "Reader priority starves the writer",
        why: "A reader may enter whenever only readers hold the lock, so the lock never becomes free for the writer.",
        end: "The cycle repeats, and w1 never writes.",
        rule: "A reader must queue behind a waiting writer.",
        troubles: ["Starvation"],
      },
    },
    paused: {
      story: {
        id: "asleep",
        title: "A reader enters while a paused writer holds the lock",
        why:
          "The writer's lease expires during the pause. It cannot check its clock, and still believes that it may write.",
        end: "r1 reads data that w1 is about to overwrite.",
        helps: "Make the resource reject the old holder, using a [lease with a fencing token](lock/fenced-lease).",
        troubles: ["Two clients hold the lock", "A paused process acts on stale state"],
      },
    },
  },
  next: {
    "lock/semaphore": "admits at most N clients of any kind",
    "lock/fenced-lease": "safe under pauses, if the resource can check a token",
  },
}
