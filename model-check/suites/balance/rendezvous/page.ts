/**
 * What the page of rendezvous hashing says first.
 *
 * @module
 */
import { rendezvous } from "../../../../src/balance/index.ts"
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { hashingLook, refusedStory, remainderStory } from "../hashing-look.ts"

const look = hashingLook(rendezvous)

/** The page of rendezvous hashing. */
export const rendezvousPage: ProtocolPage = {
  ...look,
  group: "balance",
  purpose: "The same key always goes to the same server, even if many balancers choose and never talk to each other.",
  idea: "Each server has a score for each key: the hash of both. The highest score wins.",
  surprise: "When a server leaves, only its own keys move.",
  promises:
    "All balancers that know the same servers choose alike. Only the keys of a server that comes or goes move, spread over all others.",
  assumes: "The hash function is as good as random.",
  doesNotPromise: "Anything about the load. If everybody asks for one key, one server has all the work.",
  costs: "No memory, and one hash for each server with each request.",
  good: {
    configuration: "anything-3",
    title: "A server gets sick, and the others share its keys",
    reaches: (s) => s.status.b1 === "unhealthy" && s.load.b2 === 1,
  },
  claims: { ...look.claims, highestScore: "the highest score wins" },
  configurations: {
    "anything-3": { fails: "Servers leave, come back, get sick and die" },
    "anything-4": { fails: "Servers leave, come back, get sick and die" },
    "all-keys-asked": { fails: "Nothing" },
    "sabotage-remainder": {
      story: { ...remainderStory, rule: "Compare scores: those of the other servers stay the same." },
    },
    "sabotage-refusing": {
      story: {
        ...refusedStory,
        why: "The balancer looks only at the highest score, and that server is sick.",
        rule: "Compare only the scores of servers that are well.",
      },
    },
  },
  next: {
    "balance/maglev": "faster where there are many servers",
    "balance/consistent-hashing": "with a bound on the load",
  },
}
