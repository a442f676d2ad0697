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
import { covering, holds, type Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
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
  [allProperties, { leastLoaded, nobodyStarves: noBackendStarves }],
)

const all = ({ members }: CountingState) => backends(Object.fromEntries(members.map((name) => [name, 1])))

const base = { backends: 2, inFlight: 2 }

/** The suite `power-of-two-choices`. */
export const powerOfTwoChoicesSuite: Suite = suite({
  name: "balance/power-of-two-choices",
  page: powerOfTwoChoicesPage,
  aliases: ["power-of-two-choices"],
  description:
    "The power of two random choices, while backends join, leave, become unhealthy and crash with active requests",
  source: "Azar, Broder, Karlin and Upfal, Balanced allocations (1999)",
  constants,
  pairwise: backendEvents,
  configurations: [
    holds("anything-2", { ...base, inFlight: 4 }, modelWith({ events: ["fail", "die", "join"] }, allProperties)),
    covering(
      holds("anything-3", { ...base, backends: 3 }, modelWith({ events: ["fail", "die", "join"] }, allProperties)),
      "unhealthy + removed",
    ),
    holds(
      "fair-dice-3",
      { backends: 3, inFlight: 1 },
      modelWith({ fairRandom: true }, { nobodyStarves: noBackendStarves }),
    ),
    // The guarantee of least connections: no backend is less loaded than the selected one.
    violating("not-the-least", { backends: 3, inFlight: 3 }, "leastLoaded", 2, {}),
    // The random choice can be the same forever.
    violating("same-for-ever", { ...base, inFlight: 1 }, "nobodyStarves", 2, {}),
    // The first sample is always selected, which is uniform random.
    violating("sabotage-first-of-two", base, "fullestAvoided", 1, {
      change: {
        choose: (state, request, [first]) => powerOfTwoChoices.choose(state, request, [first, first]),
      },
    }),
    // The more loaded of the two samples is selected.
    violating("sabotage-fuller-of-two", base, "fullestAvoided", 1, {
      change: {
        choose: (state, request, [one, other]) => {
          const { backend } = powerOfTwoChoices.choose(state, request, [one, other])
          const fuller = backend === one ? other : one
          return powerOfTwoChoices.choose(state, request, [fuller, fuller])
        },
      },
    }),
    // Completed requests are not subtracted.
    violating("sabotage-leak", base, "accounted", 2, { change: { release: (state) => state } }),
    // The samples are drawn from all members, including unhealthy ones.
    violating("sabotage-blind", base, "onlyHealthy", 2, {
      events: ["fail"],
      change: {
        chances: (state, request) => powerOfTwoChoices.chances(state, { ...request, candidates: all(state) }),
        choose: (state, request, choice) =>
          powerOfTwoChoices.choose(state, { ...request, candidates: all(state) }, choice),
      },
    }),
    // A request is rejected if only one backend is available.
    violating("sabotage-needs-a-choice", base, "served", 2, { events: ["fail"], change: needsAChoice }),
    // The last backend is never considered.
    violating("sabotage-off-by-one", { backends: 3, inFlight: 1 }, "nobodyStarves", 4, {
      fairRandom: true,
      change: offByOne,
    }),
  ],
})
