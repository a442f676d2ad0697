/**
 * The narration that the load balancer pages share: each server has a lane, and each request goes to one of them.
 *
 * @module
 */
import type { ProtocolNarration } from "../../suite-definition/protocol-page.ts"

/** The server that receives a request in a step, if any. */
export const chosenIn = ({ after, before }: { readonly after: any; readonly before: any }): string | undefined =>
  Object.keys(after.load).find((backend) => after.load[backend] > before.load[backend])

/** The number of requests that a server has received in the current window. */
export const requestsReceived = ({ served }: any, backend: string): string => String(served[backend] ?? "–")

/** The lanes, state columns and sentences for any load balancer. */
export const balancerStyle = {
  parties: {
    names: ({ load }) => Object.keys(load),
    concerned: (event) => [event.args["backend"] ?? chosenIn(event)].flatMap((backend) => backend ?? []),
  },
  look: ({ load, status }, backend) =>
    status?.[backend] === "absent"
      ? "down"
      : status?.[backend] === "unhealthy"
      ? "undone"
      : load[backend] > 0
      ? "waits"
      : "free",
  looks: { waits: "busy", undone: "unhealthy" },
  state: { "active requests": ({ load }, backend) => String(load[backend]) },
  words: {
    start: "The servers are ready.",
    request: (event) => {
      const chosen = chosenIn(event)
      return chosen === undefined ? "A request is rejected." : `A request is routed to ${chosen}.`
    },
    release: ({ args }) => `${args["backend"]} completes a request.`,
    leave: ({ args }) => `${args["backend"]} is removed.`,
    join: ({ args }) => `${args["backend"]} rejoins.`,
    fail: ({ args }) => `${args["backend"]} becomes unhealthy.`,
    recover: ({ args }) => `${args["backend"]} recovers.`,
    die: ({ args }) => `${args["backend"]} crashes.`,
    begin: "A new counting window starts.",
  },
  claims: {
    onlyHealthy: "unhealthy servers receive no requests",
    drained: "a server with weight 0 receives no requests",
    served: "each request is served",
    noBackendStarves: "every server receives requests infinitely often",
    evenly: "request counts differ by at most one",
    proportionally: "every server stays close to its share",
    probabilityMatchesWeight: "each server's probability matches its weight",
    accounted: "the balancer's counts match the actual load",
    leastLoaded: "the least loaded server is selected",
  },
} as const satisfies ProtocolNarration & {
  readonly claims: { readonly [property: string]: string }
  readonly looks: { readonly [look: string]: string }
}
