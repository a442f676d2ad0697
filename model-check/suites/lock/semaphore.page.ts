/**
 * The text of the specification page for the semaphore.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { sharedLockStyle } from "./shared-lock-style.ts"

/** The page of the semaphore. */
export const semaphorePage: ProtocolPage = {
  ...sharedLockStyle,
  group: "lock",
  keywords: ["counting semaphore", "concurrency limit"],
  purpose: "A distributed counting semaphore limits concurrency: at most N clients hold a permit, and the others wait.",
  idea:
    "A server grants a fixed number of permits as leases. A client that finds none free waits in a FIFO queue. A client's *term* is the time for which it trusts its lease.",
  surprise: "A paused client keeps using a permit that has been reassigned.",
  promises:
    "No more clients rely on a permit than there are permits. No client is overtaken, and a crashed client's permit is returned.",
  assumes:
    "Message delay and clock drift have known bounds, and no client is paused while it has a permit. A client asks again if a message may be lost.",
  doesNotPromise: "The limit can be exceeded after a pause. A permit has no fencing token that a resource could check.",
  costs: "2 messages to acquire a permit, and 1 to release it. The server writes each change to disk.",
  good: {
    configuration: "two-of-three",
    title: "Two permits, and three clients",
    reaches: (s) => s.phase.c1 === "holding" && s.phase.c2 === "holding" && s.state.server.queue.length === 1,
  },
  looks: { waits: "waits for a permit", done: "relies on its permit" },
  words: { ...sharedLockStyle.words, start: "All permits are free." },
  claims: { ...sharedLockStyle.claims, atMost: "there are no more holders than permits" },
  configurations: {
    paused: {
      story: {
        id: "asleep",
        title: "A paused client's permit is reassigned",
        why:
          "The lease expires during the pause, and the next client gets the permit. The paused client does not notice.",
        end: "There is one permit, and both clients rely on it.",
        helps: "Make the resource reject the old holder, using a [lease with a fencing token](lock/fenced-lease).",
        troubles: ["Two clients hold the lock", "A paused process acts on stale state"],
      },
    },
    "lease-too-short": {
      story: {
        id: "too-short",
        title: "A short lease gives one permit to two clients",
        why: "The server's clock runs twice as fast, and the client's timer is late. The lease does not cover both.",
        end: "There is one permit, and both clients rely on it.",
        rule: "Make the lease cover the term, the maximum message delay and the clock drift.",
        troubles: ["Two clients hold the lock"],
      },
    },
    "sabotage-grants-forgotten": {
      story: {
        id: "server-forgets",
        title: "A restarted server grants a permit twice",
        why: "The server kept the holders only in memory, so all permits appear free after the crash.",
        end: "There is one permit, and both clients rely on it.",
        rule: "Write the holders to disk before responding.",
        troubles: ["Two clients hold the lock"],
      },
    },
  },
  next: {
    "lock/reader-writer-lock": "many readers, or one writer",
    "lock/fenced-lease": "safe under pauses, if the resource can check a token",
  },
}
