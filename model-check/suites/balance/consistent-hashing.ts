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
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds } from "../rows.ts"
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
    minimalDisruption,
    everyBackendHasKeys,
    firstClockwise,
    noBackendStarves,
  }, (balanced, { percent }) => ({
    givenWithinBound: assignedWithinBound(balanced, percent),
    alwaysWithinBound: alwaysWithinBound(balanced, percent),
  })],
)

/** Without a bound. */
const withoutBound = { balancer: consistentHashing({ points: POINTS }) }
const unbounded = modelWith({ ...withoutBound, events: ["fail", "die", "join"] }, balancerProperties, {
  accounted,
  minimalDisruption,
  everyBackendHasKeys,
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
  description: "Consistent hashing with bounded loads, while backends join, leave, become unhealthy and crash",
  source: "Mirrokni, Thorup and Zadimoghaddam, Consistent hashing with bounded loads (2016)",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("unbounded-3", "Servers leave, rejoin, become unhealthy and crash; no bound", {
      constants: { ...base, keys: 12, inFlight: 1, percent: 100 }, model: unbounded, ignores: ["percent"],
    }),
    holds("all-keys-asked", "No faults; no bound", {
      constants: { ...base, keys: 12, inFlight: 1, percent: 100 }, ignores: ["percent"],
      model: modelWith(withoutBound, { noBackendStarves }),
    }),
    holds("bounded-2", "Servers leave, rejoin, become unhealthy and crash; with a bound", {
      constants: { ...base, backends: 2, inFlight: 5 }, model: bounded,
    }),
    holds("bounded-3-4", "Three servers and four active requests; servers join, leave, fail and crash", {
      constants: base, model: bounded,
    }),
    holds("bounded-3", "Servers leave, rejoin, become unhealthy and crash; with a bound", {
      constants: { ...base, inFlight: 3 }, model: bounded, covers: ["unhealthy + removed"],
    }),
    holds("tight-3", "Servers leave, rejoin, become unhealthy and crash; the bound is the average load", {
      constants: { ...base, inFlight: 3, percent: 100 }, model: bounded,
    }),
    // The paper's claim that no backend is ever above the bound. It relies on moving items when others are removed.
    violating("above-after-release", "Other requests complete, and the bound falls", {
      constants: base, scenario: {}, violates: "alwaysWithinBound", steps: 4,
    }),
    // The claim that only the keys of an added or removed backend move, for a balancer with a bound.
    violating("full-moves", "A server becomes unhealthy, with a bound", {
      constants: { ...base, keys: 12 }, scenario: { events: ["fail"] }, violates: "minimalDisruption", steps: 2,
    }),
    // The load bound, for a balancer without one: all requests have the same hot key.
    violating("no-bound", "All requests have the same key; no bound", {
      constants: { ...base, keys: 1 }, scenario: withoutBound, violates: "givenWithinBound", steps: 2,
    }),
    violating("one-key-asked", "The same key is requested forever", {
      constants: { ...base, keys: 1 }, scenario: withoutBound, violates: "noBackendStarves", steps: 2,
      ignores: ["percent"],
    }),
    violating(
      "sabotage-leak",
      "Completed requests are not subtracted, so the bound grows with every request ever made",
      { constants: base, scenario: { change: () => ({ release: (state) => state }) }, violates: "accounted", steps: 2 },
    ),
    violating("sabotage-late-count", "The new request is not counted in the bound, so the first request fits nowhere", {
      constants: base, violates: "served", steps: 1,
      scenario: {
        change: ({ choose }) => ({
          choose: (state, request) => {
            const loads = Object.values(state.connections)
            const capacity = Math.ceil(loads.reduce((sum, load) => sum + load, 0) / loads.length)
            const candidates = request.candidates.filter(({ name }) => state.connections[name] < capacity)
            return choose(state, { ...request, candidates }, null)
          },
        }),
      },
    }),
    violating("sabotage-one-more", "A backend accepts one request more than the bound", {
      constants: { ...base, percent: 100 }, violates: "givenWithinBound", steps: 2,
      scenario: {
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
      },
    }),
    violating(
      "sabotage-remainder",
      "The hash modulo the backend count selects the backend, so almost all keys move on each change",
      {
        constants: { ...base, keys: 12 }, violates: "minimalDisruption", steps: 1,
        scenario: {
          events: ["fail"],
          change: ({ choose }) => ({
            choose: (state, request) => {
              const { candidates, key } = request
              const one = candidates.slice(hashOf(key) % Math.max(1, candidates.length)).slice(0, 1)
              return choose(state, { key, candidates: one }, null)
            },
          }),
        },
      },
    ),
    violating("sabotage-blind", "The ring lookup ignores health", {
      constants: base, violates: "onlyHealthy", steps: 2,
      scenario: {
        events: ["fail"],
        change: ({ choose }) => ({
          choose: (state, request) => {
            const all = backends(Object.fromEntries(state.members.map((name) => [name, 1])))
            return choose(state, { ...request, candidates: all }, null)
          },
        }),
      },
    }),
    violating("sabotage-off-by-one", "The last backend is never considered", {
      constants: { ...base, keys: 12, inFlight: 1, percent: 100 }, scenario: { ...withoutBound, change: offByOne },
      violates: "noBackendStarves", steps: 4,
    }),
    again("sabotage-remainder-1", "The hash modulo the backend count selects the backend, with one request at a time", {
      repeats: "sabotage-remainder", constants: { inFlight: 1, percent: 100 }, violates: "minimalDisruption", steps: 1,
    }),
    again(
      "sabotage-remainder-off-the-ring",
      "The hash modulo the backend count selects the backend, and not the next point on the ring",
      { repeats: "sabotage-remainder-1", violates: "firstClockwise", steps: 0 },
    ),
    again("sabotage-off-by-one-keyless", "The last backend is never considered, so it owns no key", {
      repeats: "sabotage-off-by-one", violates: "everyBackendHasKeys", steps: 0,
    }),
  ],
})
