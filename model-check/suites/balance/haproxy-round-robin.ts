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
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { fuzzed, holds, violated } from "../rows.ts"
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
  [balancerProperties, { proportionally, noBackendStarves }],
)

/** No membership or health changes. */
const stable = modelWith({}, balancerProperties, { proportionally, noBackendStarves })

/**
 * Churn starves no backend: a rejoining one is scheduled up to one interval ahead, behind those that are already due.
 */
const othersRejoin = modelWith({ events: ["join"], window: undefined }, { noBackendStarves })

/** Checks only proportional shares, under the given backend events. */
const sharesAlone = (...events: ReadonlyArray<"fail">) => modelWith({ events }, { proportionally })

/** The suite `haproxy-round-robin`. */
export const haproxyRoundRobinSuite: Suite = suite({
  name: "balance/haproxy-round-robin",
  page: haproxyRoundRobinPage,
  description: "HAProxy's weighted round robin, while backends join, leave, become unhealthy and crash",
  source: "Tarreau, Fast Weighted Round Robin (HAProxy, 2009)",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("stable-5-1-1", "No faults", { constants: { weights: [5, 1, 1], scale: 16 }, model: stable }),
    holds("stable-3-2", "No faults", { constants: { weights: [3, 2], scale: 16 }, model: stable }),
    holds("drained-2-1-0", "One server has weight 0", { constants: { weights: [2, 1, 0], scale: 16 }, model: stable }),
    holds("sick-2-1", "Servers become unhealthy and crash", {
      constants: { weights: [2, 1], scale: 1 }, model: modelWith({ events: ["fail", "die"] }, balancerProperties),
    }),
    holds("joining-2-1", "Servers leave and rejoin", {
      constants: { weights: [2, 1], scale: 1 }, model: modelWith({ events: ["join"] }, balancerProperties),
    }),
    holds("others-rejoin-1-1-1", "Servers leave and rejoin; none starves", {
      constants: { weights: [1, 1, 1], scale: 1 }, model: othersRejoin,
    }),
    fuzzed("anything-5", "Five backends fail, recover, leave and join", {
      constants: { weights: [5, 3, 2, 1, 1], scale: 16 }, fuzz: { walks: 30, depth: 100 },
      covers: ["unhealthy + removed"], model: modelWith({ events: ["fail", "die", "join"] }, balancerProperties),
    }),
    violated("short-3-3-2", "No faults, but one server receives too little", {
      constants: { weights: [3, 3, 2], scale: 1 }, model: sharesAlone(), violates: "proportionally", steps: 31,
    }),
    violated("after-recovery-2-1", "Servers become unhealthy; the shares do not hold immediately after recovery", {
      constants: { weights: [2, 1], scale: 16 }, model: sharesAlone("fail"), violates: "proportionally", steps: 40,
    }),
    violating(
      "sabotage-rounded-off",
      "Rounding errors are not carried over, so a backend that is due every 5/3 requests receives all of them",
      {
        constants: { weights: [3, 2], scale: 1 }, violates: "proportionally", steps: 7,
        scenario: {
          change: ({ choose }) => ({
            choose: (state, request) => {
              const rest = Object.fromEntries(state.members.map((name: string) => [name, 0]))
              return choose({ ...state, rest }, request, null)
            },
          }),
        },
      },
    ),
    violating("sabotage-unweighted", "The weights are ignored: plain round robin", {
      constants: { weights: [5, 1, 1], scale: 1 }, scenario: { balancer: roundRobin }, ignores: ["scale"],
      violates: "proportionally", steps: 10,
    }),
    violating("sabotage-blind", "The balancer selects by due time and ignores health", {
      constants: { weights: [1, 1], scale: 1 }, violates: "onlyHealthy", steps: 2,
      scenario: {
        events: ["fail"],
        change: ({ choose }) => ({
          choose: (state, request) => choose(state, { ...request, candidates: backends({ b1: 1, b2: 1 }) }, null),
        }),
      },
    }),
    violating("sabotage-refusing", "The request is rejected if the backend that is due first is unhealthy", {
      constants: { weights: [1, 1], scale: 1 }, violates: "served", steps: 2,
      scenario: {
        events: ["fail"],
        change: ({ choose }) => ({
          choose: (state, request) => {
            const { backend, state: next } = choose(state, { ...request, candidates: backends({ b1: 1, b2: 1 }) }, null)
            return request.candidates.some(({ name }) => name === backend)
              ? { backend, state: next }
              : { backend: null, state }
          },
        }),
      },
    }),
    violating("sabotage-stands-still", "Requests are not counted, so the first due backend stays due forever", {
      constants: { weights: [2, 1], scale: 1 }, violates: "noBackendStarves", steps: 2,
      scenario: {
        window: undefined,
        change: ({ choose }) => ({ choose: (state, request) => ({ ...choose(state, request, null), state }) }),
      },
    }),
  ],
})
