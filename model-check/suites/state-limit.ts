/**
 * A bug can make the search of a shipped configuration infinite, for example with a counter that is never reset. So such
 * a search stops far beyond its recorded count, as `incomplete`.
 *
 * @module
 */
import type { NamedRow } from "./core-selection.ts"
import { measuredCounts } from "./measured-counts.ts"

/** Far more states than the correct protocol has. */
export const stateLimit = (distinct: number): number => 20_000 + 10 * distinct

/**
 * The limit for the breadth-first search of a shipped configuration, if it has a recorded count. A row with `reduceAll`
 * has none: it counts the states of only one of its searches, and a limit on the other would change their turns.
 */
export const recordedLimit = ({ configuration, expected, suite }: NamedRow): { readonly maxStates?: number } => {
  const distinct = measuredCounts[suite]?.[configuration]?.[0]
  return distinct === undefined || expected.reduceAll === true ? {} : { maxStates: stateLimit(distinct) }
}
