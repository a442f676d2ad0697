/**
 * Ranges of ticks, for durations with a lower and an upper bound.
 *
 * @module
 */
import { InvalidDefinition } from "../../model/errors.ts"
import { withKnownKeys } from "../../model/validation/definition.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"

/**
 * An inclusive range of clock ticks.
 *
 * @category Time
 */
export interface Ticks {
  readonly min: number
  readonly max: number
}

/**
 * Validates a range of ticks, and returns it.
 *
 * @param of - what it measures, for the error message.
 * @param minimum - the minimum of each bound.
 * @throws {@link InvalidDefinition} for an unknown key, a bound that is not an integer or is too small, or `min > max`.
 */
export const ticks = (of: string, given: Ticks, minimum: Ticks): Ticks => {
  const { max, min } = withKnownKeys(of, given, ["min", "max"])
  wholeNumber(`the min of ${of}`, min, minimum.min)
  wholeNumber(`the max of ${of}`, max, minimum.max)
  if (min <= max) return { min, max }
  throw new InvalidDefinition({
    reason: `the min of ${of} is ${min}, but its max is ${max}; the max must be at least ${min}`,
  })
}
