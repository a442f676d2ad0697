/**
 * The text of the specification page for consistent hashing.
 *
 * @module
 */
import { consistentHashing } from "../../../src/balance/index.ts"
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { balancerStyle } from "./balancer-style.ts"
import { CACHES_ARE_EMPTY, hashingStyle, moduloStory } from "./hashing-style.ts"

const style = hashingStyle(consistentHashing({ points: 3 }))

/** The page of consistent hashing. */
export const consistentHashingPage: ProtocolPage = {
  ...style,
  group: "balance",
  keywords: ["hash ring", "virtual nodes", "bounded loads", "ketama"],
  usedIn: "Envoy's ring hash, nginx's `hash … consistent`, and HAProxy's `hash-balance-factor`.",
  purpose:
    "Consistent hashing sends each key to the same server, so that caches stay warm. A load bound keeps any one server from being overloaded.",
  idea:
    "Keys and servers are placed on a hash ring, and a key belongs to the next server clockwise. A server that is full is skipped.",
  surprise: "With a load bound, keys move that are unrelated to the server that left.",
  promises:
    "Without a load bound, only the keys of an added or removed server move. With a bound, no server is assigned a request beyond it.",
  assumes: "The hash function behaves like a random one, and the balancer is notified when each request ends.",
  doesNotPromise: "The two guarantees do not hold together: a bound moves keys whenever a server is full.",
  costs: "A count of active requests per server, and a sorted list of points on the ring.",
  good: {
    configuration: "unbounded-3",
    title: "A server becomes unhealthy, without a bound",
    reaches: (s) => s.status.b1 === "unhealthy" && s.load.b2 === 1,
  },
  claims: {
    ...style.claims,
    givenWithinBound: "no server is assigned a request beyond the bound",
    alwaysWithinBound: "no server is ever above the bound",
    firstClockwise: "a key belongs to the next server clockwise",
  },
  configurations: {
    "sabotage-remainder": {
      story: { ...moduloStory, rule: "Use a hash ring, so that only the removed server's keys move." },
    },
    "no-bound": {
      story: {
        id: "hot-key",
        title: "A hot key overloads one server",
        why: "A key maps to one server, however often it is requested. The other servers stay idle.",
        end: "b1 has two requests, and the others none.",
        rule: "Bound the load, and skip a server that is full.",
        troubles: ["Hot spot: one backend is overloaded"],
        telling: { state: balancerStyle.state },
      },
    },
    "full-moves": {
      story: {
        id: "full-moves",
        title: "One server's failure moves another server's keys",
        why: "b1 was full, so b2 served its keys. With fewer servers the bound rises, and b1 has room again.",
        end: "Keys have moved that never belonged to b3.",
        helps: "Use a larger bound, which moves fewer keys.",
        troubles: [CACHES_ARE_EMPTY],
        telling: hashingStyle(consistentHashing({ percent: 125, points: 3 })),
      },
    },
  },
  next: {
    "balance/rendezvous": "the same stability without a ring",
    "balance/maglev": "faster lookups, and a more even distribution",
  },
}
