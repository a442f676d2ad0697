/**
 * Escaping for Mermaid diagrams. Characters that Mermaid would parse as syntax or Markdown are written as `#code;`
 * entities.
 *
 * @module
 */
import { legible } from "../text/string.ts"

const coded = (text: string, syntax: RegExp): string =>
  legible(text, true).replaceAll(syntax, (character) => `#${character.codePointAt(0)};`)

/** An underscore that is not within a word. */
const OUTER = "(?<![\\p{L}\\p{N}])_|_(?![\\p{L}\\p{N}])"

/**
 * Escapes the lines of a transition label in a state diagram, where `direction` is a keyword at any position and `_x_`
 * is italic. Mermaid looks for `$$` formulas after decoding entities, so an invisible word joiner separates the two
 * signs.
 */
export const arrowText = (lines: ReadonlyArray<string>): string =>
  lines.map((line) =>
    coded(
      line.replaceAll(/\$(?=\$)/g, "$\u2060"),
      new RegExp(`[^\\p{L}\\p{N}_ .,=+()-]|${OUTER}|d(?=irection)`, "gu"),
    )
  ).join("<br/>")

/**
 * Escapes the lines of a state label. In a multi-line label, Mermaid also parses Markdown after decoding entities, so
 * backslashes are needed.
 */
export const stateText = (lines: ReadonlyArray<string>): string =>
  arrowText(
    lines.length === 1 ? lines : lines.map((line) => line.replaceAll(new RegExp(`[\\\\*]|${OUTER}`, "gu"), "\\$&")),
  )

/**
 * Escapes text in a sequence diagram, including a leading `wrap:` and a colon without a following space, which is
 * syntax after `style`.
 */
export const sequenceText = (text: string): string => coded(text, /[#;<>%$]|:(?! )|(?<=^(?:no)?wrap):/g)
