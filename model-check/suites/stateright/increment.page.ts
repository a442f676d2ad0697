/**
 * The text of the specification page for the counter without a lock.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { THREAD_STATE, THREAD_WORDS } from "../threads-narration.ts"

/** The page for the counter without a lock. */
export const incrementPage: ProtocolPage = {
  group: "specifications",
  purpose: "The classic race condition: threads increment a shared counter without a lock, and lose updates.",
  idea: "Each thread reads the counter, adds one, and writes the result back, without any synchronization.",
  surprise: "Two threads add one each, and the sum is one.",
  promises: "The counter never exceeds the number of increments.",
  assumes: "Threads interleave in any order. The read and the write are separate steps.",
  doesNotPromise: "The count can be too low, because an increment between another thread's read and write is lost.",
  good: {
    configuration: "2-threads",
    title: "Sequential increments lose nothing",
    reaches: ({ counter }) => counter === 2,
  },
  state: THREAD_STATE,
  words: THREAD_WORDS,
  claims: { neverTooMany: "the counter is never too high", nothingLost: "no update is lost" },
  configurations: {
    "sabotage-no-lock": {
      story: {
        id: "lost-update",
        title: "Two increments add only one",
        why: "Both threads read 0 before either writes, so both write 1.",
        end: "The counter is 1 after two increments.",
        rule: "Acquire a lock before reading, or write with compare-and-set.",
        troubles: ["Lost updates"],
      },
    },
  },
  next: {
    "stateright/increment-lock": "the same threads with a lock",
    "lock/optimistic-lock": "a correct version with compare-and-set",
  },
}
