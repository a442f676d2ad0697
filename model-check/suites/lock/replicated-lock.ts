/**
 * A lock on a server that fails over to its replica: given twice where the primary answers before it has copied, exclusive where it does not;
 * and ways to break that.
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
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { claims, type Timing } from "../claims.ts"
import { atLeast } from "../constants.ts"
import { next, without } from "../sabotage.ts"
import { replicatedLockPage } from "./replicated-lock/page.ts"

const constants = { clients: atLeast(2, "clients"), requests: atLeast(1, "requests of each client") }

type Constants = ConstantsOf<typeof constants>

/** What goes wrong: the primary fails, and all find out that it has, unless something else is given. */
interface Circumstances extends Timing {
  /** When the primary answers: after it has copied what it did, unless given. */
  readonly answers?: ReplicatedLockAnswers
  readonly detector?: DetectorKind | Detector
  readonly faults?: Faults
}

const locks = (
  constants: Constants,
  { answers = "afterCopy", detector = "perfect", faults = { crashStop: { total: 1, of: ["primary"] } } }: Circumstances,
) => replicatedLock({ ...constants, answers, detector, faults })

const whole = (system: ReturnType<typeof locks>, { clients, requests }: Constants): Properties => ({
  ...mutualExclusion(system),
  noDeadlock: noDeadlock(system),
  ...replicatedLockWaits(system),
  clientsEnd: endsIn(system, names("c", clients), { phase: "idle", requests }),
  serversEnd: endsIn(system, ["primary", "replica"], { owner: null }),
})

const { broken, claiming, violating } = claims(locks, [whole], {})

/**
 * The primary is taken for failed by some, and goes on to serve others. Who waits for a copy that the replica no longer takes may wait until
 * it takes the primary for failed too.
 */
const suspected = claiming({ detector: "unreliable", faults: {} }, mutualExclusion)

/**
 * The primary and the clients crash and restart. Whoever watches the primary finds that it has failed, though it is up again. In the end nobody owns
 * the lock, or waits for it.
 */
const restarting = claiming(({ clients }) => ({
  detector: { kind: "perfect", recovered: "suspected" },
  faults: { crashRecovery: { total: 2, each: 1, of: ["primary", ...names("c", clients)] } },
}), (system, constants) => {
  // Who has restarted is `releasing` forever.
  const { clientsEnd: _, noDeadlock: __, ...claimed } = whole(system, constants)
  const nobodyWaits = system.deadlockFree(({ phase, status }) =>
    names("c", constants.clients).every((client) => status[client] !== "up" || phase[client] !== "waiting")
  )
  return { ...claimed, nobodyWaits }
})

const base = { clients: 2, requests: 1 }

/** The suite `lock/replicated-lock`. */
export const replicatedLockSuite: Suite = suite({
  name: "lock/replicated-lock",
  page: replicatedLockPage,
  aliases: ["replicated-lock"],
  description: "A lock on a server that fails over to its replica, before and after it has copied",
  source: "the documentation of Redis, Distributed Locks with Redis",
  constants,
  configurations: [
    // The primary had told nobody of a lock that the replica did not know of.
    holds("fails-over-2", { ...base, requests: 2 }, claiming({}, whole), 8358, 32806, 31),
    holds("wrongly-suspected-2", { ...base, requests: 2 }, suspected, 15703, 55100, 31),
    holds("restarts-2", base, restarting, 36138, 151673, 25),
    // The primary answers at once, and fails before it has copied what it did.
    violating("lost-in-failover-2", base, "exclusive", 9, { answers: "atOnce" }),
    // The primary answers at once, and does not even fail: it is only taken for failed.
    violating("only-slow-2", base, "exclusive", 8, {
      answers: "atOnce",
      detector: { kind: "eventuallyPerfect", wrongSuspicions: 2 },
      faults: {},
    }),
    // The replica takes copies also when it serves clients.
    broken("sabotage-late-copy", base, "exclusive", 12, "replica", {
      receive: {
        Copy: (usual, state) =>
          andThen(usual({ ...state, serves: false }), (after) => next({ ...after, serves: state.serves })),
      },
    }),
    // A client that has asked the replica listens to the primary too. When the replica gives it the lock, it knows of that no more.
    broken("sabotage-listens-to-both", base, "serversEnd", 14, "c", {
      receive: { Refused: (_, state) => state.phase === "waiting" ? next({ ...state, phase: "idle" }) : ignore },
    }),
    // The primary has failed with the release of a client, which does not release the lock again.
    broken("sabotage-released-once", base, "serversEnd", 13, "c", {
      timers: { primary: (usual, state) => without(usual(), () => state.phase === "idle") },
    }),
    // A client that waits for the primary does not ask the replica when that has failed.
    broken("sabotage-waits-for-ever", base, "noDeadlock", 6, "c", {
      timers: { primary: (usual) => without(usual(), () => true) },
    }),
  ],
})
