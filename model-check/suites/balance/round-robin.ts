/**
 * The suite for round robin, which is fair in every window regardless of other backends. Seeded bugs follow.
 *
 * @module
 */
import { balancerProperties, evenly, noBackendStarves } from "../../../spec/balance/fairness.ts"
import { rotation } from "../../../spec/balance/round-robin/rotation.ts"
import { backends, roundRobin, type RoundRobinState } from "../../../src/balance/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { fuzzed, holds } from "../rows.ts"
import { backendEvents, balancing, drained, draining, unequal, weighted, zeroIsDefault } from "./balancing.ts"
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
  [balancerProperties, { drained, evenly, noBackendStarves }],
)

const fair = (...events: ReadonlyArray<"fail" | "die">) =>
  modelWith({ events }, balancerProperties, { evenly, noBackendStarves })
const joining = (absent: ReadonlyArray<string>, ...events: ReadonlyArray<"fail" | "die" | "join">) =>
  modelWith({ events, absent }, balancerProperties, { evenly })

const all = ({ members }: State) => backends(Object.fromEntries(members.map((name) => [name, 1])))

const base = { backends: 3, inFlight: 1 }

/** The suite `round-robin`. */
export const roundRobinSuite: Suite = suite({
  name: "balance/round-robin",
  page: roundRobinPage,
  description: "Round robin, while backends join, leave, become unhealthy and crash with active requests",
  // The algorithm is folklore.
  source: "",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("stable", "No faults", { constants: { ...base, inFlight: 2 }, model: fair() }),
    holds("sick", "Servers become unhealthy", { constants: base, model: fair("fail") }),
    holds("dying", "Servers crash", { constants: { ...base, inFlight: 2 }, model: fair("die") }),
    holds("changing", "Servers leave and rejoin", {
      constants: base, model: modelWith({ events: ["join"] }, balancerProperties, { evenly }, rotation),
    }),
    holds("joining", "Servers join", { constants: base, model: joining(["b1"], "join") }),
    holds("anything", "Servers leave, rejoin, become unhealthy and crash", {
      constants: { ...base, inFlight: 2 }, model: joining([], "fail", "die", "join"), covers: ["unhealthy + removed"],
    }),
    fuzzed("anything-10", "Ten servers leave, rejoin, become unhealthy and crash", {
      constants: { backends: 10, inFlight: 2 }, model: joining([], "fail", "die", "join"),
      fuzz: { walks: 200, depth: 30 }, covers: ["unhealthy + removed"],
    }),
    holds("drained", "A further server has weight 0; servers become unhealthy", {
      constants: { ...base, backends: 2 },
      model: modelWith(
        (constants) => ({ ...draining(constants), events: ["fail"] }),
        balancerProperties,
        { drained, evenly, noBackendStarves },
      ),
    }),
    holds("weights-ignored", "The servers have different weights, and become unhealthy", {
      constants: base, model: modelWith((constants) => ({ ...unequal(constants), events: ["fail"], window: undefined }), rotation),
    }),
    // A rejoining backend is appended, which puts it before the first if that one is next. Two backends that rejoin
    // repeatedly thus starve a third. Requests are not counted here, since the counts would be unbounded.
    violating("others-rejoin", "Two servers leave and rejoin repeatedly", {
      constants: base, scenario: { events: ["join"], window: undefined }, violates: "noBackendStarves", steps: 8,
    }),
    // The rotation restarts after each membership change, so churn sends all requests to the first backend.
    violating("restarts", "The rotation restarts after each change", {
      constants: base, violates: "evenly", steps: 4,
      scenario: {
        events: ["join"],
        change: ({ join, leave }) => ({
          join: (state, backend) => ({ ...join(state, backend), next: 0 }),
          leave: (state, backend) => ({ ...leave(state, backend), next: 0 }),
        }),
      },
    }),
    violating("sabotage-leaves-gap", "The index is not adjusted when a backend leaves, so one backend is skipped", {
      constants: base, violates: "evenly", steps: 6,
      scenario: {
        events: ["join"],
        change: ({ leave }) => ({
          leave: (state, backend) => {
            const left = leave(state, backend)
            return { ...left, next: state.next < left.members.length ? state.next : 0 }
          },
        }),
      },
    }),
    violating("sabotage-joins-in-front", "A joining backend is prepended, and the index is not adjusted", {
      constants: base, violates: "evenly", steps: 5,
      scenario: {
        events: ["join"],
        change: () => ({
          join: ({ members, next }, backend) => ({ members: [backend, ...members], next }),
        }),
      },
    }),
    violating("sabotage-first-healthy", "The first healthy backend is selected, instead of the next in the rotation", {
      constants: base, violates: "evenly", steps: 3,
      scenario: {
        change: ({ choose }) => ({
          choose: (state, request) => choose({ ...state, next: 0 }, request, null),
        }),
      },
    }),
    violating("sabotage-first-alone", "The first healthy backend is always selected, so the others starve", {
      constants: base, violates: "noBackendStarves", steps: 3,
      scenario: {
        window: undefined,
        change: ({ choose }) => ({ choose: (state, request) => choose({ ...state, next: 0 }, request, null) }),
      },
    }),
    violating("sabotage-blind", "The balancer ignores health", {
      constants: base, violates: "onlyHealthy", steps: 2,
      scenario: {
        events: ["fail"],
        change: ({ choose }) => ({
          choose: (state, request) => choose(state, { ...request, candidates: all(state) }, null),
        }),
      },
    }),
    violating("sabotage-gives-up", "The request is rejected if the next backend is unhealthy", {
      constants: base, violates: "served", steps: 2,
      scenario: {
        events: ["fail"],
        change: ({ choose }) => ({
          choose: (state, request) => {
            const inTurn = state.members[state.next]
            return request.candidates.some(({ name }) => name === inTurn)
              ? choose(state, request, null)
              : { state, backend: null }
          },
        }),
      },
    }),
    violating("sabotage-zero-is-default", "A weight of 0 is taken for a missing one, and replaced by 1", {
      constants: { ...base, backends: 1 }, scenario: (constants) => ({ ...draining(constants), change: zeroIsDefault }),
      violates: "drained", steps: 3,
    }),
  ],
})
