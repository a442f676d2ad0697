/**
 * What the page of the counter with a lock says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { THREAD_STATE, THREAD_WORDS } from "../../threads-telling.ts"

/** The page of the counter with a lock. */
export const incrementLockPage: ProtocolPage = {
  group: "specifications",
  purpose: "Several threads count together, and nothing is lost.",
  idea: "Each thread takes a lock, reads the counter, writes it back with one more, and gives the lock back.",
  surprise: "The same threads with a lock: nothing is lost.",
  promises: "Only one thread at a time has the lock. In the end the counter is right.",
  assumes: "To see that the lock is free and to take it is one step. No thread dies.",
  doesNotPromise: "Anything if a thread dies with the lock: then all others wait for ever.",
  good: {
    configuration: "2-threads",
    title: "Two threads count to two",
    reaches: ({ pc }) => Object.values(pc).every((at) => at === "done"),
  },
  state: {
    ...THREAD_STATE,
    "in between": ({ pc }) =>
      Object.keys(pc).filter((t) => pc[t] !== "done" && pc[t] !== "lock").join(" and ") || "nobody",
  },
  words: {
    ...THREAD_WORDS,
    lock: ({ args, before }) => `${args["t"]} takes the lock${before.locked ? ", which is taken" : ""}.`,
    release: ({ args }) => `${args["t"]} gives the lock back.`,
  },
  claims: {
    nothingLost: "nothing is lost",
    mutualExclusion: "only one thread has the lock",
    ends: "all are done in the end",
  },
  configurations: {
    ...Object.fromEntries([2, 3, 4, 5].map((threads) => [`${threads}-threads`, { fails: "Threads take turns" }])),
    "sabotage-lock-blindly": {
      fails: "A thread takes the lock without looking",
      story: {
        id: "without-looking",
        title: "Nobody looks at the lock, and both enter",
        why: "The second thread takes the lock, although the first one has it.",
        end: "Both have the lock, and one of them will lose what it counts.",
        rule: "Look whether the lock is free and take it, in one step.",
      },
    },
  },
  next: {
    "stateright/increment": "what happens without the lock",
    "lock/pessimistic-lock": "a lock for clients that may die",
  },
}
