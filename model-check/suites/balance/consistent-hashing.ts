/**
 * The suite for consistent hashing, with and without a load bound. Seeded bugs follow.
 *
 * @module
 */
import { accounted } from "../../../spec/balance/counting.ts"
import { balancerProperties, noBackendStarves } from "../../../spec/balance/fairness.ts"
import {
  alwaysWithinBound,
  assignedWithinBound,
  everyBackendHasKeys,
  firstClockwise,
  minimalDisruption,
} from "../../../spec/balance/hashing.ts"
import { backends, consistentHashing, hashOf } from "../../../src/balance/index.ts"
import { names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, holds, type Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { backendEvents, balancing, offByOne, weighted } from "./balancing.ts"
import { consistentHashingPage } from "./consistent-hashing.page.ts"

const constants = {
  backends: atLeast(1, "backends"),
  keys: atLeast(1, "distinct keys"),
  inFlight: atLeast(1, "maximum active requests"),
  percent: atLeast(100, "the bound, as a percentage of the average"),
}

type Constants = ConstantsOf<typeof constants>

/** Virtual nodes per backend on the hash ring. */
const POINTS = 3

const { again, modelWith, violating } = balancing(
  ({ backends, inFlight, keys, percent }: Constants) => ({
    balancer: consistentHashing({ percent, points: POINTS }),
    backends: weighted(backends),
    keys: names("k", keys),
    inFlight,
  }),
  [balancerProperties, {
    accounted,
    onlyItsKeysMove: minimalDisruption,
    everybodyHasKeys: everyBackendHasKeys,
    firstClockwise,
    nobodyStarves: noBackendStarves,
  }, (balanced, { percent }) => ({
    givenWithinBound: assignedWithinBound(balanced, percent),
    alwaysWithinBound: alwaysWithinBound(balanced, percent),
  })],
)

/** Without a bound. */
const withoutBound = { balancer: consistentHashing({ points: POINTS }) }
const unbounded = modelWith({ ...withoutBound, events: ["fail", "die", "join"] }, balancerProperties, {
  accounted,
  onlyItsKeysMove: minimalDisruption,
  everybodyHasKeys: everyBackendHasKeys,
  firstClockwise,
})

/** Bounded loads, while backends join, leave, become unhealthy and crash. */
const bounded = modelWith(
  { events: ["fail", "die", "join"] },
  balancerProperties,
  { accounted },
  (balanced, { percent }) => ({
    givenWithinBound: assignedWithinBound(balanced, percent),
  }),
)

const base = { backends: 3, keys: 3, inFlight: 4, percent: 125 }

/** The suite `consistent-hashing`. */
export const consistentHashingSuite: Suite = suite({
  name: "balance/consistent-hashing",
  page: consistentHashingPage,
  aliases: ["consistent-hashing"],
  description: "Consistent hashing with bounded loads, while backends join, leave, become unhealthy and crash",
  source: "Mirrokni, Thorup and Zadimoghaddam, Consistent hashing with bounded loads (2016)",
  constants,
  pairwise: backendEvents,
  configurations: [
    holds("unbounded-3", { ...base, keys: 12, inFlight: 1, percent: 100 }, unbounded),
    holds(
      "all-keys-asked",
      { ...base, keys: 12, inFlight: 1, percent: 100 },
      modelWith(withoutBound, { nobodyStarves: noBackendStarves }),
    ),
    holds("bounded-2", { ...base, backends: 2, inFlight: 5 }, bounded),
    holds("bounded-3-4", base, bounded),
    covering(holds("bounded-3", { ...base, inFlight: 3 }, bounded), "unhealthy + removed"),
    holds("tight-3", { ...base, inFlight: 3, percent: 100 }, bounded),
    // The paper's claim that no backend is ever above the bound. It relies on moving items when others are removed.
    violating("above-after-release", base, "alwaysWithinBound", 4, {}),
    // The claim that only the keys of an added or removed backend move, for a balancer with a bound.
    violating("full-moves", { ...base, keys: 12 }, "onlyItsKeysMove", 2, { events: ["fail"] }),
    // The load bound, for a balancer without one: all requests have the same hot key.
    violating("no-bound", { ...base, keys: 1 }, "givenWithinBound", 2, withoutBound),
    violating("one-key-asked", { ...base, keys: 1 }, "nobodyStarves", 2, withoutBound),
    // Completed requests are not subtracted, so the bound grows with every request ever made.
    violating("sabotage-leak", base, "accounted", 2, { change: () => ({ release: (state) => state }) }),
    // The new request is not counted in the bound, so the first request fits nowhere.
    violating("sabotage-late-count", base, "served", 1, {
      change: ({ choose }) => ({
        choose: (state, request) => {
          const loads = Object.values(state.connections)
          const capacity = Math.ceil(loads.reduce((sum, load) => sum + load, 0) / loads.length)
          const candidates = request.candidates.filter(({ name }) => state.connections[name] < capacity)
          return choose(state, { ...request, candidates }, null)
        },
      }),
    }),
    // A backend accepts one request more than the bound.
    violating("sabotage-one-more", { ...base, percent: 100 }, "givenWithinBound", 2, {
      change: ({ choose }) => ({
        choose: (state, request) => {
          const connections = Object.fromEntries(
            Object.entries(state.connections).map(([name, load]) => [name, Math.max(0, load - 1)]),
          )
          const { backend, state: next } = choose({ ...state, connections }, request, null)
          return backend === null ? { backend, state } : {
            backend,
            state: {
              ...next,
              connections: { ...state.connections, [backend]: state.connections[backend] + 1 },
            },
          }
        },
      }),
    }),
    // The hash modulo the backend count selects the backend, so almost all keys move on each change.
    violating("sabotage-remainder", { ...base, keys: 12 }, "onlyItsKeysMove", 1, {
      events: ["fail"],
      change: ({ choose }) => ({
        choose: (state, request) => {
          const { candidates, key } = request
          const one = candidates.slice(hashOf(key) % Math.max(1, candidates.length)).slice(0, 1)
          return choose(state, { key, candidates: one }, null)
        },
      }),
    }),
    // The ring lookup ignores health.
    violating("sabotage-blind", base, "onlyHealthy", 2, {
      events: ["fail"],
      change: ({ choose }) => ({
        choose: (state, request) => {
          const all = backends(Object.fromEntries(state.members.map((name) => [name, 1])))
          return choose(state, { ...request, candidates: all }, null)
        },
      }),
    }),
    // The last backend is never considered.
    violating("sabotage-off-by-one", { ...base, keys: 12, inFlight: 1, percent: 100 }, "nobodyStarves", 4, {
      ...withoutBound,
      change: offByOne,
    }),
    // The hash modulo the backend count selects the backend, with one request at a time.
    again("sabotage-remainder-1", "sabotage-remainder", { inFlight: 1, percent: 100 }, "onlyItsKeysMove", 1),
    // The hash modulo the backend count selects the backend, and not the next point on the ring.
    again("sabotage-remainder-off-the-ring", "sabotage-remainder-1", {}, "firstClockwise", 0),
    // The last backend is never considered, so it owns no key.
    again("sabotage-off-by-one-keyless", "sabotage-off-by-one", {}, "everybodyHasKeys", 0),
  ],
})
