/**
 * Clocks: discrete time, for leases, heartbeats and timeout-based failure detection.
 *
 * A global clock ticks. Each process has a local clock, on which its timers are due. Local clocks deviate from the
 * global one in one of two ways:
 *
 * - `rate` (clock drift): per global tick, a local clock advances by `min` to `max` ticks, not always by the same
 *   number. It never goes back, and its error can grow without bound. This models a monotonic clock.
 * - `skew`: a local clock stays within that many ticks of the global one, and may move both ways within that range.
 *   This models a synchronised wall clock.
 *
 * A *jump* is a fault that moves a local clock further.
 *
 * A timer fires when it is due on its process's clock, or at most `late` local ticks later: while the process is up,
 * time cannot advance beyond that point. A pause or a jump can make a timer later still.
 *
 * **With a horizon,** the global clock runs from 0 to the horizon, processes may read their clocks, and a verdict
 * applies up to that time. **Without one,** time is unbounded and processes cannot read their clocks. The state then
 * holds only relative times (the ticks until each timer is due, and the age of each message), so it is finite and a
 * verdict applies forever. This loses nothing: states with the same relative times have the same future. A timer of a
 * paused process that is overdue by more than `late` is stored as overdue by exactly `late`, which is sound because
 * clocks do not go back.
 *
 * Protocols that make no timing assumptions need no clock: their timers may fire at any point after they are set.
 *
 * @module
 */
import { Schema } from "effect"
import { invalid, withKnownKeys } from "../../model/validation/definition.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { type Budget, budget } from "../faults/budget.ts"
import type { Ticks } from "../process/ticks.ts"
import { clockRate } from "./clock-rate.ts"

/**
 * The model of time in a system: clock drift, skew, jumps and late timers.
 *
 * Time does not wait for a message that cannot be delivered, for example because its receiver is down or defers it.
 * That message must arrive as soon as it can.
 *
 * For exact clocks, whole ticks lose no behaviour, since all bounds are inclusive (Henzinger, Manna and Pnueli, *What
 * Good Are Digital Clocks?*, ICALP 1992). One clock may be ahead while another is behind, so two can differ by twice
 * the `skew`.
 *
 * @category Time
 */
export interface Clock {
  /** The last tick of the global clock. Without it, time is unbounded and processes cannot read their clocks. */
  readonly horizon?: number
  /** The maximum clock skew in either direction, in ticks; 0 by default. Requires a horizon. */
  readonly skew?: number
  /**
   * Clock drift: the range of local ticks per global tick. Exactly 1 by default. The timing formulas, the protocols'
   * constructors and the runtime accept fractions, such as 0.99 to 1.01 for a drift of 1 %, and round to the safe side.
   * A model needs whole numbers.
   */
  readonly rate?: Ticks
  /** The maximum number of local ticks by which a timer may fire late on a process that is up; 0 by default. */
  readonly late?: number
  /** Clock jumps: up to `total` times, a local clock moves by one of the amounts in `by`. Requires a horizon. */
  readonly jumps?: { readonly total: Budget; readonly by: ReadonlyArray<number> }
}

/**
 * A {@link Clock} with its defaults filled in.
 *
 * @category Time
 */
export interface PlannedClock extends Required<Omit<Clock, "horizon">> {
  readonly horizon: number | undefined
}

/**
 * Validates a clock definition, and fills in its defaults.
 *
 * @throws {@link InvalidBudget} if the number of jumps is invalid.
 * @throws {@link InvalidDefinition} for an unknown key, a number of ticks that is not an integer, a rate of 0 or with
 *   `min > max`, both a rate and a skew, or a skew or jumps without a horizon.
 *
 * @example
 * ```ts
 * import { clock } from "touchstone"
 *
 * clock({ horizon: 5 })
 * // => { horizon: 5, skew: 0, rate: { min: 1, max: 1 }, late: 0, jumps: { total: 0, by: [] } }
 * clock({ rate: { min: 9, max: 10 }, late: 2 }).horizon // => undefined
 * ```
 *
 * @category Time
 */
export const clock = (definition: Clock): PlannedClock => {
  const { horizon, jumps = { total: 0, by: [] }, late = 0, rate, skew = 0 } = withKnownKeys("a clock", definition, [
    "horizon",
    "skew",
    "rate",
    "late",
    "jumps",
  ])
  withKnownKeys("the jumps of a clock", jumps, ["total", "by"])
  if (horizon !== undefined) wholeNumber("the horizon of a clock", horizon, 0)
  wholeNumber("the skew of a clock", skew, 0)
  wholeNumber("the option late of a clock", late, 0)
  budget("jumps", jumps.total)
  for (const by of jumps.by ?? []) {
    wholeNumber("the jump of a clock", by, -Infinity)
  }
  if (skew > 0 && rate !== undefined) {
    throw invalid("a clock has both a skew and a rate; use skew for synchronised clocks, or rate for free-running ones")
  }
  if (horizon === undefined && (skew > 0 || jumps.total !== 0)) {
    const option = skew > 0 ? "skew" : "jumps"
    throw invalid(
      `a clock without a horizon cannot be read, so it cannot have ${option}; add a horizon, or use a rate instead`,
    )
  }
  return {
    horizon,
    skew,
    rate: clockRate(rate ?? { min: 1, max: 1 }),
    late,
    jumps,
  }
}

/**
 * The Schema of a pending timer.
 *
 * `at` is when it is due. With a horizon, that is a reading of its process's clock. Without one, it is the number of
 * local ticks from now: negative if the timer is overdue, but never below `-late`. Without a clock it is `null`.
 *
 * @category Time
 */
export const Timer = Schema.TaggedStruct("Timer", {
  process: Schema.String,
  timer: Schema.String,
  at: Schema.NullOr(Schema.Int),
})
/**
 * The type of {@link Timer}.
 *
 * @category Time
 */
export interface Timer<N extends string = string, T extends string = string> {
  readonly _tag: "Timer"
  readonly process: N
  readonly timer: T
  readonly at: number | null
}
