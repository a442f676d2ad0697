/**
 * Capped exponential back-off: each retry waits twice as long as the previous one, so that clients do not overload a
 * service that is recovering.
 *
 * @module
 */
import { type Ticks, ticks } from "./ticks.ts"

/**
 * Creates a capped exponential back-off: a function from the attempt number, starting at 1, to the ticks to wait.
 *
 * @param of - the owner of the back-off, for the error message.
 * @param bounds - the wait after the first attempt (`min`), and the cap (`max`). Both are 1 by default.
 * @throws {@link InvalidDefinition} unless the bounds are integers with `1 ≤ min ≤ max`.
 *
 * @example
 * ```ts
 * import { backOff } from "touchstone"
 *
 * const wait = backOff("a client", { min: 10, max: 60 })
 * wait(3) // => 40
 * wait(4) // => 60
 * ```
 *
 * @category Time
 */
export const backOff = (of: string, bounds: Ticks = { min: 1, max: 1 }): (attempt: number) => number => {
  const { max, min } = ticks(`the back-off of ${of}`, bounds, { min: 1, max: 1 })
  return (attempt) => Math.min(max, min * 2 ** (attempt - 1))
}
