/**
 * Raft's timeouts, and the bound on a leader's lease.
 *
 * @module
 */
import { Data } from "effect"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { onSlowestClock } from "../../system/environment/clock-rate.ts"
import { clock as clockOf } from "../../system/environment/clock.ts"
import { HEARTBEAT_RULE, type TimerRule } from "../../system/process/timer-rule.ts"
import { type HeartbeatClock, minTimeout, TimeoutTooShort } from "../heartbeat.ts"

/**
 * The timeouts of a Raft server, in ticks of its clock.
 *
 * @category Raft
 */
export interface RaftTiming {
  /** The interval between a leader's heartbeats. */
  readonly heartbeat: number
  /** The shortest election timeout: how long a follower waits for a heartbeat. */
  readonly election: number
  /**
   * The maximum that is added to the election timeout, pseudo-randomly for each server and term. It should be well
   * above a round trip. Default: `election - 1`, which gives the paper's range from T to 2T.
   */
  readonly jitter?: number
}

/**
 * The lease could still be valid at the old leader after a new one is elected.
 *
 * @category Errors
 */
export class LeaseTooLong extends Data.TaggedError("LeaseTooLong")<{
  readonly lease: number
  /** The shortest election timeout. */
  readonly election: number
  /** The longest safe lease. */
  readonly longest: number
}> {
  override get message(): string {
    return `a lease of ${this.lease} ticks may outlast an election timeout of ${this.election}, and allow stale reads; ` +
      `give a lease of at most ${this.longest}, or set allowUnsafeTiming to accept that`
  }
}

/**
 * The longest safe lease: the election timeout divided by the bound on clock drift (Ongaro 2014, section 6.4.1). This
 * many ticks of the slowest clock pass no later than the election timeout does on the fastest one. The result is 0 if
 * no lease is safe.
 *
 * Late timers do not shorten it, because the leader asks at each read whether its lease is due. If your own leader
 * relies on a timer's callback instead, also subtract the time by which that timer can be late.
 *
 * @param election - the shortest election timeout, in ticks of a follower's clock.
 * @category Raft
 *
 * @example
 * ```ts
 * import { longestLease } from "touchstone/replication"
 *
 * longestLease(10, {}) // => 10
 * longestLease(150, { rate: { min: 0.99, max: 1 } }) // => 148
 * ```
 */
export const longestLease = (election: number, clock: HeartbeatClock): number => {
  const { rate } = clockOf(clock)
  // Only the ratio of the rates counts. A model's timers fire at whole global ticks, but real ones fire in between, so
  // the timeout must not be rounded up to such a tick.
  return onSlowestClock(wholeNumber("the election timeout", election, 1), rate)
}

/**
 * Checks that an undelayed heartbeat arrives before the election timeout, and that the lease ends before that timeout.
 *
 * @throws {@link TimeoutTooShort}, {@link LeaseTooLong}
 */
export const checkTiming = (
  { clock = {}, election, heartbeat, lease }: RaftTiming & {
    readonly lease: number
    readonly clock: HeartbeatClock | undefined
  },
): void => {
  const least = minTimeout(heartbeat, clock, { min: 0, max: 0 })
  if (election < least) throw new TimeoutTooShort({ period: heartbeat, timeout: election, least })
  const longest = longestLease(election, clock)
  if (lease > longest) throw new LeaseTooLong({ lease, election, longest })
}

const LEASE_RULE: TimerRule = {
  shorter: "lease",
  longer: "election",
  protects: "safety",
  otherwise: "a deposed leader may serve stale reads",
}

/** The rules of {@link checkTiming}, for real durations. Without lease reads, the lease timer is never set. */
export const timerRulesOf = (lease: number): ReadonlyArray<TimerRule> =>
  lease > 0 ? [HEARTBEAT_RULE, LEASE_RULE] : [HEARTBEAT_RULE]
