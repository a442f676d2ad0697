/**
 * What the page of the simple allocator says first.
 *
 * @module
 */
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"

/** `c1: r1, r2` for each who has some. */
const shownOf = (sets: { readonly [client: string]: ReadonlyArray<string> }): string =>
  Object.entries(sets).flatMap(([client, some]) => some.length === 0 ? [] : `${client}: ${some.join(" and ")}`)
    .join(", ") || "nobody"

/** The page of the simple allocator. */
export const simpleAllocatorPage: ProtocolPage = {
  group: "specifications",
  purpose: "Clients ask for things that only one can have at a time, use them, and give them back.",
  idea: "A client asks for all that it needs. It gets what is free, piece by piece, and gives it back when it is done.",
  surprise: "A client may wait for ever, although what it wants is free again and again.",
  promises: "Nothing belongs to two clients at once. A client that asks for a thing gets it in the end.",
  assumes:
    "A client whose turn comes again and again is served at some time. A client that has got all that it asked for gives it back.",
  doesNotPromise: "Any order: a client that asks later may be served first.",
  good: {
    configuration: "3-clients",
    title: "Two clients share two things",
    reaches: ({ alloc }) => alloc.c1.has("r1") && alloc.c2.has("r2"),
  },
  state: { "waits for": ({ unsat }) => shownOf(unsat), has: ({ alloc }) => shownOf(alloc) },
  words: {
    start: "Nobody wants anything.",
    Request: ({ args }) => `${args["c"]} asks for ${args["S"].join(" and ")}.`,
    Allocate: ({ args }) => `${args["c"]} gets ${args["S"].join(" and ")}.`,
    ReturnAll: ({ args }) => `${args["c"]} gives everything back.`,
    ReturnSome: ({ args }) => `${args["c"]} gives ${args["S"].join(" and ")} back.`,
  },
  claims: {
    ResourceMutex: "nothing belongs to two",
    ClientsWillReturn: "a client that has all gives it back",
    ClientsWillObtain: "a client that asks gets it",
    InfOftenSatisfied: "everybody is content again and again",
  },
  configurations: {
    "3-clients": { fails: "Three clients and two things" },
    "weakly-fair-2": {
      fails: "A client may be overtaken for ever",
      story: {
        id: "always-overtaken",
        title: "Another is always faster, and c1 waits",
        why: "Whenever r1 is free, c2 asks again and gets it. The allocator does not remember that c1 was first.",
        end: "c1 waits for ever, although r1 is free again and again.",
        rule:
          "A client that could be served again and again is served at some time: in the order of a [queue](lock/queue-lock), say.",
        troubles: ["Somebody is never served: starvation"],
      },
    },
  },
  next: {
    "tla/dining-philosophers": "how neighbours take turns without an allocator",
    "lock/queue-lock": "a lock that serves in order",
  },
}
