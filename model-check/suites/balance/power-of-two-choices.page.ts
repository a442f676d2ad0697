/**
 * The text of the specification page for the power of two choices.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle } from "./balancer-style.ts"
import { unfairRandomStory } from "./unfair-random-story.ts"

/** The page of the power of two choices. */
export const powerOfTwoChoicesPage: ProtocolPage = {
  ...balancerStyle,
  group: "balance",
  keywords: ["P2C", "two random choices", "least request"],
  usedIn: "Envoy (least request), nginx (`random two`), HAProxy (`balance random`) and Finagle.",
  purpose: "The power of two random choices (P2C) balances load over many servers without inspecting all of them.",
  idea: "Pick two servers at random, and send the request to the less loaded one.",
  surprise: "Sampling two servers instead of one helps more than sampling all instead of two.",
  promises:
    "The most loaded servers are rarely selected, because both samples must hit them. If a tenth of the servers is full, that happens once in a hundred requests.",
  assumes: "The random choices are uniform, and the balancer is notified when each request ends.",
  doesNotPromise: "The least loaded server is not always selected, and there is no worst-case bound on the load.",
  costs: "Two random samples and one comparison per request.",
  good: {
    configuration: "anything-3",
    title: "The second request avoids the busy server",
    reaches: (s) => s.load.b1 === 1 && s.load.b2 === 1,
  },
  claims: {
    ...balancerStyle.claims,
    fullestAvoided: "the most loaded servers are selected with probability p²",
  },
  configurations: {
    "not-the-least": {
      story: {
        id: "not-the-least",
        title: "The busy server is selected while two are idle",
        why: "Both samples are b1. With three servers, that happens once in nine requests.",
        end: "b1 has two requests, and the others none.",
        helps: "With few servers, compare all of them: use [least connections](balance/least-connections).",
        troubles: ["Hot spot: one backend is overloaded"],
      },
    },
    "same-for-ever": unfairRandomStory,
  },
  next: {
    "balance/least-connections": "compares all servers",
    "balance/herd": "why always selecting the best server can be worse",
  },
}
