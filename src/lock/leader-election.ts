/**
 * # Leader election by lease
 *
 * Several copies of a program run, and one of them leads. It has written its name into a record, and renews that again and again; when the
 * record has not changed for the duration of a lease, another one takes it. After the package
 * [`leaderelection`](https://pkg.go.dev/k8s.io/client-go/tools/leaderelection) of client-go, the library of Kubernetes, and
 * Gray and Cheriton, *Leases* (SOSP 1989).
 *
 * **Promises** that no two believe that they lead, and that another one may lead when the leader is gone.
 *
 * **Assumes** that messages take no longer than is known, that clocks run apart no further than is known, and that no leader is paused.
 * Then a leader that gets no answer to a renewal steps down before any other may take over.
 *
 * **Does not promise** that without these: the package itself says that it does not guarantee that only one client acts as a leader. What a
 * leader does to others needs a fencing token; the record's version is one.
 *
 * | what is | must be |
 * |---|---|
 * | `retryPeriod`: every copy looks at the record so often | at least 1 |
 * | `renewDeadline`: a leader tries for so long to renew its lease, and begins a `retryPeriod` after the last renewal | more than 1.2 × `retryPeriod`, and than four messages take |
 * | `duration`: without a change of the record for so long, others may lead | more than `retryPeriod`, `renewDeadline` and the longest delay together: {@link leastDuration} |
 * | `timeout`: a copy that gets no answer from the record for so long looks at it again | at least 1; less than an answer takes costs messages |
 *
 * | client-go | here | shown by |
 * |---|---|---|
 * | a leader waits for `RetryPeriod` after a renewal, and only then counts `RenewDeadline` | so: it leads for the sum of both | `in-time-2`; where the lease is shorter, `wait-forgotten-2` |
 * | when a leader is gone, another one leads | so, in the end | `elected-again-2`; otherwise `sabotage-never-over` |
 * | `LeaseDuration` must be greater than `RenewDeadline` | that is not enough: the wait and the delay come on top | `no-margin-2` |
 * | `RenewDeadline` must be greater than 1.2 × `RetryPeriod`, or it is refused | a warning, or refused with `strict` | `healthy-1`; otherwise `too-short-to-renew-1` |
 * | 15, 10 and 2 seconds are usual | safe, as long as a message takes less than 3 seconds | |
 * | only one's own clock says whether the lease of another is over | so | `stamp-with-skew-2`, `stamp-store-crashes-2` |
 *
 * **A lease is judged by its change**, and not by the time that is written in it: that is a time of *another* machine's clock. A candidate
 * counts from when it has seen the record change, by its own clock. That is later than it was, and so the candidate is late and never
 * early. A candidate that compares the stamp with its own clock needs clocks that show the same, and a store that is always there: while it
 * is down, an update waits for it, and its stamp grows old.
 *
 * **Costs** 4 messages in 4 rounds for each renewal, and 2 messages for each look of a candidate.
 *
 * **Not in the package**: a leader there may write without reading first, and it may give the lease back when it stops. Candidates bound
 * their updates, without which there would be no end to the states.
 *
 * @module
 */
import { Data } from "effect"
import { names } from "../model/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Budget } from "../system/budget.ts"
import { type Clock, clock as clockOf } from "../system/clock.ts"
import type { Faults } from "../system/fault.ts"
import type { Network, Order } from "../system/network.ts"
import { system } from "../system/system.ts"
import type { Ticks } from "../system/ticks.ts"
import { leaderElectionCandidate, type LeaderLease } from "./leader-election/candidate.ts"
import { leaderElectionStore } from "./leader-election/store.ts"
import { leastLeaseGranted } from "./semaphore/lease.ts"

export { leaderElectionCandidate, type LeaderLease } from "./leader-election/candidate.ts"
export { LeaderElectionMessage } from "./leader-election/message.ts"
export { leaderElectionStore } from "./leader-election/store.ts"

/** Another one may lead before a leader has stepped down. */
export class NoTimeToStepDown extends Data.TaggedError("NoTimeToStepDown")<{
  readonly duration: number
  readonly renewDeadline: number
  readonly retryPeriod: number
  /** The least that the duration must be. */
  readonly least: number
}> {
  override get message(): string {
    const after = this.retryPeriod + this.renewDeadline
    return `a leader may be told of a renewal late, and steps down ${after} ticks after that, when its lease of ${this.duration} ` +
      `may be over for others; give a duration of ${this.least} or more, or say mayOverlap if that is what you want`
  }
}

/** A leader has no time to renew its lease: it steps down although nothing fails. */
export class NoTimeToRenew extends Data.TaggedError("NoTimeToRenew")<{
  readonly renewDeadline: number
  readonly retryPeriod: number
}> {
  override get message(): string {
    return `a leader steps down although nothing fails: it tries to renew its lease for ${this.renewDeadline} ticks, and looks at the record every ` +
      `${this.retryPeriod}; give a renewDeadline of more than 1.2 × the retryPeriod, as client-go asks for`
  }
}

/**
 * The least duration after which others may lead: a leader that hears of a renewal late has stepped down by then.
 *
 * A stamp is older than the renewal by the time that its message took, and is compared with another clock, which may have run away from
 * that of the leader all the time up to the horizon.
 *
 * @param lease - without a `retryPeriod` it is taken to be as long as the `renewDeadline`: client-go allows no such long one.
 * @param delay - how long messages take.
 *
 * @example
 * ```ts
 * import { leastDuration } from "touchstone/lock"
 *
 * leastDuration({ renewDeadline: 10, retryPeriod: 2, judgedBy: "change" }, {}, { min: 0, max: 1 }) // => 14
 * leastDuration({ renewDeadline: 2, retryPeriod: 1, judgedBy: "stamp" }, { horizon: 9, skew: 1 }, { min: 0, max: 1 }) // => 10
 * ```
 */
export const leastDuration = (
  { judgedBy, renewDeadline, retryPeriod = renewDeadline }:
    & Pick<LeaderLease, "judgedBy" | "renewDeadline">
    & Partial<Pick<LeaderLease, "retryPeriod">>,
  clock: Clock,
  delay: Ticks,
): number => {
  const least = leastLeaseGranted(retryPeriod + renewDeadline, clock, delay)
  if (judgedBy === "change") return least
  const { horizon = 0, rate } = clockOf(clock)
  return least + rate.max * delay.max + (rate.max - rate.min) * horizon
}

/**
 * A system that elects a leader by a lease: a `store`, and candidates `c1`, `c2`, ….
 *
 * @param definition - `candidates`: how many; the `lease`, and `mayOverlap`, which permits one without time to step down; how many
 *   `updates` of the record each candidate makes; the `network`, whose delay must be known; the `clock`, and the `faults`, which are none
 *   unless given. With `strict` it refuses each lease with which two may lead, or none for long. Without it, a duration that only forgets
 *   the `retryPeriod`, and a `renewDeadline` that is too short, are a warning in the report.
 * @throws {@link NoTimeToStepDown}; {@link NoTimeToRenew} if it is `strict`.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { leaderElection } from "touchstone/lock"
 *
 * const { definition } = leaderElection({
 *   candidates: 2,
 *   lease: { duration: 15, renewDeadline: 10, retryPeriod: 2, timeout: 5, judgedBy: "change" },
 *   strict: true,
 *   updates: 2,
 *   network: unordered({ delay: { min: 0, max: 1 } }),
 *   clock: {},
 * })
 * definition.processes.map(({ name }) => name) // => ["store", "c1", "c2"]
 * ```
 */
export const leaderElection = <O extends Order, C extends Clock>(
  { candidates, clock, faults = {}, lease, mayOverlap = false, network, strict = false, updates }: {
    readonly candidates: number
    readonly lease: LeaderLease
    readonly mayOverlap?: boolean
    readonly strict?: boolean
    readonly updates: Budget
    readonly network: Network<O, Ticks>
    readonly clock: C
    readonly faults?: Faults
  },
) => {
  const overlaps = new NoTimeToStepDown({ ...lease, least: leastDuration(lease, clock, network.delay) })
  // Programs that only forget the wait go on running, with a warning.
  const waitForgotten = lease.duration >= leastDuration({ ...lease, retryPeriod: 0 }, clock, network.delay)
  const tooShort = lease.duration < overlaps.least && !mayOverlap
  if (tooShort && (strict || !waitForgotten)) throw overlaps
  const tooHasty = lease.renewDeadline <= 1.2 * lease.retryPeriod
  const hasty = new NoTimeToRenew(lease)
  if (tooHasty && strict) throw hasty
  return system({
    name: "leader election by lease",
    processes: [
      named("store", leaderElectionStore()),
      ...names("c", candidates).map((name) => named(name, leaderElectionCandidate(name, "store", lease, updates))),
    ],
    network,
    clock,
    faults,
    alike: [names("c", candidates)],
    remarks: [...tooShort ? [overlaps.message] : [], ...tooHasty ? [hasty.message] : []],
  })
}
