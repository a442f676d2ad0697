/**
 * What the page of the counter without a lock says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { THREAD_STATE, THREAD_WORDS } from "../../threads-telling.ts"

/** The page of the counter without a lock. */
export const incrementPage: ProtocolPage = {
  group: "specifications",
  purpose: "Several threads count together, and some of what they count is lost.",
  idea: "Each thread reads the counter, adds one, and writes the result back. No thread waits for another one.",
  surprise: "Two threads add one each, and the sum is one.",
  promises: "The counter is never too high.",
  assumes: "Threads take turns in any way. To read and to write are two steps.",
  doesNotPromise: "That the counter is right. Whatever is added between a read and its write is lost.",
  good: {
    configuration: "2-threads",
    title: "One after the other, nothing is lost",
    reaches: ({ counter }) => counter === 2,
  },
  state: THREAD_STATE,
  words: THREAD_WORDS,
  claims: { neverTooMany: "the counter is never too high", nothingLost: "nothing is lost" },
  configurations: {
    ...Object.fromEntries([2, 3, 4, 5].map((threads) => [`${threads}-threads`, { fails: "Threads take turns" }])),
    "sabotage-no-lock": {
      fails: "Nothing may be lost",
      story: {
        id: "lost-update",
        title: "Two add one each, and get one",
        why: "Both read 0 before one of them has written. So both write 1.",
        end: "The counter is 1, and two have counted.",
        rule: "Take a lock before you read, or let the counter refuse what is based on an old value.",
        troubles: ["Updates are lost"],
      },
    },
  },
  next: {
    "stateright/increment-lock": "the same with a lock",
    "lock/optimistic-lock": "the same without a lock, and right",
  },
}
