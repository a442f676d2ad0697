/**
 * What the page of Maglev hashing says first.
 *
 * @module
 */
import { maglev } from "../../../../src/balance/index.ts"
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { CACHES_ARE_EMPTY, hashingLook, refusedStory } from "../hashing-look.ts"

const look = hashingLook(maglev(31))

/** The page of Maglev hashing. */
export const maglevPage: ProtocolPage = {
  ...look,
  group: "balance",
  purpose: "The same key always goes to the same server, and all servers have equally many keys.",
  idea:
    "A table says for each hash which server serves it. The servers fill it in turn, each with the places that it likes best.",
  surprise: "When a server leaves, a few keys of the others move as well.",
  promises:
    "All servers have equally many places in the table, or one more. All balancers that know the same servers have the same table.",
  assumes: "The table is much larger than the number of servers: at least a hundred places for each.",
  doesNotPromise: "That only the keys of a server that leaves move. A few others do: the larger the table, the fewer.",
  costs: "A table, which is filled again with each change. For each request one hash and one look.",
  good: {
    configuration: "anything-3",
    title: "A server gets sick, and here only its keys move",
    reaches: (s) => s.status.b1 === "unhealthy" && s.load.b2 === 1,
  },
  claims: {
    ...look.claims,
    evenTable: "all have equally many places",
    fewPlacesMove: "few places change hands",
    takenInTurn: "the servers take places in turn",
  },
  configurations: {
    "anything-3": { fails: "Servers leave, come back and get sick: beside theirs, 1 of 31 places moves" },
    "sick-4": { fails: "Servers get sick: beside theirs, 4 of 53 places move" },
    "all-keys-asked": { fails: "Nothing" },
    "others-move": {
      fails: "A server gets sick",
      story: {
        id: "others-move",
        title: "One gets sick, and another's key moves",
        why: "The others fill the table without it. So some of them get places earlier, and take them from each other.",
        end: "Three keys have moved that b3 never had.",
        helps: "A larger table. And remember open connections, as Maglev does: they stay where they are.",
        troubles: [CACHES_ARE_EMPTY],
      },
    },
    "sabotage-refusing": {
      story: {
        ...refusedStory,
        why: "The table is not filled again, and still names the server that is sick.",
        rule: "Fill the table again when a server gets sick.",
      },
    },
    "fewer-moves": { fails: "The claim that fewer places move" },
  },
  next: {
    "balance/rendezvous": "only the keys of that server move",
    "balance/consistent-hashing": "with a bound on the load",
  },
}
