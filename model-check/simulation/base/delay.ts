/**
 * How long a late message, a pause or a downtime lasts.
 *
 * A delay ends by `maxDelay`. Unless the user has set that bound, the search may then prolong the delay once, so that it
 * outlasts the program's long timeouts and leases. Each instant within a delay is a schedule of its own, so a delay
 * is prolonged only if it can get there in a bounded number of them.
 *
 * @module
 */

/** The interval in which a delayed event happens: after `since`, and by `until`. */
export interface Delay {
  readonly since: number
  until: number
  /** Present if a fault budget paid for the delay, so that `maxDelay` bounds it. */
  readonly stage?: "bounded" | "prolonged"
  /** The end of the prolonged delay, if the search may prolong it at `until`. */
  extension?: number | undefined
  /** The number of instants that have passed since it was prolonged. */
  instants?: number
  /** Whether it may also end at `since`, as that of a request whose call has failed may. */
  readonly isOptional?: boolean
}

/** Whether a delay may end before its time. One that was just prolonged has had its chance at this instant. */
export const mayEnd = ({ instants, isOptional, since }: Delay, now: number): boolean =>
  (since < now || isOptional === true) && instants !== 0

/**
 * The longest lease that expires during a prolonged delay, in milliseconds. A lease that is measured with the clock has
 * no timer that would tell its length. Longer periods are typically the retention of idempotency keys, which correct
 * code may rely on.
 */
export const LONGEST_LEASE = 3_600_000

/** A timeout or lease must be within this many periods of the shortest timer, which may be a heartbeat. */
const REACH = 100

/** A prolonged delay ends after this many instants. It leaves room for what follows the timeout. */
export const MAX_INSTANTS = 2 * REACH

/**
 * The end of a delay that is prolonged at its bound, or nothing if no timeout or lease is within reach.
 *
 * @param readsClock - whether the program has read the clock, and so may have a lease.
 */
export const extensionOf = (
  { since, until }: Delay,
  events: ReadonlyArray<{ readonly timer?: { readonly delay: number; readonly due: number } | undefined }>,
  readsClock: boolean,
): number | undefined => {
  const bound = until - since
  const timers = events.flatMap(({ timer }) => timer ?? [])
  const reach = until + REACH * timers.reduce((shortest, { delay }) => Math.min(shortest, delay), Infinity)
  const leaseEnd = since + LONGEST_LEASE + 1
  const timeouts = timers.filter(({ delay, due }) => delay >= bound && due <= reach)
  if (timeouts.length === 0 && !(readsClock && leaseEnd <= reach)) return undefined
  return timeouts.reduce((end, { due }) => Math.max(end, due + bound), leaseEnd)
}
