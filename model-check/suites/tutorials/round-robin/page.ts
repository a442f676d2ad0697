/**
 * What the page of the load balancer of tutorials says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook, hasHad } from "../../balance/balancer-look.ts"

/** The page of the load balancer, as tutorials teach it. */
export const tutorialRoundRobinPage: ProtocolPage = {
  ...balancerLook,
  group: "tutorials",
  purpose: "Requests are spread over several servers, in a few lines of code. So it stands in many tutorials.",
  idea: "First dice choose the server, then a counter, and at last a counter among those that are up.",
  surprise: "What is called round robin throws dice.",
  promises:
    "If everything on this page is repaired, no server gets more than one request more than another. Sick servers get nothing.",
  assumes: "Requests cost about the same, and the servers are equally fast.",
  doesNotPromise: "Anything of that before the last repair.",
  good: {
    configuration: "in-turn",
    title: "When all is repaired: b2 is sick, and passed over",
    reaches: (s) =>
      s.status.b1 === "healthy" && s.status.b2 === "unhealthy" && s.balancer.next === 0 && s.load.b3 === 1,
  },
  state: { "has had": hasHad },
  configurations: {
    "in-turn": { fails: "Servers get sick and die, and all is repaired" },
    "throws-dice": {
      fails: "`servers[Math.floor(Math.random() * servers.length)]`",
      story: {
        id: "throws-dice",
        title: "It is called round robin, and throws dice",
        why: "No server has a turn here. The dice may show the same server twice, and often do.",
        end: "b1 has had two requests, and b2 none.",
        rule: "Count: `servers[i++ % servers.length]`.",
        troubles: ["One server gets all the requests"],
      },
    },
    "no-health-check": {
      fails: "`servers[i++ % servers.length]`",
      story: {
        id: "no-health-check",
        title: "A server is down, and still gets requests",
        why: "The counter goes through the whole list. It does not ask which servers are up.",
        end: "b1 is sick, and has a request.",
        rule: "Pass over those that are down.",
        troubles: ["Requests go to servers that are down"],
      },
    },
    "counts-the-living": {
      fails: "`up[i++ % up.length]`",
      story: {
        id: "counts-the-living",
        title: "A server comes back, and another works twice",
        why: "The counter is for a list that has changed. The same number means another server now.",
        end: "b2 has had two requests, and b3 none.",
        rule: "Count through all servers, and pass over those that are down.",
        troubles: ["One server gets all the requests"],
      },
    },
  },
  next: { "balance/round-robin": "the same, done right", "balance/uniform-random": "when dice are what you want" },
}
