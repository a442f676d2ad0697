/**
 * Shared sentences and state rows for the pages of Stateright's counters.
 *
 * @module
 */
import type { ProtocolNarration, Sentences } from "../suite-definition/protocol-page.ts"

/** The sentences for the steps of threads. */
export const THREAD_WORDS: Sentences = {
  start: "The counter is 0.",
  read: ({ after, args: { t } }) => `${t} reads ${after.local[t]}.`,
  write: ({ after, args: { t } }) => `${t} adds one, and writes ${after.counter}.`,
}

/** The counter, and the threads that have written it. */
export const THREAD_STATE: NonNullable<ProtocolNarration["state"]> = {
  counter: ({ counter }) => String(counter),
  "have written": ({ pc }) =>
    Object.keys(pc).filter((t) => pc[t] === "done" || pc[t] === "release").join(", ") || "nobody",
}
