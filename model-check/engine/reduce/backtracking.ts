/**
 * Backtracking: enumerates the runs of a nondeterministic computation by re-executing it.
 *
 * @module
 */

/** Traverses the tree of choices depth-first, one run per leaf, or samples runs at random. */
export class Backtracking {
  readonly #path: Array<number> = []
  readonly #widths: Array<number> = []
  #depth = 0
  /** The number of random runs left; 0 in an exhaustive enumeration. */
  #samplesLeft = 0
  #seed = 1

  /**
   * Starts another computation.
   *
   * @param samples - the number of random runs; by default, every run is enumerated once.
   */
  start(samples = 0): void {
    this.#path.length = 0
    this.#depth = 0
    this.#samplesLeft = samples
  }

  /** Makes the next choice of the current run. */
  choose<A>(options: ReadonlyArray<A>): A {
    if (this.#samplesLeft > 0) {
      this.#seed = Math.imul(this.#seed, 1_103_515_245) + 12_345 | 0
      return options[(this.#seed >>> 8) % options.length] as A
    }
    const at = this.#depth++
    if (at === this.#path.length) this.#path.push(0)
    this.#widths[at] = options.length
    return options[this.#path[at] as number] as A
  }

  /** Advances to the next run; returns false if there is none. */
  next(): boolean {
    if (this.#samplesLeft > 0) return --this.#samplesLeft > 0
    this.#path.length = this.#depth
    this.#depth = 0
    for (let at = this.#path.length - 1; at >= 0; at--) {
      const next = (this.#path[at] as number) + 1
      if (next < (this.#widths[at] as number)) {
        this.#path[at] = next
        return true
      }
      this.#path.pop()
    }
    return false
  }
}
