/**
 * The text of the specification page for retries.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

const sum = (numbers: ReadonlyArray<number>): number => numbers.reduce((total, number) => total + number, 0)

/** The page of retries. */
export const retryingPage: ProtocolPage = {
  group: "balance",
  keywords: ["load amplification", "cascading failure"],
  usedIn: "Envoy's retry budgets.",
  purpose: "Retries amplify the load on a slow server. A retry budget bounds that amplification.",
  idea:
    "A timed-out request keeps running, so each retry adds work and slows the server further. A budget allows only a fraction of the active requests to be retries.",
  surprise: "Clients that time out and retry double the load of a server that is already slow.",
  promises:
    "With a budget of 20 %, a new retry is either the only one, or at most a fifth of the active requests are retries.",
  assumes: "All clients share the budget, and every completion is reported.",
  doesNotPromise: "A request is not always retried. If many are slow, most clients must wait.",
  costs: "Two counters: active requests, and active retries.",
  good: {
    configuration: "budget",
    title: "With a budget, only one client of four may retry",
    reaches: ({ atWork }) => sum(Object.values(atWork)) === 5,
  },
  parties: { names: ({ atWork }) => Object.keys(atWork), concerned: ({ args }) => [args["client"]] },
  look: ({ atWork }, client) => atWork[client] > 0 ? "waits" : "free",
  looks: { waits: "waits for the server" },
  state: {
    "active attempts": ({ atWork }, client) => atWork[client] === 0 ? "–" : String(atWork[client]),
  },
  words: {
    start: "The server is slow.",
    ask: ({ args }) => `${args["client"]} sends a request.`,
    retry: ({ after, args }) =>
      `${args["client"]} retries. There are now ${sum(Object.values(after.atWork))} active requests.`,
    answer: ({ args }) => `The server completes a request of ${args["client"]}.`,
  },
  claims: {
    noStorm: "the load barely exceeds the number of clients",
    loadAtRetry: "retries stay within the claimed load",
  },
  configurations: {
    doubled: {
      story: {
        id: "doubled",
        title: "Retries double the load",
        why: "The clients do not cancel their first attempts, so the server works on both.",
        end: "Three clients wait, and the server works on six requests.",
        helps: "Cancel the previous attempt, or share a retry budget among all clients.",
        troubles: ["Thundering herd or retry storm"],
      },
    },
    "budget-is-no-sum": {
      story: {
        id: "budget-is-no-sum",
        title: "A budget of 50 % adds more than 50 %",
        why: "Retries count as requests too, so each admitted retry makes room for more.",
        end: "Three clients wait, and the server works on five requests.",
        helps: "Size the budget accordingly: at 50 % the load can double, and at 20 % it grows by at most a quarter.",
      },
    },
  },
  next: {
    "balance/herd": "another way to overload a server",
    "balance/health-check": "when a slow server is marked unhealthy",
  },
}
