/**
 * What the page of Envoy's health checks says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

const RESULTS: { readonly [result: string]: string } = {
  success: "succeeds",
  failure: "times out",
  unexpected: "is answered with an error",
}

/** The page of Envoy's health checks. */
export const envoyHealthCheckPage: ProtocolPage = {
  group: "balance",
  purpose: "A balancer finds out whether a server is sick, and takes the server at its word.",
  idea:
    "A probe that times out may be chance, so several are needed. An answer that says no is no chance, and one is enough.",
  surprise: "One unexpected answer is enough, and a server is out.",
  promises:
    "The first probe of a server decides whether it gets requests. After that, an answer that says no, or several results in a row.",
  assumes: "A server that answers with an error wants no requests.",
  doesNotPromise: "That a dead server gets nothing: it does until enough probes have timed out.",
  costs: "A request to each server, again and again, from each balancer.",
  good: {
    configuration: "counted",
    title: "The first probe decides, and so does a no",
    reaches: (s) => !s.first && s.last === "unexpected" && s.inARow === 1,
  },
  state: {
    "the server": ({ health }) => health.healthy ? "gets requests" : "gets none",
    "the last probe": ({ last }) => RESULTS[last] ?? "none yet",
    "alike in a row": ({ inARow }) => String(inARow),
  },
  words: {
    start: "Nothing is known of the server.",
    probe: ({ after, args, before }) => {
      const said = `A probe ${RESULTS[args["result"]]}`
      return after.health.healthy === before.health.healthy
        ? `${said}.`
        : `${said}: ${after.health.healthy ? "in" : "out"}.`
    },
  },
  claims: {
    obeyed: "a server that says no gets nothing",
    patient: "one time-out is not enough",
    prompt: "enough time-outs are enough",
    firstDecides: "the first probe decides",
  },
  configurations: {
    counted: { fails: "Any results" },
    "sabotage-counts-answers": {
      story: {
        id: "says-no",
        title: "A server says no, and gets requests",
        why: "Here an answer that says no counts like a time-out, of which two are needed.",
        end: "The server has said that it wants none, and gets requests.",
        rule: "Obey an unexpected answer at once.",
        troubles: ["Requests go to servers that are down"],
      },
    },
    "sabotage-hasty": {
      story: {
        id: "hasty",
        title: "One probe is slow: the server is out",
        why: "A time-out may be chance. Here one is enough.",
        end: "The server may be well, and gets nothing.",
        rule: "Wait for several time-outs in a row.",
        troubles: ["Requests are refused although servers are up"],
      },
    },
    "sabotage-slow-start": {
      story: {
        id: "slow-start",
        title: "All have just started, and none may serve",
        why: "A new balancer knows of no server. Here each needs three successes before it gets a request.",
        end: "The server has answered well, and gets nothing.",
        rule: "Let the first probe decide.",
        troubles: ["Requests are refused although servers are up"],
      },
    },
  },
  next: { "balance/health-check": "counts all failures alike, as HAProxy does" },
}
