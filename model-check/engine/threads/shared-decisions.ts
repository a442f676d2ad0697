/**
 * Shares the run-time decisions of symmetry reduction between threads.
 *
 * A state may store a list of symmetric names, such as process IDs, under some key. For each such key, symmetry
 * reduction decides whether the lists are really unordered sets (`SymmetricNames.areSets`). All threads must use the
 * same decisions, because orbits depend on them.
 *
 * The first thread to see a list decides, as a single-threaded search does. A decision is one word of shared memory:
 * the hash of the key, with the result in the lowest bit.
 *
 * @module
 */
import { key } from "../state/fingerprint.ts"

/**
 * Thrown if one thread treats a list as an unordered set, and another concurrently decides the opposite. It is also
 * thrown if the shared table of decisions is full. Neither can happen in a single-threaded search.
 */
export class DecisionConflict extends Error {}

const hashOf = (name: string): number => (key(0, [], name)[0] | 2) & ~1

/**
 * Tells symmetry reduction whether to treat the lists under a given key as unordered sets. This map is one thread's
 * cache of a shared table, so iteration yields only the entries that this thread has used.
 */
export class SharedDecisions extends Map<string, boolean> {
  readonly #words: Int32Array<SharedArrayBuffer>

  constructor(words: Int32Array<SharedArrayBuffer>) {
    super()
    this.#words = words
  }

  override get(name: string): boolean | undefined {
    if (!this.has(name)) {
      const hash = hashOf(name)
      for (let at = 0, word = 1; word !== 0 && at < this.#words.length; at++) {
        word = Atomics.load(this.#words, at)
        if ((word & ~1) === hash) super.set(name, (word & 1) === 1)
      }
    }
    return super.get(name)
  }

  override set(name: string, areSets: boolean): this {
    if (super.get(name) === areSets) return this
    const own = hashOf(name) | Number(areSets)
    for (let at = 0; at < this.#words.length; at++) {
      const existing = Atomics.compareExchange(this.#words, at, 0, own)
      if (existing === 0 || existing === own) return super.set(name, areSets)
      if (existing === (own ^ 1)) break
    }
    throw new DecisionConflict()
  }
}
