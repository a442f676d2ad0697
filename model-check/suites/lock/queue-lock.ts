/**
 * The suite for ZooKeeper's lock recipe, with client crashes and broken connections, without node identifiers, and with
 * a live client's session expiring. Seeded bugs follow.
 *
 * @module
 */
import { Schema } from "effect"
import { mutualExclusion, noDeadlock, starvationFree } from "../../../spec/lock/mutual-exclusion.ts"
import { queueOrder } from "../../../spec/lock/queue-lock.ts"
import { queueLockWaits } from "../../../spec/lock/timer-discipline.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import { andThen, connections, type Faults, names } from "../../../src/index.ts"
import { queueLock } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, omitting, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires, somewhere } from "../progress.ts"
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
}

const lock = (
  { clients, disconnects, entries, identifies, stops }: Constants,
  { detector = "perfect", faults = {} }: Scenario,
) =>
  queueLock({
    clients,
    entries,
    identifies,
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
  aliases: ["queue-lock"],
  description: "ZooKeeper's lock recipe: a queue of ephemeral sequential nodes",
  source:
    "Hunt, Konar, Junqueira and Reed, ZooKeeper: wait-free coordination for internet-scale systems (2010), and ZooKeeper's recipe",
  constants,
  pairwise: {
    features: { watch: somewhere(({ watches }) => watches === true) },
    progress: acquires,
  },
  configurations: [
    holds("ask-twice-2", { ...base, entries: 2 }, queued),
    holds("served-2", { ...base, entries: 2 }, served),
    holds("served-although-one-stops-2", { ...base, stops: 1 }, served),
    holds("one-stops-3", { ...base, clients: 3, stops: 1 }, queued),
    holds("one-expires-3", { ...base, clients: 3 }, expiring),
    holds("disconnected-3", { ...base, clients: 3, disconnects: 1 }, queued),
    holds("disconnected-2", { ...base, disconnects: 2 }, queued),
    holds("disconnected-and-stops-2", { ...base, disconnects: 1, stops: 1 }, queued),
    holds("ensemble-restarts-2", { ...base, stops: 1 }, restarting),
    holds(
      "client-restarts-2",
      { ...base, disconnects: 1 },
      modelWith(clientRestarts, allProperties, { starvationFree }),
    ),
    fuzzed("all-faults-5", { ...base, clients: 5, entries: 2, disconnects: 1, stops: 1 }, allFaults, {
      walks: 50,
      depth: 160,
    }, "watch + disconnects + crashStop + crashRecovery + wrongSuspicions"),
    // A create succeeds but its response is lost, so the client creates a second node and waits for its first.
    violating("answer-lost-no-identifier", { ...alone, identifies: false }, "noDeadlock", 11, {}),
    // A live client's session expires, and the client holds the lock until it is notified.
    violating("expired-too-early", base, "exclusive", 11, expires),
    // A session never expires.
    broken("never-expires", { ...base, stops: 1 }, "starvationFree", 13, "ensemble", {
      timers: (_, state) => next(state),
    }),
    // A holder need not release the lock.
    broken("never-released", base, "starvationFree", 12, "c", neverReleasing),
    // Every waiting client watches the first node, which causes a herd effect.
    broken("sabotage-herd", { ...base, clients: 3 }, "noHerd", 14, "c", {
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
    }),
    // A client takes the lock when its predecessor is deleted, without checking for other predecessors.
    broken("sabotage-unlooked", { ...base, clients: 3, stops: 1 }, "lowestHolds", 14, "c", {
      receive: { NodeDeleted: (_, state) => next({ ...state, phase: "holding", watches: false }) },
    }),
    // A client takes the lock as soon as its node is created.
    broken("sabotage-impatient", base, "exclusive", 10, "c", {
      receive: { Children: (original, state, message) => original(state, { ...message, nodes: [] }) },
    }),
    // A waiting client does not list the children after a disconnect, although it may have missed its turn.
    broken("sabotage-missed", { ...base, disconnects: 1 }, "noDeadlock", 18, "c", {
      closed: (original, state, { from }) => from === "ensemble" && state.watches ? next(state) : original(),
    }),
    // A client does not retry a release that a disconnect interrupted.
    broken("sabotage-released-once", alone, "noDeadlock", 9, "c", {
      closed: (original, state, { from }) =>
        from === "ensemble" && state.phase === "releasing" ? next(state) : original(),
    }),
    // The ensemble deletes a crashed client's nodes without notifying the watchers.
    broken("sabotage-silent-expiry", { ...base, stops: 1 }, "noDeadlock", 13, "ensemble", {
      timers: (original) => without(original(), () => true),
    }),
    // A restarted client keeps its old session alive, and with it a node that it has forgotten.
    broken(
      "sabotage-session-inherited",
      base,
      "noDeadlock",
      20,
      "c",
      { restart: (_, state) => next(state) },
      clientRestarts,
    ),
    // A client creates a second node although it finds its own.
    broken("sabotage-two-nodes", alone, "oneNodeEach", 8, "c", {
      receive: {
        Children: (original, state, message) =>
          state.number === null ? original(state, { ...message, nodes: [] }) : original(),
      },
    }),
    // A client keeps holding the lock when its connection breaks.
    broken("sabotage-goes-on", alone, "suspends", 7, "c", {
      closed: (original, state) => state.phase === "holding" ? next(state) : original(),
    }),
    // A client keeps holding the lock after learning that its session has expired.
    broken("sabotage-deaf-to-expiry", { ...base, clients: 1 }, "certain", 7, "c", {
      receive: { Expired: (_, state) => next(state) },
    }, expires),
    // The ensemble omits the newest node from a listing, like a lagging server without `sync`.
    broken("sabotage-stale-list", alone, "oneNodeEach", 8, "ensemble", {
      receive: {
        GetChildren: (original, state) =>
          andThen(original({ ...state, nodes: state.nodes.slice(0, -1) }), () => next(state)),
      },
    }),
    // A client ignores the expiry of its session, and never finishes.
    again("sabotage-deaf-to-expiry-unfinished", "sabotage-deaf-to-expiry", {}, "clientsEnd", 5),
    // A client creates a second node, and the first one remains.
    again("sabotage-two-nodes-remains", "sabotage-two-nodes", {}, "ensembleEnds", 13),
  ],
})
