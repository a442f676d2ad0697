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
  idea: "Each server receives a request in turn, and unhealthy servers are skipped.",
  surprise: "If the rotation restarts after every membership change, the first server does all the work.",
  promises: "While the servers are stable, their request counts differ by at most one.",
  assumes: "Requests cost about the same, and the servers are equally fast.",
  doesNotPromise:
    "Load is not balanced: a slow server receives as many requests as a fast one, and they queue up there.",
  costs: "One index as state.",
  good: {
    configuration: "stable",
    title: "A run with stable servers",
    reaches: (s) => s.balancer.next === 0 && s.load.b3 === 1,
  },
  state: {
    "is next": ({ balancer: { members, next } }, backend) => members[next % members.length] === backend ? "yes" : "–",
    "active requests": ({ load }, backend) => String(load[backend]),
  },
  configurations: {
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
          "A rejoining server is appended, which puts it just before the first. The first server never gets its turn.",
        end: "The cycle repeats, and b1 receives no more requests.",
        helps: "Reinsert servers at their old position, or select the least loaded server.",
        troubles: ["A backend gets no traffic"],
      },
    },
  },
  next: {
    "balance/smooth-weighted-round-robin": "for servers of different capacity",
    "balance/least-connections": "selects the least loaded server",
  },
}
