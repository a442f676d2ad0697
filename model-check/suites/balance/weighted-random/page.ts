/**
 * What the page of weighted random says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook, hasHad } from "../balancer-look.ts"
import { sameForEver } from "../same-for-ever.ts"

/** The page of weighted random. */
export const weightedRandomPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose: "Requests are spread over servers of different strength, and no balancer has to remember anything.",
  idea: "The dice say where each request goes. A server with twice the weight is twice as likely.",
  surprise: "The shares are right on average, and wrong in every short time.",
  promises: "For each request, each server is as likely as its weight says, whatever happened before.",
  assumes: "The dice are fair, and the weights say how strong the servers are.",
  doesNotPromise: "Any limit. The more requests there are, the further a server may be from its share.",
  costs: "One throw of the dice, and no memory.",
  good: {
    configuration: "anything-2-1-1",
    title: "When the dice are kind: b1 is twice as strong",
    reaches: (s) => s.load.b1 === 1 && s.load.b3 === 1,
  },
  configurations: {
    "anything-2-1-1": { fails: "Servers leave, come back, get sick and die" },
    "drained-2-1-0": { fails: "The same, and one server is to get nothing" },
    "fair-dice-2-1-0": { fails: "Nothing, and the dice are fair" },
    "far-off": {
      fails: "The dice show the weaker server three times",
      story: {
        id: "far-off",
        title: "The weaker server gets three in a row",
        why: "Its share is one third. The dice do not look at what it has: this happens once in 27 times.",
        end: "b2 has had three requests, and b1 none.",
        helps:
          "[Smooth weighted round robin](balance/smooth-weighted-round-robin) remembers how much each server has had.",
        troubles: ["One server gets all the requests"],
        telling: { state: { "has had": hasHad } },
      },
    },
    "same-for-ever": sameForEver,
  },
  next: { "balance/smooth-weighted-round-robin": "the same shares, without chance" },
}
