/**
 * The text of the specification page for round robin.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle } from "./balancer-style.ts"

/** The page of round robin. */
export const roundRobinPage: ProtocolPage = {
  ...balancerStyle,
  group: "balance",
  usedIn: "nginx, Envoy, and gRPC's `round_robin` policy.",
  purpose: "Round-robin load balancing distributes requests evenly over several servers.",
  idea:
    "The balancer keeps its servers, or *backends*, in a ring, with an *index* that says whose turn it is. A request goes to the next *candidate*: a server that is healthy and has a weight above 0. When servers join or leave, the rotation continues where it was.",
  surprise: "If the rotation restarts after every membership change, the first server does all the work.",
  promises:
    "Each request goes to a candidate, if there is one. In any series of consecutive requests, the counts of two servers that are candidates throughout differ by at most one, whatever happens to the others.",
  assumes:
    "One balancer routes all requests, one at a time, does not restart, and knows which servers are healthy. Equal counts mean equal load only if requests cost about the same, and the servers are equally fast.",
  doesNotPromise:
    "A slow server receives as many requests as a fast one, and they queue up there. Weights above 0 are ignored. Servers that keep leaving and rejoining can take all requests from a stable one.",
  costs: "The list of servers and one index as state.",
  whyItWorks: [
    `The index moves around the ring in one direction. It passes a server only by giving it a request, or because that
    server is not a candidate ([[takesTurns]]). If it [does not skip](bug:sabotage-blind), unhealthy servers get
    requests ([[onlyHealthy]]).`,
    `Take two servers that stay candidates. Between two requests to one, the index goes once around the ring, and so
    gives the other exactly one. Their counts differ by at most one, wherever you start counting ([[leaderWaits]],
    [[evenly]]), unless the balancer [always searches from the start](bug:sabotage-first-healthy).`,
    `This survives a change of membership if the remaining servers keep their order, and the index keeps its place
    among them ([[keepsTurn]]). If it is [not adjusted for a removed server](bug:sabotage-leaves-gap), another loses
    its turn; if it is [reset](bug:restarts), the first gets two.`,
    `Nothing limits how long a lap takes, so servers that [keep rejoining ahead of the index](bug:others-rejoin) can
    delay it forever.`,
  ],
  good: {
    configuration: "stable",
    title: "The index goes around the ring",
    reaches: (s) => s.balancer.next === 0 && s.load.b3 === 1,
  },
  state: {
    "is next": ({ balancer: { members, next } }, backend) => members[next % members.length] === backend ? "yes" : "–",
    "active requests": ({ load }, backend) => String(load[backend]),
  },
  picture: {
    caption: "The balancer's ring, in which ▶ is the index.",
    cells: ({ balancer: { members, next }, status }) => ({
      index: String(next),
      ring: members.map((backend: string, at: number) =>
        `${at === next ? "▶" : " "} ${backend}${status?.[backend] === "unhealthy" ? " unhealthy" : ""}`
      ),
    }),
  },
  claims: {
    ...balancerStyle.claims,
    evenly:
      "in any series of consecutive requests, the counts of two servers that stay candidates differ by at most one",
  },
  explorer: { configuration: "anything" },
  configurations: {
    sick: {
      story: {
        id: "skipped",
        title: "An unhealthy server is skipped",
        why: "It is the turn of b2, which is not a candidate, so the request goes to the server after it.",
        end: "b1 and b3 have received one request each.",
        reaches: ({ load, served, status }) => status.b2 === "unhealthy" && served.b1 !== null && load.b3 === 1,
      },
    },
    restarts: {
      story: {
        id: "begins-anew",
        title: "A membership change gives one server two turns",
        why:
          "The balancer restarts at the first server. With frequent changes, that server receives nearly every request.",
        end: "b1 has received two requests, and b3 none.",
        rule: "After a membership change, continue with the server that was next.",
        troubles: ["Hot spot: one backend is overloaded"],
      },
    },
    "others-rejoin": {
      story: {
        id: "passed-over",
        title: "Two flapping servers starve a third",
        why:
          "A rejoining server is appended to the list. If two keep doing so, the index never reaches the end, and never returns to the first server.",
        end: "The cycle repeats, and b1 receives no more requests.",
        helps: "Reinsert servers at their old position.",
        troubles: ["A backend gets no traffic"],
      },
    },
  },
  next: {
    "balance/smooth-weighted-round-robin": "for servers of different capacity",
    "balance/least-connections": "selects the least loaded server",
  },
}
