/**
 * Choices: the ways through a computation that chooses, one after the other.
 *
 * @module
 */

/** Gives the first option of each choice at first, and in every further run another one of the last that has any left; or goes ways by chance. */
export class Choices {
  readonly #taken: Array<number> = []
  readonly #options: Array<number> = []
  #at = 0
  /** How many runs are still made by chance; 0 where all ways are gone. */
  #left = 0
  #seed = 1

  /**
   * Begins with another computation.
   *
   * @param sampled - how many ways are gone by chance; all are gone, each once, unless given.
   */
  begin(sampled = 0): void {
    this.#taken.length = 0
    this.#at = 0
    this.#left = sampled
  }

  /** One of these: the next choice of this run. */
  one<A>(options: ReadonlyArray<A>): A {
    if (this.#left > 0) {
      this.#seed = Math.imul(this.#seed, 1_103_515_245) + 12_345 | 0
      return options[(this.#seed >>> 8) % options.length] as A
    }
    const at = this.#at++
    if (at === this.#taken.length) this.#taken.push(0)
    this.#options[at] = options.length
    return options[this.#taken[at] as number] as A
  }

  /** Begins the next run; false if there is none. */
  next(): boolean {
    if (this.#left > 0) return --this.#left > 0
    this.#taken.length = this.#at
    this.#at = 0
    for (let at = this.#taken.length - 1; at >= 0; at--) {
      const next = (this.#taken[at] as number) + 1
      if (next < (this.#options[at] as number)) {
        this.#taken[at] = next
        return true
      }
      this.#taken.pop()
    }
    return false
  }
}
