/**
 * The least known depth of each state. A depth-first search may reach a state again by a shorter path, and must then
 * expand it again, because its successors may now be within the depth limit.
 *
 * @module
 */
import type { Memory } from "../memory.ts"

/** The least depth of each state. */
export class Depths {
  readonly #memory: Memory
  /** Negative where the state was expanded. */
  #least: Int32Array<ArrayBuffer>
  /** How many states there are at each depth. */
  readonly #states: Array<number> = []

  constructor(memory: Memory) {
    this.#memory = memory
    this.#least = memory.words(1_024)
  }

  /** A state is new. */
  found(state: number, depth: number): void {
    this.#least = this.#memory.grown(this.#least, state + 1)
    this.#least[state] = depth
    this.#count(depth, 1)
  }

  #count(depth: number, states: 1 | -1): void {
    while (this.#states.length <= depth) this.#states.push(0)
    this.#states[depth] = (this.#states[depth] as number) + states
  }

  /** The depth of the deepest state. A way there that was found first may have been longer. */
  get greatest(): number {
    return this.#states.findLastIndex((states) => states > 0)
  }

  /** A known state was reached again. Says whether by fewer steps than ever. */
  isLess(state: number, depth: number): boolean {
    const least = this.#least[state] as number
    if (depth >= Math.abs(least)) return false
    this.#least[state] = least < 0 ? -depth : depth
    this.#count(Math.abs(least), -1)
    this.#count(depth, 1)
    return true
  }

  /** How often a state that was reached at this depth counts when it is expanded: 0 if it was before, -1 if it need not be. */
  weight(state: number, depth: number): -1 | 0 | 1 {
    const least = this.#least[state] as number
    if (depth > Math.abs(least)) return -1
    return least > 0 ? 1 : 0
  }

  /** A state is expanded. */
  expanded(state: number, depth: number): void {
    this.#least[state] = -depth
  }

  /** Whether a state could not be expanded because of this bound. */
  reach(bound: number): boolean {
    return this.#least.some((depth) => Math.abs(depth) >= bound)
  }
}
