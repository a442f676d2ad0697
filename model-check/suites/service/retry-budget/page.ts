/**
 * What the page of retries with a budget says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const SERVICE = "service"

const times = (count: number): string => count === 1 ? "once" : count === 2 ? "twice" : `${count} times`

/** The page of retries with a budget. */
export const retryBudgetPage: ProtocolPage = {
  group: "service",
  purpose: "A service is in trouble, and each one that needs it tries again. How many calls does it get?",
  idea:
    "In a chain of services, retries multiply. So each service has a budget: only one in ten calls may be a retry, and a few more in reserve.",
  surprise: "Three services try three times each: one click becomes 27 calls.",
  promises:
    "With a budget, retries add up along the chain instead of multiplying. Every caller is told what came of its call.",
  assumes: "A service says when a call has failed. A call may be carried out twice, so it needs a key.",
  doesNotPromise: "That a call is tried again. Where many fail, most are not.",
  costs: "One number in each service: what is left of its budget.",
  good: {
    configuration: "budget-grows",
    title: "The service was in trouble for a moment: the second try succeeds",
    reaches: ({ asked, state, waits }) => asked.service === 2 && state.c1.id === 1 && !waits.c1,
  },
  lanes: (
    all,
  ) => [
    ...all.filter((name) => name !== "breaker" && name !== SERVICE),
    ...all.filter((name) => name === "breaker"),
    SERVICE,
  ],
  look: (s, process) =>
    process === SERVICE
      ? s.isWell.service ? "free" : "undone"
      : process in s.waits
      ? s.waits[process] ? "waits" : "free"
      : Object.keys(s.state[process].underWay).length > 0
      ? "waits"
      : "free",
  looks: { waits: "waits for an answer", undone: "not well" },
  state: {
    "was asked": (s, process) => process === SERVICE ? s.asked.service === 0 ? "–" : times(s.asked.service) : "–",
    tries: (s, process) => {
      const tried: { readonly attempt: number } | undefined = Object.values<any>(s.state[process].underWay ?? {})[0]
      return tried?.attempt === undefined ? "–" : `${tried.attempt}`
    },
  },
  words: {
    start: "Nobody has called.",
    call: ({ process }) => `${process} calls.`,
    fail: "Something is wrong with the service.",
    recover: "The service is well again.",
    Call: ({ after, before, process }) =>
      process === SERVICE
        ? `The service is asked ${
          after.asked.service === 1 ? "for the first time" : `again: ${times(after.asked.service)} now`
        }, and ${before.isWell.service ? "answers" : "fails"}.`
        : `${process} needs the next service, and calls it.`,
    Answer: ({ process }) => `${process} has its answer.`,
    Refused: ({ process }) => `${process} is told that the call was refused.`,
    Failed: ({ after, process }) =>
      process in after.waits
        ? `${process} is told that its call has failed.`
        : Object.keys(after.state[process].underWay).length > 0
        ? `${process} will try again.`
        : `${process} gives up.`,
    timeout: ({ process }) => process === "breaker" ? "The breaker has waited long enough." : `${process} tries again.`,
  },
  claims: {
    bounded: "the last service gets no more calls than that",
    reached: "it may get as many",
    addUp: "retries add up, and do not multiply",
    callsEnd: "every caller is told what came of its call",
  },
  configurations: {
    budget: { fails: "The last service fails; three services may try three times each, and have a budget" },
    "budget-grows": { fails: "Two calls pay for one more retry" },
    "two-callers": { fails: "Two callers share the budgets" },
    breaker: { fails: "A circuit breaker stands before the last service" },
    "breaker-two-callers": { fails: "The same with two callers" },
    "answers-repeated": { fails: "An answer to an earlier call comes once more" },
    "three-services": { fails: "No budget: one call becomes 27" },
    multiplied: {
      fails: "No budget",
      story: {
        id: "multiplied",
        title: "Two services try twice: one call becomes four",
        why: "Neither knows that the other one tries again, too. With three services and three attempts, it is 27.",
        end: "The service is in trouble, and gets four calls instead of one.",
        rule: "Give each service a budget for retries, or let only one of them try again.",
        troubles: ["Everybody comes at the same moment"],
      },
    },
    "sabotage-retries-for-free": { fails: "Retries do not use up the budget" },
    "sabotage-gives-up-in-silence": {
      fails: "Who gives up tells nobody",
    },
  },
  next: {
    "service/circuit-breaker": "leaves a service alone that fails",
    "service/idempotency-key": "what makes it safe to try again",
    "balance/retrying": "a budget for retries that are at work at one moment",
  },
}
