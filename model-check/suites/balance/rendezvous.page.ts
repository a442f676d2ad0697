/**
 * The text of the specification page for rendezvous hashing.
 *
 * @module
 */
import { rendezvous } from "../../../src/balance/index.ts"
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { hashingStyle, moduloStory, rejectedKeysStory } from "./hashing-style.ts"

const style = hashingStyle(rendezvous)

/** The page of rendezvous hashing. */
export const rendezvousPage: ProtocolPage = {
  ...style,
  group: "balance",
  keywords: ["HRW", "highest random weight"],
  usedIn: "GitHub's load balancer GLB, and Apache Ignite.",
  purpose:
    "Rendezvous (highest random weight) hashing sends each key to the same server, even from many balancers that never coordinate.",
  idea: "Each server has a score for each key, the hash of both. The server with the highest score wins.",
  surprise: "When a server leaves, only its own keys move.",
  promises:
    "Balancers with the same servers make the same choice. Only the keys of an added or removed server move, and they spread over all the others.",
  assumes: "The hash function behaves like a random one.",
  doesNotPromise: "Load is not balanced: one server handles all requests for a hot key.",
  costs: "No state, and one hash per server and request.",
  good: {
    configuration: "anything-3",
    title: "A server becomes unhealthy, and only its keys move",
    reaches: (s) => s.status.b1 === "unhealthy" && s.load.b2 === 1,
  },
  claims: { ...style.claims, highestScore: "the highest score wins" },
  configurations: {
    "sabotage-remainder": {
      story: { ...moduloStory, rule: "Select by score, since the scores of the other servers do not change." },
    },
    "sabotage-refusing": {
      story: {
        ...rejectedKeysStory,
        why: "The balancer considers only the highest score, and that server is unhealthy.",
        rule: "Compare only the scores of healthy servers.",
      },
    },
  },
  next: {
    "balance/maglev": "faster with many servers",
    "balance/consistent-hashing": "with a bound on the load",
  },
}
