/**
 * Backtracking: enumerates the runs of a nondeterministic computation by re-executing it.
 *
 * @module
 */

/** Traverses the tree of choices depth-first, one run per leaf. */
export class Backtracking {
  /** For each choice of the current run, the index of the option that the run takes. */
  readonly #path: Array<number> = []
  /** For each choice of the current run, the number of its options. */
  readonly #widths: Array<number> = []
  /** The number of valid entries in `#path`. */
  #length = 0
  /** The number of choices that the current run has made so far. */
  #depth = 0
  #shared = -1

  /** Starts another computation. */
  start(): void {
    this.#length = 0
    this.#depth = 0
    this.#shared = -1
  }

  /** The number of choices that the current run has made. */
  get depth(): number {
    return this.#depth
  }

  /** How many choices at the start of this run are the same as in the previous run; −1 in the first run. */
  get shared(): number {
    return this.#shared
  }

  /**
   * Skips the first `depth` choices, which must be the same as in the previous run. The caller must replay their
   * effects.
   */
  skipTo(depth: number): void {
    this.#depth = depth
  }

  /** Makes the next choice of the current run among `count` options, and returns the index of the chosen one. */
  index(count: number): number {
    const at = this.#depth++
    // Take the first option of a choice that is not being replayed.
    if (at === this.#length) this.#path[this.#length++] = 0
    this.#widths[at] = count
    return this.#path[at]
  }

  /** Advances to the next run; returns false if there is none. */
  next(): boolean {
    const depth = this.#depth
    this.#depth = 0
    // Take the next option of the deepest choice that has one, and drop the choices below it.
    for (this.#length = depth; this.#length > 0; this.#length--) {
      const at = this.#shared = this.#length - 1
      if (++this.#path[at] < this.#widths[at]) return true
    }
    return false
  }
}
