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
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, type Timing } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { acquires } from "../progress.ts"
import { fuzzed, holds } from "../rows.ts"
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
  description: "A lock server that fails over to its replica, with asynchronous and synchronous replication",
  source: "the documentation of Redis, Distributed Locks with Redis",
  constants,
  pairwise: {
    features: { failover: (s) => s.state.replica.serves },
    progress: acquires,
  },
  // dprint-ignore
  configurations: [
    // The primary grants the lock only after the replica knows the owner.
    holds("fails-over-2", "The primary crashes permanently", {
      constants: { ...base, requests: 2 }, model: modelWith({}, allProperties),
    }),
    holds("wrongly-suspected-2", "The primary is slow, and wrongly suspected", {
      constants: { ...base, requests: 2 }, model: suspected,
    }),
    holds("restarts-2", "The primary and the clients crash and recover", { constants: base, model: restarting }),
    holds("replica-restarts-2", "The replica restarts after it has taken over from a slow primary", {
      constants: base, model: modelWith(replicaRestarts, mutualExclusion, replicatedLockWaits),
    }),
    holds("primary-replaced-2", "A blank server replaces the primary", {
      constants: base, model: modelWith(replaced, mutualExclusion, replicatedLockWaits),
    }),
    fuzzed("all-faults-5", "Five clients under crashes and wrong suspicions", {
      constants: { clients: 5, requests: 2 }, model: allFaults(), fuzz: { walks: 150, depth: 100 },
      covers: ["failover + crashStop + crashRecovery + wrongSuspicions"],
    }),
    fuzzed("all-faults-replaced-5", "Five clients under every kind of fault, with a blank primary", {
      constants: { clients: 5, requests: 2 }, model: allFaults(replaced.faults),
      fuzz: { walks: 150, depth: 100, scheduler: "uniform" },
      covers: [
        "replacement + failover",
        "replacement + wrongSuspicions",
        "replacement + crashStop",
        "replacement + crashRecovery",
      ],
    }),
    // The primary responds immediately, and crashes before replicating the grant.
    violating("lost-in-failover-2", "Asynchronous replication, and the primary crashes", {
      constants: base, scenario: { answers: "atOnce" }, violates: "exclusive", steps: 9,
    }),
    // The primary responds immediately, and is wrongly suspected.
    violating("only-slow-2", "Asynchronous replication, and the primary is slow", {
      constants: base, violates: "exclusive", steps: 8,
      scenario: { answers: "atOnce", detector: { kind: "eventuallyPerfect", wrongSuspicions: 2 }, faults: {} },
    }),
    broken(
      "sabotage-copies-after-restart",
      "The replica takes over from a slow primary, restarts, and acknowledges that primary's grant",
      {
        constants: base, scenario: replicaRestarts, violates: "exclusive", steps: 12,
        target: "replica", bug: { restart: (_, state) => next(state) },
      },
    ),
    broken("sabotage-late-copy", "The replica accepts replication messages after it has taken over", {
      constants: base, violates: "exclusive", steps: 12, target: "replica",
      bug: {
        receive: {
          Copy: (original, state) =>
            andThen(
              original({ ...state, owner: null, serves: false }),
              (after) => next({ ...after, serves: state.serves }),
            ),
        },
      },
    }),
    broken(
      "sabotage-copies-second-grant",
      "The replica stores a second grant from a primary that has forgotten the first",
      {
        constants: base, scenario: replaced, violates: "exclusive", steps: 12,
        target: "replica", bug: { receive: { Copy: (original, state) => original({ ...state, owner: null }) } },
      },
    ),
    broken(
      "sabotage-listens-to-both",
      "A client that has failed over still accepts the primary's rejection, and so misses the replica's grant",
      {
        constants: base, violates: "serversEnd", steps: 14, target: "c",
        bug: {
          receive: { Refused: (_, state) => state.phase === "waiting" ? next({ ...state, phase: "idle" }) : ignore },
        },
      },
    ),
    broken(
      "sabotage-released-once",
      "The primary crashes with a client's release, and the client does not repeat it to the replica",
      {
        constants: base, violates: "serversEnd", steps: 13, target: "c",
        bug: { timers: { primary: (original, state) => without(original(), () => state.phase === "idle") } },
      },
    ),
    broken("sabotage-waits-for-ever", "A waiting client does not repeat its request to the replica after a failover", {
      constants: base, violates: "noDeadlock", steps: 6,
      target: "c", bug: { timers: { primary: (original) => without(original(), () => true) } },
    }),
    again(
      "sabotage-waits-for-ever-unfinished",
      "A client does not repeat its request after the failover, and never finishes",
      { repeats: "sabotage-waits-for-ever", violates: "clientsEnd", steps: 6 },
    ),
    again(
      "sabotage-waits-for-ever-waiting",
      "A client does not repeat its request after the failover, and keeps waiting",
      { repeats: "sabotage-waits-for-ever", violates: "nobodyWaits", steps: 6 },
    ),
  ],
})
