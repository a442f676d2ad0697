/**
 * The suite for a lock that fails over to a replica. It is granted twice with asynchronous replication, and is
 * exclusive with synchronous replication. Seeded bugs follow.
 *
 * @module
 */
import { mutualExclusion, noDeadlock, replicatedLockWaits } from "../../../spec/lock/index.ts"
import { endsIn } from "../../../spec/quiescence.ts"
import {
  andThen,
  type Detector,
  type DetectorKind,
  type Faults,
  ignore,
  names,
  type Properties,
} from "../../../src/index.ts"
import { replicatedLock, type ReplicatedLockAnswers } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { fuzzed, holds, type Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires } from "../progress.ts"
import { next, without } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { replicatedLockPage } from "./replicated-lock.page.ts"

const constants = { clients: atLeast(2, "clients"), requests: atLeast(1, "requests per client") }

type Constants = ConstantsOf<typeof constants>

/** The faults of a configuration. By default the primary crashes permanently, and failure detection is perfect. */
interface Scenario extends Timing {
  /** When the primary responds. Default: after replication. */
  readonly answers?: ReplicatedLockAnswers
  readonly detector?: DetectorKind | Detector
  readonly faults?: Faults
}

const locks = (
  constants: Constants,
  { answers = "afterCopy", detector = "perfect", faults = { crashStop: { total: 1, of: ["primary"] } } }: Scenario,
) => replicatedLock({ ...constants, answers, detector, faults })

const allProperties = (system: ReturnType<typeof locks>, { clients, requests }: Constants): Properties => ({
  ...mutualExclusion(system),
  noDeadlock: noDeadlock(system),
  ...replicatedLockWaits(system),
  clientsEnd: endsIn(system, names("c", clients), { phase: "idle", requests }),
  serversEnd: endsIn(system, ["primary", "replica"], { owner: null }),
})

const noClientWaits = (system: ReturnType<typeof locks>, { clients }: Constants) => ({
  nobodyWaits: system.deadlockFree(({ phase, status }) =>
    names("c", clients).every((client) => status[client] !== "up" || phase[client] !== "waiting")
  ),
})

const { again, broken, modelWith, violating } = configurationRows(locks, [allProperties, noClientWaits], {})

/**
 * Some processes wrongly suspect the primary, which keeps serving the others. Once the replica rejects replication, a
 * client may block until it suspects the primary too.
 */
const suspected = modelWith({ detector: "unreliable", faults: {} }, mutualExclusion)

/**
 * The primary and the clients crash and restart, and the primary stays suspected. In a terminal state, the lock has no
 * owner and no client waits.
 */
const restarting = modelWith(({ clients }) => ({
  detector: { kind: "perfect", recovered: "suspected" },
  faults: { crashRecovery: { total: 2, each: 1, of: ["primary", ...names("c", clients)] } },
}), (system, constants) => {
  // A restarted client stays in the phase `releasing`, so these two properties do not apply.
  const { clientsEnd: _, noDeadlock: __, ...properties } = allProperties(system, constants)
  return properties
}, noClientWaits)

/** The primary loses its memory, and starts as if it were new. */
const replaced: Scenario = {
  detector: { kind: "perfect", recovered: "suspected" },
  faults: { replacement: { total: 1, each: 1, of: ["primary"] } },
}

/** The replica restarts, possibly after it has taken over from a primary that is only slow. */
const replicaRestarts: Scenario = { detector: "unreliable", faults: { crashRecovery: { total: 1, of: ["replica"] } } }

const base = { clients: 2, requests: 1 }

/** Every kind of fault, with a failure detector that can be wrong. */
const allFaults = (further: Scenario["faults"] = {}) =>
  modelWith({
    detector: { kind: "eventuallyPerfect", wrongSuspicions: 2 },
    faults: { crashStop: 1, crashRecovery: 2, ...further },
  }, mutualExclusion)

/** The suite `lock/replicated-lock`. */
export const replicatedLockSuite: Suite = suite({
  name: "lock/replicated-lock",
  page: replicatedLockPage,
  aliases: ["replicated-lock"],
  description: "A lock server that fails over to its replica, with asynchronous and synchronous replication",
  source: "the documentation of Redis, Distributed Locks with Redis",
  constants,
  pairwise: {
    features: { failover: (s) => s.state.replica.serves },
    progress: acquires,
  },
  configurations: [
    // The primary grants the lock only after the replica knows the owner.
    holds("fails-over-2", { ...base, requests: 2 }, modelWith({}, allProperties)),
    holds("wrongly-suspected-2", { ...base, requests: 2 }, suspected),
    holds("restarts-2", base, restarting),
    holds("replica-restarts-2", base, modelWith(replicaRestarts, mutualExclusion, replicatedLockWaits)),
    holds("primary-replaced-2", base, modelWith(replaced, mutualExclusion, replicatedLockWaits)),
    fuzzed(
      "all-faults-5",
      { clients: 5, requests: 2 },
      allFaults(),
      { walks: 150, depth: 100 },
      "failover + crashStop + crashRecovery + wrongSuspicions",
    ),
    fuzzed(
      "all-faults-replaced-5",
      { clients: 5, requests: 2 },
      allFaults(replaced.faults),
      { walks: 150, depth: 100, scheduler: "uniform" },
      "replacement + failover",
      "replacement + wrongSuspicions",
      "replacement + crashStop",
      "replacement + crashRecovery",
    ),
    // The primary responds immediately, and crashes before replicating the grant.
    violating("lost-in-failover-2", base, "exclusive", 9, { answers: "atOnce" }),
    // The primary responds immediately, and is wrongly suspected.
    violating("only-slow-2", base, "exclusive", 8, {
      answers: "atOnce",
      detector: { kind: "eventuallyPerfect", wrongSuspicions: 2 },
      faults: {},
    }),
    // The replica takes over from a slow primary, restarts, and acknowledges that primary's grant.
    broken("sabotage-copies-after-restart", base, "exclusive", 12, "replica", {
      restart: (_, state) => next(state),
    }, replicaRestarts),
    // The replica accepts replication messages after it has taken over.
    broken("sabotage-late-copy", base, "exclusive", 12, "replica", {
      receive: {
        Copy: (original, state) =>
          andThen(
            original({ ...state, owner: null, serves: false }),
            (after) => next({ ...after, serves: state.serves }),
          ),
      },
    }),
    // The replica stores a second grant from a primary that has forgotten the first.
    broken("sabotage-copies-second-grant", base, "exclusive", 12, "replica", {
      receive: { Copy: (original, state) => original({ ...state, owner: null }) },
    }, replaced),
    // A client that has failed over still accepts the primary's rejection, and so misses the replica's grant.
    broken("sabotage-listens-to-both", base, "serversEnd", 14, "c", {
      receive: { Refused: (_, state) => state.phase === "waiting" ? next({ ...state, phase: "idle" }) : ignore },
    }),
    // The primary crashes with a client's release, and the client does not repeat it to the replica.
    broken("sabotage-released-once", base, "serversEnd", 13, "c", {
      timers: { primary: (original, state) => without(original(), () => state.phase === "idle") },
    }),
    // A waiting client does not repeat its request to the replica after a failover.
    broken("sabotage-waits-for-ever", base, "noDeadlock", 6, "c", {
      timers: { primary: (original) => without(original(), () => true) },
    }),
    // A client does not repeat its request after the failover, and never finishes.
    again("sabotage-waits-for-ever-unfinished", "sabotage-waits-for-ever", {}, "clientsEnd", 6),
    // A client does not repeat its request after the failover, and keeps waiting.
    again("sabotage-waits-for-ever-waiting", "sabotage-waits-for-ever", {}, "nobodyWaits", 6),
  ],
})
