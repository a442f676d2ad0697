/**
 * The text of the specification page for the counter with a lock.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { THREAD_STATE, THREAD_WORDS } from "../threads-narration.ts"

/** The page for the counter with a lock. */
export const incrementLockPage: ProtocolPage = {
  group: "specifications",
  purpose: "Threads increment a shared counter under a mutex, so no update is lost.",
  idea: "Each thread acquires the lock, reads the counter, writes back that value plus one, and releases the lock.",
  surprise: "A lock around the read and the write removes the race condition.",
  promises: "At most one thread holds the lock, and the final count is correct.",
  assumes: "Acquiring the lock is an atomic test-and-set. No thread crashes.",
  doesNotPromise: "If a thread crashes while it holds the lock, all others wait forever.",
  good: {
    configuration: "2-threads",
    title: "Two threads count to two",
    reaches: ({ pc }) => Object.values(pc).every((at) => at === "done"),
  },
  state: {
    ...THREAD_STATE,
    "in the critical section": ({ pc }) =>
      Object.keys(pc).filter((t) => pc[t] !== "done" && pc[t] !== "lock").join(" and ") || "nobody",
  },
  words: {
    ...THREAD_WORDS,
    lock: ({ args, before }) => `${args["t"]} acquires the lock${before.locked ? ", which is already held" : ""}.`,
    release: ({ args }) => `${args["t"]} releases the lock.`,
  },
  claims: {
    nothingLost: "no update is lost",
    mutualExclusion: "at most one thread holds the lock",
    ends: "in every terminal state, all threads are done",
  },
  configurations: {
    "sabotage-lock-blindly": {
      story: {
        id: "without-looking",
        title: "Two threads enter the critical section",
        why: "The second thread acquires the lock although the first holds it.",
        end: "Both hold the lock, so one update can be lost.",
        rule: "Test and set the lock atomically.",
      },
    },
  },
  next: {
    "stateright/increment": "the race condition without the lock",
    "lock/pessimistic-lock": "a lock for clients that can crash",
  },
}
