/**
 * Failover: a server stops, restarts, joins or is only slow, and the operator moves the lead; and the ways in which products have lost data or stood still by it, each
 * with the safeguard that was missing.
 *
 * @module
 */
import { askedAndReplied } from "../../../spec/consensus/replicated-log.ts"
import {
  backupsAreCopies,
  failoverProperties,
  leadMoves,
  leadsUndisturbed,
  mayTakeOver,
  nobodyWaits,
  primaryBackupProperties,
  regainsCopies,
  replicatedService,
  serviceAnswers,
  viewsChange,
  watchesItsOwn,
} from "../../../spec/replication/index.ts"
import { type Detector, type DetectorKind, type Faults, fifo, names, range, register } from "../../../src/index.ts"
import {
  failover,
  failoverByHeartbeats,
  type HeartbeatClock,
  leastTimeout,
  type Safeguards,
} from "../../../src/replication/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, suite } from "../../suite-definition/suite.ts"
import { type Claim, claims, type Timing } from "../claims.ts"
import { atLeast } from "../constants.ts"
import { failoverPage } from "./failover/page.ts"

const constants = {
  servers: atLeast(1, "servers that have the state at first"),
  spares: atLeast(0, "servers that join them"),
  writers: atLeast(0, "clients that write"),
  readers: atLeast(0, "clients that read"),
  failures: atLeast(0, "servers that fail, or are taken for failed, one after the other or at once"),
  promotions: atLeast(0, "how often the operator asks for another primary"),
}

type Constants = ConstantsOf<typeof constants>

/** What goes wrong, who finds out, and which safeguards are missing. */
interface Circumstances extends Timing {
  readonly detector?: DetectorKind | Detector
  readonly faults?: Faults
  readonly without?: ReadonlyArray<keyof Safeguards>
  /** Where there is a clock, servers find out by heartbeats. */
  readonly clock?: HeartbeatClock
  /** By how many ticks the time-out for these is too short. */
  readonly missing?: number
}

const object = register("v0")
const delay = { min: 0, max: 1 }
const period = 2

const serversOf = ({ servers, spares }: Constants) => names("s", servers + spares)
const clientsOf = ({ readers, writers }: Constants) => names("c", writers + readers)

const services = (
  constants: Constants,
  { clock, detector = "perfect", faults = {}, missing = 0, without = [] }: Circumstances,
) => {
  const service = {
    object,
    servers: serversOf(constants),
    members: names("s", constants.servers),
    clients: [
      ...range(1, constants.writers).map((writer) => ({
        operations: [{ _tag: "Write", value: `v${writer}` }],
        requests: 1,
      })),
      ...range(1, constants.readers).map(() => ({ operations: [{ _tag: "Read" }], requests: 1 })),
    ],
    ...constants.promotions > 0 && { promotions: constants.promotions },
    safeguards: Object.fromEntries(without.map((safeguard) => [safeguard, false])),
    faults,
    recording: askedAndReplied,
  }
  if (clock === undefined) return failover({ ...service, network: fifo(), detector })
  return failoverByHeartbeats({
    ...service,
    clock,
    network: fifo({ delay }),
    period,
    timeout: leastTimeout(period, clock, delay) - missing,
    mayBeWrong: missing > 0,
  })
}

type Claims = Claim<ReturnType<typeof services>, Constants, Circumstances>

/** Also where the primary answers before its replicas have the request. */
const safe: Claims = (system, constants) => ({
  ...replicatedService(system, { object, requests: constants.writers + constants.readers }),
  ...primaryBackupProperties(system, serversOf(constants), "manager"),
  ...failoverProperties(system, serversOf(constants)),
  nobodyWaits: nobodyWaits(system, clientsOf(constants)),
  regainsCopies: regainsCopies(system, serversOf(constants)),
})
const copied: Claims = (system, constants, { faults = {} }) => ({
  mayTakeOver: mayTakeOver(system, serversOf(constants), { restarts: "crashRecovery" in faults }),
})
const answers: Claims = (system, constants) => ({ answers: serviceAnswers(system, clientsOf(constants)) })
const undisturbed: Claims = (system, constants) => ({ undisturbed: leadsUndisturbed(system, serversOf(constants)) })

/** A spare and a promotion cost one view each; a server that fails one without it, and one to join again. */
const orderly: Claims = (system, constants) => ({
  ...backupsAreCopies(system, serversOf(constants)),
  ...viewsChange(system, {
    changes: constants.spares + constants.promotions + 2 * constants.failures,
    views: "manager",
  }),
  watchesItsOwn: watchesItsOwn(system, serversOf(constants)),
})
/** Where nobody joins or comes back. */
const moved: Claims = (system, { failures, promotions }) => ({ leadMoves: leadMoves(system, failures + promotions) })

const { claiming, violating } = claims(services, [safe, copied, answers, undisturbed], {})

type Missing = ReadonlyArray<keyof Safeguards>

/** Servers stop. */
const stops = (without: Missing = []) => (constants: Constants): Circumstances => ({
  faults: { crashStop: { total: constants.failures, of: serversOf(constants) } },
  without,
})
/** Nobody fails; somebody is taken for failed, or cannot be heard, and goes on. */
const slow = (without: Missing = []) => ({ failures }: Constants): Circumstances => ({
  detector: { kind: "eventuallyPerfect", wrongSuspicions: failures },
  without,
})
/** Servers restart, and have lost their state. */
const restarts = (constants: Constants): Circumstances => ({
  faults: { crashRecovery: { total: constants.failures, of: serversOf(constants) } },
})
const beating = (constants: Constants): Circumstances => ({ ...stops()(constants), clock: {} })

const base = { servers: 2, spares: 0, writers: 1, readers: 0, failures: 1, promotions: 0 }
const reads = { ...base, readers: 1 }
const twice = { ...base, failures: 2 }
const joins = { ...base, spares: 1 }
/** Nobody fails, and the operator moves the lead. */
const moves = { ...base, failures: 0, promotions: 1 }
const movesToSpare = { ...moves, spares: 1 }
/** Nobody asks for anything: this is about who leads. */
const idle = { ...moves, failures: 1, writers: 0 }

/** The suite `replication/failover`. */
export const failoverSuite: Suite = suite({
  name: "replication/failover",
  aliases: ["failover"],
  description: "A service whose servers watch each other, and one of which takes over when the primary is not heard of",
  source: "Lin, Yang, Zhang and Zhou, PacificA: Replication in Log-Based Distributed Storage Systems (2008)",
  constants,
  configurations: [
    holds("stops", reads, claiming(stops(), safe, copied, answers), 3576, 10292, 19),
    holds("restarts", base, claiming(restarts, safe, copied, answers, orderly), 1786, 4659, 22),
    holds("only-slow", reads, claiming(slow(), safe, copied, answers), 94770, 368047, 28),
    holds(
      "two-replicas-stop",
      { ...base, servers: 3 },
      claiming(stops(), safe, copied, answers, orderly, moved),
      1994,
      5952,
      18,
    ),
    holds("two-of-three-stop", { ...twice, servers: 3 }, claiming(stops(), safe, copied, answers), 18684, 62489, 26),
    holds(
      "two-replicas-slow",
      { ...base, servers: 3 },
      claiming(slow(), safe, copied, answers, orderly),
      12392,
      42524,
      25,
    ),
    holds(
      "moved-twice",
      { ...moves, promotions: 2 },
      claiming({}, safe, copied, answers, orderly, moved),
      1170,
      3004,
      26,
    ),
    holds(
      "moved-and-stops",
      { ...moves, failures: 1 },
      claiming(stops(), safe, copied, answers, orderly, moved),
      2934,
      7716,
      25,
    ),
    holds("moved-and-slow", { ...moves, failures: 1 }, claiming(slow(), safe, copied, answers), 12515, 39983, 29),
    holds("moved-to-joining", movesToSpare, claiming({}, safe, copied, answers, orderly), 11281, 38270, 28),

    holds("idle-moved-and-restarts", idle, claiming(restarts, safe, copied, orderly), 1281),
    holds("idle-moved-and-slow", { ...idle, servers: 1, spares: 1 }, claiming(slow(), safe, copied, orderly), 456),

    // The operator moves the lead, and the primary has answered for what it had alone: redis/redis#6062.
    violating("moved-behind-its-back", moves, "keepsAcknowledged", 6, { without: ["waitsForCopies", "handsOver"] }),
    holds("handed-over", moves, claiming({ without: ["waitsForCopies"] }, safe, answers, orderly, moved), 145, 302, 16),
    holds(
      "moved-after-copy",
      moves,
      claiming({ without: ["handsOver"] }, safe, copied, answers, orderly, moved),
      103,
      196,
      13,
    ),

    // The old primary gets the lead back with its old state: patroni/patroni#2787.
    violating("stale-primary-wins", { ...twice, writers: 0 }, "isSuccessor", 5, slow(["comparesViews"])),
    holds("stale-primary-refused", twice, claiming(slow(), safe, copied, answers), 31119, 113199, 30),

    // A primary that reaches nobody goes on alone, and answers: elastic/elasticsearch#14252.
    violating("isolated-primary-answers", base, "mayTakeOver", 4, slow(["waitsForManager"])),
    holds("isolated-primary-waits", base, claiming(slow(), safe, copied, answers, orderly), 884, 2215, 19),

    // The lead goes to a server that has nothing yet: rabbitmq/rabbitmq-server#2749.
    violating("moved-to-empty", { ...movesToSpare, writers: 0 }, "leadsWithState", 3, {
      without: ["leadsWithState", "handsOver"],
    }),
    holds(
      "moved-when-complete",
      movesToSpare,
      claiming({ without: ["handsOver"] }, safe, copied, answers),
      16091,
      59419,
      25,
    ),

    // A replica has not heard of the last view, is refused, and is not told why: valkey-io/valkey#2169.
    violating("never-elected", joins, "nobodyWaits", 6, stops(["tellsRefused"])),
    holds("elected-when-told", joins, claiming(stops(), safe, copied, answers), 44174, 173774, 30),

    // A replica that leads the next view still confirms what the old primary copies to it.
    violating("not-fenced", base, "keepsAcknowledged", 8, slow(["fences"])),

    holds("heartbeats", base, claiming(beating, safe, copied, answers, undisturbed, orderly, moved), 1404, 3990, 25),
    // A heartbeat comes just too late.
    violating("heartbeats-too-rare", base, "undisturbed", 9, { clock: {}, missing: 1 }),
  ],
  unreachable: { "s3 receives HandOver": "the lead moves once, to the third server and not from it" },
  page: failoverPage,
})
