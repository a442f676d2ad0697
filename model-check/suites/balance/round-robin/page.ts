/**
 * What the page of round robin says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook } from "../balancer-look.ts"

/** The page of round robin. */
export const roundRobinPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose: "Requests are spread over several servers, so that each has its share.",
  idea: "Each server gets a request in turn. Those that are sick are passed over.",
  surprise: "Start again after each change of servers, and the first one does all the work.",
  promises: "As long as the servers stay the same, no one gets more than one request more than another.",
  assumes: "Requests cost about the same, and the servers are equally fast.",
  doesNotPromise: "Anything about the load. A slow server gets as many requests as a fast one, and they pile up there.",
  costs: "One number to remember.",
  good: {
    configuration: "stable",
    title: "When nothing changes",
    reaches: (s) => s.balancer.next === 0 && s.load.b3 === 1,
  },
  state: {
    "is next": ({ balancer: { members, next } }, backend) => members[next % members.length] === backend ? "yes" : "–",
    "has to do": ({ load }, backend) => String(load[backend]),
  },
  configurations: {
    stable: { fails: "Nothing" },
    sick: { fails: "Servers get sick" },
    dying: { fails: "Servers die" },
    changing: { fails: "Servers leave and come back" },
    joining: { fails: "Servers join" },
    anything: { fails: "All of it" },
    restarts: {
      fails: "The list begins anew after each change",
      story: {
        id: "begins-anew",
        title: "A server leaves, and another works twice",
        why: "The balancer begins at the front again. With many changes, the first server gets nearly everything.",
        end: "b1 has had two requests, and b3 none.",
        rule: "After a change of the list, go on with the server that was next.",
        troubles: ["One server gets all the requests"],
      },
    },
    "others-rejoin": {
      fails: "Two servers leave and come back again and again",
      story: {
        id: "passed-over",
        title: "Two come and go, a third gets nothing",
        why: "Servers that come back stand at the end, so before the first one. The first never has its turn.",
        end: "It begins again: b1 gets nothing any more.",
        helps: "Add servers where they were before, or look at which server has the least to do.",
        troubles: ["A server gets no requests any more"],
      },
    },
  },
  next: {
    "balance/smooth-weighted-round-robin": "for servers that are not equally fast",
    "balance/least-connections": "looks at which server has the least to do",
  },
}
