/**
 * The suite for the power of two choices: the most loaded backends are selected with the square of their share. Seeded
 * bugs follow.
 *
 * @module
 */
import { accounted, leastLoaded } from "../../../spec/balance/counting.ts"
import { fullestAvoided } from "../../../spec/balance/distribution.ts"
import { balancerProperties, noBackendStarves } from "../../../spec/balance/fairness.ts"
import type { BalancedSystem } from "../../../spec/balance/load-balancing.ts"
import { backends, type CountingState, powerOfTwoChoices } from "../../../src/balance/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds } from "../rows.ts"
import { backendEvents, balancing, needsAChoice, offByOne, weighted } from "./balancing.ts"
import { powerOfTwoChoicesPage } from "./power-of-two-choices.page.ts"

const constants = { backends: atLeast(1, "backends"), inFlight: atLeast(1, "maximum active requests") }

type Constants = ConstantsOf<typeof constants>

const allProperties = (balanced: BalancedSystem, { inFlight }: Constants) => ({
  ...balancerProperties(balanced),
  accounted: accounted(balanced),
  fullestAvoided: fullestAvoided(balanced, inFlight),
})

const { modelWith, violating } = balancing(
  ({ backends, inFlight }: Constants) => ({ balancer: powerOfTwoChoices, backends: weighted(backends), inFlight }),
  [allProperties, { leastLoaded, noBackendStarves }],
)

const all = ({ members }: CountingState) => backends(Object.fromEntries(members.map((name) => [name, 1])))

const base = { backends: 2, inFlight: 2 }

/** The suite `power-of-two-choices`. */
export const powerOfTwoChoicesSuite: Suite = suite({
  name: "balance/power-of-two-choices",
  page: powerOfTwoChoicesPage,
  description:
    "The power of two random choices, while backends join, leave, become unhealthy and crash with active requests",
  source: "Azar, Broder, Karlin and Upfal, Balanced allocations (1999)",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("anything-2", "Servers leave, rejoin, become unhealthy and crash", {
      constants: { ...base, inFlight: 4 }, model: modelWith({ events: ["fail", "die", "join"] }, allProperties),
    }),
    holds("anything-3", "Servers leave, rejoin, become unhealthy and crash", {
      constants: { ...base, backends: 3 }, model: modelWith({ events: ["fail", "die", "join"] }, allProperties),
      covers: ["unhealthy + removed"],
    }),
    holds("fair-dice-3", "No faults; the random choice is fair", {
      constants: { backends: 3, inFlight: 1 },
      model: modelWith({ fairRandom: true }, { noBackendStarves }),
    }),
    // The guarantee of least connections: no backend is less loaded than the selected one.
    violating("not-the-least", "Both samples are the same server", {
      constants: { backends: 3, inFlight: 3 }, scenario: {}, violates: "leastLoaded", steps: 2,
    }),
    // The random choice can be the same forever.
    violating("same-for-ever", "The random choice never varies", {
      constants: { ...base, inFlight: 1 }, scenario: {}, violates: "noBackendStarves", steps: 2,
    }),
    violating("sabotage-first-of-two", "The first sample is always selected, which is uniform random", {
      constants: base, violates: "fullestAvoided", steps: 1,
      scenario: {
        change: {
          choose: (state, request, [first]) => powerOfTwoChoices.choose(state, request, [first, first]),
        },
      },
    }),
    violating("sabotage-fuller-of-two", "The more loaded of the two samples is selected", {
      constants: base, violates: "fullestAvoided", steps: 1,
      scenario: {
        change: {
          choose: (state, request, [one, other]) => {
            const { backend } = powerOfTwoChoices.choose(state, request, [one, other])
            const fuller = backend === one ? other : one
            return powerOfTwoChoices.choose(state, request, [fuller, fuller])
          },
        },
      },
    }),
    violating("sabotage-leak", "Completed requests are not subtracted", {
      constants: base, scenario: { change: { release: (state) => state } }, violates: "accounted", steps: 2,
    }),
    violating("sabotage-blind", "The samples are drawn from all members, including unhealthy ones", {
      constants: base, violates: "onlyHealthy", steps: 2,
      scenario: {
        events: ["fail"],
        change: {
          chances: (state, request) => powerOfTwoChoices.chances(state, { ...request, candidates: all(state) }),
          choose: (state, request, choice) =>
            powerOfTwoChoices.choose(state, { ...request, candidates: all(state) }, choice),
        },
      },
    }),
    violating("sabotage-needs-a-choice", "A request is rejected if only one backend is available", {
      constants: base, scenario: { events: ["fail"], change: needsAChoice }, violates: "served", steps: 2,
    }),
    violating("sabotage-off-by-one", "The last backend is never considered", {
      constants: { backends: 3, inFlight: 1 }, scenario: { fairRandom: true, change: offByOne },
      violates: "noBackendStarves", steps: 4,
    }),
  ],
})
