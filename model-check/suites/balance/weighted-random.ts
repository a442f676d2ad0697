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
import type { Suite } from "../../suite-definition/suite.ts"
import { suite } from "../measured-suite.ts"
import { holds } from "../rows.ts"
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
    probabilityMatchesWeight,
    proportionally,
    noBackendStarves,
  }],
)

/** Backends join, leave, become unhealthy and crash. */
const allEvents = modelWith({ events: ["fail", "die", "join"] }, balancerProperties, {
  probabilityMatchesWeight,
  samplingMatchesDistribution,
})

/** The scenario for starvation freedom, which holds only if the random choice is fair. */
const livenessScenario = { inFlight: 1, events: [] }

/** The suite `weighted-random`. */
export const weightedRandomSuite: Suite = suite({
  name: "balance/weighted-random",
  page: weightedRandomPage,
  description: "Weighted random selection, while backends join, leave, become unhealthy and crash",
  source: "Azar, Broder, Karlin and Upfal, Balanced allocations (1999)",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("anything-2-1-1", "Servers leave, rejoin, become unhealthy and crash", {
      constants: { weights: [2, 1, 1] }, model: allEvents, covers: ["unhealthy + removed"],
    }),
    holds("drained-2-1-0", "Servers leave, rejoin, become unhealthy and crash; one has weight 0", {
      constants: { weights: [2, 1, 0] }, model: allEvents,
    }),
    holds("fair-dice-2-1-0", "No faults; the random choice is fair", {
      constants: { weights: [2, 1, 0] },
      model: modelWith({ ...livenessScenario, fairRandom: true }, { noBackendStarves }),
    }),
    // The guarantee of smooth weighted round robin: every backend is close to its share in every window.
    violating("far-off", "The lighter server is picked three times", {
      constants: { weights: [2, 1] }, scenario: { events: [], window: "anybody" }, violates: "proportionally", steps: 4,
    }),
    violating("same-for-ever", "The random choice never varies", {
      constants: { weights: [2, 1] }, scenario: livenessScenario, violates: "noBackendStarves", steps: 2,
    }),
    violating("sabotage-unweighted", "The weights are ignored", {
      constants: { weights: [2, 1] }, scenario: { change: { chances: uniformRandom.chances } },
      violates: "probabilityMatchesWeight", steps: 0,
    }),
    violating(
      "sabotage-next-in-line",
      "The choice is made among all members, and an unhealthy pick passes the request to its successor",
      {
        constants: { weights: [1, 1, 1] }, violates: "probabilityMatchesWeight", steps: 1,
        scenario: {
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
        },
      },
    ),
    violating("sabotage-needs-a-choice", "A request is rejected if only one backend is available", {
      constants: { weights: [2, 1] }, scenario: { events: ["fail"], change: needsAChoice },
      violates: "served", steps: 2,
    }),
    violating("sabotage-off-by-one", "The last backend is never considered", {
      constants: { weights: [2, 1] }, scenario: { ...livenessScenario, fairRandom: true, change: offByOne },
      violates: "noBackendStarves", steps: 2,
    }),
    violating("sabotage-blind", "The choice is made among all members, including unhealthy ones", {
      constants: { weights: [2, 1] }, violates: "onlyHealthy", steps: 2,
      scenario: {
        change: {
          chances: (state, request) => weightedRandom.chances(state, { ...request, candidates: weighted([2, 1]) }),
          choose: (state, _, backend) => ({ state, backend }),
        },
      },
    }),
  ],
})
