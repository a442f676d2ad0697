/**
 * Wraps long lines for a terminal, with a hanging indent.
 *
 * @module
 */
import { wrapAnsi } from "fast-wrap-ansi"

/** The hanging indent, in columns. */
const HANGING_INDENT = 4

const wrapLine = (line: string, width: number): string => {
  if (!wrapAnsi(line, width, { hard: true, trim: false }).includes("\n")) return line
  const indentWidth = line.length - line.trimStart().length
  const indent = " ".repeat(Math.min(indentWidth + HANGING_INDENT, Math.floor(width / 2)))
  const [first = "", ...rest] = wrapAnsi(line.trimStart(), width - indent.length, { hard: true }).split("\n")
  return [" ".repeat(indentWidth) + first, ...rest.map((part) => indent + part)].join("\n")
}

/** Wraps text, which may contain colour codes, to at most `width` columns. */
export const wrapText = (text: string, width: number): string =>
  text.split("\n").map((line) => wrapLine(line, width)).join("\n")
