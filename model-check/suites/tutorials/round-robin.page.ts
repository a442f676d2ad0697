/**
 * The text of the specification page for the load balancer of tutorials.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle, requestsReceived } from "../balance/balancer-style.ts"

/** The page for the load balancer of tutorials. */
export const tutorialRoundRobinPage: ProtocolPage = {
  ...balancerStyle,
  group: "tutorials",
  purpose:
    "The round-robin load balancer that many tutorials write in a few lines, with its common bugs and their fixes.",
  idea:
    "The first version picks a random server, the second uses a counter, and the third uses a counter over the healthy servers.",
  surprise: "A tutorial's “round robin” is often random selection.",
  promises:
    "With every fix applied, the request counts of any two servers differ by at most one. Unhealthy servers receive no requests.",
  assumes: "Requests cost about the same, and the servers are equally fast.",
  doesNotPromise: "Without the last fix, these guarantees do not hold.",
  good: {
    configuration: "in-turn",
    title: "With all fixes, the unhealthy b2 is skipped",
    reaches: (s) =>
      s.status.b1 === "healthy" && s.status.b2 === "unhealthy" && s.balancer.next === 0 && s.load.b3 === 1,
  },
  state: { "requests received": requestsReceived },
  configurations: {
    "throws-dice": {
      story: {
        id: "throws-dice",
        title: "The “round robin” is random",
        why: "There is no rotation. A random choice often picks the same server twice in a row.",
        end: "b1 has received two requests, and b2 none.",
        rule: "Use a counter: `servers[i++ % servers.length]`.",
        troubles: ["Hot spot: one backend is overloaded"],
      },
    },
    "no-health-check": {
      story: {
        id: "no-health-check",
        title: "An unhealthy server still receives requests",
        why: "The counter rotates through the whole list, without checking which servers are healthy.",
        end: "b1 is unhealthy, and has a request.",
        rule: "Skip unhealthy servers.",
        troubles: ["Requests reach failed backends"],
      },
    },
    "counts-the-living": {
      story: {
        id: "counts-the-living",
        title: "A server recovers, and another is chosen twice",
        why: "The counter indexes a list that has changed, so the same index now selects a different server.",
        end: "b2 has received two requests, and b3 none.",
        rule: "Rotate through all servers, and skip the unhealthy ones.",
        troubles: ["Hot spot: one backend is overloaded"],
      },
    },
  },
  next: {
    "balance/round-robin": "a correct implementation",
    "balance/uniform-random": "random selection, where it is intended",
  },
}
