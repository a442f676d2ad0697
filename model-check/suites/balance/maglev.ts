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
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds } from "../rows.ts"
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
  everyBackendHasKeys: everyBackendHasKeys(balanced),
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
  [allProperties, { minimalDisruption, noBackendStarves }],
)

const base = { backends: 3, keys: 16, size: 31, moved: 0 }

/** The suite `maglev`. */
export const maglevSuite: Suite = suite({
  name: "balance/maglev",
  page: maglevPage,
  description: "Maglev hashing, while backends join, leave and become unhealthy",
  source: "Eisenbud et al., Maglev: A fast and reliable software network load balancer (2016), section 3.4",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("anything-3", "Servers leave, rejoin and become unhealthy; 1 unrelated slot of 31 moves", {
      constants: { ...base, moved: 1 }, model: modelWith({ events: ["fail", "join"] }, allProperties),
      covers: ["unhealthy + removed"],
    }),
    holds("sick-4", "Servers become unhealthy; 4 unrelated slots of 53 move", {
      constants: { ...base, backends: 4, size: 53, moved: 4 }, model: modelWith({}, allProperties),
    }),
    holds("all-keys-asked", "No faults", {
      constants: base, model: modelWith({ events: [] }, { noBackendStarves }),
    }),
    // The claim that only the keys of an added or removed backend move.
    violating("others-move", "A server becomes unhealthy", {
      constants: base, scenario: { events: ["fail", "join"] }, violates: "minimalDisruption", steps: 1,
      ignores: ["moved"],
    }),
    // The claim that even fewer slots change owner.
    violating("fewer-moves", "The claim that fewer slots move", {
      constants: { ...base, backends: 4, size: 53, moved: 3 }, scenario: { events: ["fail", "join"] },
      violates: "fewPlacesMove", steps: 1,
    }),
    violating("sabotage-stale", "The table is not rebuilt when a backend becomes unhealthy", {
      constants: base, violates: "onlyHealthy", steps: 2, ignores: ["moved"],
      scenario: {
        change: ({ choose }) => ({
          choose: (state, request) => {
            if (request.candidates.length === 0) return { state, backend: null }
            const all = backends(Object.fromEntries(state.candidates.map((name) => [name, 1])))
            return choose(state, { ...request, candidates: all }, null)
          },
        }),
      },
    }),
    violating(
      "sabotage-greedy",
      "Each backend claims all its preferred slots before the next has a turn, so the first owns most",
      {
        constants: base, violates: "evenTable", steps: 1, ignores: ["moved"],
        scenario: {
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
        },
      },
    ),
    violating(
      "sabotage-neighbours",
      "On a collision, a backend takes the adjacent slot instead of its next preference, " +
        "so neighbours get each other's keys",
      {
        constants: base, violates: "takenInTurn", steps: 1, ignores: ["moved"],
        scenario: {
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
        },
      },
    ),
    violating("sabotage-keyless", "All keys are looked up in the same slot", {
      constants: base, violates: "everyBackendHasKeys", steps: 0, ignores: ["moved"],
      scenario: {
        change: ({ choose }) => ({
          choose: (state, request) => choose(state, { ...request, key: "k" }, null),
        }),
      },
    }),
    violating("sabotage-refusing", "The request is rejected if its slot belongs to an unhealthy backend", {
      constants: base, violates: "served", steps: 2, ignores: ["moved"],
      scenario: {
        change: () => ({
          choose: (state, { candidates, key }) => {
            const owner = state.table[hashOf(key) % state.table.length]
            return { state, backend: candidates.find(({ name }) => name === owner)?.name ?? null }
          },
        }),
      },
    }),
    violating("sabotage-off-by-one", "The last backend is never considered", {
      constants: base, scenario: { events: [], change: offByOne }, violates: "noBackendStarves", steps: 5,
      ignores: ["moved"],
    }),
  ],
})
