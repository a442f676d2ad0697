/**
 * The text of the specification page for weighted random selection.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle, requestsReceived } from "./balancer-style.ts"
import { unfairRandomStory } from "./unfair-random-story.ts"

/** The page of weighted random. */
export const weightedRandomPage: ProtocolPage = {
  ...balancerStyle,
  group: "balance",
  purpose:
    "Weighted random load balancing distributes requests over servers of different capacity without any state in the balancer.",
  idea: "Each request goes to a random server. A server with twice the weight is twice as likely to be picked.",
  surprise: "The shares are right on average, but wrong in short windows.",
  promises:
    "For each request, a server's probability is proportional to its weight, independently of earlier requests.",
  assumes: "The random source is uniform, and the weights reflect the servers' capacity.",
  doesNotPromise: "There is no bound: a server's deviation from its share can grow with the number of requests.",
  costs: "One random choice per request, and no state.",
  good: {
    configuration: "anything-2-1-1",
    title: "b1 has twice the weight, but a request can go to any server",
    reaches: (s) => s.load.b1 === 1 && s.load.b3 === 1,
  },
  configurations: {
    "far-off": {
      story: {
        id: "far-off",
        title: "The lighter server receives three consecutive requests",
        why: "Its share is one third, and the choice ignores its load. This happens once in 27 times.",
        end: "b2 has received three requests, and b1 none.",
        helps:
          "Use [smooth weighted round robin](balance/smooth-weighted-round-robin), which tracks each server's credit.",
        troubles: ["Hot spot: one backend is overloaded"],
        telling: { state: { "requests received": requestsReceived } },
      },
    },
    "same-for-ever": unfairRandomStory,
  },
  next: { "balance/smooth-weighted-round-robin": "the same shares, deterministically" },
}
