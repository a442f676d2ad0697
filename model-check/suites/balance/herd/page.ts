/**
 * What the page of the herd effect says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook } from "../balancer-look.ts"

/** The page of the herd effect. */
export const herdPage: ProtocolPage = {
  ...balancerLook,
  group: "balance",
  purpose: "Several balancers send requests to the same servers. How does each know which server has least to do?",
  idea:
    "Reports say from time to time what each server has to do. In between, all balancers believe the same old numbers.",
  surprise: "All balancers see the same idle server, and all send there.",
  promises:
    "With fresh numbers, no server has more than one request more than another. If each balancer counts its own, no more than one for each balancer.",
  assumes: "Each balancer chooses the server that has least to do, as far as it knows.",
  doesNotPromise: "Any limit with reports that are old: until the next one, a server may get everything.",
  good: {
    configuration: "fresh",
    title: "With fresh numbers",
    reaches: (s) => s.load.b1 === 2 && s.load.b2 === 2,
  },
  looks: { waits: "at work" },
  state: {
    "has to do": ({ load }, backend) => String(load[backend]),
    "p1 believes": ({ view }, backend) => String(view.p1[backend]),
    "p2 believes": ({ view }, backend) => String(view.p2[backend]),
  },
  words: {
    start: "Two balancers, p1 and p2, and idle servers.",
    request: ({ after, args, before }) => {
      const chosen = Object.keys(after.load).find((backend) => after.load[backend] > before.load[backend])
      return `${args["balancer"]} sends a request to ${chosen}.`
    },
    report: "All balancers get a new report.",
  },
  claims: { noHerd: "no server has much more than another" },
  configurations: {
    fresh: { fails: "All numbers are fresh" },
    "own-counts": { fails: "Each balancer counts its own requests" },
    "own-counts-of-three": { fails: "Each balancer counts its own requests" },
    stampede: {
      fails: "Reports come from time to time",
      story: {
        id: "stampede",
        title: "All run to the server that was idle",
        why: "In the last report b1 had nothing to do. Until the next one, every request goes there.",
        end: "b1 has six requests, and b2 none.",
        helps:
          "Let each balancer count its own requests, or look at [two servers by chance](balance/power-of-two-choices).",
        troubles: ["One server gets all the requests", "Everybody comes at the same moment"],
      },
    },
    "own-counts-differ": {
      fails: "Each balancer counts its own, and they begin alike",
      story: {
        id: "own-counts-differ",
        title: "Each counts its own, and both choose alike",
        why: "Neither knows of the request of the other. So the same server is the best for both.",
        end: "b1 has two requests, and b2 none.",
        helps: "It does not get worse: the difference is never more than one for each balancer.",
        troubles: ["One server gets all the requests"],
      },
    },
  },
  next: {
    "balance/power-of-two-choices": "chance keeps them apart",
    "balance/least-connections": "one balancer alone",
  },
}
