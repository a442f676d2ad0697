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
  const made = (value: unknown): unknown =>
    typeof value === "string"
      ? legible(value, isOneLine)
      : typeof value !== "object" || value === null
      ? value
      : Array.isArray(value)
      ? value.map((item) => legibleData(item))
      : Object.fromEntries(
        // An error message may span several lines.
        Object.entries(value).map(([name, item]) => [legible(name, true), legibleData(item, name !== "message")]),
      )
  return made(data) as A
}

/** Formats a string: unquoted if it looks like an identifier, otherwise quoted and escaped. */
export const showString = (value: string): string =>
  /^[\p{L}_][\p{L}\p{N}_.-]*$/u.test(value) ? value : legible(JSON.stringify(value), true)

/** Truncates text to at most `most` characters. */
export const shortened = (text: string, most: number): string =>
  text.length <= most ? text : `${text.slice(0, most - 1)}…`

/** Indents lines by a number of spaces. */
export const indented = (lines: ReadonlyArray<string>, width: number): ReadonlyArray<string> =>
  lines.map((line) => " ".repeat(width) + line)
