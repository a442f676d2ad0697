/**
 * The text of the specification page for the simple allocator.
 *
 * @module
 */
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

/** Formats the clients with a non-empty set as `c1: r1 and r2`. */
const shownOf = (sets: { readonly [client: string]: ReadonlyArray<string> }): string =>
  Object.entries(sets).flatMap(([client, some]) => some.length === 0 ? [] : `${client}: ${some.join(" and ")}`)
    .join(", ") || "nobody"

/** The page for the simple allocator. */
export const simpleAllocatorPage: ProtocolPage = {
  group: "specifications",
  purpose:
    "A resource allocator, and the standard example of strong fairness: clients request exclusive resources, use them, and return them.",
  idea:
    "A client requests all the resources that it needs. It obtains them as they become free, and returns them when it is done.",
  surprise: "With weak fairness, a client can starve although its resource is free infinitely often.",
  promises: "No resource is allocated to two clients. A client eventually obtains every resource that it requests.",
  assumes:
    "Allocation is strongly fair: a client that can be served infinitely often is eventually served. A satisfied client eventually returns its resources.",
  doesNotPromise: "There is no FIFO order, so a later request can be served first.",
  good: {
    configuration: "3-clients",
    title: "Two clients share two resources",
    reaches: ({ alloc }) => alloc.c1.has("r1") && alloc.c2.has("r2"),
  },
  state: { "waits for": ({ unsat }) => shownOf(unsat), has: ({ alloc }) => shownOf(alloc) },
  words: {
    start: "No client has a request.",
    Request: ({ args }) => `${args["c"]} requests ${args["S"].join(" and ")}.`,
    Allocate: ({ args }) => `${args["c"]} obtains ${args["S"].join(" and ")}.`,
    ReturnAll: ({ args }) => `${args["c"]} returns all its resources.`,
    ReturnSome: ({ args }) => `${args["c"]} returns ${args["S"].join(" and ")}.`,
  },
  claims: {
    ResourceMutex: "no resource has two owners",
    ClientsWillReturn: "a satisfied client eventually returns its resources",
    ClientsWillObtain: "every requested resource is eventually obtained",
    InfOftenSatisfied: "every client is satisfied infinitely often",
  },
  configurations: {
    "weakly-fair-2": {
      story: {
        id: "always-overtaken",
        title: "c1 is overtaken forever",
        why:
          "Whenever r1 is free, c2 requests it again and obtains it. The allocator does not record that c1 was first.",
        end: "c1 waits forever, although r1 is free infinitely often.",
        rule:
          "A client that can be served infinitely often is eventually served, for example through a [queue](lock/queue-lock).",
        troubles: ["Starvation"],
      },
    },
  },
  next: {
    "tla/dining-philosophers": "sharing resources without an allocator",
    "lock/queue-lock": "a lock that serves clients in FIFO order",
  },
}
