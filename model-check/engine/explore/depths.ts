/**
 * The minimum known depth of each state. A depth-first search may reach a state again by a shorter path. It must then
 * expand the state again, because its successors may now be within the depth limit.
 *
 * @module
 */
import type { Memory } from "../memory.ts"

/** The minimum depth of each state. */
export class Depths {
  readonly #memory: Memory
  /** The minimum depth of each state, indexed by state ID. The entry is negated once the state is expanded. */
  #minDepths: Int32Array<ArrayBuffer>
  /** How many states there are at each depth. */
  readonly #states: Array<number> = []

  constructor(memory: Memory) {
    this.#memory = memory
    this.#minDepths = memory.words(1_024)
  }

  found(state: number, depth: number): void {
    this.#minDepths = this.#memory.grown(this.#minDepths, state + 1)
    this.#minDepths[state] = depth
    this.#count(depth, 1)
  }

  #count(depth: number, states: 1 | -1): void {
    while (this.#states.length <= depth) this.#states.push(0)
    this.#states[depth] = this.#states[depth] + states
  }

  /** The maximum over the known depths of all states. It can decrease when shorter paths are found. */
  get greatest(): number {
    return this.#states.findLastIndex((states) => states > 0)
  }

  /** Records another path to a known state. Returns true if the path is shorter, and so has lowered the depth. */
  relax(state: number, depth: number): boolean {
    const minDepth = this.#minDepths[state]
    if (depth >= Math.abs(minDepth)) return false
    this.#minDepths[state] = minDepth < 0 ? -depth : depth
    this.#count(Math.abs(minDepth), -1)
    this.#count(depth, 1)
    return true
  }

  /**
   * Says how to count the expansion of a state at this depth: 1 for its first expansion, and 0 for a repeat. Returns -1
   * if the expansion can be skipped, because a shorter path to the state has been found.
   */
  weight(state: number, depth: number): -1 | 0 | 1 {
    const minDepth = this.#minDepths[state]
    if (depth > Math.abs(minDepth)) return -1
    return minDepth > 0 ? 1 : 0
  }

  expanded(state: number, depth: number): void {
    this.#minDepths[state] = -depth
  }

  /** Whether this depth bound left a state unexpanded. */
  reaches(bound: number): boolean {
    return this.#minDepths.some((depth) => Math.abs(depth) >= bound)
  }
}
