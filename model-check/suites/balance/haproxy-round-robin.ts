/**
 * The suite for HAProxy's round robin. With stable candidates it stays close to the shares, except for some weights.
 * Seeded bugs follow.
 *
 * @module
 */
import { Schema } from "effect"
import { balancerProperties, noBackendStarves, proportionally } from "../../../spec/balance/fairness.ts"
import { backends, type Balancer, haproxyRounds, roundRobin } from "../../../src/balance/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { fuzzed, holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { backendEvents, balancing, weighted } from "./balancing.ts"
import { haproxyRoundRobinPage } from "./haproxy-round-robin.page.ts"

const constants = {
  weights: Schema.Array(Schema.Int).annotate({ description: "the weight of each backend" }),
  scale: atLeast(1, "requests per unit of weight in a round; 16 in HAProxy"),
}

type Constants = ConstantsOf<typeof constants>

const { modelWith, violating } = balancing(
  ({ scale, weights }: Constants) => ({
    // The type is widened so that a seeded bug can substitute another balancer.
    balancer: haproxyRounds(scale) as Balancer<any, any>,
    backends: weighted(weights),
    inFlight: 1,
    window: "anybody",
  }),
  [balancerProperties, { proportionally, nobodyStarves: noBackendStarves }],
)

/** No membership or health changes. */
const stable = modelWith({}, balancerProperties, { proportionally, nobodyStarves: noBackendStarves })

/**
 * Churn starves no backend: a rejoining one is scheduled up to one interval ahead, behind those that are already due.
 */
const othersRejoin = modelWith({ events: ["join"], window: undefined }, { nobodyStarves: noBackendStarves })

/** Checks only proportional shares, under the given backend events. */
const sharesAlone = (...events: ReadonlyArray<"fail">) => modelWith({ events }, { proportionally })

/** The suite `haproxy-round-robin`. */
export const haproxyRoundRobinSuite: Suite = suite({
  name: "balance/haproxy-round-robin",
  page: haproxyRoundRobinPage,
  aliases: ["haproxy-round-robin"],
  description: "HAProxy's weighted round robin, while backends join, leave, become unhealthy and crash",
  source: "Tarreau, Fast Weighted Round Robin (HAProxy, 2009)",
  constants,
  pairwise: backendEvents,
  configurations: [
    holds("stable-5-1-1", { weights: [5, 1, 1], scale: 16 }, stable),
    holds("stable-3-2", { weights: [3, 2], scale: 16 }, stable),
    holds("drained-2-1-0", { weights: [2, 1, 0], scale: 16 }, stable),
    holds("sick-2-1", { weights: [2, 1], scale: 1 }, modelWith({ events: ["fail", "die"] }, balancerProperties)),
    holds("joining-2-1", { weights: [2, 1], scale: 1 }, modelWith({ events: ["join"] }, balancerProperties)),
    holds("others-rejoin-1-1-1", { weights: [1, 1, 1], scale: 1 }, othersRejoin),
    fuzzed(
      "anything-5",
      { weights: [5, 3, 2, 1, 1], scale: 16 },
      modelWith({ events: ["fail", "die", "join"] }, balancerProperties),
      { walks: 30, depth: 100 },
      "unhealthy + removed",
    ),
    violated("short-3-3-2", { weights: [3, 3, 2], scale: 1 }, sharesAlone(), "proportionally", 31),
    violated("after-recovery-2-1", { weights: [2, 1], scale: 16 }, sharesAlone("fail"), "proportionally", 40),
    // Rounding errors are not carried over, so a backend that is due every 5/3 requests receives all of them.
    violating("sabotage-rounded-off", { weights: [3, 2], scale: 1 }, "proportionally", 7, {
      change: ({ choose }) => ({
        choose: (state, request) => {
          const rest = Object.fromEntries(state.members.map((name: string) => [name, 0]))
          return choose({ ...state, rest }, request, null)
        },
      }),
    }),
    // The weights are ignored: plain round robin.
    violating("sabotage-unweighted", { weights: [5, 1, 1], scale: 1 }, "proportionally", 10, { balancer: roundRobin }),
    // The balancer selects by due time and ignores health.
    violating("sabotage-blind", { weights: [1, 1], scale: 1 }, "onlyHealthy", 2, {
      events: ["fail"],
      change: ({ choose }) => ({
        choose: (state, request) => choose(state, { ...request, candidates: backends({ b1: 1, b2: 1 }) }, null),
      }),
    }),
    // The request is rejected if the backend that is due first is unhealthy.
    violating("sabotage-refusing", { weights: [1, 1], scale: 1 }, "served", 2, {
      events: ["fail"],
      change: ({ choose }) => ({
        choose: (state, request) => {
          const { backend, state: next } = choose(state, { ...request, candidates: backends({ b1: 1, b2: 1 }) }, null)
          return request.candidates.some(({ name }) => name === backend)
            ? { backend, state: next }
            : { backend: null, state }
        },
      }),
    }),
    // Requests are not counted, so the first due backend stays due forever.
    violating("sabotage-stands-still", { weights: [2, 1], scale: 1 }, "nobodyStarves", 2, {
      window: undefined,
      change: ({ choose }) => ({ choose: (state, request) => ({ ...choose(state, request, null), state }) }),
    }),
  ],
})
