/**
 * The suite for rendezvous hashing: only the keys of an added or removed backend move. Seeded bugs follow.
 *
 * @module
 */
import { balancerProperties, noBackendStarves } from "../../../spec/balance/fairness.ts"
import { everyBackendHasKeys, highestScore, minimalDisruption } from "../../../spec/balance/hashing.ts"
import { backends, fmix32, hashOf, rendezvous } from "../../../src/balance/index.ts"
import { names } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds } from "../rows.ts"
import { backendEvents, balancing, offByOne, weighted } from "./balancing.ts"
import { rendezvousPage } from "./rendezvous.page.ts"

const constants = { backends: atLeast(1, "backends"), keys: atLeast(1, "distinct keys") }

type Constants = ConstantsOf<typeof constants>

const { modelWith, violating } = balancing(
  ({ backends, keys }: Constants) => ({
    balancer: rendezvous,
    backends: weighted(backends),
    keys: names("k", keys),
    inFlight: 1,
    events: ["fail", "die", "join"],
  }),
  [balancerProperties, {
    minimalDisruption,
    everyBackendHasKeys,
    highestScore,
    noBackendStarves,
  }],
)

const allEvents = modelWith({}, balancerProperties, {
  minimalDisruption,
  everyBackendHasKeys,
  highestScore,
})

const base = { backends: 3, keys: 12 }

/** The suite `rendezvous`. */
export const rendezvousSuite: Suite = suite({
  name: "balance/rendezvous",
  page: rendezvousPage,
  description: "Rendezvous hashing, while backends join, leave, become unhealthy and crash",
  source: "Thaler and Ravishankar, Using name-based mappings to increase hit rates (1998)",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("anything-3", "Servers leave, rejoin, become unhealthy and crash", {
      constants: base, model: allEvents, covers: ["unhealthy + removed"],
    }),
    holds("anything-4", "Servers leave, rejoin, become unhealthy and crash", {
      constants: { backends: 4, keys: 16 }, model: allEvents,
    }),
    // Every backend that owns a key eventually receives requests, if every key is requested infinitely often.
    holds("all-keys-asked", "No faults", {
      constants: base, model: modelWith({ events: [] }, { noBackendStarves }),
    }),
    violating(
      "sabotage-remainder",
      "The hash modulo the backend count selects the backend, so almost all keys move on each change",
      {
        constants: base, violates: "minimalDisruption", steps: 1,
        scenario: {
          change: {
            choose: (state, { candidates, key }) => ({
              state,
              backend: candidates[hashOf(key) % candidates.length]?.name ?? null,
            }),
          },
        },
      },
    ),
    violating(
      "sabotage-by-place",
      "Scores are computed from list positions instead of names, " +
        "so removing a backend changes the scores of the others",
      {
        constants: base, violates: "minimalDisruption", steps: 1,
        scenario: {
          change: {
            choose: (state, request) => {
              const places = backends(Object.fromEntries(request.candidates.map((_, place) => [`place ${place}`, 1])))
              const { backend } = rendezvous.choose(rendezvous.start(places), { ...request, candidates: places }, null)
              return { state, backend: request.candidates[Number(backend?.split(" ")[1])]?.name ?? null }
            },
          },
        },
      },
    ),
    violating("sabotage-keyless", "The score ignores the key, so one backend owns all keys", {
      constants: base, violates: "everyBackendHasKeys", steps: 0,
      scenario: { change: { choose: (state, request) => rendezvous.choose(state, { ...request, key: "k" }, null) } },
    }),
    violating("sabotage-lowest", "The lowest score wins", {
      // Equally few keys move, but the result disagrees with balancers that use the highest.
      constants: base, violates: "highestScore", steps: 0,
      scenario: {
        change: {
          choose: (state, { candidates, key }) => ({
            state,
            backend: candidates.map(({ name }) =>
              name
            ).toSorted((one, other) => fmix32(hashOf(key) ^ hashOf(one)) - fmix32(hashOf(key) ^ hashOf(other)))[0] ??
              null,
          }),
        },
      },
    }),
    violating("sabotage-blind", "The member with the highest score is selected even if it is unhealthy", {
      constants: base, violates: "onlyHealthy", steps: 2,
      scenario: {
        change: {
          choose: (state, request) => {
            const all = backends(Object.fromEntries(state.members.map((name) => [name, 1])))
            return rendezvous.choose(state, { ...request, candidates: all }, null)
          },
        },
      },
    }),
    violating("sabotage-refusing", "The request is rejected if the backend with the highest score is unhealthy", {
      constants: base, violates: "served", steps: 2,
      scenario: {
        change: {
          choose: (state, request) => {
            const all = backends(Object.fromEntries(state.members.map((name) => [name, 1])))
            const { backend } = rendezvous.choose(state, { ...request, candidates: all }, null)
            return { state, backend: request.candidates.some(({ name }) => name === backend) ? backend : null }
          },
        },
      },
    }),
    violating("sabotage-off-by-one", "The last backend is never considered", {
      constants: base, scenario: { events: [], change: offByOne }, violates: "noBackendStarves", steps: 4,
    }),
  ],
})
