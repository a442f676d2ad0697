/**
 * Wraps long lines for a terminal, with a hanging indent.
 *
 * @module
 */
import widthOf from "fast-string-width"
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

/** An indented term and the gap before its description, as in the help of a flag. */
const TERM = /^ {2}\S.*? {2,}(?=\S)/

/** Wraps a text with rows of terms and descriptions. A description stays in its column, or moves below a wide term. */
export const wrapTerms = (text: string, width: number): string =>
  text.split("\n").flatMap((line) => {
    const [term] = TERM.exec(line) ?? []
    if (term === undefined || widthOf(line) <= width) return wrappedLines(line, width)
    const description = line.slice(term.length)
    const column = widthOf(term)
    if (column > width / 2) {
      const indent = " ".repeat(2 + HANGING_INDENT)
      return [...wrappedLines(term.trimEnd(), width), ...wrappedLines(indent + description, width, 0)]
    }
    return wrappedLines(description, width - column, 0).map((part, at) => (at === 0 ? term : " ".repeat(column)) + part)
  }).join("\n")

/** Wraps each line of a text. */
export const wrapText = (text: string, width: number): string =>
  text.split("\n").flatMap((line) => wrappedLines(line, width)).join("\n")
