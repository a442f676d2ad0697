/**
 * How long a candidate may wait for the confirmation of an update, and still step down before its lease expires.
 *
 * @module
 */
import { maxLocalTicks, minLocalTicks } from "../../system/environment/clock-rate.ts"
import { type Clock, clock as clockOf } from "../../system/environment/clock.ts"
import type { Ticks } from "../../system/process/ticks.ts"
import { minLease } from "../lease.ts"
import type { ElectionLease } from "./candidate.ts"

/** How far two clocks can drift apart before the horizon. */
export const driftOf = (clock: Clock): number => {
  const { horizon, rate } = clockOf(clock)
  if (rate.max === rate.min) return 0
  return horizon === undefined ? Infinity : maxLocalTicks(horizon, rate) - minLocalTicks(horizon, rate)
}

/**
 * The longest `confirmationTimeout` that is safe under any message delay. It always exceeds a timely round trip, so it
 * is safe only if the lease has at least the `safeDuration`.
 */
export const confirmationTiming = (
  { duration, expiryBy, renewDeadline, retryPeriod }: ElectionLease,
  clock: Clock,
  delay: Ticks,
): { readonly confirmationTimeout: number; readonly safeDuration: number } => {
  const { rate, skew } = clockOf(clock)
  const roundTrip = maxLocalTicks(2 * delay.max, rate) + 2 * skew
  const durationFor = (wait: number): number =>
    minLease(wait + retryPeriod + renewDeadline, clock) + (expiryBy === "change" ? 0 : driftOf(clock))
  // Bisection. An invalid duration must not keep it from ending, because only the candidate validates the lease.
  let [accepted, late] = [roundTrip, Math.min(duration, Number.MAX_SAFE_INTEGER)]
  while (late - accepted >= 2) {
    const middle = accepted + Math.floor((late - accepted) / 2)
    if (durationFor(middle) <= duration) accepted = middle
    else late = middle
  }
  return { confirmationTimeout: accepted + 1, safeDuration: durationFor(roundTrip) }
}
