/**
 * The suite for uniform random selection: all candidates are equally likely, but there is no worst-case bound.
 *
 * @module
 */
import { probabilityMatchesWeight, samplingMatchesDistribution } from "../../../spec/balance/distribution.ts"
import { balancerProperties, evenly, noBackendStarves } from "../../../spec/balance/fairness.ts"
import { equalChances } from "../../../spec/balance/uniform-random/equal-chances.ts"
import { backends, uniformRandom } from "../../../src/balance/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { fuzzed, holds } from "../rows.ts"
import { backendEvents, balancing, drained, draining, offByOne, unequal, weighted, zeroIsDefault } from "./balancing.ts"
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
  [balancerProperties, {
    probabilityMatchesWeight,
    drained,
    evenly,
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

/** The suite `uniform-random`. */
export const uniformRandomSuite: Suite = suite({
  name: "balance/uniform-random",
  page: uniformRandomPage,
  description: "Uniform random selection, while backends join, leave, become unhealthy and crash",
  source: "Azar, Broder, Karlin and Upfal, Balanced allocations (1999)",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("anything", "Servers leave, rejoin, become unhealthy and crash", {
      constants: { backends: 3 }, model: allEvents, covers: ["unhealthy + removed"],
    }),
    fuzzed("anything-10", "Ten servers leave, rejoin, become unhealthy and crash", {
      constants: { backends: 10 }, model: allEvents, fuzz: { walks: 200, depth: 30 }, covers: ["unhealthy + removed"],
    }),
    holds("fair-dice", "No faults; the random choice is fair", {
      constants: { backends: 3 },
      model: modelWith({ ...livenessScenario, fairRandom: true }, { noBackendStarves }),
    }),
    holds("drained", "A further server has weight 0; servers leave, rejoin and become unhealthy", {
      constants: { backends: 2 },
      model: modelWith(
        (constants) => ({ ...draining(constants), events: ["fail", "join"] }),
        balancerProperties,
        { probabilityMatchesWeight, drained },
      ),
    }),
    holds("weights-ignored", "The servers have different weights, and become unhealthy", {
      constants: { backends: 3 }, model: modelWith(unequal, { equallyLikely: equalChances }),
    }),
    // The guarantee of round robin: request counts differ by at most one.
    violating("uneven", "The same server is picked twice", {
      constants: { backends: 2 }, scenario: { events: [], window: "itself" }, violates: "evenly", steps: 2,
    }),
    violating("same-for-ever", "The random choice never varies", {
      constants: { backends: 2 }, scenario: livenessScenario, violates: "noBackendStarves", steps: 2,
    }),
    violating("sabotage-remainder", "A random byte modulo the backend count favours the first backends", {
      constants: { backends: 3 }, violates: "probabilityMatchesWeight", steps: 0,
      scenario: {
        change: {
          chances: (_, { candidates }) =>
            candidates.map(({ name }, index) => ({
              choice: name,
              probability: { numerator: Math.ceil((256 - index) / candidates.length), denominator: 256 },
            })),
        },
      },
    }),
    violating("sabotage-blind", "The choice is made among all members, including unhealthy ones", {
      constants: { backends: 2 }, violates: "onlyHealthy", steps: 2,
      scenario: {
        change: {
          chances: ({ members }, request) =>
            uniformRandom.chances({ members }, {
              ...request,
              candidates: backends(Object.fromEntries(members.map((name) => [name, 1]))),
            }),
          choose: (state, _, backend) => ({ state, backend }),
        },
      },
    }),
    violating(
      "sabotage-refusing",
      "The choice is made among all members, and the request is rejected if it hits an unhealthy one",
      {
        constants: { backends: 2 }, violates: "served", steps: 2,
        scenario: {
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
        },
      },
    ),
    violating("sabotage-off-by-one", "The last backend is never considered", {
      constants: { backends: 2 }, scenario: { ...livenessScenario, fairRandom: true, change: offByOne },
      violates: "noBackendStarves", steps: 2,
    }),
    violating("sabotage-zero-is-default", "A weight of 0 is taken for a missing one, and replaced by 1", {
      constants: { backends: 1 }, scenario: (constants) => ({ ...draining(constants), change: zeroIsDefault }),
      violates: "drained", steps: 1,
    }),
  ],
})
