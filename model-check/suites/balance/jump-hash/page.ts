/**
 * What the page of jump hash says first.
 *
 * @module
 */
import { backends, jumpHashing } from "../../../../src/balance/index.ts"
import type { ProtocolPage } from "../../../suite-definition/protocol-page.ts"
import { CACHES_ARE_EMPTY, hashingLook } from "../hashing-look.ts"

const look = hashingLook(jumpHashing)

/** The page of jump hash. */
export const jumpHashPage: ProtocolPage = {
  ...look,
  group: "balance",
  purpose: "The same key always goes to the same shard, without a table. Shards are only added at the end.",
  idea:
    "Imagine that the shards were added one by one. With each, a key stays or jumps to the new one. A few steps compute the last jump.",
  surprise: "Only the last server may leave without a mess.",
  promises:
    "All have equally many keys. When a server is added at the end, keys move to it alone, and when the last one leaves, only its keys move.",
  assumes:
    "Servers are numbered, and only the last one comes and goes. It was made for shards of data, of which none vanishes.",
  doesNotPromise:
    "Anything when a server leaves from the middle. One that is sick may stay in the list: then only its keys move.",
  costs: "No memory but the order of the servers, and about ln n steps for n of them.",
  good: {
    configuration: "anything-3",
    title: "The last server leaves",
    reaches: (s) => s.status.b3 === "absent" && s.load.b1 === 1,
  },
  configurations: {
    "sick-4": { fails: "Servers get sick and die" },
    "anything-3": { fails: "The last one leaves and comes back; any gets sick and dies" },
    "all-keys-asked": { fails: "Nothing" },
    "from-the-middle": {
      fails: "The first server leaves",
      story: {
        id: "from-the-middle",
        title: "The first server leaves, and most keys move",
        why: "All behind it get a new number. But the hash gives keys to numbers, and not to servers.",
        end: "Keys have moved that b1 never had.",
        helps: "Leave its place in the list, and treat it as sick. Or use [rendezvous hashing](balance/rendezvous).",
        troubles: [CACHES_ARE_EMPTY],
      },
    },
    "sabotage-healthy-only": {
      story: {
        id: "sick-left-out",
        title: "One gets sick, and the others are renumbered",
        why: "Here the list has only servers that are well. So one that is sick leaves from the middle.",
        end: "Keys have moved that b1 never had.",
        rule: "Keep the sick in the list, and hash their keys once more.",
        troubles: [CACHES_ARE_EMPTY],
        telling: hashingLook({
          choose: (state, request, choice) => {
            const members = request.candidates.map(({ name }) => name)
            return {
              ...jumpHashing.choose({ members }, {
                ...request,
                candidates: backends(Object.fromEntries(members.map((name) => [name, 1]))),
              }, choice),
              state,
            }
          },
        }),
      },
    },
  },
  next: { "balance/rendezvous": "any server may leave", "balance/maglev": "any server may leave, and it is fast" },
}
