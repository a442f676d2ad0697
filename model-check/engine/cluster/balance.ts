/**
 * Load balancing: plans the transfer of states before a level, so that all runners have about the same number to
 * expand. Each runner computes the same plan independently.
 *
 * @module
 */

/** So many states go from one runner to another. */
export interface Move {
  readonly from: number
  readonly to: number
  readonly states: number
}

/** A runner may have so much more than the mean: to send a state takes longer than to expand it. */
const TOLERATED = 1.1

/**
 * What moves in one exchange. It is asked again until nothing does.
 *
 * @param sizes - how many states each runner has.
 * @param gift - the fewest and the most states that one gives at once.
 */
export const movesFor = (
  sizes: ReadonlyArray<number>,
  [fewest, most]: readonly [number, number],
): ReadonlyArray<Move> => {
  const mean = sizes.reduce((sum, size) => sum + size, 0) / sizes.length
  const sorted = [...sizes.entries()].toSorted(([, one], [, other]) => other - one)
  // The one that has most gives to the one that has least, the second to the second …
  return sorted.slice(0, sizes.length >> 1).flatMap(([from, more], rank) => {
    const [to, less] = sorted.at(-1 - rank) as readonly [number, number]
    const states = Math.min(most, Math.floor(more - mean), Math.ceil(mean - less))
    return more > TOLERATED * mean && states >= fewest ? [{ from, to, states }] : []
  })
}
