/**
 * The short list of suites, for a terminal.
 *
 * @module
 */
import type { Suite } from "../../suite-definition/suite.ts"
import { shortened } from "./text.ts"

/** One line per suite, sorted by name and so grouped by family. */
export const overviewText = (suites: ReadonlyArray<Suite>, width: number): string => {
  const nameWidth = suites.reduce((widest, { name }) => Math.max(widest, name.length), 0)
  const lines = suites.map(({ description, name }) => shortened(`${name.padEnd(nameWidth)}  ${description}`, width))
  return [...lines.toSorted(), "", "touchstone list SUITE shows its configurations and constants"].join("\n")
}
