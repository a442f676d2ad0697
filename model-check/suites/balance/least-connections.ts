/**
 * Least connections: it knows what its backends have to do, and gives to who has least; and ways to lose count.
 *
 * @module
 */
import { Schema } from "effect"
import { accounted, leastLoaded } from "../../../spec/balance/counting.ts"
import { chosenWell, nobodyStarves } from "../../../spec/balance/fairness.ts"
import { type LoadBalancingVariables } from "../../../spec/balance/load-balancing.ts"
import { backends, leastConnections } from "../../../src/balance/index.ts"
import { type Language, type Model, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { balancing, weighted } from "./balancing.ts"
import { leastConnectionsPage } from "./least-connections/page.ts"

const constants = {
  weights: Schema.Array(Schema.Int).annotate({ description: "the weight of each backend" }),
  inFlight: atLeast(1, "requests at work at once"),
}

type Constants = ConstantsOf<typeof constants>

const { claiming, violating } = balancing(
  ({ inFlight, weights }: Constants) => ({ balancer: leastConnections, backends: weighted(weights), inFlight }),
  [chosenWell, { accounted, leastLoaded, nobodyStarves }],
)

const stable = claiming({}, chosenWell, { accounted, leastLoaded })
const anything = claiming({ events: ["fail", "die", "join"] }, chosenWell, { accounted, leastLoaded })

/** Nobody tells the balancer when a backend dies with requests on it: it looks busy when it is back, and gets nothing more. */
const silentDeath = (constants: Constants): Model<any> =>
  variant(
    claiming({ events: ["die"] }, { accounted })(constants),
    "least connections, a death that nobody tells of",
    ({ action }: Language<LoadBalancingVariables>) => ({
      actions: {
        die: action(
          { backend: weighted(constants.weights).map(({ name }) => name) },
          (s, { backend }) =>
            s.status[backend] === "healthy" && { status: { [backend]: "unhealthy" }, load: { [backend]: 0 } },
        ),
      },
    }),
  )

const base = { weights: [1, 1], inFlight: 3 } as const

/** The suite `least-connections`. */
export const leastConnectionsSuite: Suite = suite({
  name: "balance/least-connections",
  page: leastConnectionsPage,
  aliases: ["least-connections"],
  description: "Least connections among backends that come and go, get sick, and die with requests on them",
  source: "Haight, Two queues in parallel (1958); the directives least_conn of nginx and leastconn of HAProxy",
  constants,
  configurations: [
    holds("stable-1-1-1", { weights: [1, 1, 1], inFlight: 5 }, stable, 26, 88, 7),
    holds("stable-2-1", { weights: [2, 1], inFlight: 6 }, stable, 15, 39, 9),
    holds("anything-1-1-1", { ...base, weights: [1, 1, 1] }, anything, 1740, 16719, 12),
    holds("anything-2-1-0", { ...base, weights: [2, 1, 0] }, anything, 952, 8727, 12),
    holds(
      "fair-dice-1-1-1",
      { weights: [1, 1, 1], inFlight: 1 },
      claiming({ fairDice: true }, { nobodyStarves }),
      4,
      7,
      2,
    ),
    violated("silent-death", base, silentDeath, "accounted", 2),
    // The dice may show the same for ever.
    violating("same-for-ever", base, "nobodyStarves", 2, {}),
    // A release is not counted: who has had many requests looks as if it still had them.
    violating("sabotage-leak", base, "accounted", 2, { change: { release: (state) => state } }),
    // When a backend leaves, what it still has to do is forgotten, and it comes back as if it were idle.
    violating("sabotage-forgetful", base, "accounted", 2, {
      events: ["join"],
      change: {
        leave: ({ connections, members }, backend) => {
          const { [backend]: _, ...others } = connections
          return { members: members.filter((member) => member !== backend), connections: others }
        },
        release: (state, backend) =>
          (state.connections[backend] ?? 0) > 0 ? leastConnections.release(state, backend) : state,
      },
    }),
    // Who joins is taken for idle, whatever it still has to do from before.
    violating("sabotage-fresh-start", base, "accounted", 3, {
      events: ["join"],
      change: {
        join: (state, backend) => {
          const { connections, members } = leastConnections.join(state, backend)
          return { members, connections: { ...connections, [backend]: 0 } }
        },
        release: (state, backend) =>
          (state.connections[backend] ?? 0) > 0 ? leastConnections.release(state, backend) : state,
      },
    }),
    // Requests are not counted when they are given away, as by a balancer that looks at an average from time to time.
    violating("sabotage-uncounted", base, "leastLoaded", 2, {
      change: {
        choose: (state, _, choice) => ({ state, backend: choice }),
        release: (state) => state,
      },
    }),
    // The weights are ignored: a backend that is twice as strong gets no more than the others.
    violating("sabotage-unweighted", { ...base, weights: [2, 1] }, "leastLoaded", 3, {
      change: {
        chances: (state, request) =>
          leastConnections.chances(state, {
            ...request,
            candidates: request.candidates.map(({ name }) => ({ name, weight: 1 })),
          }),
      },
    }),
    // The fullest is taken for the emptiest.
    violating("sabotage-fullest", base, "leastLoaded", 2, {
      change: {
        chances: (state, request) =>
          leastConnections.chances({
            ...state,
            connections: Object.fromEntries(Object.entries(state.connections).map(([name, count]) => [name, -count])),
          }, request),
      },
    }),
    // It looks at what its members have to do, and not at whether they are healthy.
    violating("sabotage-blind", base, "onlyHealthy", 2, {
      events: ["fail"],
      change: {
        chances: (state, request) => {
          const all = backends(Object.fromEntries(state.members.map((name) => [name, 1])))
          return leastConnections.chances(state, { ...request, candidates: all })
        },
        choose: (state, request, choice) =>
          leastConnections.choose(state, { ...request, candidates: backends({ [choice]: 1 }) }, choice),
      },
    }),
  ],
})
