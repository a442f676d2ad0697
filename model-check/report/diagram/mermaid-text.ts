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
 * Escapes the lines of a label in a state diagram, where `direction` is a keyword at any position and `_x_` is italic.
 * Mermaid looks for `$$` formulas and for the bullets of a list after decoding entities, so an invisible word joiner
 * breaks those up.
 */
export const stateDiagramText = (lines: ReadonlyArray<string>): string =>
  lines.map((line) =>
    coded(
      line.replaceAll(/\$(?=\$)|^[-*](?= )/g, "$&\u2060"),
      new RegExp(`[^\\p{L}\\p{N}_ .,=+()-]|${OUTER}|d(?=irection)`, "gu"),
    )
  ).join("<br/>")

/**
 * Escapes text in a sequence diagram, including a leading `wrap:` and a colon without a following space, which is
 * syntax after `style`.
 */
export const sequenceText = (text: string): string => coded(text, /[#;<>%$&\\]|:(?! )|(?<=^(?:no)?wrap):/g)
