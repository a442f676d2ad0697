/**
 * The text of the specification page for the live hour clock.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** The page for the live hour clock. */
export const liveHourClockPage: ProtocolPage = {
  group: "specifications",
  purpose: "Lamport's hour clock, which never stops: the smallest TLA+ example of weak fairness.",
  idea:
    "The clock has one action, which advances the hour. A weak fairness assumption says that it takes this action infinitely often.",
  surprise: "Without a fairness assumption, a stopped clock satisfies the specification.",
  promises: "The clock ticks forever, and shows each hour infinitely often.",
  assumes: "Weak fairness: an action that is continuously enabled is eventually taken.",
  doesNotPromise: "Real time is not modelled, so a tick need not take an hour.",
  state: { shows: ({ hr }) => String(hr) },
  words: { start: ({ after }) => `The clock shows ${after.hr}.`, HCnxt: ({ after }) => `The clock shows ${after.hr}.` },
  claims: { AlwaysTick: "the clock ticks infinitely often", AllTimes: "the clock shows each hour infinitely often" },
  configurations: {
    "may-stop": {
      story: {
        id: "stands-still",
        title: "A stopped clock satisfies the specification",
        why: "The actions say which steps are allowed. Nothing requires the clock to take one.",
        end: "The clock shows 1 forever.",
        rule: "Assume weak fairness: an action that stays enabled is eventually taken.",
      },
    },
  },
  next: {
    "tla/simple-allocator": "a case that needs strong fairness",
    "tla/prisoners": "a puzzle that depends on fairness",
  },
}
