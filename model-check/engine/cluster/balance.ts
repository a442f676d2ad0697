/**
 * Load balancing: plans the transfer of states before a level, so that all runners have about the same number of states
 * to expand. Each runner computes the same plan independently.
 *
 * @module
 */

/** A transfer of a number of states from one runner to another. */
export interface Move {
  readonly from: number
  readonly to: number
  readonly states: number
}

/**
 * A runner gives states away only if its load exceeds the mean by this factor. Some imbalance is cheaper than
 * transfers, since sending a state takes longer than expanding it.
 */
const MAX_IMBALANCE = 1.1

/**
 * Plans the transfers of one exchange. The caller repeats this until the plan is empty.
 *
 * @param sizes - how many states each runner has.
 * @param transferSize - the minimum and maximum number of states in one transfer.
 */
export const movesFor = (
  sizes: ReadonlyArray<number>,
  [minTransfer, maxTransfer]: readonly [number, number],
): ReadonlyArray<Move> => {
  const mean = sizes.reduce((sum, size) => sum + size, 0) / sizes.length
  const sorted = [...sizes.entries()].toSorted(([, one], [, other]) => other - one)
  // Pair the most loaded runner with the least loaded, the second most with the second least, and so on.
  return sorted.slice(0, sizes.length >> 1).flatMap(([from, more], rank) => {
    const [to, less] = sorted.at(-1 - rank) as readonly [number, number]
    const states = Math.min(maxTransfer, Math.floor(more - mean), Math.ceil(mean - less))
    return more > MAX_IMBALANCE * mean && states >= minTransfer ? [{ from, to, states }] : []
  })
}
