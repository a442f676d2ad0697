/**
 * Wraps long lines for a terminal, with a hanging indent.
 *
 * @module
 */
import { wrapAnsi } from "fast-wrap-ansi"

/** The hanging indent, in columns. */
const HANGING_INDENT = 4

/** The indentation of a line, with any colour codes before or within it. */
// oxlint-disable-next-line no-control-regex -- a colour code begins with a control character
const MARGIN = /^(?: |\u001b\[[\d;]*m)*/

/** Wraps a line, which may contain colour codes, to at most `width` columns. */
export const wrappedLines = (line: string, width: number, hanging = HANGING_INDENT): ReadonlyArray<string> => {
  const wrapped = (text: string, room: number, trim: boolean): ReadonlyArray<string> =>
    wrapAnsi(text, Math.max(1, room), { hard: true, trim }).split("\n")
  if (width === Infinity || wrapped(line, width, false).length === 1) return [line]
  const text = line.replace(MARGIN, (margin) => margin.replaceAll(" ", ""))
  const indentWidth = line.length - text.length
  const indent = " ".repeat(Math.min(indentWidth + hanging, Math.max(0, Math.floor(width / 2))))
  const [first = "", ...rest] = wrapped(text, width - indent.length, true)
  return [" ".repeat(indentWidth) + first, ...rest.map((part) => indent + part)]
}

/** Wraps each line of a text. */
export const wrapText = (text: string, width: number): string =>
  text.split("\n").flatMap((line) => wrappedLines(line, width)).join("\n")
