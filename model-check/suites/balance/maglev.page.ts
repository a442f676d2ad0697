/**
 * The text of the specification page for Maglev hashing.
 *
 * @module
 */
import { maglev } from "../../../src/balance/index.ts"
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { CACHES_ARE_EMPTY, hashingStyle, rejectedKeysStory } from "./hashing-style.ts"

const style = hashingStyle(maglev(31))

/** The page of Maglev hashing. */
export const maglevPage: ProtocolPage = {
  ...style,
  group: "balance",
  usedIn: "Google's Maglev load balancer, Envoy, Cilium and Katran.",
  purpose:
    "Maglev hashing is consistent hashing with a lookup table: each key goes to the same server, and all servers own equally many keys.",
  idea: "A table maps each hash to a server. The servers fill it in turn, each claiming its most preferred free slot.",
  surprise: "When a server leaves, a few keys of other servers move too.",
  promises: "The servers' slot counts differ by at most one. Balancers with the same servers build the same table.",
  assumes: "The table is much larger than the number of servers, with at least a hundred slots for each.",
  doesNotPromise:
    "Disruption is not minimal: a few unrelated keys move when a server leaves. A larger table moves fewer.",
  costs: "A table that is rebuilt on each change, and one hash and one lookup per request.",
  good: {
    configuration: "anything-3",
    title: "A server becomes unhealthy, and here only its keys move",
    reaches: (s) => s.status.b1 === "unhealthy" && s.load.b2 === 1,
  },
  claims: {
    ...style.claims,
    evenTable: "all servers own equally many slots",
    fewPlacesMove: "few slots change owner",
    takenInTurn: "the servers claim slots in turn",
  },
  configurations: {
    "others-move": {
      story: {
        id: "others-move",
        title: "One server's failure moves unrelated keys",
        why: "The remaining servers rebuild the table. Some now reach slots earlier, and take them from each other.",
        end: "Three keys have moved that never belonged to b3.",
        helps: "Use a larger table, and track open connections as Maglev does, so that they stay on their server.",
        troubles: [CACHES_ARE_EMPTY],
      },
    },
    "sabotage-refusing": {
      story: {
        ...rejectedKeysStory,
        why: "The table is not rebuilt, and still points to the unhealthy server.",
        rule: "Rebuild the table when a server becomes unhealthy.",
      },
    },
  },
  next: {
    "balance/rendezvous": "moves only the removed server's keys",
    "balance/consistent-hashing": "with a bound on the load",
  },
}
