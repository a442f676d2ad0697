/**
 * The text of the specification page for least connections.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle } from "./balancer-style.ts"

/** The page of least connections. */
export const leastConnectionsPage: ProtocolPage = {
  ...balancerStyle,
  group: "balance",
  keywords: ["least_conn", "leastconn", "join the shortest queue", "least outstanding requests"],
  usedIn: "nginx (`least_conn`) and HAProxy (`leastconn`).",
  purpose:
    "Least-connections load balancing sends each request to the least loaded server, so a slow server receives fewer.",
  idea:
    "The balancer counts each server's active requests, and selects the server with the fewest relative to its weight.",
  surprise: "A server that crashed with active requests can look busy forever.",
  promises: "No server has fewer requests per unit of weight than the selected one.",
  assumes:
    "The balancer is notified when each request ends, even if the server crashes. Few active requests indicate a fast server.",
  doesNotPromise:
    "A low count can also mean failure: a broken server that fails immediately [receives all requests](balance/failing-fast).",
  costs: "One counter per server, and a scan of all servers per request.",
  good: {
    configuration: "stable-2-1",
    title: "b1 has twice the weight, and receives twice as many",
    reaches: (s) => s.load.b1 === 2 && s.load.b2 === 1,
  },
  state: {
    ...balancerStyle.state,
    "balancer's count": ({ balancer }, backend) => String(balancer.connections[backend] ?? 0),
  },
  configurations: {
    "silent-death": {
      story: {
        id: "busy-for-ever",
        title: "A crashed server looks busy forever",
        why:
          "Its request is lost without the balancer noticing, so the request is still counted after the server recovers.",
        end: "b1 is idle, but the balancer counts one request.",
        rule: "Subtract a connection's requests when it breaks.",
        troubles: ["A backend gets no traffic"],
      },
    },
    "sabotage-uncounted": {
      story: {
        id: "old-numbers",
        title: "Stale counts send both requests to one server",
        why: "The balancer reads periodic reports, and does not count the requests that it has just sent.",
        end: "b1 has two requests, and b2 none.",
        rule: "Count a request when it is sent.",
        troubles: ["Hot spot: one backend is overloaded"],
      },
    },
  },
  next: {
    "balance/failing-fast": "a broken server receives every request",
    "balance/herd": "what happens with several balancers",
  },
}
