/**
 * The suite for weighted random selection: each candidate's probability matches its weight. Seeded bugs follow.
 *
 * @module
 */
import { Schema } from "effect"
import { probabilityMatchesWeight, samplingMatchesDistribution } from "../../../spec/balance/distribution.ts"
import { balancerProperties, noBackendStarves, proportionally } from "../../../spec/balance/fairness.ts"
import { uniformRandom, weightedRandom } from "../../../src/balance/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, holds, type Suite } from "../../suite-definition/suite.ts"
import { suite } from "../measured-suite.ts"
import { backendEvents, balancing, needsAChoice, offByOne, weighted } from "./balancing.ts"
import { weightedRandomPage } from "./weighted-random.page.ts"

const constants = { weights: Schema.Array(Schema.Int).annotate({ description: "the weight of each backend" }) }

type Constants = ConstantsOf<typeof constants>

const { modelWith, violating } = balancing(
  ({ weights }: Constants) => ({
    balancer: weightedRandom,
    backends: weighted(weights),
    inFlight: 2,
    events: ["fail"],
  }),
  [balancerProperties, {
    asLikelyAsWeighted: probabilityMatchesWeight,
    proportionally,
    nobodyStarves: noBackendStarves,
  }],
)

/** Backends join, leave, become unhealthy and crash. */
const allEvents = modelWith({ events: ["fail", "die", "join"] }, balancerProperties, {
  asLikelyAsWeighted: probabilityMatchesWeight,
  thrownAsLikely: samplingMatchesDistribution,
})

/** The scenario for starvation freedom, which holds only if the random choice is fair. */
const livenessScenario = { inFlight: 1, events: [] }

/** The suite `weighted-random`. */
export const weightedRandomSuite: Suite = suite({
  name: "balance/weighted-random",
  page: weightedRandomPage,
  aliases: ["weighted-random"],
  description: "Weighted random selection, while backends join, leave, become unhealthy and crash",
  source: "Azar, Broder, Karlin and Upfal, Balanced allocations (1999)",
  constants,
  pairwise: backendEvents,
  configurations: [
    covering(holds("anything-2-1-1", { weights: [2, 1, 1] }, allEvents), "unhealthy + removed"),
    holds("drained-2-1-0", { weights: [2, 1, 0] }, allEvents),
    holds(
      "fair-dice-2-1-0",
      { weights: [2, 1, 0] },
      modelWith({ ...livenessScenario, fairRandom: true }, { nobodyStarves: noBackendStarves }),
    ),
    // The guarantee of smooth weighted round robin: every backend is close to its share in every window.
    violating("far-off", { weights: [2, 1] }, "proportionally", 4, { events: [], window: "anybody" }),
    violating("same-for-ever", { weights: [2, 1] }, "nobodyStarves", 2, livenessScenario),
    // The weights are ignored.
    violating("sabotage-unweighted", { weights: [2, 1] }, "asLikelyAsWeighted", 0, {
      change: { chances: uniformRandom.chances },
    }),
    // The choice is made among all members, and an unhealthy pick passes the request to its successor.
    violating("sabotage-next-in-line", { weights: [1, 1, 1] }, "asLikelyAsWeighted", 1, {
      change: {
        chances: ({ members }, request) => {
          const all = members.map((name) => ({ name, weight: 1 }))
          return weightedRandom.chances({ members }, { ...request, candidates: all })
        },
        choose: (state, { candidates }, choice) => {
          const from = state.members.indexOf(choice)
          const inLine = [...state.members.slice(from), ...state.members.slice(0, from)]
          return { state, backend: inLine.find((member) => candidates.some(({ name }) => name === member)) ?? null }
        },
      },
    }),
    // A request is rejected if only one backend is available.
    violating("sabotage-needs-a-choice", { weights: [2, 1] }, "served", 2, { events: ["fail"], change: needsAChoice }),
    // The last backend is never considered.
    violating("sabotage-off-by-one", { weights: [2, 1] }, "nobodyStarves", 2, {
      ...livenessScenario,
      fairRandom: true,
      change: offByOne,
    }),
    // The choice is made among all members, including unhealthy ones.
    violating("sabotage-blind", { weights: [2, 1] }, "onlyHealthy", 2, {
      change: {
        chances: (state, request) => weightedRandom.chances(state, { ...request, candidates: weighted([2, 1]) }),
        choose: (state, _, backend) => ({ state, backend }),
      },
    }),
  ],
})
