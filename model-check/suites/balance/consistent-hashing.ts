/**
 * Consistent hashing, without and with a bound for the loads; and ways to break it.
 *
 * @module
 */
import { accounted } from "../../../spec/balance/counting.ts"
import { chosenWell, nobodyStarves } from "../../../spec/balance/fairness.ts"
import {
  alwaysWithinBound,
  everybodyHasKeys,
  firstClockwise,
  givenWithinBound,
  onlyItsKeysMove,
} from "../../../spec/balance/hashing.ts"
import { backends, consistentHashing, hashOf } from "../../../src/balance/index.ts"
import { names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { balancing, weighted } from "./balancing.ts"
import { consistentHashingPage } from "./consistent-hashing/page.ts"

const constants = {
  backends: atLeast(1, "backends"),
  keys: atLeast(1, "different keys"),
  inFlight: atLeast(1, "requests at work at once"),
  percent: atLeast(100, "the bound, as a percentage of the average"),
}

type Constants = ConstantsOf<typeof constants>

/** Points of each backend on the circle. */
const POINTS = 3

const { claiming, violating } = balancing(
  ({ backends, inFlight, keys, percent }: Constants) => ({
    balancer: consistentHashing({ percent, points: POINTS }),
    backends: weighted(backends),
    keys: names("k", keys),
    inFlight,
  }),
  [chosenWell, { accounted, onlyItsKeysMove, everybodyHasKeys, nobodyStarves }, (balanced, { percent }) => ({
    givenWithinBound: givenWithinBound(balanced, percent),
    alwaysWithinBound: alwaysWithinBound(balanced, percent),
  })],
)

/** Without a bound. */
const withoutBound = { balancer: consistentHashing({ points: POINTS }) }
const unbounded = claiming({ ...withoutBound, events: ["fail", "die", "join"] }, chosenWell, {
  accounted,
  onlyItsKeysMove,
  everybodyHasKeys,
  firstClockwise,
})

/** With a bound, among backends that come and go, get sick and die. */
const bounded = claiming({ events: ["fail", "die", "join"] }, chosenWell, { accounted }, (balanced, { percent }) => ({
  givenWithinBound: givenWithinBound(balanced, percent),
}))

const base = { backends: 3, keys: 3, inFlight: 4, percent: 125 }

/** The suite `consistent-hashing`. */
export const consistentHashingSuite: Suite = suite({
  name: "balance/consistent-hashing",
  page: consistentHashingPage,
  aliases: ["consistent-hashing"],
  description: "Consistent hashing with bounded loads among backends that come and go, get sick and die",
  source: "Mirrokni, Thorup and Zadimoghaddam, Consistent hashing with bounded loads (2016)",
  constants,
  configurations: [
    holds("unbounded-3", { ...base, keys: 12, inFlight: 1, percent: 100 }, unbounded, 332, 3733, 9),
    holds(
      "all-keys-asked",
      { ...base, keys: 12, inFlight: 1, percent: 100 },
      claiming(withoutBound, { nobodyStarves }),
      4,
      16,
      2,
    ),
    holds("bounded-2", { ...base, backends: 2, inFlight: 5 }, bounded, 348, 3057, 11),
    holds("bounded-3", { ...base, inFlight: 3 }, bounded, 1740, 18475, 12),
    holds("tight-3", { ...base, inFlight: 3, percent: 100 }, bounded, 1740, 18475, 12),
    // The claim of the paper, where balls are moved when others are taken away: that nobody is ever above the bound.
    violating("above-after-release", base, "alwaysWithinBound", 4, {}),
    // The claim that only the keys of who comes or goes move, made of a balancer with a bound.
    violating("full-moves", { ...base, keys: 12 }, "onlyItsKeysMove", 2, { events: ["fail"] }),
    // The bound, of a balancer that has none: a key that everybody asks for.
    violating("no-bound", { ...base, keys: 1 }, "givenWithinBound", 2, withoutBound),
    violating("one-key-asked", { ...base, keys: 1 }, "nobodyStarves", 2, withoutBound),
    // What is over is not counted off: the bound grows with all that was ever asked.
    violating("sabotage-leak", base, "accounted", 2, { change: () => ({ release: (state) => state }) }),
    // The request that comes is not counted: the bound is that of those before it, and the first fits nowhere.
    violating("sabotage-late-count", base, "served", 1, {
      change: ({ choose }) => ({
        choose: (state, request) => {
          const loads = Object.values(state.connections)
          const most = Math.ceil(loads.reduce((sum, load) => sum + load, 0) / loads.length)
          const candidates = request.candidates.filter(({ name }) => (state.connections[name] as number) < most)
          return choose(state, { ...request, candidates }, null)
        },
      }),
    }),
    // One more than the bound is let in.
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
              connections: { ...state.connections, [backend]: state.connections[backend] as number + 1 },
            },
          }
        },
      }),
    }),
    // The remainder of the hash says who serves a key: almost all keys move with each change.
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
    // A backend is on the circle, and nobody asks whether it is healthy.
    violating("sabotage-blind", base, "onlyHealthy", 2, {
      events: ["fail"],
      change: ({ choose }) => ({
        choose: (state, request) => {
          const all = backends(Object.fromEntries(state.members.map((name) => [name, 1])))
          return choose(state, { ...request, candidates: all }, null)
        },
      }),
    }),
  ],
})
