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
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { backendEvents, balancing, needsAChoice, offByOne, weighted } from "./balancing.ts"
import { leastConnectionsPage } from "./least-connections.page.ts"

const constants = {
  weights: Schema.Array(Schema.Int).annotate({ description: "the weight of each backend" }),
  inFlight: atLeast(1, "maximum active requests"),
}

type Constants = ConstantsOf<typeof constants>

const { modelWith, violating } = balancing(
  ({ inFlight, weights }: Constants) => ({ balancer: leastConnections, backends: weighted(weights), inFlight }),
  [balancerProperties, { accounted, leastLoaded, noBackendStarves }],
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
  description: "Least connections, while backends join, leave, become unhealthy and crash with active requests",
  source: "Haight, Two queues in parallel (1958); the directives least_conn of nginx and leastconn of HAProxy",
  constants,
  pairwise: backendEvents,
  // dprint-ignore
  configurations: [
    holds("stable-1-1-1", "No faults", { constants: { weights: [1, 1, 1], inFlight: 5 }, model: stable }),
    holds("stable-2-1", "No faults", { constants: { weights: [2, 1], inFlight: 6 }, model: stable }),
    holds("anything-1-1-1", "Servers leave, rejoin, become unhealthy and crash", {
      constants: { ...base, weights: [1, 1, 1] }, model: allEvents, covers: ["unhealthy + removed"],
    }),
    holds("anything-2-1-0", "Servers leave, rejoin, become unhealthy and crash; one has weight 0", {
      constants: { ...base, weights: [2, 1, 0] }, model: allEvents,
    }),
    holds("fair-dice-1-1-1", "No faults; ties are broken by a fair random choice", {
      constants: { weights: [1, 1, 1], inFlight: 1 },
      model: modelWith({ fairRandom: true }, { noBackendStarves }),
    }),
    violated("silent-death", "A server crashes, and its requests are not subtracted", {
      constants: base, model: unreportedCrash, violates: "accounted", steps: 2,
    }),
    // The random choice can be the same forever.
    violating("same-for-ever", "Ties are always broken in the same way", {
      constants: base, scenario: {}, violates: "noBackendStarves", steps: 2,
    }),
    violating("sabotage-leak", "Completions are not counted, so past requests look active", {
      constants: base, scenario: { change: { release: (state) => state } }, violates: "accounted", steps: 2,
    }),
    violating(
      "sabotage-forgetful",
      "A leaving backend's active requests are forgotten, so it looks idle when it rejoins",
      {
        constants: base, violates: "accounted", steps: 2,
        scenario: {
          events: ["join"],
          change: {
            leave: ({ connections, members }, backend) => {
              const { [backend]: _, ...others } = connections
              return { members: members.filter((member) => member !== backend), connections: others }
            },
            release: (state, backend) =>
              (state.connections[backend] ?? 0) > 0 ? leastConnections.release(state, backend) : state,
          },
        },
      },
    ),
    violating(
      "sabotage-fresh-start",
      "A joining backend is assumed to be idle, although it is still draining requests",
      {
        constants: base, violates: "accounted", steps: 3,
        scenario: {
          events: ["join"],
          change: {
            join: (state, backend) => {
              const { connections, members } = leastConnections.join(state, backend)
              return { members, connections: { ...connections, [backend]: 0 } }
            },
            release: (state, backend) =>
              (state.connections[backend] ?? 0) > 0 ? leastConnections.release(state, backend) : state,
          },
        },
      },
    ),
    violating(
      "sabotage-uncounted",
      "Requests are not counted when they are routed, as in a balancer that samples an average periodically",
      {
        constants: base, violates: "leastLoaded", steps: 2,
        scenario: { change: { choose: (state, _, choice) => ({ state, backend: choice }), release: (state) => state } },
      },
    ),
    violating(
      "sabotage-unweighted",
      "The weights are ignored, so a backend with twice the capacity receives no more requests",
      {
        constants: { ...base, weights: [2, 1] }, violates: "leastLoaded", steps: 3,
        scenario: {
          change: {
            chances: (state, request) =>
              leastConnections.chances(state, {
                ...request,
                candidates: request.candidates.map(({ name }) => ({ name, weight: 1 })),
              }),
          },
        },
      },
    ),
    violating("sabotage-fullest", "The most loaded backend is selected instead of the least loaded", {
      constants: base, violates: "leastLoaded", steps: 2,
      scenario: {
        change: {
          chances: (state, request) =>
            leastConnections.chances({
              ...state,
              connections: Object.fromEntries(Object.entries(state.connections).map(([name, count]) => [name, -count])),
            }, request),
        },
      },
    }),
    violating("sabotage-blind", "The balancer selects by load and ignores health", {
      constants: base, violates: "onlyHealthy", steps: 2,
      scenario: {
        events: ["fail"],
        change: {
          chances: (state, request) => {
            const all = backends(Object.fromEntries(state.members.map((name) => [name, 1])))
            return leastConnections.chances(state, { ...request, candidates: all })
          },
          choose: (state, request, choice) =>
            leastConnections.choose(state, { ...request, candidates: backends({ [choice]: 1 }) }, choice),
        },
      },
    }),
    violating("sabotage-needs-a-choice", "A request is rejected if only one backend is available", {
      constants: base, scenario: { events: ["fail"], change: needsAChoice }, violates: "served", steps: 2,
    }),
    violating("sabotage-off-by-one", "The last backend is never considered", {
      constants: { ...base, inFlight: 1 }, scenario: { fairRandom: true, change: offByOne },
      violates: "noBackendStarves", steps: 2,
    }),
  ],
})
