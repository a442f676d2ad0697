/**
 * Caches the result of permuting the names in an object, such as a value or a set query. That result depends only on
 * how the names in the object are mapped.
 *
 * @module
 */
import type { Memory } from "../memory.ts"
import type { Permutation } from "../state/symmetric-names.ts"

/** The size of an entry, in bytes. */
const ENTRY = 40

/** Caches the permuted forms of one object. Two permutations share an entry if they map the object's names alike. */
export class Images<A> {
  /** The names that occur in the object. A permutation must assign all of them. */
  readonly names: ReadonlyArray<number>
  #known: Map<number | string, A> | undefined

  constructor(names: ReadonlyArray<number>) {
    this.names = names
  }

  get(permutation: Permutation): A | undefined {
    return this.#known?.get(this.#key(permutation))
  }

  set(permutation: Permutation, image: A, memory: Pick<Memory, "take">): A {
    memory.take(ENTRY)
    this.#known ??= new Map()
    this.#known.set(this.#key(permutation), image)
    return image
  }

  /**
   * The cache key for a permutation. The permuted names are packed as the digits of one integer. If that integer would
   * be too large to be exact, they are joined into a string instead.
   */
  #key(permutation: Permutation): number | string {
    const { names } = this
    let code = 0
    for (let at = 0; at < names.length; at++) {
      // The digit is shifted by 1, so that `UNASSIGNED` is 0.
      code = code * (permutation.length + 1) + permutation[names[at]] + 1
    }
    return code <= Number.MAX_SAFE_INTEGER ? code : names.map((name) => permutation[name]).join()
  }
}
