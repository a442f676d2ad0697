/**
 * The suite for uniform random selection: all candidates are equally likely, but there is no worst-case bound.
 *
 * @module
 */
import { probabilityMatchesWeight, samplingMatchesDistribution } from "../../../spec/balance/distribution.ts"
import { balancerProperties, evenly, noBackendStarves } from "../../../spec/balance/fairness.ts"
import { backends, uniformRandom } from "../../../src/balance/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, holds, type Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { backendEvents, balancing, offByOne, weighted } from "./balancing.ts"
import { uniformRandomPage } from "./uniform-random.page.ts"

const constants = { backends: atLeast(1, "backends") }

type Constants = ConstantsOf<typeof constants>

const { modelWith, violating } = balancing(
  ({ backends }: Constants) => ({
    balancer: uniformRandom,
    backends: weighted(backends),
    inFlight: 2,
    events: ["fail"],
  }),
  [balancerProperties, { asLikelyAsWeighted: probabilityMatchesWeight, evenly, nobodyStarves: noBackendStarves }],
)

/** Backends join, leave, become unhealthy and crash. */
const allEvents = modelWith({ events: ["fail", "die", "join"] }, balancerProperties, {
  asLikelyAsWeighted: probabilityMatchesWeight,
  thrownAsLikely: samplingMatchesDistribution,
})

/** The scenario for starvation freedom, which holds only if the random choice is fair. */
const livenessScenario = { inFlight: 1, events: [] }

/** The suite `uniform-random`. */
export const uniformRandomSuite: Suite = suite({
  name: "balance/uniform-random",
  page: uniformRandomPage,
  aliases: ["uniform-random"],
  description: "Uniform random selection, while backends join, leave, become unhealthy and crash",
  source: "Azar, Broder, Karlin and Upfal, Balanced allocations (1999)",
  constants,
  pairwise: backendEvents,
  configurations: [
    covering(holds("anything", { backends: 3 }, allEvents), "unhealthy + removed"),
    holds(
      "fair-dice",
      { backends: 3 },
      modelWith({ ...livenessScenario, fairRandom: true }, { nobodyStarves: noBackendStarves }),
    ),
    // The guarantee of round robin: request counts differ by at most one.
    violating("uneven", { backends: 2 }, "evenly", 2, { events: [], window: "itself" }),
    violating("same-for-ever", { backends: 2 }, "nobodyStarves", 2, livenessScenario),
    // A random byte modulo the backend count favours the first backends.
    violating("sabotage-remainder", { backends: 3 }, "asLikelyAsWeighted", 0, {
      change: {
        chances: (_, { candidates }) =>
          candidates.map(({ name }, index) => ({
            choice: name,
            probability: { numerator: Math.ceil((256 - index) / candidates.length), denominator: 256 },
          })),
      },
    }),
    // The choice is made among all members, including unhealthy ones.
    violating("sabotage-blind", { backends: 2 }, "onlyHealthy", 2, {
      change: {
        chances: ({ members }, request) =>
          uniformRandom.chances({ members }, {
            ...request,
            candidates: backends(Object.fromEntries(members.map((name) => [name, 1]))),
          }),
        choose: (state, _, backend) => ({ state, backend }),
      },
    }),
    // The choice is made among all members, and the request is rejected if it hits an unhealthy one.
    violating("sabotage-refusing", { backends: 2 }, "served", 2, {
      change: {
        chances: ({ members }, request) =>
          uniformRandom.chances({ members }, {
            ...request,
            candidates: backends(Object.fromEntries(members.map((name) => [name, 1]))),
          }),
        choose: (state, { candidates }, choice) => ({
          state,
          backend: candidates.some(({ name }) => name === choice) ? choice : null,
        }),
      },
    }),
    // The last backend is never considered.
    violating("sabotage-off-by-one", { backends: 2 }, "nobodyStarves", 2, {
      ...livenessScenario,
      fairRandom: true,
      change: offByOne,
    }),
  ],
})
