/**
 * The suite for Redlock. It is safe when its assumptions hold, and unsafe otherwise. Each claim of the 2016 debate is a
 * configuration.
 *
 * @module
 */
import {
  becomesFree,
  failedAttemptsReleaseKeys,
  heldWithout,
  mutualExclusion,
  noDeadlock,
  noHolderPaused,
  redlockWaits,
  waitersHaveMessageInFlight,
} from "../../../spec/lock/index.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import {
  andThen,
  type AnyModel,
  type Clock,
  type Faults,
  fifo,
  ignore,
  names,
  type Properties,
  unordered,
} from "../../../src/index.ts"
import { minLease, redlock, type RedlockPersistence } from "../../../src/lock/index.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Row, Suite } from "../../suite-definition/suite.ts"
import { configurationRows, omitting, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires, somewhere } from "../progress.ts"
import { fuzzed, holds, violated } from "../rows.ts"
import { afterEachStep, mute, next, sabotaged, setTimer, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { redlockPage } from "./redlock.page.ts"

const constants = {
  nodes: atLeast(1, "nodes"),
  clients: atLeast(1, "clients"),
  requests: atLeast(1, "requests per client"),
}

type Constants = ConstantsOf<typeof constants>

/** The clocks and faults of a configuration. `missing` is the number of ticks by which the lease is too short. */
interface Scenario extends Timing {
  readonly clock?: Clock
  readonly faults?: Faults
  readonly persistence?: RedlockPersistence
  readonly missing?: number
  readonly quorum?: number
}

/** The number of ticks for which a client relies on the lock. */
const TERM = 1

/**
 * Message delay is unbounded, and a client waits for each node until its term ends. The lease has the minimum safe
 * length, less `missing`.
 */
const locks = (
  { clients, nodes, requests }: Constants,
  { clock = {}, faults = {}, missing = 0, persistence = "memory", quorum }: Scenario,
) =>
  redlock({
    nodes,
    clients,
    ...(quorum !== undefined && { quorum, mayBeDisjoint: true }),
    lease: { term: TERM, lease: minLease(TERM, clock) - missing, mayOverlap: missing > 0 },
    persistence,
    requests,
    timeout: 3 * TERM,
    network: unordered(),
    clock,
    faults,
  })

/** The properties that hold under all tolerated faults, which exclude pauses. */
const allProperties = (system: ReturnType<typeof locks>, { clients, nodes, requests }: Constants): Properties => ({
  ...mutualExclusion(system),
  noDeadlock: noDeadlock(system),
  becomesFree: becomesFree(system),
  failuresGiveBack: failedAttemptsReleaseKeys(system),
  ...redlockWaits(system),
  clientsEnd: endsIn(system, names("c", clients), { requests, phase: "idle", asked: 0, granted: 0 }),
  nodesEnd: endsIn(system, names("n", nodes), { owner: null, request: 0, silent: false }),
})

const { again, broken, modelWith, violating } = configurationRows(locks, [allProperties, {
  answersAreDue: waitersHaveMessageInFlight,
}], {})

/** No faults, but unbounded message delay. */
const slow = modelWith({}, allProperties, { answersAreDue: waitersHaveMessageInFlight })

/** Clock rates differ by up to a factor of two. */
const RATE: Clock = { rate: { min: 1, max: 2 } }

/** A client crashes permanently, and its keys expire. */
const clientStops: Scenario = { faults: { crashStop: { total: 1, of: ["c1"] } } }

/** One node crashes and recovers. Clients contact nodes in order, so with several nodes it is the second. */
const nodeCrashes = (persistence: RedlockPersistence) => ({ nodes }: Constants): Scenario => ({
  persistence,
  faults: { crashRecovery: { total: 1, of: [nodes === 1 ? "n1" : "n2"] } },
})
const onDisk = modelWith(nodeCrashes("disk"), allProperties)

/** A node loses its keys in a crash, and stays unavailable for one lease. */
const delayedRestart = modelWith(({ nodes }) => ({
  persistence: "delayedRestart",
  faults: { crashRecovery: { total: 1, of: names("n", nodes) } },
}), allProperties)

/**
 * A node crashes permanently. Clients time out on it within the tick of their request, and can still acquire the lock
 * repeatedly.
 */
const oneDown = ({ clients, nodes, requests }: Constants): AnyModel => {
  const system = redlock({
    nodes,
    clients,
    lease: { term: TERM, lease: minLease(TERM, {}) },
    persistence: "memory",
    requests,
    network: fifo(),
    clock: {},
    faults: { crashStop: { total: 1, of: ["n1", "n2"] } },
  })
  return system.model({
    ...mutualExclusion(system),
    noDeadlock: noDeadlock(system),
    ...redlockWaits(system),
    heldWithoutN1: heldWithout(system, "n1", requests),
    heldWithoutN2: heldWithout(system, "n2", requests),
  })
}

/**
 * Clients start concurrently, and client i retries `after[i]` ticks after a failure. The last node is down, so the
 * other two can split the vote. Request numbers are reused to keep the state space finite, which is sound on FIFO
 * channels.
 */
const retryingAfter = (after: ReadonlyArray<number>) => ({ clients, nodes }: Constants): AnyModel => {
  const { definition } = redlock({
    nodes,
    clients,
    lease: { term: 8, lease: minLease(8, {}) },
    persistence: "memory",
    requests: 1,
    timeout: 3,
    network: fifo({ delay: { min: 1, max: 1 } }),
    clock: {},
  })
  /** A client that requests the lock at startup, and retries after each failure. */
  const retrying = ({ inputs, start, timers, ...process }: AnyProcess, ticks: number): AnyProcess => {
    const ask = (state: any) => inputs["acquire"].on(state, {}, { now: 0 })
    return afterEachStep((state) =>
      state.phase === "idle" ? next({ ...state, requests: 0 }, setTimer("retry", ticks)) : ignore
    )({ ...process, inputs: {}, start: andThen(start, ask) as typeof start, timers: { ...timers, retry: ask } })
  }
  const system = sabotaged({ definition }, "asked for again and again", (process, name) => {
    if (name === `n${nodes}`) return { ...process, receive: { ...process.receive, Set: () => ignore } }
    return name.startsWith("n") ? process : retrying(process, after[Number(name.slice(1)) - 1])
  })
  return system.model({
    somebodyHolds: system.eventually((s) => names("c", clients).some((c) => s.phase[c] === "holding")),
  })
}

const pause: Scenario = { faults: { pause: { total: 1, of: ["c1"] } } }

/**
 * Allows pauses only before a client holds the lock, such as while responses are in flight. Its clock check then
 * detects that they are stale.
 */
const pausedBeforeHolding = ({ model, ...row }: Row<Constants>): Row<Constants> => ({
  ...row,
  model: (constants) => ({ ...model(constants), constraint: noHolderPaused(locks(constants, {})) }),
})

const base = { nodes: 3, clients: 2, requests: 1 }
const oneNode = { ...base, nodes: 1 }

/**
 * Every kind of fault that Redlock tolerates, with delayed restarts and drifting clocks. A node that crashes permanently
 * keeps its key, so `nodesEnd` replaces `becomesFree`: it checks the live nodes.
 */
const allFaults = omitting(
  modelWith({ clock: RATE, persistence: "delayedRestart", faults: { crashStop: 1, crashRecovery: 2 } }, allProperties),
  "becomesFree",
)

/** One node crashes permanently, and another restarts with a delay. The other three are still a majority. */
const twoNodesFail = omitting(
  modelWith({
    persistence: "delayedRestart",
    faults: { crashStop: { total: 1, of: ["n5"] }, crashRecovery: { total: 1, of: ["n4"] } },
  }, allProperties),
  "becomesFree",
)

/** The suite `lock/redlock`. */
export const redlockSuite: Suite = suite({
  name: "lock/redlock",
  page: redlockPage,
  description: "Redlock, and the claims of the 2016 debate about its safety",
  source:
    "the documentation of Redis, Distributed Locks with Redis; Kleppmann, How to do distributed locking (2016); Antirez, Is Redlock safe? (2016)",
  constants,
  pairwise: {
    features: { delayedRestart: somewhere(({ silent }) => silent === true) },
    progress: acquires,
    excluded: {
      replacement: { violated: "restart-unnoticed-3" },
      pause: { violated: "paused-3" },
      jumps: { violated: "clock-jumps-3" },
    },
  },
  // dprint-ignore
  configurations: [
    {
      ...pausedBeforeHolding(
        holds("paused-before-check-3", "A client is paused before its clock check", {
          constants: base, model: modelWith(pause, allProperties),
          constraint: "no client is paused while it holds the lock",
        }),
      ),
      long: true,
    },
    holds("one-node-2", "Delayed messages, with one server", { constants: { ...oneNode, requests: 2 }, model: slow }),
    holds("one-node-on-disk-2", "The only server crashes, with the key on disk", { constants: oneNode, model: onDisk }),
    holds("one-node-delayed-restart-2", "The only server crashes, and delays its restart", {
      constants: oneNode, model: delayedRestart,
    }),
    // A client uses a new request number after a crash.
    holds("one-node-client-crashes-2", "A client crashes and recovers, with one server", {
      constants: oneNode, model: modelWith({ faults: { crashRecovery: { total: 1, of: ["c1"] } } }, allProperties),
    }),
    holds("alone-3", "One client makes two requests", { constants: { ...base, clients: 1, requests: 2 }, model: slow }),
    fuzzed("stop-and-delayed-restart-5", "One of five nodes crashes permanently, and another restarts with a delay", {
      constants: { nodes: 5, clients: 1, requests: 1 }, model: twoNodesFail, fuzz: { walks: 100, depth: 40 },
      covers: ["delayedRestart + crashStop + crashRecovery"],
    }),
    holds("slow-3", "Delayed messages", { constants: base, model: slow }),
    holds("clocks-run-apart-3", "Clock drift", { constants: base, model: modelWith({ clock: RATE }, allProperties) }),
    holds("client-stops-3", "A client crashes permanently", {
      constants: base, model: modelWith(clientStops, allProperties),
    }),
    holds("on-disk-3", "A server crashes, with the key on disk", { constants: base, model: onDisk }),
    holds("delayed-restart-3", "A server crashes, and delays its restart", { constants: base, model: delayedRestart }),
    holds("one-down-3", "A server crashes permanently", {
      constants: { ...base, clients: 1, requests: 2 }, model: oneDown,
    }),
    holds("one-down-for-two-3", "A server crashes permanently, with two clients", {
      constants: base, model: oneDown, long: true,
    }),
    holds("tried-again-at-different-times-3", "Both clients retry after different delays", {
      constants: base, model: retryingAfter([1, 2]),
    }),
    pausedBeforeHolding(
      holds("one-node-paused-before-check-2", "A client is paused before its clock check, with one server", {
        constants: oneNode, model: modelWith(pause, allProperties),
        constraint: "no client is paused while it holds the lock",
      }),
    ),
    fuzzed("all-faults-5", "Five nodes; crashes, delayed restarts and drifting clocks", {
      constants: { nodes: 5, clients: 2, requests: 2 }, model: allFaults, fuzz: { walks: 80, depth: 120 },
      covers: ["crashStop + crashRecovery"],
    }),
    violating("restarts-at-once-3", "A server crashes, and restarts immediately", {
      constants: base, scenario: nodeCrashes("memory"), violates: "exclusive", steps: 14,
    }),
    // A node takes a restart in a new folder for its first start, and so does not stay out. The runtime prevents that.
    violating("restart-unnoticed-3", "A server takes a restart for its first start, and does not stay out", {
      constants: base, scenario: { persistence: "delayedRestart", faults: { replacement: { total: 1, of: ["n2"] } } },
      violates: "exclusive", steps: 14,
    }),
    violating("paused-3", "A client is paused while it holds the lock", {
      constants: base, scenario: pause, violates: "exclusive", steps: 15,
    }),
    violating("clock-jumps-3", "A node's clock jumps forward, and its key expires early", {
      // The lease is long enough only for clocks that never jump.
      constants: base, scenario: { clock: { horizon: 2, jumps: { total: 1, by: [2] } }, missing: 2 },
      violates: "exclusive", steps: 14,
    }),
    violating("margin-too-small-3", "Clock drift, with a lease one tick too short", {
      constants: base, scenario: { clock: RATE, missing: 1 }, violates: "exclusive", steps: 13, kind: "flawed",
    }),
    violating("disjoint-quorums-3", "The quorum is one node of three", {
      constants: base, scenario: { quorum: 1 }, violates: "exclusive", steps: 8, kind: "flawed",
    }),
    violated("split-for-ever-3", "Both clients retry after the same delay", {
      constants: base, model: retryingAfter([1, 1]), violates: "somebodyHolds", steps: 28,
    }),
    broken(
      "sabotage-deletes-anothers",
      "A node deletes a key regardless of its value, so a client without a quorum removes the holder's key",
      {
        constants: { ...oneNode, clients: 3 }, violates: "exclusive", steps: 10, target: "n",
        bug: {
          receive: { Del: (original, state, { request }, { from }) => original({ ...state, owner: from, request }) },
        },
      },
    ),
    broken("sabotage-sets-anothers", "A node overwrites an existing key", {
      constants: base, violates: "exclusive", steps: 10,
      target: "n", bug: { receive: { Set: (original, state) => original({ ...state, owner: null }) } },
    }),
    broken("sabotage-no-expiry", "A node sets a key without an expiry", {
      constants: oneNode, scenario: clientStops, violates: "becomesFree", steps: 6,
      target: "n", bug: { receive: { Set: (original) => without(original(), ({ _tag }) => _tag === "SetTimer") } },
    }),
    pausedBeforeHolding(
      broken("sabotage-no-check", "A client accepts the responses without checking its clock", {
        constants: oneNode, scenario: pause, violates: "exclusive", steps: 11, target: "c",
        bug: { receive: { Ok: (original, state, message, { from }) => original(state, message, { from }) } },
      }),
    ),
    broken("sabotage-keeps-keys", "A client whose attempt fails leaves its keys to expire", {
      constants: base, violates: "failuresGiveBack", steps: 9, target: "c",
      bug: {
        receive: {
          Nil: (original) => {
            const reaction = original()
            const hasFailed = reaction._tag === "Next" && reaction.state.phase === "idle"
            return without(reaction, ({ _tag }) => hasFailed && _tag === "Send")
          },
        },
      },
    }),
    again("sabotage-no-expiry-remains", "Keys do not expire, so that of a crashed client remains", {
      repeats: "sabotage-no-expiry", violates: "nodesEnd", steps: 6,
    }),
    broken("sabotage-waits-for-ever", "A client ignores rejections and its timeout", {
      constants: oneNode, violates: "noDeadlock", steps: 12, target: "c",
      bug: {
        receive: { Nil: () => ignore },
        timers: (original, state) => state.phase === "holding" ? original() : next(state),
      },
    }),
    again("sabotage-waits-for-ever-unfinished", "A client ignores rejections and its timeout, and never finishes", {
      repeats: "sabotage-waits-for-ever", violates: "clientsEnd", steps: 12,
    }),
    broken("sabotage-mute-node", "A node handles requests, but does not respond", {
      constants: oneNode, violates: "answersAreDue", steps: 2, target: "n", bug: mute,
    }),
  ],
})
