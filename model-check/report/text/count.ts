/**
 * Formats counts.
 *
 * @module
 */

/** Inserts thousands separators into a string of digits. */
export const separated = (digits: string): string => digits.replaceAll(/\B(?=(?:\d{3})+$)/g, ",")

/**
 * Formats an integer with thousands separators. Avoids `Intl`, which takes longer to load than a small check takes to
 * run. A count above 2⁵³ is not exact, and is shown as `6.53e+77`.
 */
export const count = (number: number): string =>
  number > Number.MAX_SAFE_INTEGER ? number.toExponential(2) : separated(String(number))

/** A count with its noun, in the singular or plural. */
export const counted = (number: number, one: string, many = `${one}s`): string =>
  `${count(number)} ${number === 1 ? one : many}`
