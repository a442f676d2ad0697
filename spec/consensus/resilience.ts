/**
 * Resilience: the number of failures that a quorum system tolerates.
 *
 * @module
 */
import { hasQuorum, type Quorum, type QuorumSystem } from "../../src/consensus/index.ts"
import { range, subsets } from "../../src/index.ts"

/**
 * The number of members that may be down together: `any` in the worst case, and `some` in the best case.
 *
 * @category Consensus
 */
export interface Survivable {
  readonly any: number
  readonly some: number
}

/**
 * The number of members that may be down while a value can still be chosen. `stays` assumes a stable leader, which
 * needs a phase 2 quorum. `changes` allows a leader change, which needs a quorum of each phase. This enumerates all
 * subsets of the members, so use it only for small systems.
 *
 * @category Consensus
 * @example
 * ```ts
 * import { grid } from "touchstone/consensus"
 * import { resilience } from "touchstone/spec/consensus"
 *
 * const { changes, stays } = resilience(grid([["a1", "a2", "a3"], ["a4", "a5", "a6"]]))
 * stays // => { any: 2, some: 4 }
 * changes // => { any: 1, some: 2 }
 * ```
 */
export const resilience = (
  { members, phase1, phase2 }: QuorumSystem,
): { readonly stays: Survivable; readonly changes: Survivable } => {
  const survivable = (...phases: ReadonlyArray<ReadonlyArray<Quorum>>): Survivable => {
    const isSurvived = (down: Quorum): boolean => {
      const up = members.filter((name) => !down.includes(name))
      return phases.every((quorums) => hasQuorum(quorums, up))
    }
    const counts = range(0, members.length)
    return {
      any: Math.max(...counts.filter((count) => subsets(members, count).every(isSurvived))),
      some: Math.max(...counts.filter((count) => subsets(members, count).some(isSurvived))),
    }
  }
  return { stays: survivable(phase2), changes: survivable(phase1, phase2) }
}
