/**
 * How long servers of Raft wait, and how long a lease may be.
 *
 * @module
 */
import { Data } from "effect"
import { clock as clockOf } from "../../system/clock.ts"
import { wholeTicks } from "../../system/ticks.ts"
import { type HeartbeatClock, leastTimeout, TimeoutTooShort } from "../heartbeat.ts"

/** How long a server waits, in ticks of its clock. */
export interface RaftTiming {
  /** From one heartbeat of a leader to the next. */
  readonly heartbeat: number
  /** For a heartbeat, before it becomes a candidate. */
  readonly election: number
}

/** A leader could believe in its lease when another one leads. */
export class LeaseTooLong extends Data.TaggedError("LeaseTooLong")<{
  readonly lease: number
  /** The time-out of those who have promised. */
  readonly election: number
  /** The longest that the lease may be. */
  readonly longest: number
}> {
  override get message(): string {
    return `a lease of ${this.lease} ticks may last longer than the promises for it, which end with an election time-out of ${this.election}; ` +
      `give a lease of at most ${this.longest}, or say mayBeWrong if that is what you want`
  }
}

/**
 * The longest safe lease: the election timeout divided by the bound on clock drift (Ongaro 2014, section 6.4.1). This
 * many ticks of the slowest clock pass no later than the election timeout does on the fastest one. The result is 0 if
 * no lease is safe.
 *
 * @param election - the shortest election timeout, in ticks of a follower's clock.
 * @category Raft
 *
 * @example
 * ```ts
 * import { longestLease } from "touchstone/replication"
 *
 * longestLease(10, {}) // => 10
 * longestLease(150, { rate: { min: 99, max: 100 } }) // => 148
 * ```
 */
export const longestLease = (election: number, clock: HeartbeatClock): number => {
  const { rate } = clockOf(clock)
  // Only the ratio of the rates counts. A model's timers fire at whole global ticks, but real ones fire in between, so
  // the timeout must not be rounded up to such a tick.
  return Math.floor(wholeTicks("the election timeout", election, 1) * rate.min / rate.max)
}

/**
 * Checks that a server hears a heartbeat before its time-out, if that takes no time, and that a lease ends before the promises for it.
 *
 * @throws {@link TimeoutTooShort}, {@link LeaseTooLong}
 */
export const checkTiming = (
  { clock = {}, election, heartbeat, lease }: RaftTiming & {
    readonly lease: number
    readonly clock: HeartbeatClock | undefined
  },
): void => {
  const least = leastTimeout(heartbeat, clock, { min: 0, max: 0 })
  if (election < least) throw new TimeoutTooShort({ period: heartbeat, timeout: election, least })
  const longest = longestLease(election, clock)
  if (lease > longest) throw new LeaseTooLong({ lease, election, longest })
}
