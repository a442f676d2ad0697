/**
 * The suite for ZooKeeper's lock recipe, with client crashes and broken connections, without node identifiers, with a
 * live client's session expiring, and with waiting clients that leave. Seeded bugs follow.
 *
 * @module
 */
import { Schema } from "effect"
import { mutualExclusion, noDeadlock, starvationFree } from "../../../spec/lock/mutual-exclusion.ts"
import { queueDepartures, queueOrder, withDepartures } from "../../../spec/lock/queue-lock.ts"
import { queueLockWaits } from "../../../spec/lock/timer-discipline.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { andThen, connections, type Faults, names } from "../../../src/index.ts"
import { queueLock } from "../../../src/lock/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, omitting, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires, somewhere } from "../progress.ts"
import { fuzzed, holds } from "../rows.ts"
import { mapCommands, neverReleasing, next, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { queueLockPage } from "./queue-lock.page.ts"

const constants = {
  clients: atLeast(1, "clients"),
  entries: atLeast(1, "lock requests per client"),
  disconnects: atLeast(0, "connections that drop while both ends are up"),
  stops: atLeast(0, "clients that crash permanently"),
  identifies: Schema.Boolean.annotate({
    description: "whether clients put an identifier in the names of their nodes",
  }),
}

type Constants = ConstantsOf<typeof constants>

/** The failure detector, and faults in addition to those of the constants. */
interface Scenario extends Timing {
  readonly detector?: NonNullable<Parameters<typeof queueLock>[0]["detector"]>
  readonly faults?: Faults
  readonly leaves?: boolean
}

const lock = (
  { clients, disconnects, entries, identifies, stops }: Constants,
  { detector = "perfect", faults = {}, leaves }: Scenario,
) =>
  queueLock({
    clients,
    entries,
    identifies,
    ...leaves && { leaves },
    network: connections({ disconnects }),
    faults: { crashStop: { total: stops, of: names("c", clients) }, ...faults },
    detector,
  })

/** The properties that hold if only the sessions of crashed clients expire. */
const allProperties = (system: ReturnType<typeof lock>, { clients }: Constants) => ({
  ...mutualExclusion(system),
  ...queueOrder(system),
  noDeadlock: noDeadlock(system),
  ...queueLockWaits(system),
  clientsEnd: endsIn(system, names("c", clients), { phase: "idle", watches: false, number: null, entries: 0 }),
  ensembleEnds: endsIn(system, ["ensemble"], { nodes: [], watches: [] }),
})

const { again, broken, modelWith, violating } = configurationRows(lock, [allProperties, { starvationFree }], {})

const queued = modelWith({}, allProperties)

/** Every waiting client eventually gets the lock, if its predecessors release it or crash. */
const served = modelWith({}, { starvationFree })

/** The ensemble crashes, and recovers its durable state. */
const restarting = modelWith({ faults: { crashRecovery: { total: 1, of: ["ensemble"] } } }, allProperties)

/** A client restarts, possibly before its session has expired. */
const clientRestarts: Scenario = { faults: { crashRecovery: { total: 1, of: ["c1"] } } }

/** One particular client crashes permanently. */
const c2Stops: Scenario = { faults: { crashStop: { total: 1, of: ["c2"] } } }

/** A live client's session expires. */
const expires: Scenario = { detector: { kind: "eventuallyPerfect", wrongSuspicions: 1 } }

/**
 * With a premature expiry, two clients may hold the lock. Their sequence numbers still order them, and the queue makes
 * progress.
 */
const expiring = modelWith(expires, (system, constants) => {
  const { exclusive: _, ...properties } = allProperties(system, constants)
  return properties
})

const departing = (constants: Constants, scenario: Scenario) => withDepartures(lock(constants, scenario))

const departures = configurationRows(departing, [queueDepartures, (system) => mutualExclusion(system)], {
  leaves: true,
})

/** The states that a row with departures must reach. */
const WITNESSES = {
  /** The node between a watcher and the holder's has gone. */
  mayWatchPastGap: (s: AnyState) =>
    s.state.ensemble.watches.some(({ number, watcher }: any) =>
      s.state[watcher].number > number + 1 && s.phase[s.state.ensemble.nodes[0].session] === "holding"
    ),
  /** The listing that would have granted the lock is in flight. */
  mayLeaveAtItsTurn: (s: AnyState) =>
    s.hasLeft.c1 && s.channels["ensemble → c1"].some(({ nodes }: any) => nodes?.[0]?.number === s.state.c1.number),
  mayLeaveWithoutNumber: (s: AnyState) =>
    s.hasLeft.c1 && s.state.c1.number === null && s.state.ensemble.nodes.some(({ session }: any) => session === "c1"),
  mayLeaveWhileWatching: (s: AnyState) =>
    s.hasLeft.c1 && s.state.ensemble.watches.some(({ watcher }: any) => watcher === "c1"),
}

const withLeavers = (scenario: Scenario, ...witnesses: ReadonlyArray<keyof typeof WITNESSES>) =>
  departures.modelWith(scenario, (system, constants) => ({
    ...allProperties(system, constants),
    ...queueDepartures(system),
    ...Object.fromEntries(witnesses.map((name) => [name, system.reachable(WITNESSES[name])])),
  }))

const base = { clients: 2, entries: 1, disconnects: 0, stops: 0, identifies: true }
const alone = { ...base, clients: 1, disconnects: 1 }

/** Every kind of fault. A session can expire while its client is alive, so `exclusive` is not checked. */
const allFaults = omitting(
  modelWith({ ...expires, faults: { crashRecovery: { total: 1, of: ["ensemble"] } } }, allProperties),
  "exclusive",
)

/** The suite `queue-lock`. */
export const queueLockSuite: Suite = suite({
  name: "lock/queue-lock",
  page: queueLockPage,
  description: "ZooKeeper's lock recipe: a queue of ephemeral sequential nodes",
  source:
    "Hunt, Konar, Junqueira and Reed, ZooKeeper: wait-free coordination for internet-scale systems (2010), and ZooKeeper's recipe",
  constants,
  pairwise: {
    features: { watch: somewhere(({ watches }) => watches === true) },
    progress: acquires,
  },
  // dprint-ignore
  configurations: [
    holds("ask-twice-2", "No faults", { constants: { ...base, entries: 2 }, model: queued }),
    holds("served-2", "No faults", { constants: { ...base, entries: 2 }, model: served }),
    holds("served-although-one-stops-2", "A client crashes permanently", {
      constants: { ...base, stops: 1 }, model: served,
    }),
    holds("one-stops-3", "A client crashes permanently", {
      constants: { ...base, clients: 3, stops: 1 }, model: queued,
    }),
    holds("one-expires-3", "A live client's session expires, so two clients can hold the lock", {
      constants: { ...base, clients: 3 }, model: expiring,
    }),
    holds("disconnected-3", "A connection breaks", {
      constants: { ...base, clients: 3, disconnects: 1 }, model: queued,
    }),
    holds("disconnected-2", "Connections break", { constants: { ...base, disconnects: 2 }, model: queued }),
    holds("disconnected-and-stops-2", "A connection breaks, and a client crashes permanently", {
      constants: { ...base, disconnects: 1, stops: 1 }, model: queued,
    }),
    holds("ensemble-restarts-2", "The ensemble restarts, and a client crashes permanently", {
      constants: { ...base, stops: 1 }, model: restarting,
    }),
    holds("client-restarts-2", "A client restarts, and a connection breaks", {
      constants: { ...base, disconnects: 1 }, model: modelWith(clientRestarts, allProperties, { starvationFree }),
    }),
    holds("waiters-leave-3", "Waiting clients give up", {
      constants: { ...base, clients: 3 }, model: withLeavers({ leaves: true }, "mayWatchPastGap", "mayLeaveWhileWatching"),
    }),
    holds("waiter-stops-3", "One particular client may crash permanently, also in the middle of the queue", {
      constants: { ...base, clients: 3 }, ignores: ["stops"],
      model: omitting(withLeavers(c2Stops, "mayWatchPastGap"), "leaverNeverHolds"),
    }),
    holds("leaves-and-returns-2", "Waiting clients give up, and request the lock again", {
      constants: { ...base, entries: 2 }, model: withLeavers({ leaves: true }, "mayLeaveAtItsTurn"),
    }),
    holds("leaves-disconnected-2", "Waiting clients give up, and a connection breaks", {
      constants: { ...base, disconnects: 1 }, model: withLeavers({ leaves: true }, "mayLeaveWithoutNumber"),
    }),
    holds("leaves-and-restarts-2", "Waiting clients give up, and a client restarts", {
      constants: base, model: withLeavers({ ...clientRestarts, leaves: true }, "mayLeaveWhileWatching"),
    }),
    fuzzed("all-faults-5", "Five clients under every kind of fault", {
      constants: { ...base, clients: 5, entries: 2, disconnects: 1, stops: 1 }, model: allFaults,
      fuzz: { walks: 50, depth: 160 }, covers: ["watch + disconnects + crashStop + crashRecovery + wrongSuspicions"],
    }),
    // A create succeeds but its response is lost, so the client creates a second node and waits for its first.
    violating("answer-lost-no-identifier", "A response is lost, and the client retries", {
      constants: { ...alone, identifies: false }, scenario: {}, violates: "noDeadlock", steps: 11,
    }),
    // A live client's session expires, and the client holds the lock until it is notified.
    violating("expired-too-early", "A live client's session expires", {
      constants: base, scenario: expires, violates: "exclusive", steps: 11,
    }),
    broken("never-expires", "A session never expires", {
      constants: { ...base, stops: 1 }, violates: "starvationFree", steps: 13,
      target: "ensemble", bug: { timers: (_, state) => next(state) },
    }),
    broken("never-released", "A holder need not release the lock", {
      constants: base, violates: "starvationFree", steps: 12, target: "c", bug: neverReleasing,
    }),
    broken("sabotage-herd", "Every waiting client watches the first node, which causes a herd effect", {
      constants: { ...base, clients: 3 }, violates: "noHerd", steps: 14, target: "c",
      bug: {
        receive: {
          Children: (original, _, { nodes: [first] }) =>
            mapCommands(
              original(),
              (commands) =>
                commands.map((command) =>
                  command._tag === "Send" && command.message._tag === "Exists"
                    ? { ...command, message: { _tag: "Exists", number: first.number } }
                    : command
                ),
            ),
        },
      },
    }),
    broken(
      "sabotage-unlooked",
      "A client takes the lock when its predecessor is deleted, without checking for other predecessors",
      {
        constants: { ...base, clients: 3, stops: 1 }, violates: "lowestHolds", steps: 14, target: "c",
        bug: { receive: { NodeDeleted: (_, state) => next({ ...state, phase: "holding", watches: false }) } },
      },
    ),
    broken("sabotage-impatient", "A client takes the lock as soon as its node is created", {
      constants: base, violates: "exclusive", steps: 10, target: "c",
      bug: { receive: { Children: (original, state, message) => original(state, { ...message, nodes: [] }) } },
    }),
    broken(
      "sabotage-missed",
      "A waiting client does not list the children after a disconnect, although it may have missed its turn",
      {
        constants: { ...base, disconnects: 1 }, violates: "noDeadlock", steps: 18, target: "c",
        bug: {
          closed: (original, state, { from }) => from === "ensemble" && state.watches ? next(state) : original(),
        },
      },
    ),
    broken("sabotage-released-once", "A client does not retry a release that a disconnect interrupted", {
      constants: alone, violates: "noDeadlock", steps: 9, target: "c",
      bug: {
        closed: (original, state, { from }) =>
          from === "ensemble" && state.phase === "releasing" ? next(state) : original(),
      },
    }),
    broken("sabotage-silent-expiry", "The ensemble deletes a crashed client's nodes without notifying the watchers", {
      constants: { ...base, stops: 1 }, violates: "noDeadlock", steps: 13,
      target: "ensemble", bug: { timers: (original) => without(original(), () => true) },
    }),
    broken(
      "sabotage-session-inherited",
      "A restarted client keeps its old session alive, and with it a node that it has forgotten",
      {
        constants: base, scenario: clientRestarts, violates: "noDeadlock", steps: 20,
        target: "c", bug: { restart: (_, state) => next(state) },
      },
    ),
    broken("sabotage-two-nodes", "A client creates a second node although it finds its own", {
      constants: alone, violates: "oneNodeEach", steps: 8, target: "c",
      bug: {
        receive: {
          Children: (original, state, message) =>
            state.number === null ? original(state, { ...message, nodes: [] }) : original(),
        },
      },
    }),
    broken("sabotage-goes-on", "A client keeps holding the lock when its connection breaks", {
      constants: alone, violates: "suspends", steps: 7,
      target: "c", bug: { closed: (original, state) => state.phase === "holding" ? next(state) : original() },
    }),
    broken("sabotage-deaf-to-expiry", "A client keeps holding the lock after learning that its session has expired", {
      constants: { ...base, clients: 1 }, scenario: expires, violates: "certain", steps: 7,
      target: "c", bug: { receive: { Expired: (_, state) => next(state) } },
    }),
    broken(
      "sabotage-stale-list",
      "The ensemble omits the newest node from a listing, like a lagging server without `sync`",
      {
        constants: alone, violates: "oneNodeEach", steps: 8, target: "ensemble",
        bug: {
          receive: {
            GetChildren: (original, state) =>
              andThen(original({ ...state, nodes: state.nodes.slice(0, -1) }), () => next(state)),
          },
        },
      },
    ),
    departures.broken("sabotage-node-left-behind", "A client that gives up does not delete its node", {
      constants: { ...base, entries: 2 }, violates: "nobodyStarves", steps: 21, target: "c",
      bug: {
        inputs: {
          leave: (original, state) =>
            state.watches ? next({ ...state, phase: "idle", watches: false, number: null }) : original(),
        },
      },
    }),
    departures.broken("sabotage-deletion-grants", "A client takes the lock when the client before it gives up", {
      constants: { ...base, clients: 3 }, violates: "exclusive", steps: 17, target: "c",
      bug: {
        receive: {
          NodeDeleted: (original, state) => state.watches ? next({ ...state, phase: "holding", watches: false }) : original(),
        },
      },
    }),
    departures.broken("sabotage-late-grant", "A client that has given up acts on a listing that was in flight", {
      constants: { ...base, clients: 1 }, violates: "leaverNeverHolds", steps: 6, target: "c",
      bug: { receive: { Children: (original, state) => original({ ...state, phase: "waiting" }) } },
    }),
    departures.broken("sabotage-watch-left-behind", "The watch of a client that has given up remains", {
      constants: base, violates: "watchesPredecessor", steps: 10, target: "ensemble",
      bug: { receive: { Delete: (original, state, { number }) => original(state, { _tag: "Delete", number }) } },
    }),
    again("sabotage-deaf-to-expiry-unfinished", "A client ignores the expiry of its session, and never finishes", {
      repeats: "sabotage-deaf-to-expiry", violates: "clientsEnd", steps: 5,
    }),
    again("sabotage-two-nodes-remains", "A client creates a second node, and the first one remains", {
      repeats: "sabotage-two-nodes", violates: "ensembleEnds", steps: 13,
    }),
  ],
})
