/**
 * The text of the specification page for HAProxy's round robin.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle, requestsReceived } from "./balancer-style.ts"

/** The page of HAProxy's round robin. */
export const haproxyRoundRobinPage: ProtocolPage = {
  ...balancerStyle,
  group: "balance",
  keywords: ["HAProxy", "fwrr"],
  usedIn: "HAProxy (`balance roundrobin`).",
  purpose:
    "HAProxy's weighted round robin distributes requests over servers of different capacity, approximately in proportion to their weights.",
  idea:
    "Each server is due again after an interval that is inversely proportional to its weight. The server that is due first receives the next request.",
  surprise: "With some weights, a light server permanently receives slightly less than its share.",
  promises: "While the servers are stable, each receives its share, or nearly so.",
  assumes: "The weights reflect the servers' capacity, and requests cost about the same.",
  doesNotPromise: "The shares do not hold immediately after a server returns.",
  costs: "Two numbers per server. The next server is found without a scan.",
  good: {
    configuration: "stable-5-1-1",
    title: "Weights 5, 1 and 1: the other servers are interleaved with b1",
    reaches: (s) => s.served.b1 === 4 && s.served.b2 === 1 && s.served.b3 === 1 && s.load.b1 === 1,
  },
  state: {
    "requests received": requestsReceived,
    "due in": ({ balancer }, backend) => {
      const due = balancer.due.find(({ name }: { readonly name: string }) => name === backend)
      return due === undefined ? "–" : String(Math.max(0, due.at - balancer.now))
    },
  },
  configurations: {
    "short-3-3-2": {
      story: {
        id: "short",
        title: "One server always receives less than its share",
        why:
          "Each server waits for its first request, heaviest first. The last one waits too long to fit all its turns into the round.",
        end: "Of eight requests, b3 should have received two, and has received none.",
        helps:
          "If this matters, use nginx's smooth weighted round robin. With the weights 3, 3 and 2, the error is one request in 128.",
      },
    },
  },
  next: {
    "balance/smooth-weighted-round-robin": "nginx's algorithm, which always stays close to the shares",
    "balance/least-connections": "selects the least loaded server",
  },
}
