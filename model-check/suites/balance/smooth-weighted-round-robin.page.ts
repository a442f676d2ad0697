/**
 * The text of the specification page for smooth weighted round robin.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle, requestsReceived } from "./balancer-style.ts"

/** The page of smooth weighted round robin. */
export const smoothWeightedRoundRobinPage: ProtocolPage = {
  ...balancerStyle,
  group: "balance",
  keywords: ["SWRR", "WRR", "nginx"],
  usedIn: "nginx, as its default algorithm.",
  purpose:
    "nginx's smooth weighted round robin distributes requests in proportion to the servers' weights, without bursts.",
  idea:
    "On each request, every server's credit grows by its weight. The server with the most credit is selected, and its credit is reduced by the total weight.",
  surprise: "The heaviest server never receives its whole share in one burst.",
  promises:
    "While the servers are stable, each receives exactly its share in every round, and stays close to it in between.",
  assumes: "The weights reflect the servers' capacity, and requests cost about the same.",
  doesNotPromise: "The shares do not hold immediately after a server returns, because it collects its earlier credit.",
  costs: "One number per server, and a scan of all servers per request.",
  good: {
    configuration: "stable-5-1-1",
    title: "Weights 5, 1 and 1: b1 receives most requests, without a burst",
    reaches: (s) => s.served.b1 === 4 && s.served.b2 === 1 && s.served.b3 === 1 && s.load.b1 === 1,
  },
  state: {
    "requests received": requestsReceived,
    credit: ({ balancer }, backend) => String(balancer.current?.[backend] ?? "–"),
  },
  configurations: {
    "sabotage-bursts": {
      story: {
        id: "bursts",
        title: "One server receives its whole share in a burst",
        why: "Classic weighted round robin serves one server's whole share first, while the others are idle.",
        end: "b1 has received three requests, and the others none.",
        rule: "Select the server with the most credit, instead of serving them sequentially.",
        troubles: ["Hot spot: one backend is overloaded"],
        telling: { state: { "requests received": requestsReceived } },
      },
    },
    "after-recovery-2-1-1": {
      story: {
        id: "after-recovery",
        title: "After a recovery, one server receives a burst",
        why: "b2 accumulated credit while servers were unhealthy, and now collects it in one burst.",
        end: "b2 has received three consecutive requests, and b3 none.",
        helps: "Reset all credit when the servers change, as nginx does on a new configuration.",
        troubles: ["Hot spot: one backend is overloaded"],
      },
    },
  },
  next: {
    "balance/round-robin": "for servers of equal capacity",
    "balance/least-connections": "selects the least loaded server",
  },
}
