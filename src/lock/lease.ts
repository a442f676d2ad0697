/**
 * Leases: locks that expire automatically. They depend on a bound on clock drift: Gray and Cheriton, *Leases: An
 * Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency* (SOSP 1989).
 *
 * Two clocks measure a lease. The client relies on it for a *term* that starts when it *sends* the request, the
 * earliest moment at which the lease can have been granted. The server counts from the *grant*. The client therefore
 * always stops first, whatever the message delay, provided that the clocks do not drift too far apart. The margin
 * between the term and the lease covers that drift.
 *
 * @module
 */
import { Data } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { range } from "../model/variables/domain.ts"
import { maxGlobalTicks, maxLocalTicks } from "../system/environment/clock-rate.ts"
import { type Clock, clock as clockOf } from "../system/environment/clock.ts"

/**
 * The duration of a lease at the server, and the term for which a client relies on it.
 *
 * @category Leases
 */
export interface Lease {
  /** In ticks of the client's clock, from sending the request. */
  readonly term: number
  /** In ticks of the server's clock, from the grant. */
  readonly lease: number
  /** Allows a lease that is too short. This is unsafe, and serves only to show why a margin is needed. */
  readonly mayOverlap?: boolean
}

/**
 * A lease can expire at the server while a client still relies on it.
 *
 * @category Errors
 */
export class LeaseTooShort extends Data.TaggedError("LeaseTooShort")<{
  readonly term: number
  readonly lease: number
  /** The minimum safe lease, or `Infinity` if there is none. */
  readonly least: number
}> {
  override get message(): string {
    const remedy = this.least === Infinity
      ? "give the clock jumps a finite total"
      : `give a lease of ${this.least} or more`
    return `a lease of ${this.lease} ticks may expire at the server while a client still relies on it for its term of ${this.term}, with ` +
      `these clocks; ${remedy}, or set mayOverlap to allow it`
  }
}

/**
 * The minimum lease that outlasts a client's term. It is the time that the fastest clock advances until the slowest
 * clock has measured the term and the client's timer has fired, possibly late, plus one tick, because events within a
 * tick are unordered. With a skew, each clock can move by twice the skew in the meantime. Each jump either sets the
 * client's clock back or the server's forward, whichever is worse. With unbounded jumps no lease is long enough, and
 * the result is `Infinity`.
 *
 * The result is rounded up to whole ticks of the global clock, so it is also safe for real clocks, which run
 * continuously. That can add about `rate.max` ticks, so give real clocks a rate near 1: a term of 150 needs a lease of
 * 153 with rates of 0.99 to 1, but of 201 with rates of 99 to 100.
 *
 * @param term - how long the client relies on the lease, in ticks of its own clock.
 *
 * @category Leases
 * @example
 * ```ts
 * import { minLease } from "touchstone/lock"
 *
 * minLease(2, {}) // => 3
 * minLease(4, { rate: { min: 2, max: 3 }, late: 1 }) // => 10
 * minLease(10_000, { rate: { min: 0.99, max: 1.01 } }) // => 10205
 * minLease(2, { horizon: 9, skew: 1 }) // => 7
 * minLease(2, { horizon: 9, jumps: { total: 1, by: [-5, 3] } }) // => 8
 * ```
 */
export const minLease = (term: number, clock: Clock): number => {
  const { jumps, late, rate, skew } = clockOf(clock)
  const [back, ahead] = [Math.max(0, ...jumps.by.map((by) => -by)), Math.max(0, ...jumps.by)]
  if (jumps.total === "unbounded" && back + ahead > 0) return Infinity
  const total = jumps.total === "unbounded" ? 0 : jumps.total
  const leases = range(0, total).map((atClient) =>
    maxLocalTicks(maxGlobalTicks(term + late + atClient * back, rate), rate) + (total - atClient) * ahead
  )
  return Math.max(...leases) + 4 * skew + 1
}

/**
 * Checks that a lease is long enough for its term, and returns it.
 *
 * @param clock - the clocks of the client and of the server.
 * @throws {@link LeaseTooShort} when it is too short and `mayOverlap` is not set; InvalidDefinition when a time is not
 *   a positive integer, or the clock is invalid.
 *
 * @category Leases
 * @example
 * ```ts
 * import { validateLease } from "touchstone/lock"
 * import { Result } from "effect"
 *
 * validateLease({ term: 2, lease: 3 }, {}).lease // => 3
 * Result.try(() => validateLease({ term: 2, lease: 2 }, {}))._tag // => "Failure"
 * ```
 */
export const validateLease = (lease: Lease, clock: Clock): Lease => {
  knownOptions("a lease", lease, ["term", "lease", "mayOverlap"])
  wholeNumber("the term of a lease", lease.term, 1)
  wholeNumber("a lease", lease.lease, 1)
  const least = minLease(lease.term, clock)
  if (lease.lease < least && lease.mayOverlap !== true) throw new LeaseTooShort({ ...lease, least })
  return lease
}

/** The keys of a lease, for validating options. */
export const LEASE_KEYS: ReadonlyArray<string> = ["term", "lease", "mayOverlap"]
