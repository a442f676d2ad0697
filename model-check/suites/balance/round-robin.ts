/**
 * Round robin: fair in every window, whatever the others do; and ways to break it.
 *
 * @module
 */
import { chosenWell, evenly, nobodyStarves } from "../../../spec/balance/fairness.ts"
import { backends, roundRobin, type RoundRobinState } from "../../../src/balance/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { balancing, weighted } from "./balancing.ts"
import { roundRobinPage } from "./round-robin/page.ts"

type State = typeof RoundRobinState.Type

const constants = { backends: atLeast(1, "backends"), inFlight: atLeast(1, "requests at work at once") }

type Constants = ConstantsOf<typeof constants>

const { claiming, violating } = balancing(
  ({ backends, inFlight }: Constants) => ({
    balancer: roundRobin,
    backends: weighted(backends),
    inFlight,
    window: "itself",
  }),
  [chosenWell, { evenly, nobodyStarves }],
)

const fair = (...events: ReadonlyArray<"fail" | "die">) => claiming({ events }, chosenWell, { evenly, nobodyStarves })
const joining = (absent: ReadonlyArray<string>, ...events: ReadonlyArray<"fail" | "die" | "join">) =>
  claiming({ events, absent }, chosenWell, { evenly })

const all = ({ members }: State) => backends(Object.fromEntries(members.map((name) => [name, 1])))

const base = { backends: 3, inFlight: 1 }

/** The suite `round-robin`. */
export const roundRobinSuite: Suite = suite({
  name: "balance/round-robin",
  page: roundRobinPage,
  aliases: ["round-robin"],
  description: "Round robin among backends that come and go, get sick, and die with requests on them",
  source: "Kleinrock, Analysis of a time-shared processor (1964)",
  constants,
  configurations: [
    holds("stable", { ...base, inFlight: 2 }, fair(), 63, 172, 12),
    holds("sick", base, fair("fail"), 273, 1366, 13),
    holds("dying", { ...base, inFlight: 2 }, fair("die"), 648, 3652, 16),
    holds("changing", base, joining([], "join"), 725, 3626, 16),
    holds("joining", base, joining(["b1"], "join"), 725, 3626, 17),
    holds("anything", { ...base, inFlight: 2 }, joining([], "fail", "die", "join"), 9356, 100859, 17),
    // Whoever leaves and comes back stands behind all others: before the first, if that one is next. So two that come and go pass over a third. Nobody is
    // counted, since there is no end to the requests of who gets all of them.
    violating("others-rejoin", base, "nobodyStarves", 8, { events: ["join"], window: undefined }),
    // After each change of membership, it begins with the first backend again. Others that come and go make the first do all the work.
    violating("restarts", base, "evenly", 4, {
      events: ["join"],
      change: ({ join, leave }) => ({
        join: (state, backend) => ({ ...join(state, backend), next: 0 }),
        leave: (state, backend) => ({ ...leave(state, backend), next: 0 }),
      }),
    }),
    // When a backend leaves, the place of the next is not corrected: whoever stood there is passed over.
    violating("sabotage-leaves-gap", base, "evenly", 6, {
      events: ["join"],
      change: ({ leave }) => ({
        leave: (state, backend) => {
          const left = leave(state, backend)
          return { ...left, next: state.next < left.members.length ? state.next : 0 }
        },
      }),
    }),
    // Whoever joins stands in front of all others, and the place of the next is not corrected.
    violating("sabotage-joins-in-front", base, "evenly", 5, {
      events: ["join"],
      change: () => ({
        join: ({ members, next }, backend) => ({ members: [backend, ...members], next }),
      }),
    }),
    // Of those that are healthy it takes the first: those in front of the one whose turn it is get everything.
    violating("sabotage-first-healthy", base, "evenly", 3, {
      change: ({ choose }) => ({
        choose: (state, request) => choose({ ...state, next: 0 }, request, null),
      }),
    }),
    // The same, and what becomes of the others in the end.
    violating("sabotage-first-alone", base, "nobodyStarves", 3, {
      window: undefined,
      change: ({ choose }) => ({ choose: (state, request) => choose({ ...state, next: 0 }, request, null) }),
    }),
    // It asks nobody who is healthy.
    violating("sabotage-blind", base, "onlyHealthy", 2, {
      events: ["fail"],
      change: ({ choose }) => ({
        choose: (state, request) => choose(state, { ...request, candidates: all(state) }, null),
      }),
    }),
    // Where the one whose turn it is is not healthy, the request is refused.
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
