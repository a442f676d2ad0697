/**
 * What the page of consistent hashing says first.
 *
 * @module
 */
import { consistentHashing } from "../../../../src/balance/index.ts"
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { balancerLook } from "../balancer-look.ts"
import { CACHES_ARE_EMPTY, hashingLook, remainderStory } from "../hashing-look.ts"

const look = hashingLook(consistentHashing({ points: 3 }))

/** The page of consistent hashing. */
export const consistentHashingPage: ProtocolPage = {
  ...look,
  group: "balance",
  purpose: "The same key always goes to the same server, so that its cache helps. No server gets too much.",
  idea:
    "Keys and servers stand on a circle, and a key belongs to the next server clockwise. A server that is full is passed over.",
  surprise: "With a bound on the load, keys move that have nothing to do with the server that left.",
  promises:
    "Without a bound on the load, only the keys of a server that comes or goes move. With a bound, no server gets more requests than that.",
  assumes: "The hash function is as good as random, and the balancer hears of the end of each request.",
  doesNotPromise: "Both at once. A bound moves keys whenever a server is full.",
  costs: "A count of running requests for each server, and a sorted list of points on the circle.",
  good: {
    configuration: "unbounded-3",
    title: "A server gets sick, without a bound",
    reaches: (s) => s.status.b1 === "unhealthy" && s.load.b2 === 1,
  },
  claims: {
    ...look.claims,
    givenWithinBound: "no server is given more than the bound",
    alwaysWithinBound: "no server ever has more than the bound",
    firstClockwise: "a key belongs to the next server clockwise",
  },
  configurations: {
    "unbounded-3": { fails: "Servers leave, come back, get sick and die, without a bound" },
    "all-keys-asked": { fails: "Nothing, without a bound" },
    "bounded-2": { fails: "Servers leave, come back, get sick and die, with a bound" },
    "bounded-3": { fails: "Servers leave, come back, get sick and die, with a bound" },
    "tight-3": { fails: "The same, and no server may have more than its share" },
    "sabotage-remainder": {
      story: { ...remainderStory, rule: "Put keys and servers on a circle: then only the keys of that server move." },
    },
    "no-bound": {
      fails: "All ask for the same key, without a bound",
      story: {
        id: "hot-key",
        title: "All ask for one key, and one server",
        why: "A key has one server, however many ask for it. The others have nothing to do.",
        end: "b1 has two requests, and the others none.",
        rule: "Pass over a server that is full: a bound on the load.",
        troubles: ["One server gets all the requests"],
        telling: { state: balancerLook.state },
      },
    },
    "full-moves": {
      fails: "A server gets sick, with a bound",
      story: {
        id: "full-moves",
        title: "One gets sick, and another one's keys move",
        why: "b1 was full, and b2 had its keys. Now each may have more, so b1 has room again.",
        end: "Keys have moved that b3 never had.",
        helps: "A larger bound: then fewer keys move.",
        troubles: [CACHES_ARE_EMPTY],
        telling: hashingLook(consistentHashing({ percent: 125, points: 3 })),
      },
    },
    "above-after-release": { fails: "Others are done, and the bound goes down" },
    "one-key-asked": { fails: "All ask for the same key again and again" },
  },
  next: {
    "balance/rendezvous": "the same without a circle",
    "balance/maglev": "faster, and the keys are spread more evenly",
  },
}
