/**
 * Clock rates, which may be fractional, and the conversions between local and global ticks.
 *
 * A rate stands for the decimal that it prints as, and the arithmetic is exact. In floating point, 100 × 1.1 would round
 * up to 111, and a product just above a whole number could round down to it, which is the unsafe side.
 *
 * @module
 */
import { BigDecimal } from "effect"
import { invalid, withKnownKeys } from "../../model/validation/definition.ts"
import { show } from "../../model/values/show.ts"
import type { Ticks } from "../process/ticks.ts"

/**
 * Validates the rate of a clock, and returns it.
 *
 * @throws InvalidDefinition for an unknown key, a bound that is not a positive number, or `min > max`.
 */
export const clockRate = (given: Ticks): Ticks => {
  const of = "the rate of a clock"
  const { max, min } = withKnownKeys(of, given, ["min", "max"])
  for (const [bound, value] of Object.entries({ min, max })) {
    // A rate of 0 would let a clock stop, so that its timers never fire.
    if (Number.isFinite(value) && value > 0) continue
    throw invalid(`the ${bound} of ${of} is ${show(value)}; expected a number above 0`)
  }
  if (min <= max) return { min, max }
  throw invalid(`the min of ${of} is ${min}, but its max is ${max}; the max must be at least ${min}`)
}

const gcd = (one: bigint, other: bigint): bigint => other === 0n ? one : gcd(other, one % other)

/** A rate in the smallest whole numbers: `min` to `max` local ticks in `per` global ticks. */
export const rateInWholeNumbers = (rate: Ticks): Record<"min" | "max" | "per", bigint> => {
  const decimals = [rate.min, rate.max, 1].map(BigDecimal.fromNumberUnsafe)
  const digits = Math.max(...decimals.map(({ scale }) => scale))
  const whole = decimals.map((decimal) => BigDecimal.scale(decimal, digits).value)
  const divisor = whole.reduce(gcd)
  const [min, max, per] = whole.map((one) => one / divisor)
  return { min, max, per }
}

/** `ticks × times / over`, rounded to whole ticks. */
const scaled = (ticks: number, times: bigint, over: bigint, rounding: "floor" | "ceil"): number => {
  // An unbounded or invalid duration passes through, and the constructor that validates it names it.
  if (!Number.isInteger(ticks) || ticks < 0) return Math[rounding](ticks * Number(times) / Number(over))
  return Number((BigInt(ticks) * times + (rounding === "ceil" ? over - 1n : 0n)) / over)
}

/** The local ticks of the fastest clock during these global ticks, rounded up. */
export const maxLocalTicks = (globalTicks: number, rate: Ticks): number => {
  const { max, per } = rateInWholeNumbers(rate)
  return scaled(globalTicks, max, per, "ceil")
}

/** The local ticks of the slowest clock during these global ticks, rounded down. */
export const minLocalTicks = (globalTicks: number, rate: Ticks): number => {
  const { min, per } = rateInWholeNumbers(rate)
  return scaled(globalTicks, min, per, "floor")
}

/** The global ticks in which the slowest clock measures these local ticks, rounded up. */
export const maxGlobalTicks = (localTicks: number, rate: Ticks): number => {
  const { min, per } = rateInWholeNumbers(rate)
  return scaled(localTicks, per, min, "ceil")
}

/** The ticks of the slowest clock while the fastest measures these, rounded down. */
export const onSlowestClock = (localTicks: number, rate: Ticks): number => {
  const { max, min } = rateInWholeNumbers(rate)
  return scaled(localTicks, min, max, "floor")
}

/** Whether a model can have this rate. Its local clocks advance by whole ticks. */
export const isWholeRate = ({ max, min }: Ticks): boolean => Number.isInteger(min) && Number.isInteger(max)

/** @throws InvalidDefinition if a model cannot have this rate. */
export const requireWholeRate = (system: string, rate: Ticks): void => {
  if (isWholeRate(rate)) return
  const { max, min, per } = rateInWholeNumbers(rate)
  throw invalid(
    `a model needs whole clock rates, but ${system} has a rate of ${rate.min} to ${rate.max}; give the model the rate ` +
      `{ min: ${min}, max: ${max} }, and divide its message delay and any horizon by ${per}, because a global tick ` +
      `then lasts ${per} times as long`,
  )
}
