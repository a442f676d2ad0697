/**
 * What the page of deadlines says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const CALLER = "c1"

const isWorking = (s: any, process: string): boolean => Object.keys(s.underWay[process] ?? {}).length > 0

/** How much time a process has, as it believes: on its own clock, which goes as fast as the global one. */
const left = (s: any, process: string): string => {
  const timer = s.timers.find((timer: any) => timer.process === process)
  return timer === undefined ? "–" : `${timer.at - s.clock}`
}

/** The page of deadlines. */
export const deadlinePage: ProtocolPage = {
  group: "service",
  purpose: "A caller waits only so long. Services that it needs must stop when it is gone.",
  idea:
    "Each call says how much time is left. A service that calls another one passes on what is left of that, less the time on the way.",
  surprise: "All have the same time-out, so the last service works for nobody.",
  promises: "Nobody works for a caller that is gone.",
  assumes: "Messages take no longer than is known, and clocks run equally fast. They need not show the same time.",
  doesNotPromise: "An answer. Nor that nothing was done when there is none.",
  costs: "A number in each call, and a timer.",
  good: {
    configuration: "two-services",
    title: "Each has less time than who waits for it",
    reaches: "answered",
  },
  look: (s, process) => {
    if (process !== CALLER) return isWorking(s, process) ? "waits" : "free"
    return s.outcome.c1 === "waits"
      ? "waits"
      : s.outcome.c1 === "answered"
      ? "done"
      : s.outcome.c1 === "free"
      ? "free"
      : "undone"
  },
  looks: { waits: "works, or waits", done: "has its answer", undone: "has none" },
  state: { "has time for": left },
  labels: { TimedCall: "Call" },
  words: {
    start: "Nobody has called.",
    call: ({ after }) => `c1 calls, and waits for ${left(after, CALLER)} ticks.`,
    TimedCall: ({ message, process }) => `${process} begins. It has ${message.left} ticks.`,
    work: ({ after, process }) =>
      isWorking(after, process) ? `${process} has done its part, and calls the next service.` : `${process} is done.`,
    Answer: ({ process }) => `${process} has its answer.`,
    Failed: ({ process }) => `${process} is told that there is no answer.`,
    timeout: ({ process }) =>
      process === CALLER ? "c1 has waited long enough, and goes away." : `The time of ${process} is over: it stops.`,
    tick: "A tick passes.",
  },
  claims: {
    notInVain: "nobody works for a caller that is gone",
    answered: "there may be an answer",
  },
  configurations: {
    "two-services": { fails: "Each service takes any time, and messages take up to a tick" },
    "three-services": { fails: "The same in a longer chain" },
    "just-in-time": { fails: "The second service has one tick" },
    "same-timeout": {
      fails: "All have the same time-out",
      story: {
        id: "same-timeout",
        title: "The last service works for nobody",
        why: "The first service has 2 ticks left, and gives the second one 4, as everybody does.",
        end: "The first service has given up, and the second one works on.",
        rule: "Give the next service no more time than you have left.",
        troubles: ["Everybody comes at the same moment"],
      },
    },
    "way-not-counted": {
      fails: "The time that a call is on its way is not taken off",
      story: {
        id: "way-not-counted",
        title: "The service does not count the way",
        why: "It counts from when it gets the call. Its caller has counted from when it sent it.",
        end: "The caller is gone, and the service works on.",
        rule: "Take off the longest time that a message takes.",
      },
    },
    "sabotage-never-stops": { fails: "A service does not stop when its time is over" },
  },
  next: {
    "service/retry-budget": "what happens when all try again",
    "service/circuit-breaker": "does not even ask a service that is too slow",
  },
}
