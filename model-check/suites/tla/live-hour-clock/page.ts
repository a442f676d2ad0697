/**
 * What the page of the clock that goes on says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** The page of the clock that goes on. */
export const liveHourClockPage: ProtocolPage = {
  group: "specifications",
  purpose: "A clock shows hours, and never stops. It is the smallest example of something that goes on for ever.",
  idea: "The clock has one step: the next hour. One more sentence says that it takes this step again and again.",
  surprise: "Without one more sentence, a clock that stands still is right.",
  promises: "It ticks for ever, and shows each hour again and again.",
  assumes: "Whatever can always happen does happen at some time.",
  doesNotPromise: "That an hour takes an hour. There is no time in it.",
  state: { shows: ({ hr }) => String(hr) },
  words: { start: ({ after }) => `The clock shows ${after.hr}.`, HCnxt: ({ after }) => `The clock shows ${after.hr}.` },
  claims: { AlwaysTick: "it ticks again and again", AllTimes: "it shows each hour again and again" },
  configurations: {
    "12-hours": { fails: "The clock ticks again and again" },
    "may-stop": {
      fails: "No rule says that the clock must tick",
      story: {
        id: "stands-still",
        title: "The clock stands still, and breaks no rule",
        why: "The rules say what it may do. No rule says that it must do anything.",
        end: "It shows 1 for ever.",
        rule: "What can go on does go on, at some time. Specifications call this fairness.",
      },
    },
  },
  next: {
    "tla/simple-allocator": "where that is not enough",
    "tla/prisoners": "a puzzle in which each prisoner must come again",
  },
}
