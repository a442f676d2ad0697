/**
 * The text of the specification page for the herd effect.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle } from "./balancer-style.ts"

/** The page of the herd effect. */
export const herdPage: ProtocolPage = {
  ...balancerStyle,
  group: "balance",
  keywords: ["stale load information", "herd behaviour"],
  purpose:
    "The herd effect occurs when several load balancers select the least loaded server from the same stale load information.",
  idea:
    "The servers' load is reported only periodically. Between reports, all balancers act on the same outdated numbers.",
  surprise: "All balancers see the same idle server, and all send to it.",
  promises:
    "With fresh information, loads differ by at most one request. If each balancer counts its own requests, they differ by at most one per balancer.",
  assumes: "Each balancer selects the server that is least loaded in its own view.",
  doesNotPromise: "With stale reports there is no bound: one server can receive every request until the next report.",
  good: {
    configuration: "fresh",
    title: "With fresh load information",
    reaches: (s) => s.load.b1 === 2 && s.load.b2 === 2,
  },
  looks: { waits: "busy" },
  state: {
    "active requests": ({ load }, backend) => String(load[backend]),
    "p1 believes": ({ view }, backend) => String(view.p1[backend]),
    "p2 believes": ({ view }, backend) => String(view.p2[backend]),
  },
  words: {
    start: "Two balancers, p1 and p2, and idle servers.",
    request: ({ after, args, before }) => {
      const chosen = Object.keys(after.load).find((backend) => after.load[backend] > before.load[backend])
      return `${args["balancer"]} sends a request to ${chosen}.`
    },
    report: "All balancers receive a new report.",
  },
  formulas: {
    noHerd: "∀ a, b : load[a] − load[b] ≤ bound",
  },
  claims: { noHerd: "the servers' loads stay close" },
  configurations: {
    stampede: {
      story: {
        id: "stampede",
        title: "All balancers stampede to the server that was idle",
        why: "b1 was idle in the last report, so every request goes to it until the next report.",
        end: "b1 has six requests, and b2 none.",
        helps:
          "Let each balancer count its own requests, or [compare two random servers](balance/power-of-two-choices).",
        troubles: ["Hot spot: one backend is overloaded", "Thundering herd or retry storm"],
      },
    },
    "own-counts-differ": {
      story: {
        id: "own-counts-differ",
        title: "With local counts, two balancers make the same choice",
        why: "Neither knows of the other's request, so the same server looks best to both.",
        end: "b1 has two requests, and b2 none.",
        helps: "The imbalance is bounded: the difference never exceeds one request per balancer.",
        troubles: ["Hot spot: one backend is overloaded"],
      },
    },
  },
  next: {
    "balance/power-of-two-choices": "randomness keeps balancers from herding",
    "balance/least-connections": "a single balancer",
  },
}
