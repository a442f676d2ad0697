/**
 * Formats and sanitises strings. This module is separate because the supervisor needs it without loading Effect.
 *
 * @module
 */

/**
 * Characters that a terminal does not display literally: control characters, bidirectional marks and lone surrogates.
 */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu

/** The JSON escape sequence of a character. */
const escapeCharacter = (character: string): string => {
  const json = JSON.stringify(character).slice(1, -1)
  return json === character ? `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}` : json
}

/**
 * Escapes the characters that a terminal, log viewer or browser would interpret. Line breaks and tabs are kept unless
 * `isOneLine` is set.
 */
export const legible = (text: string, isOneLine = false): string =>
  text.replaceAll(
    UNPRINTABLE,
    (character) => !isOneLine && /[\n\t]/.test(character) ? character : escapeCharacter(character),
  )

/** Applies {@link legible} to every string and key in plain data. */
export const legibleData = <A>(data: A, isOneLine = true): A => {
  if (typeof data === "string") return legible(data, isOneLine) as A
  if (typeof data !== "object" || data === null) return data
  if (Array.isArray(data)) return data.map((item: unknown) => legibleData(item)) as A
  // An error message may span several lines.
  return Object.fromEntries(
    Object.entries(data).map(([name, item]) => [legible(name, true), legibleData(item, name !== "message")]),
  ) as A
}

/** Formats a string: unquoted if it looks like an identifier, otherwise quoted and escaped. */
export const showString = (value: string): string =>
  /^[\p{L}_][\p{L}\p{N}_.-]*$/u.test(value) ? value : legible(JSON.stringify(value), true)

/** Truncates text to at most `maxLength` characters. */
export const shortened = (text: string, maxLength: number): string =>
  text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`

/** Lists the first names, and counts the others: `a, b and 3 more`. */
export const firstNames = (names: ReadonlyArray<string>, shown: number): string =>
  `${names.slice(0, shown).join(", ")}${names.length > shown ? ` and ${names.length - shown} more` : ""}`

/** Indents lines by a number of spaces. */
export const indented = (lines: ReadonlyArray<string>, width: number): ReadonlyArray<string> =>
  lines.map((line) => " ".repeat(width) + line)
