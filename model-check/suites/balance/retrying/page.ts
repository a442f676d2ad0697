/**
 * What the page of retries says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const sum = (numbers: ReadonlyArray<number>): number => numbers.reduce((total, number) => total + number, 0)

/** The page of retries. */
export const retryingPage: ProtocolPage = {
  group: "balance",
  purpose: "Clients wait for a slow server, lose patience, and ask again. What does that do to the server?",
  idea:
    "What they asked first is still at work there. So a slow server gets more to do, and becomes slower. A budget lets only few ask again.",
  surprise: "Clients that lose patience double the work of a server that is slow already.",
  promises:
    "With a budget of 20 %: whenever a retry begins, it is the only one, or at most a fifth of the requests at work are retries.",
  assumes: "All clients share the budget, and hear of each answer.",
  doesNotPromise: "That a request is tried again. Where many are slow, most clients must wait.",
  costs: "Two numbers: how many requests are at work, and how many of them are retries.",
  good: {
    configuration: "budget",
    title: "With a budget, only one of four may ask again",
    reaches: ({ atWork }) => sum(Object.values(atWork)) === 5,
  },
  parties: { names: ({ atWork }) => Object.keys(atWork), concerned: ({ args }) => [args["client"]] },
  look: ({ atWork }, client) => atWork[client] > 0 ? "waits" : "free",
  looks: { waits: "waits for the server" },
  state: {
    "the server works": ({ atWork }, client) =>
      atWork[client] === 1 ? "once" : atWork[client] === 0 ? "–" : `${atWork[client]} times`,
  },
  words: {
    start: "The server is slow.",
    ask: ({ args }) => `${args["client"]} asks.`,
    retry: ({ after, args }) => `${args["client"]} asks again. Now there are ${sum(Object.values(after.atWork))}.`,
    answer: ({ args }) => `The server has done something for ${args["client"]}.`,
  },
  claims: {
    noStorm: "the server has little more to do than there are clients",
    loadAtRetry: "retries add no more to the work than that",
  },
  configurations: {
    cancelled: { fails: "A retry cancels what was asked first" },
    budget: { fails: "Only every fifth request may be a retry" },
    "budget-half": { fails: "Every second request may be a retry: the work doubles at most" },
    doubled: {
      fails: "Everybody asks twice",
      story: {
        id: "doubled",
        title: "All ask again, and the work doubles",
        why: "The clients do not cancel their first requests. So the server works on both.",
        end: "Three clients wait, and the server works on six requests.",
        helps: "Cancel what you asked first, or give all retries together a budget.",
        troubles: ["Everybody comes at the same moment"],
      },
    },
    "budget-is-no-sum": {
      fails: "The claim that half as many retries add half to the work",
      story: {
        id: "budget-is-no-sum",
        title: "A budget of half adds more than half",
        why: "Retries count as requests, too. So each one that is let through lets others through.",
        end: "Three clients wait, and the server works on five requests.",
        helps: "At 50 % the work may double. At 20 %, it grows by a quarter at most.",
      },
    },
    "budget-is-used": { fails: "The claim that a budget lets no client ask again" },
    "budget-of-all": { fails: "All requests may be retries" },
  },
  next: {
    "balance/herd": "another way to overload a server",
    "balance/health-check": "when a slow server counts as sick",
  },
}
