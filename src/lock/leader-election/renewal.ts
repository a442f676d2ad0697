/**
 * The timing under which a healthy leader renews its lease before it must step down.
 *
 * @module
 */
import { Data } from "effect"
import { maxGlobalTicks, maxLocalTicks } from "../../system/environment/clock-rate.ts"
import { type Clock, clock as clockOf } from "../../system/environment/clock.ts"
import type { Network, Order } from "../../system/environment/network.ts"
import type { Ticks } from "../../system/process/ticks.ts"
import type { ElectionLease } from "./candidate.ts"

/**
 * The `renewDeadline` or the `timeout` is too short for a renewal, so a leader may step down although nothing has failed.
 *
 * @category Errors
 */
export class NoTimeToRenew extends Data.TaggedError("NoTimeToRenew")<{
  readonly renewDeadline: number
  readonly retryPeriod: number
  /** The setting that is too short for the network and the clocks, and its minimum. Absent for client-go's own rule. */
  readonly needs?: { readonly setting: "renewDeadline" | "timeout"; readonly least: number }
}> {
  override get message(): string {
    const { needs, renewDeadline, retryPeriod } = this
    const tries = `it tries to renew its lease for ${renewDeadline} ticks`
    const cause = needs === undefined
      ? `${tries}, and polls the record every ${retryPeriod}`
      : needs.setting === "timeout"
      ? "it polls again before a response is due, and the new record can overtake the confirmation of each renewal"
      : `${tries}, and a renewal can take ${needs.least - 1}`
    const remedy = needs === undefined
      ? "renewDeadline of more than 1.2 × the retryPeriod, as client-go requires"
      : `${needs.setting} of ${needs.least} or more`
    return `a leader may step down although nothing fails: ${cause}; give a ${remedy}`
  }
}

/** Every reason why a healthy leader may step down. A clock that jumps counts as a fault. */
export const renewalProblems = (
  { renewDeadline, retryPeriod, timeout }: Pick<ElectionLease, "renewDeadline" | "retryPeriod" | "timeout">,
  clock: Clock,
  { delay, order }: Network<Order, Ticks>,
): ReadonlyArray<NoTimeToRenew> => {
  const { late, rate, skew } = clockOf(clock)
  /** The most that the leader's clock advances during a chain of this many messages. */
  const during = (messages: number): number => maxLocalTicks(messages * delay.max, rate) + 2 * skew
  // A fast clock skips readings, so the poll that starts a renewal can be more than `late` ticks late.
  const lastEarly = retryPeriod + late - 1
  const ticksBeforePoll = maxGlobalTicks(lastEarly + 1, rate) - 1
  const lateness = Math.min(lastEarly, maxLocalTicks(ticksBeforePoll, rate)) + maxLocalTicks(1, rate) - retryPeriod
  const timesOutEarly = timeout <= during(2)
  const isOrdered = order !== "unordered"
  // An early timeout repeats an update, whose `Conflict` postpones the next poll by up to a round trip.
  const renewal = lateness + during(timesOutEarly && isOrdered ? 6 : 4)
  const tooShort = (setting: "renewDeadline" | "timeout", least: number): NoTimeToRenew =>
    new NoTimeToRenew({ renewDeadline, retryPeriod, needs: { setting, least } })
  return [
    ...renewDeadline <= 1.2 * retryPeriod ? [new NoTimeToRenew({ renewDeadline, retryPeriod })] : [],
    ...renewDeadline <= renewal ? [tooShort("renewDeadline", renewal + 1)] : [],
    ...timesOutEarly && !isOrdered ? [tooShort("timeout", during(2) + 1)] : [],
  ]
}
