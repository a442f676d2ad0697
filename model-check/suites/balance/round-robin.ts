/**
 * The suite for round robin, which is fair in every window regardless of other backends. Seeded bugs follow.
 *
 * @module
 */
import { balancerProperties, evenly, noBackendStarves } from "../../../spec/balance/fairness.ts"
import { backends, roundRobin, type RoundRobinState } from "../../../src/balance/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, holds, type Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { backendEvents, balancing, weighted } from "./balancing.ts"
import { roundRobinPage } from "./round-robin.page.ts"

type State = typeof RoundRobinState.Type

const constants = { backends: atLeast(1, "backends"), inFlight: atLeast(1, "maximum active requests") }

type Constants = ConstantsOf<typeof constants>

const { modelWith, violating } = balancing(
  ({ backends, inFlight }: Constants) => ({
    balancer: roundRobin,
    backends: weighted(backends),
    inFlight,
    window: "itself",
  }),
  [balancerProperties, { evenly, nobodyStarves: noBackendStarves }],
)

const fair = (...events: ReadonlyArray<"fail" | "die">) =>
  modelWith({ events }, balancerProperties, { evenly, nobodyStarves: noBackendStarves })
const joining = (absent: ReadonlyArray<string>, ...events: ReadonlyArray<"fail" | "die" | "join">) =>
  modelWith({ events, absent }, balancerProperties, { evenly })

const all = ({ members }: State) => backends(Object.fromEntries(members.map((name) => [name, 1])))

const base = { backends: 3, inFlight: 1 }

/** The suite `round-robin`. */
export const roundRobinSuite: Suite = suite({
  name: "balance/round-robin",
  page: roundRobinPage,
  aliases: ["round-robin"],
  description: "Round robin, while backends join, leave, become unhealthy and crash with active requests",
  source: "Kleinrock, Analysis of a time-shared processor (1964)",
  constants,
  pairwise: backendEvents,
  configurations: [
    holds("stable", { ...base, inFlight: 2 }, fair()),
    holds("sick", base, fair("fail")),
    holds("dying", { ...base, inFlight: 2 }, fair("die")),
    holds("changing", base, joining([], "join")),
    holds("joining", base, joining(["b1"], "join")),
    covering(
      holds("anything", { ...base, inFlight: 2 }, joining([], "fail", "die", "join")),
      "unhealthy + removed",
    ),
    // A rejoining backend is appended, which puts it before the first if that one is next. Two backends that rejoin
    // repeatedly thus starve a third. Requests are not counted here, since the counts would be unbounded.
    violating("others-rejoin", base, "nobodyStarves", 8, { events: ["join"], window: undefined }),
    // The rotation restarts after each membership change, so churn sends all requests to the first backend.
    violating("restarts", base, "evenly", 4, {
      events: ["join"],
      change: ({ join, leave }) => ({
        join: (state, backend) => ({ ...join(state, backend), next: 0 }),
        leave: (state, backend) => ({ ...leave(state, backend), next: 0 }),
      }),
    }),
    // The index is not adjusted when a backend leaves, so one backend is skipped.
    violating("sabotage-leaves-gap", base, "evenly", 6, {
      events: ["join"],
      change: ({ leave }) => ({
        leave: (state, backend) => {
          const left = leave(state, backend)
          return { ...left, next: state.next < left.members.length ? state.next : 0 }
        },
      }),
    }),
    // A joining backend is prepended, and the index is not adjusted.
    violating("sabotage-joins-in-front", base, "evenly", 5, {
      events: ["join"],
      change: () => ({
        join: ({ members, next }, backend) => ({ members: [backend, ...members], next }),
      }),
    }),
    // The first healthy backend is selected, instead of the next in the rotation.
    violating("sabotage-first-healthy", base, "evenly", 3, {
      change: ({ choose }) => ({
        choose: (state, request) => choose({ ...state, next: 0 }, request, null),
      }),
    }),
    // The first healthy backend is always selected, so the others starve.
    violating("sabotage-first-alone", base, "nobodyStarves", 3, {
      window: undefined,
      change: ({ choose }) => ({ choose: (state, request) => choose({ ...state, next: 0 }, request, null) }),
    }),
    // The balancer ignores health.
    violating("sabotage-blind", base, "onlyHealthy", 2, {
      events: ["fail"],
      change: ({ choose }) => ({
        choose: (state, request) => choose(state, { ...request, candidates: all(state) }, null),
      }),
    }),
    // The request is rejected if the next backend is unhealthy.
    violating("sabotage-gives-up", base, "served", 2, {
      events: ["fail"],
      change: ({ choose }) => ({
        choose: (state, request) => {
          const inTurn = state.members[state.next]
          return request.candidates.some(({ name }) => name === inTurn)
            ? choose(state, request, null)
            : { state, backend: null }
        },
      }),
    }),
  ],
})
