/**
 * The suite for least connections. The balancer's counts match the load, and it selects the least loaded backend.
 * Seeded bugs lose count.
 *
 * @module
 */
import { Schema } from "effect"
import { accounted, leastLoaded } from "../../../spec/balance/counting.ts"
import { balancerProperties, noBackendStarves } from "../../../spec/balance/fairness.ts"
import { type LoadBalancingVariables } from "../../../spec/balance/load-balancing.ts"
import { backends, leastConnections } from "../../../src/balance/index.ts"
import { type AnyModel, type Language, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { covering, holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { backendEvents, balancing, needsAChoice, offByOne, weighted } from "./balancing.ts"
import { leastConnectionsPage } from "./least-connections.page.ts"

const constants = {
  weights: Schema.Array(Schema.Int).annotate({ description: "the weight of each backend" }),
  inFlight: atLeast(1, "maximum active requests"),
}

type Constants = ConstantsOf<typeof constants>

const { modelWith, violating } = balancing(
  ({ inFlight, weights }: Constants) => ({ balancer: leastConnections, backends: weighted(weights), inFlight }),
  [balancerProperties, { accounted, leastLoaded, nobodyStarves: noBackendStarves }],
)

const stable = modelWith({}, balancerProperties, { accounted, leastLoaded })
const allEvents = modelWith({ events: ["fail", "die", "join"] }, balancerProperties, { accounted, leastLoaded })

/**
 * The balancer is not notified when a backend crashes with active requests. The backend looks busy after it recovers,
 * and receives nothing more.
 */
const unreportedCrash = (constants: Constants): AnyModel =>
  variant(
    modelWith({ events: ["die"] }, { accounted })(constants),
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
  description: "Least connections, while backends join, leave, become unhealthy and crash with active requests",
  source: "Haight, Two queues in parallel (1958); the directives least_conn of nginx and leastconn of HAProxy",
  constants,
  pairwise: backendEvents,
  configurations: [
    holds("stable-1-1-1", { weights: [1, 1, 1], inFlight: 5 }, stable),
    holds("stable-2-1", { weights: [2, 1], inFlight: 6 }, stable),
    covering(
      holds("anything-1-1-1", { ...base, weights: [1, 1, 1] }, allEvents),
      "unhealthy + removed",
    ),
    holds("anything-2-1-0", { ...base, weights: [2, 1, 0] }, allEvents),
    holds(
      "fair-dice-1-1-1",
      { weights: [1, 1, 1], inFlight: 1 },
      modelWith({ fairRandom: true }, { nobodyStarves: noBackendStarves }),
    ),
    violated("silent-death", base, unreportedCrash, "accounted", 2),
    // The random choice can be the same forever.
    violating("same-for-ever", base, "nobodyStarves", 2, {}),
    // Completions are not counted, so past requests look active.
    violating("sabotage-leak", base, "accounted", 2, { change: { release: (state) => state } }),
    // A leaving backend's active requests are forgotten, so it looks idle when it rejoins.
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
    // A joining backend is assumed to be idle, although it is still draining requests.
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
    // Requests are not counted when they are routed, as in a balancer that samples an average periodically.
    violating("sabotage-uncounted", base, "leastLoaded", 2, {
      change: {
        choose: (state, _, choice) => ({ state, backend: choice }),
        release: (state) => state,
      },
    }),
    // The weights are ignored, so a backend with twice the capacity receives no more requests.
    violating("sabotage-unweighted", { ...base, weights: [2, 1] }, "leastLoaded", 3, {
      change: {
        chances: (state, request) =>
          leastConnections.chances(state, {
            ...request,
            candidates: request.candidates.map(({ name }) => ({ name, weight: 1 })),
          }),
      },
    }),
    // The most loaded backend is selected instead of the least loaded.
    violating("sabotage-fullest", base, "leastLoaded", 2, {
      change: {
        chances: (state, request) =>
          leastConnections.chances({
            ...state,
            connections: Object.fromEntries(Object.entries(state.connections).map(([name, count]) => [name, -count])),
          }, request),
      },
    }),
    // The balancer selects by load and ignores health.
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
    // A request is rejected if only one backend is available.
    violating("sabotage-needs-a-choice", base, "served", 2, { events: ["fail"], change: needsAChoice }),
    // The last backend is never considered.
    violating("sabotage-off-by-one", { ...base, inFlight: 1 }, "nobodyStarves", 2, {
      fairRandom: true,
      change: offByOne,
    }),
  ],
})
