/**
 * What the page of smooth weighted round robin says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook, hasHad } from "../balancer-look.ts"

/** The page of smooth weighted round robin. */
export const smoothWeightedRoundRobinPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose:
    "Requests are spread over servers of different strength, so that each has its share. nginx does it this way.",
  idea:
    "With each request, every server is owed its weight more. The server that is owed most gets the request, and is then owed less by the sum of all weights.",
  surprise: "The strongest server never gets all its requests in a row.",
  promises:
    "As long as the servers stay the same, each has exactly its share in every round, and is near it in between.",
  assumes: "The weights say how strong the servers are, and requests cost about the same.",
  doesNotPromise: "The shares right after a server has come back: then it gets what it was owed before.",
  costs: "One number for each server, and a look at all of them for each request.",
  good: {
    configuration: "stable-5-1-1",
    title: "Weights 5, 1 and 1: b1 gets most, and not in a row",
    reaches: (s) => s.served.b1 === 4 && s.served.b2 === 1 && s.served.b3 === 1 && s.load.b1 === 1,
  },
  state: {
    "has had": hasHad,
    "is owed": ({ balancer }, backend) => String(balancer.current?.[backend] ?? "–"),
  },
  configurations: {
    "stable-5-1-1": { fails: "Nothing" },
    "stable-3-2": { fails: "Nothing" },
    "stable-7-5-3-1": { fails: "Nothing" },
    "drained-2-1-0": { fails: "One server is to get nothing" },
    "equal-1-1-1": { fails: "Servers get sick, all equally strong: the shares hold at once" },
    "sick-2-1-1": { fails: "Servers get sick, and die" },
    "joining-2-1-1": { fails: "Servers leave and come back" },
    "others-rejoin-1-1-1": { fails: "Servers leave and come back: no server goes without requests" },
    "sabotage-bursts": {
      story: {
        id: "bursts",
        title: "One gets all its requests in a row",
        why:
          "Plain weighted round robin serves one server's whole share first. Meanwhile the others have nothing to do.",
        end: "b1 has had three requests, and the others none.",
        rule: "Take the server that is owed most, and not one after the other.",
        troubles: ["One server gets all the requests"],
        telling: { state: { "has had": hasHad } },
      },
    },
    "after-recovery-2-1-1": {
      fails: "Servers get sick: the shares do not hold at once",
      story: {
        id: "after-recovery",
        title: "Servers come back, and one gets too much",
        why: "Others were served while servers were sick, and b2 had no turn for long. Now it gets all at once.",
        end: "b2 has had three requests in a row, and b3 none.",
        helps: "Begin with nothing owed when the servers change, as nginx does with a new configuration.",
        troubles: ["One server gets all the requests"],
      },
    },
  },
  next: {
    "balance/round-robin": "the same for servers that are equally strong",
    "balance/least-connections": "looks at which server has the least to do",
  },
}
