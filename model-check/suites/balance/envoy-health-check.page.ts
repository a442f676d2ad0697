/**
 * The text of the specification page for Envoy's health checks.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

const RESULTS: { readonly [result: string]: string } = {
  success: "succeeds",
  failure: "times out",
  unexpected: "returns an error",
}

/** The page of Envoy's health checks. */
export const envoyHealthCheckPage: ProtocolPage = {
  group: "balance",
  keywords: ["Envoy", "unhealthy_threshold"],
  usedIn: "Envoy.",
  purpose: "Envoy's active health checks probe each backend, and treat an error response differently from a timeout.",
  idea:
    "A timeout can be transient, so it takes several to mark a server unhealthy. An unexpected HTTP status is deliberate, so one is enough.",
  surprise: "A single unexpected response removes a server.",
  promises:
    "A server's first probe decides whether it receives requests. After that, its state changes on an unexpected response, or on enough consecutive results.",
  assumes: "A server that responds with an error wants no requests.",
  doesNotPromise: "A dead server keeps receiving requests until enough probes have timed out.",
  costs: "Each balancer probes each server periodically.",
  good: {
    configuration: "counted",
    title: "The first probe decides, and so does an error response",
    reaches: (s) => !s.first && s.last === "unexpected" && s.inARow === 1,
  },
  state: {
    server: ({ health }) => health.healthy ? "receives requests" : "receives none",
    "last probe": ({ last }) => RESULTS[last] ?? "none yet",
    "consecutive results": ({ inARow }) => String(inARow),
  },
  words: {
    start: "The server has not been probed yet.",
    probe: ({ after, args, before }) => {
      const sentence = `A probe ${RESULTS[args["result"]]}`
      return after.health.healthy === before.health.healthy
        ? `${sentence}.`
        : `${sentence}: ${after.health.healthy ? "in" : "out"}.`
    },
  },
  claims: {
    obeyed: "a server that returns an error receives no requests",
    patient: "the state changes only at the threshold",
    prompt: "the state changes when the threshold is reached",
    firstDecides: "the first probe decides",
  },
  configurations: {
    "sabotage-counts-answers": {
      story: {
        id: "says-no",
        title: "A server returns an error, but still receives requests",
        why: "The error response is counted like a timeout, and two of those are needed.",
        end: "The server has declined requests, and still receives them.",
        rule: "Act on an unexpected response immediately.",
        troubles: ["Requests reach failed backends"],
      },
    },
    "sabotage-hasty": {
      story: {
        id: "hasty",
        title: "One slow probe removes a server",
        why: "A timeout can be transient, but here a single one marks the server unhealthy.",
        end: "The server may be healthy, and receives no requests.",
        rule: "Wait for several consecutive timeouts.",
        troubles: ["Requests are rejected despite healthy backends"],
      },
    },
    "sabotage-slow-start": {
      story: {
        id: "slow-start",
        title: "After startup, no server is available",
        why: "A new balancer has probed no server, and here each needs three successes before it receives a request.",
        end: "The server has passed its probe, and receives no requests.",
        rule: "Let the first probe decide.",
        troubles: ["Requests are rejected despite healthy backends"],
      },
    },
  },
  next: { "balance/health-check": "treats all failures equally, as HAProxy does" },
}
