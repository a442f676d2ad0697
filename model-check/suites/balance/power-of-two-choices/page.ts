/**
 * What the page of the power of two choices says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook } from "../balancer-look.ts"
import { sameForEver } from "../same-for-ever.ts"

/** The page of the power of two choices. */
export const powerOfTwoChoicesPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose: "Requests are spread over very many servers, without a look at each of them.",
  idea: "Two throws of the dice show two servers. The request goes to the one that has less to do.",
  surprise: "Looking at two servers instead of one helps more than looking at all instead of two.",
  promises:
    "The fullest servers are unlikely: both throws must show one of them. If a tenth is full, that happens once in a hundred times.",
  assumes: "The dice are fair, and the balancer hears of the end of each request.",
  doesNotPromise: "That the server with least to do is chosen. Nor any limit, whatever the dice show.",
  costs: "Two throws of the dice, and a look at two servers.",
  good: {
    configuration: "anything-3",
    title: "When the dice show two servers, and one is free",
    reaches: (s) => s.load.b1 === 1 && s.load.b2 === 1,
  },
  claims: {
    ...balancerLook.claims,
    fullestAvoided: "the fullest are as unlikely as promised",
  },
  configurations: {
    "anything-2": { fails: "Servers leave, come back, get sick and die" },
    "anything-3": { fails: "Servers leave, come back, get sick and die" },
    "fair-dice-3": { fails: "Nothing, and the dice are fair" },
    "not-the-least": {
      fails: "Both throws show the same server",
      story: {
        id: "not-the-least",
        title: "Two are free, the busy one is chosen",
        why: "Both throws show b1. With three servers, that happens once in nine times.",
        end: "b1 has two requests, and the others none.",
        helps: "Where there are few servers, look at all: [least connections](balance/least-connections).",
        troubles: ["One server gets all the requests"],
      },
    },
    "same-for-ever": sameForEver,
  },
  next: {
    "balance/least-connections": "looks at all servers",
    "balance/herd": "why it is better not always to take the best",
  },
}
