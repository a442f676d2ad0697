/**
 * What the page of least connections says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook } from "../balancer-look.ts"

/** The page of least connections. */
export const leastConnectionsPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose: "Requests go to whichever server has least to do, so that a slow one gets fewer.",
  idea:
    "The balancer counts the requests that each server has not answered yet. The next one goes to the server with the fewest.",
  surprise: "A server that died with requests on it looks busy for ever.",
  promises: "No server has fewer requests for its weight than the one that is chosen.",
  assumes:
    "The balancer hears of the end of each request, also when a server dies. And few requests mean a fast server.",
  doesNotPromise:
    "Anything where few requests mean something else: a broken server that fails at once [gets them all](balance/failing-fast).",
  costs: "One number for each server, and a look at all of them for each request.",
  good: {
    configuration: "stable-2-1",
    title: "b1 is twice as strong, and gets twice as many",
    reaches: (s) => s.load.b1 === 2 && s.load.b2 === 1,
  },
  state: {
    ...balancerLook.state,
    "balancer counts": ({ balancer }, backend) => String(balancer.connections[backend] ?? 0),
  },
  configurations: {
    "stable-1-1-1": { fails: "Nothing" },
    "stable-2-1": { fails: "Nothing" },
    "anything-1-1-1": { fails: "Servers leave, come back, get sick and die" },
    "anything-2-1-0": { fails: "The same, and one server is to get nothing" },
    "fair-dice-1-1-1": { fails: "Nothing, and fair dice choose among equals" },
    "silent-death": {
      fails: "A server dies, and the balancer does not count off what it had",
      story: {
        id: "busy-for-ever",
        title: "A server dies, and looks busy for ever",
        why:
          "Its request is gone, and the balancer does not know. It still counts the request when the server is back.",
        end: "b1 has nothing to do, and is believed to have a request.",
        rule: "When a connection breaks, count its requests off.",
        troubles: ["A server gets no requests any more"],
      },
    },
    "sabotage-uncounted": {
      story: {
        id: "old-numbers",
        title: "The numbers are old, and one gets both",
        why: "The balancer looks at reports from time to time, and does not count what it has just sent.",
        end: "b1 has two requests, and b2 none.",
        rule: "Count a request when you send it.",
        troubles: ["One server gets all the requests"],
      },
    },
    "same-for-ever": { fails: "Among equals, the dice always show the same" },
  },
  next: {
    "balance/failing-fast": "a broken server gets every request",
    "balance/herd": "what happens with several balancers",
  },
}
