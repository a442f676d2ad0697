/**
 * The text of the specification page for a server that fails fast.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle, chosenIn } from "./balancer-style.ts"

/** The broken server is the last one. */
const brokenOf = ({ load }: any): string => Object.keys(load).at(-1) ?? ""

/** The page of the server that fails fast. */
export const failingFastPage: ProtocolPage = {
  ...balancerStyle,
  group: "balance",
  keywords: ["black hole", "sinkholing", "outlier detection"],
  purpose:
    "A broken server that returns errors immediately becomes a black hole for a least-connections load balancer.",
  idea:
    "The broken server never has active requests, so the balancer considers it the least loaded. Outlier ejection removes it.",
  surprise: "A broken server responds immediately, looks idle, and so receives every request.",
  promises: "If a server is ejected after two consecutive failures, at most two consecutive requests fail.",
  assumes: "The balancer can see whether a request failed.",
  doesNotPromise: "A balancer that only counts active requests has no protection: all its requests can fail.",
  good: {
    configuration: "ejected",
    title: "b3 fails twice, and is ejected",
    reaches: (s) => s.ejections.ejected.length === 1 && s.load.b1 === 1,
  },
  parties: {
    names: balancerStyle.parties.names,
    concerned: (event) =>
      event.after === event.before
        ? []
        : [event.args["backend"] ?? chosenIn(event) ?? brokenOf(event.after)],
  },
  look: (s, backend) => s.ejections.ejected.includes(backend) ? "undone" : s.load[backend] > 0 ? "waits" : "free",
  looks: { waits: "busy", undone: "ejected" },
  state: {
    "active requests": ({ load }, backend) => String(load[backend]),
    "consecutive failures": (s, backend) => backend === brokenOf(s) ? String(s.failed) : "–",
  },
  words: {
    start: ({ after }) => `${brokenOf(after)} is broken, and responds immediately.`,
    request: (event) => {
      const [chosen, broken] = [chosenIn(event), brokenOf(event.after)]
      const ejection = event.after.ejections.ejected.includes(broken) ? " It is ejected." : ""
      return chosen === undefined
        ? `${broken} receives a request, and fails it immediately.${ejection}`
        : `${chosen} receives a request, and starts work.`
    },
    release: balancerStyle.words.release,
  },
  claims: { fewFail: "consecutive failures are bounded" },
  configurations: {
    "black-hole": {
      story: {
        id: "black-hole",
        title: "The broken server receives every request",
        why: "It fails immediately, so it never has active requests. The balancer mistakes that for speed.",
        end: "Six requests have failed, while two healthy servers are idle.",
        helps: "Eject a server after several consecutive failures, or use [round robin](balance/round-robin).",
        troubles: ["Hot spot: one backend is overloaded", "Requests reach failed backends"],
      },
    },
    "ejected-late": {
      story: {
        id: "taken-out-late",
        title: "Three requests fail before the server is ejected",
        why: "The balancer waits for three consecutive failures. Until then, the broken server receives every request.",
        end: "b3 is ejected, and three requests have failed.",
        helps: "Lower the threshold, at the risk of ejecting healthy servers after transient errors.",
      },
    },
  },
  next: {
    "balance/health-check": "detects unhealthy servers",
    "balance/least-connections": "the algorithm that is misled here",
  },
}
