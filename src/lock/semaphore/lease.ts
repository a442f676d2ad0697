/**
 * The minimum lease for locks whose clients wait in a queue.
 *
 * @module
 */
import { knownOptions } from "../../model/validation/options.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { maxLocalTicks } from "../../system/environment/clock-rate.ts"
import { type Clock, clock as clockOf } from "../../system/environment/clock.ts"
import { type Ticks, ticks } from "../../system/process/ticks.ts"
import { type Lease, LeaseTooShort, minLease } from "../lease.ts"

/**
 * The minimum lease for a client that counts its term from *receiving* the grant, because it may have queued for long.
 * It is {@link minLease} plus the maximum delay of the grant.
 *
 * @param term - how long the client relies on the lease, in ticks of its own clock.
 * @param delay - the message delay, in ticks of the global clock.
 *
 * @category Shared locks
 * @example
 * ```ts
 * import { minLeaseGranted } from "touchstone/lock"
 *
 * minLeaseGranted(4, { rate: { min: 2, max: 3 }, late: 1 }, { min: 0, max: 1 }) // => 13
 * ```
 */
export const minLeaseGranted = (term: number, clock: Clock, delay: Ticks): number => {
  const { max } = ticks("the delay of messages", delay, { min: 0, max: 1 })
  return minLease(term, clock) + maxLocalTicks(max, clockOf(clock).rate)
}

/**
 * Checks that a lease is long enough for its term, and returns it.
 *
 * @throws {@link LeaseTooShort} when it is too short and `mayOverlap` is not set; InvalidDefinition when a time is not
 *   an integer.
 *
 * @category Shared locks
 * @example
 * ```ts
 * import { validateGrantedLease } from "touchstone/lock"
 *
 * validateGrantedLease({ term: 1, lease: 3 }, {}, { min: 0, max: 1 }).lease // => 3
 * ```
 */
export const validateGrantedLease = (lease: Lease, clock: Clock, delay: Ticks): Lease => {
  knownOptions("a lease", lease, ["term", "lease", "mayOverlap"])
  wholeNumber("the term of a lease", lease.term, 1)
  wholeNumber("a lease", lease.lease, 1)
  const least = minLeaseGranted(lease.term, clock, delay)
  if (lease.lease < least && lease.mayOverlap !== true) throw new LeaseTooShort({ ...lease, least })
  return lease
}
