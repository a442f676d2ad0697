/**
 * The suite for smooth weighted round robin, which stays close to the shares in every window while the candidates are
 * stable. Seeded bugs follow.
 *
 * @module
 */
import { Schema } from "effect"
import { balancerProperties, noBackendStarves, proportionally } from "../../../spec/balance/fairness.ts"
import {
  type Balancer,
  roundRobin,
  smoothWeightedRoundRobin,
  type SmoothWeightedState,
} from "../../../src/balance/index.ts"
import { range } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { suite } from "../measured-suite.ts"
import { fuzzed, holds, violated } from "../rows.ts"
import { backendEvents, balancing, weighted } from "./balancing.ts"
import { smoothWeightedRoundRobinPage } from "./smooth-weighted-round-robin.page.ts"

type State = typeof SmoothWeightedState.Type

const constants = { weights: Schema.Array(Schema.Int).annotate({ description: "the weight of each backend" }) }

type Constants = ConstantsOf<typeof constants>

const { modelWith, violating } = balancing(
  ({ weights }: Constants) => ({
    // The type is widened so that a seeded bug can substitute another balancer.
    balancer: smoothWeightedRoundRobin as Balancer<any, any>,
    backends: weighted(weights),
    inFlight: 1,
    window: "anybody",
  }),
  [balancerProperties, { proportionally, noBackendStarves }],
)

/** No membership or health changes. */
const stable = modelWith({}, balancerProperties, { proportionally, noBackendStarves })

/**
 * Churn starves no backend: a rejoining one starts without credit, and a waiting one gains credit with each request.
 */
const othersRejoin = modelWith({ events: ["join"], window: undefined }, { noBackendStarves })

/** Backends become unhealthy and recover, with the claim that the shares hold immediately afterwards. */
const sharesAfterRecovery = modelWith({ events: ["fail"] }, { proportionally })

/** The selected backend's credit is reduced by the weights of all members, including unhealthy ones. */
const totalOfAll = (balancer: Balancer<State, null>, total: number): Partial<Balancer<State, null>> => ({
  choose: (state, request) => {
    const { backend, state: { current, members } } = balancer.choose(state, request, null)
    if (backend === null) return { backend, state }
    const unhealthyWeight = total - request.candidates.reduce((sum, { weight }) => sum + weight, 0)
    return {
      backend,
      state: { members, current: { ...current, [backend]: current[backend] - unhealthyWeight } },
    }
  },
})

/** The suite `smooth-weighted-round-robin`. */
export const smoothWeightedRoundRobinSuite: Suite = suite({
  name: "balance/smooth-weighted-round-robin",
  page: smoothWeightedRoundRobinPage,
  description: "Smooth weighted round robin, while backends join, leave, become unhealthy and crash",
  source: "Dounin, Upstream: smooth weighted round-robin balancing (nginx, 2012)",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("stable-5-1-1", "No faults", { constants: { weights: [5, 1, 1] }, model: stable }),
    holds("stable-3-2", "No faults", { constants: { weights: [3, 2] }, model: stable }),
    holds("stable-7-5-3-1", "No faults", { constants: { weights: [7, 5, 3, 1] }, model: stable }),
    holds("drained-2-1-0", "One server has weight 0", { constants: { weights: [2, 1, 0] }, model: stable }),
    holds("equal-1-1-1", "Servers with equal weights become unhealthy; the shares hold immediately", {
      constants: { weights: [1, 1, 1] }, model: sharesAfterRecovery,
    }),
    holds("sick-2-1-1", "Servers become unhealthy and crash", {
      constants: { weights: [2, 1, 1] }, model: modelWith({ events: ["fail", "die"] }, balancerProperties),
    }),
    holds("joining-2-1-1", "Servers leave and rejoin", {
      constants: { weights: [2, 1, 1] }, model: modelWith({ events: ["join"] }, balancerProperties),
    }),
    holds("others-rejoin-1-1-1", "Servers leave and rejoin; none starves", {
      constants: { weights: [1, 1, 1] }, model: othersRejoin,
    }),
    fuzzed("anything-5", "Five backends fail, recover, leave and join", {
      constants: { weights: [5, 3, 2, 1, 1] }, fuzz: { walks: 30, depth: 100 }, covers: ["unhealthy + removed"],
      model: modelWith({ events: ["fail", "die", "join"] }, balancerProperties),
    }),
    violated("after-recovery-2-1-1", "Servers become unhealthy; the shares do not hold immediately after recovery", {
      constants: { weights: [2, 1, 1] }, model: sharesAfterRecovery, violates: "proportionally", steps: 17,
    }),
    violating(
      "sabotage-forgiving",
      "The selected backend's credit is reset to zero, instead of being reduced by the total weight",
      {
        constants: { weights: [3, 2] }, violates: "proportionally", steps: 24,
        scenario: {
          change: {
            choose: (state, request) => {
              const { backend, state: next } = smoothWeightedRoundRobin.choose(state, request, null)
              return { backend, state: { ...next, current: { ...next.current, [backend as string]: 0 } } }
            },
          },
        },
      },
    ),
    violating("sabotage-total-of-all", "The total weight includes unhealthy backends", {
      constants: { weights: [2, 1] }, violates: "proportionally", steps: 20,
      scenario: ({ weights }) => ({
        events: ["fail"],
        change: (balancer) => totalOfAll(balancer, weights.reduce((sum, weight) => sum + weight, 0)),
      }),
    }),
    violating("sabotage-unweighted", "The weights are ignored: plain round robin", {
      constants: { weights: [5, 1, 1] }, scenario: { balancer: roundRobin }, violates: "proportionally", steps: 10,
    }),
    violating("sabotage-bursts", "Classic weighted round robin: each backend receives its whole share in one burst", {
      constants: { weights: [3, 3, 3] }, violates: "proportionally", steps: 5,
      scenario: {
        balancer: {
          ...roundRobin,
          choose: ({ members, next }, { candidates }) => {
            const inTurn = candidates.flatMap(({ name, weight }) => range(1, weight).map(() => name))
            return { state: { members, next: (next + 1) % inTurn.length }, backend: inTurn[next] }
          },
        },
      },
    }),
    violating("sabotage-blind", "The balancer selects by credit and ignores health", {
      constants: { weights: [2, 1, 1] }, violates: "onlyHealthy", steps: 2,
      scenario: {
        change: {
          choose: (state, request) => {
            const byCredit = state.members.toSorted((one: string, other: string) =>
              (state.current[other] ?? 0) - (state.current[one] ?? 0)
            )
            return { ...smoothWeightedRoundRobin.choose(state, request, null), backend: byCredit[0] as string }
          },
        },
        events: ["fail"],
      },
    }),
    violating("sabotage-refusing", "The request is rejected if the backend with the most credit is unhealthy", {
      constants: { weights: [2, 1] }, violates: "served", steps: 1,
      scenario: {
        change: {
          choose: (state, request) => {
            const { backend, state: next } = smoothWeightedRoundRobin.choose(state, request, null)
            const maxCredit = Math.max(...Object.values(next.current))
            return backend !== null && next.current[backend] === maxCredit
              ? { backend, state: next }
              : { backend: null, state }
          },
        },
      },
    }),
    violating(
      "sabotage-owed-nothing",
      "Credit is not tracked, so the first of the heaviest backends receives every request",
      {
        constants: { weights: [2, 1] }, violates: "noBackendStarves", steps: 2,
        scenario: {
          window: undefined,
          change: ({ choose }) => ({ choose: (state, request) => ({ ...choose(state, request, null), state }) }),
        },
      },
    ),
  ],
})
