/**
 * What the page of uniform random says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook, hasHad } from "../balancer-look.ts"
import { sameForEver } from "../same-for-ever.ts"

/** The page of uniform random. */
export const uniformRandomPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose: "Requests are spread over several servers, and no balancer has to remember anything.",
  idea: "The dice say where each request goes. All servers are equally likely.",
  surprise: "It is fair in the long run, and soon one server has much more than another.",
  promises: "For each request all servers are equally likely, whatever happened before.",
  assumes: "The dice are fair. The remainder of a random byte is not: of three servers, it favours the first.",
  doesNotPromise: "Any limit. A server may get ten requests in a row, and sometimes one does.",
  costs: "One throw of the dice, and no memory. Many balancers do together what one would do.",
  good: {
    configuration: "anything",
    title: "When the dice are kind",
    reaches: (s) => s.load.b1 === 1 && s.load.b3 === 1,
  },
  configurations: {
    anything: { fails: "Servers leave, come back, get sick and die" },
    "fair-dice": { fails: "Nothing, and the dice are fair" },
    uneven: {
      fails: "The dice show the same twice",
      story: {
        id: "uneven",
        title: "One gets two requests, the other none",
        why: "The dice do not remember the first request. With two servers, it happens every second time.",
        end: "b1 has two requests, and b2 none.",
        helps: "Throw twice, and take [the server that has less to do](balance/power-of-two-choices).",
        troubles: ["One server gets all the requests"],
        telling: { state: { "has had": hasHad } },
      },
    },
    "same-for-ever": sameForEver,
  },
  next: {
    "balance/power-of-two-choices": "two throws, and nearly as good as looking at all",
    "balance/weighted-random": "for servers that are not equally strong",
  },
}
