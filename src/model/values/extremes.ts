/**
 * The extremes of a list of any length. `Math.max(...list)` overflows the stack from about 120,000 elements on.
 *
 * @module
 */

/** The greatest number, or `-Infinity` if there is none. */
export const maximum = (numbers: ReadonlyArray<number>): number =>
  numbers.reduce((greatest, number) => Math.max(greatest, number), -Infinity)

/** The least number, or `Infinity` if there is none. */
export const minimum = (numbers: ReadonlyArray<number>): number =>
  numbers.reduce((lowest, number) => Math.min(lowest, number), Infinity)
