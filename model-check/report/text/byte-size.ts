/**
 * Parsing and formatting of byte sizes.
 *
 * @module
 */

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"] as const

/**
 * Parses a byte size. Units are powers of 1,024 and case-insensitive: `M`, `MB` and `MiB` mean the same.
 *
 * @returns the number of bytes, or `undefined` if the text is not a positive size.
 *
 * @example
 * ```ts
 * import { parseByteSize } from "touchstone/model-check"
 *
 * parseByteSize("512M") // => 536870912
 * parseByteSize("1.5 GiB") // => 1610612736
 * parseByteSize("a lot") // => undefined
 * ```
 *
 * @category Formatting
 */
export const parseByteSize = (text: string): number | undefined => {
  const [, digits, unit = ""] = /^(\d+(?:\.\d+)?) ?([kmgt]?)(?:i?b)?$/i.exec(text.trim()) ?? []
  const power = unit === "" ? 0 : "KMGT".indexOf(unit.toUpperCase()) + 1
  const size = Math.floor(Number(digits) * 1024 ** power)
  return Number.isSafeInteger(size) && size > 0 ? size : undefined
}

/**
 * Formats a number of bytes in the largest unit that fits.
 *
 * @example
 * ```ts
 * import { showByteSize } from "touchstone/model-check"
 *
 * showByteSize(536870912) // => "512 MiB"
 * showByteSize(1610612736) // => "1.5 GiB"
 * ```
 *
 * @category Formatting
 */
export const showByteSize = (bytes: number): string => {
  const power = UNITS.findLastIndex((_, power) => bytes >= 1024 ** power)
  const size = bytes / 1024 ** Math.max(power, 0)
  return `${size < 10 ? Math.round(size * 10) / 10 : Math.round(size)} ${UNITS[power] ?? "B"}`
}
