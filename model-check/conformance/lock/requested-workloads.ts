/**
 * The lock kit's workloads for a failover and for wrong clocks. Times are percentages of the lease.
 *
 * @module
 */
import type { AcquireMethod, LockFeatures } from "./lock-subject.ts"
import {
  applicable,
  BARE_MAJORITY,
  EXPIRIES,
  type Script,
  withOccupants,
  type Workloads,
  workloadsOf,
} from "./lock-workloads.ts"

/** What these workloads must know beyond a lock's features. */
interface Surroundings {
  /** The number of Redis servers. */
  readonly servers: number
  /** One millisecond, as a percentage of the lease. */
  readonly millisecond: number
  /** As a percentage of the lease. */
  readonly maxSkew: number
}

const FAILOVER = ["failover"] as const
const CLOCKS = ["skew", "jump"] as const

/** The times of the usual first renewals. A lease is oldest just before one. */
const RENEWALS = [25, 100 / 3, 50, 200 / 3, 80]

const failoverWorkloads = (features: LockFeatures, method: AcquireMethod, { servers }: Surroundings): Workloads => {
  const { canExtend, hasSharedMode, isLeased, mayPartition, renews } = features
  const workloads = workloadsOf({ method })
  const minority = Math.floor((servers - 1) / 2)
  const contest: ReadonlyArray<Script> = [[0, [60]], [20, [10]]]
  const { grant, release, rival } = BARE_MAJORITY
  const scripted = workloadsOf({ method, lateServers: minority }, 0)
  return applicable(
    // The failover of a minority is harmless unless the holder has a bare majority. With several servers, the search
    // would use up its budget on earlier failovers, so this one is scripted.
    minority > 0 && scripted([["late", "failover"]], [grant, [90]], [rival, [10]], [0, [release]]),
    // Lost requests leave a bare majority too. The rival comes before any retry.
    minority > 0 && mayPartition && workloadsOf({ method, missedServers: minority })(FAILOVER, [0, [60]], [1, [10]]),
    workloads(FAILOVER, ...contest),
    // A client must not ignore the result of WAIT.
    workloadsOf({ method, hasLag: true })(FAILOVER, [0, [90]], [30, [10]]),
    // Rivals that split the servers between them leave the winner with a bare majority too.
    workloads(FAILOVER, [0, [90]], [0, [10]]),
    isLeased && canExtend && workloads(FAILOVER, [0, [70, 90]], [110, [10]]),
    renews && workloads(FAILOVER, [0, [190]], [110, [10]]),
    hasSharedMode && [[0], [1]].flatMap((readers) => workloadsOf({ method, readers })(FAILOVER, ...contest)),
  )
}

const clockWorkloads = (features: LockFeatures, method: AcquireMethod, surroundings: Surroundings): Workloads => {
  const { maxSkew, millisecond } = surroundings
  const { canExtend, detectsLoss, hasSharedMode, isLeased, mayPartition, renews } = features
  const plan = { method, isExact: true }
  const workloads = workloadsOf(plan)
  const partitioned = workloadsOf({ ...plan, isPartitioned: true }, 1 / 3)
  /** A rival arrives in the last millisecond before a time, which exposes the smallest error of a clock. */
  const until = (end: number): ReadonlyArray<Script> => [[0, [end]], [end - millisecond, [10]]]
  return applicable(
    workloads(CLOCKS, ...until(100)),
    // A token, or the order of a queue, may come from the date.
    workloads(CLOCKS, [0, [0], [10]], [2 * millisecond, [10]]),
    isLeased && canExtend && workloads(CLOCKS, [0, [70, 100]], [170 - millisecond, [10]]),
    renews && RENEWALS.flatMap((time) => workloadsOf(plan, 1 / 3)(["skew"], ...until(time))),
    renews && workloads(CLOCKS, [0, [250]], [190, [10]]),
    // A holder whose clock is set back trusts its lease for too long.
    isLeased && detectsLoss && workloads(CLOCKS, [0, [100 + 2 * millisecond]], [100 + millisecond, [10]]),
    // The store may keep a lease for longer than the subject declares, but by less than the clock is set back.
    isLeased && detectsLoss && !renews && maxSkew > 3 * millisecond &&
      workloads(["jump"], ...until(100 + maxSkew - millisecond)),
    isLeased && detectsLoss && canExtend &&
      workloads(["jump"], [0, [70, 100 + 2 * millisecond]], [170 + millisecond, [10]]),
    renews && detectsLoss && mayPartition && EXPIRIES.flatMap((end) => partitioned(["jump"], ...until(end))),
    renews && detectsLoss && mayPartition &&
      workloadsOf({ method, isPartitioned: true })(CLOCKS, [0, [300]], [160, [99]]),
    hasSharedMode && [[0], [1]].flatMap((readers) => workloadsOf({ ...plan, readers })(CLOCKS, ...until(100))),
  )
}

const electionWorkloads = ({ mayPartition }: LockFeatures): Workloads => {
  const [method, leader]: [AcquireMethod, Script] = ["isHeld", [0, [100]]]
  const partitioned = workloadsOf({ method, isPartitioned: true })
  return applicable(
    workloadsOf({ method })([...FAILOVER, ...CLOCKS], leader, [10, [0]]),
    workloadsOf({ method, hasLag: true })(FAILOVER, leader, [10, [0]]),
    // Only a leader that cannot renew its lease depends on a clock for the end of its term.
    mayPartition && partitioned(CLOCKS, leader, [45, [0]]),
    mayPartition && partitioned(["skew"], leader, ...EXPIRIES.map((end): Script => [end - 2, [0]])),
    mayPartition && partitioned(["jump"], leader, ...EXPIRIES.map((end): Script => [end, [0]])),
  )
}

/** The workloads that a lock's features call for, under the faults that a test can request. */
export const requestedWorkloads = (features: LockFeatures, surroundings: Surroundings): Workloads => {
  if (features.methods[0] === "isHeld") return electionWorkloads(features)
  return features.methods
    .flatMap((method) => [failoverWorkloads, clockWorkloads].flatMap((list) => list(features, method, surroundings)))
    .map((workload) => withOccupants(workload, features.permits))
}
