/**
 * What the page of HAProxy's round robin says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook, hasHad } from "../balancer-look.ts"

/** The page of HAProxy's round robin. */
export const haproxyRoundRobinPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose:
    "Requests are spread over servers of different strength, so that each has about its share. HAProxy does it this way.",
  idea: "Each server is due again after so many requests as its share says. Whoever is due first gets the next one.",
  surprise: "With some weights, a weak server gets a little less than its share, for ever.",
  promises: "As long as the servers stay the same, each has its share, or nearly so.",
  assumes: "The weights say how strong the servers are, and requests cost about the same.",
  doesNotPromise: "The shares right after a server has come back.",
  costs: "Two numbers for each server. However many there are, the next one is found at once.",
  good: {
    configuration: "stable-5-1-1",
    title: "Weights 5, 1 and 1: b1 gets most, and the others in between",
    reaches: (s) => s.served.b1 === 4 && s.served.b2 === 1 && s.served.b3 === 1 && s.load.b1 === 1,
  },
  state: {
    "has had": hasHad,
    "is due in": ({ balancer }, backend) => {
      const due = balancer.due.find(({ name }: { readonly name: string }) => name === backend)
      return due === undefined ? "–" : String(Math.max(0, due.at - balancer.now))
    },
  },
  configurations: {
    "stable-5-1-1": { fails: "Nothing" },
    "stable-3-2": { fails: "Nothing" },
    "drained-2-1-0": { fails: "One server is to get nothing" },
    "sick-2-1": { fails: "Servers get sick, and die" },
    "joining-2-1": { fails: "Servers leave and come back" },
    "others-rejoin-1-1-1": { fails: "Servers leave and come back: no server goes without requests" },
    "short-3-3-2": {
      fails: "Nothing: but one server gets too little",
      story: {
        id: "short",
        title: "One server always gets less than its share",
        why:
          "Each server waits for its first request, the strongest first. The last one waits too long for all its turns.",
        end: "Of eight requests, b3 should have had two, and has had none.",
        helps:
          "Take smooth weighted round robin, as nginx has it, if it matters: with the weights 3, 3 and 2 it is one request in 128.",
      },
    },
    "after-recovery-2-1": { fails: "Servers get sick: the shares do not hold at once" },
  },
  next: {
    "balance/smooth-weighted-round-robin": "the same as nginx does it, always near the shares",
    "balance/least-connections": "looks at which server has the least to do",
  },
}
