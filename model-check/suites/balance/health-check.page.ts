/**
 * The text of the specification page for health checks.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle } from "./balancer-style.ts"

const isAvailable = (s: any, backend: string): boolean =>
  s.health[backend].healthy && !s.ejections.ejected.includes(backend)

/** The page of health checks. */
export const healthCheckPage: ProtocolPage = {
  ...balancerStyle,
  group: "balance",
  keywords: ["outlier ejection", "panic threshold", "rise", "fall"],
  usedIn: "HAProxy (`rise` and `fall`), and Envoy (outlier detection and the panic threshold).",
  purpose:
    "Health checks and outlier ejection let a load balancer detect unhealthy servers and stop sending them requests.",
  idea:
    "The balancer probes each server periodically, and watches real responses. After several consecutive failures of either kind, it excludes the server for a while.",
  surprise: "If too many servers are unhealthy, panic mode deliberately sends them requests again.",
  promises:
    "A server's state changes exactly when consecutive results reach the threshold. With panic mode, no request is ever rejected.",
  assumes: "There are no assumptions: a probe can fail or succeed by chance.",
  doesNotPromise:
    "A dead server keeps receiving requests until enough probes have failed. In panic mode, unhealthy servers are selected too.",
  costs: "Each balancer probes each server periodically.",
  good: {
    configuration: "two",
    title: "One server becomes unhealthy, and the other takes over",
    reaches: (s) => !isAvailable(s, "b1") && s.load.b2 === 1,
  },
  look: (s, backend) => isAvailable(s, backend) ? s.load[backend] > 0 ? "waits" : "free" : "undone",
  looks: { waits: "busy", undone: "considered unhealthy" },
  state: {
    available: (s, backend) => isAvailable(s, backend) ? "yes" : "no",
    "active requests": ({ load }, backend) => String(load[backend]),
  },
  words: {
    ...balancerStyle.words,
    probe: ({ after, args: { backend, succeeded }, before }) =>
      isAvailable(before, backend) === isAvailable(after, backend)
        ? `The probe of ${backend} ${succeeded ? "succeeds" : "fails"}.`
        : isAvailable(after, backend)
        ? `${backend} passes its probe, and is marked healthy.`
        : `${backend} fails its probe, and is marked unhealthy.`,
    answer: ({ args: { backend, succeeded } }) =>
      `${backend} ${succeeded ? "responds successfully" : "responds with an error"}.`,
    readmit: ({ args }) => `${args["backend"]} is readmitted.`,
  },
  claims: {
    patient: "the state changes only at the threshold",
    prompt: "the state changes when the threshold is reached",
    floor: "ejections stay within the cap",
    forCause: "a server is ejected only at the threshold",
    ejectedAtOnce: "a server that reaches the threshold is ejected",
    onlyAble: "unhealthy servers receive no requests",
    neverRefused: "no request is rejected",
  },
  configurations: {
    "sick-chosen": {
      story: {
        id: "panic",
        title: "In panic mode, unhealthy servers receive requests",
        why: "The last server alone would be overloaded. And if most servers look unhealthy, the probes may be wrong.",
        end: "b1 is marked unhealthy, and receives a request.",
        helps: "This is intended. To disable it, set the panic threshold to 0.",
        troubles: ["Requests reach failed backends"],
      },
    },
    "nobody-left": {
      story: {
        id: "nobody-left",
        title: "All servers look unhealthy, so every request is rejected",
        why:
          "The cause may be only a slow network between the balancer and the servers. Without panic mode, no server can be selected.",
        end: "The request is rejected, although all servers may be healthy.",
        helps: "Enable panic mode, which sends requests to all servers below a threshold.",
        troubles: ["Requests are rejected despite healthy backends"],
      },
    },
    "sabotage-hasty": {
      story: {
        id: "hasty",
        title: "One failed probe removes a server",
        why: "A probe can fail by chance. If one failure is enough, servers flap.",
        end: "b1 is marked unhealthy after one failure.",
        rule: "Wait for several consecutive failures.",
        troubles: ["Requests are rejected despite healthy backends"],
      },
    },
  },
  next: {
    "balance/envoy-health-check": "acts immediately on some responses",
    "balance/failing-fast": "what a broken server does to a balancer",
  },
}
