/**
 * The suite for Maglev hashing: the table is even, and few slots change owner. Seeded bugs follow.
 *
 * @module
 */
import { balancerProperties, noBackendStarves } from "../../../spec/balance/fairness.ts"
import {
  evenTable,
  everyBackendHasKeys,
  fewSlotsMove,
  minimalDisruption,
  slotsClaimedInTurn,
} from "../../../spec/balance/hashing.ts"
import type { BalancedSystem } from "../../../spec/balance/load-balancing.ts"
import { backends, hashOf, maglev } from "../../../src/balance/index.ts"
import { names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, holds, type Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { backendEvents, balancing, offByOne, weighted } from "./balancing.ts"
import { maglevPage } from "./maglev.page.ts"

const constants = {
  backends: atLeast(1, "backends"),
  keys: atLeast(1, "distinct keys"),
  size: atLeast(2, "slots in the table; a prime"),
  moved: atLeast(0, "slots that may move between two backends that are not part of a change"),
}

type Constants = ConstantsOf<typeof constants>

const allProperties = (balanced: BalancedSystem, { moved, size }: Constants) => ({
  ...balancerProperties(balanced),
  evenTable: evenTable(balanced),
  everybodyHasKeys: everyBackendHasKeys(balanced),
  fewPlacesMove: fewSlotsMove(balanced, size, moved),
  takenInTurn: slotsClaimedInTurn(balanced),
})

const { modelWith, violating } = balancing(
  ({ backends, keys, size }: Constants) => ({
    balancer: maglev(size),
    backends: weighted(backends),
    keys: names("k", keys),
    inFlight: 1,
    events: ["fail"],
  }),
  [allProperties, { onlyItsKeysMove: minimalDisruption, nobodyStarves: noBackendStarves }],
)

const base = { backends: 3, keys: 16, size: 31, moved: 0 }

/** The suite `maglev`. */
export const maglevSuite: Suite = suite({
  name: "balance/maglev",
  page: maglevPage,
  aliases: ["maglev"],
  description: "Maglev hashing, while backends join, leave and become unhealthy",
  source: "Eisenbud et al., Maglev: A fast and reliable software network load balancer (2016), section 3.4",
  constants,
  pairwise: backendEvents,
  configurations: [
    covering(
      holds("anything-3", { ...base, moved: 1 }, modelWith({ events: ["fail", "join"] }, allProperties)),
      "unhealthy + removed",
    ),
    holds("sick-4", { ...base, backends: 4, size: 53, moved: 4 }, modelWith({}, allProperties)),
    holds("all-keys-asked", base, modelWith({ events: [] }, { nobodyStarves: noBackendStarves })),
    // The claim that only the keys of an added or removed backend move.
    violating("others-move", base, "onlyItsKeysMove", 1, { events: ["fail", "join"] }),
    // The claim that even fewer slots change owner.
    violating("fewer-moves", { ...base, backends: 4, size: 53, moved: 3 }, "fewPlacesMove", 1, {
      events: ["fail", "join"],
    }),
    // The table is not rebuilt when a backend becomes unhealthy.
    violating("sabotage-stale", base, "onlyHealthy", 2, {
      change: ({ choose }) => ({
        choose: (state, request) => {
          if (request.candidates.length === 0) return { state, backend: null }
          const all = backends(Object.fromEntries(state.candidates.map((name) => [name, 1])))
          return choose(state, { ...request, candidates: all }, null)
        },
      }),
    }),
    // Each backend claims all its preferred slots before the next has a turn, so the first owns most.
    violating("sabotage-greedy", base, "evenTable", 1, {
      change: ({ choose }) => ({
        choose: (state, request) => {
          const { backend, state: next } = choose(state, request, null)
          const [first = ""] = next.candidates
          return {
            backend,
            state: { ...next, table: next.table.map((owner, slot) => slot % 2 === 0 ? first : owner) },
          }
        },
      }),
    }),
    // On a collision, a backend takes the adjacent slot instead of its next preference, so neighbours get each other's
    // keys.
    violating("sabotage-neighbours", base, "takenInTurn", 1, {
      change: ({ choose }) => ({
        choose: (state, request) => {
          const { backend, state: next } = choose(state, request, null)
          const table = next.table.map((): string | undefined => undefined)
          next.table.forEach((_, turn) => {
            const name = next.candidates[turn % next.candidates.length]
            let slot = hashOf(name) % table.length
            while (table[slot] !== undefined) slot = (slot + 1) % table.length
            table[slot] = name
          })
          return { backend, state: { ...next, table: table as ReadonlyArray<string> } }
        },
      }),
    }),
    // All keys are looked up in the same slot.
    violating("sabotage-keyless", base, "everybodyHasKeys", 0, {
      change: ({ choose }) => ({
        choose: (state, request) => choose(state, { ...request, key: "k" }, null),
      }),
    }),
    // The request is rejected if its slot belongs to an unhealthy backend.
    violating("sabotage-refusing", base, "served", 2, {
      change: () => ({
        choose: (state, { candidates, key }) => {
          const owner = state.table[hashOf(key) % state.table.length]
          return { state, backend: candidates.find(({ name }) => name === owner)?.name ?? null }
        },
      }),
    }),
    // The last backend is never considered.
    violating("sabotage-off-by-one", base, "nobodyStarves", 5, { events: [], change: offByOne }),
  ],
})
