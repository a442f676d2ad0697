/**
 * The text of the specification page for jump hash.
 *
 * @module
 */
import { backends, jumpHashing } from "../../../src/balance/index.ts"
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { CACHES_ARE_EMPTY, hashingStyle } from "./hashing-style.ts"

const style = hashingStyle(jumpHashing)

/** The page of jump hash. */
export const jumpHashPage: ProtocolPage = {
  ...style,
  group: "balance",
  keywords: ["jump consistent hash", "sharding"],
  usedIn: "Guava's `Hashing.consistentHash`, and ClickHouse's `jumpConsistentHash`.",
  purpose:
    "Jump consistent hash maps each key to a numbered shard without a table, provided that shards are added and removed only at the end.",
  idea:
    "Suppose that shards are added one at a time, and each time a key stays or jumps to the new shard. A few arithmetic steps compute its last jump.",
  surprise: "Only the last server can be removed without moving unrelated keys.",
  promises:
    "Keys are distributed evenly. Appending a server moves keys only to it, and removing the last server moves only its keys.",
  assumes:
    "Servers are numbered, and only the last is added or removed. The algorithm was designed for data shards, which never disappear.",
  doesNotPromise:
    "Removing a server from the middle moves many keys. An unhealthy server can stay in the list, and then only its keys move.",
  costs: "No state except the order of the servers, and about ln n steps for n servers.",
  good: {
    configuration: "anything-3",
    title: "The last server leaves",
    reaches: (s) => s.status.b3 === "absent" && s.load.b1 === 1,
  },
  configurations: {
    "from-the-middle": {
      story: {
        id: "from-the-middle",
        title: "Removing the first server moves most keys",
        why: "All later servers are renumbered, and the hash maps keys to numbers, not to servers.",
        end: "Keys have moved that never belonged to b1.",
        helps:
          "Keep its position in the list and treat it as unhealthy, or use [rendezvous hashing](balance/rendezvous).",
        troubles: [CACHES_ARE_EMPTY],
      },
    },
    "sabotage-healthy-only": {
      story: {
        id: "sick-left-out",
        title: "An unhealthy server causes the others to be renumbered",
        why: "The list contains only healthy servers, so an unhealthy one leaves from the middle.",
        end: "Keys have moved that never belonged to b1.",
        rule: "Keep unhealthy servers in the list, and rehash their keys.",
        troubles: [CACHES_ARE_EMPTY],
        telling: hashingStyle({
          choose: (state, request, choice) => {
            const members = request.candidates.map(({ name }) => name)
            return {
              ...jumpHashing.choose(
                { members },
                { ...request, candidates: backends(Object.fromEntries(members.map((name) => [name, 1]))) },
                choice,
              ),
              state,
            }
          },
        }),
      },
    },
  },
  next: { "balance/rendezvous": "lets any server leave", "balance/maglev": "lets any server leave, with fast lookups" },
}
