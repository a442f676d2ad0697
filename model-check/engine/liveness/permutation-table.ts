/**
 * The permutations of names that occur in a reduced graph, as small integers.
 *
 * @module
 */
import type { Memory } from "../memory.ts"
import type { Permutation } from "../state/symmetric-names.ts"

/** The ID of the permutation that moves no name. */
export const IDENTITY = 0

/** Up to this many names, a permutation is a number with one digit per name, since 13¹³ is below 2⁵³. */
const MAX_DIGITS = 13

/** The estimated size of a permutation and of its table of products, in bytes. */
const PERMUTATION = 400

/** Interns permutations, and caches their inverses and products. */
export class PermutationTable {
  readonly all: Array<Permutation> = []
  readonly #memory: Memory
  readonly #ids = new Map<number | string, number>()
  readonly #inverses: Array<number> = []
  readonly #products: Array<Map<number, number>> = []

  constructor(names: number, memory: Memory) {
    this.#memory = memory
    this.id(Int32Array.from({ length: names }, (_, name) => name))
  }

  id(permutation: Permutation): number {
    const { length } = permutation
    let digits = 0
    for (let name = 0; name < length; name++) digits = digits * length + permutation[name]
    const key = length > MAX_DIGITS ? permutation.join() : digits
    const known = this.#ids.get(key)
    if (known !== undefined) return known
    this.#memory.entry(this.#ids, PERMUTATION)
    this.#ids.set(key, this.all.length)
    this.#products.push(new Map())
    this.#inverses.push(-1)
    return this.all.push(permutation.slice()) - 1
  }

  inverse(id: number): number {
    const permutation = this.all[id]
    if (this.#inverses[id] < 0) this.#inverses[id] = this.id(permutation.map((_, name) => permutation.indexOf(name)))
    return this.#inverses[id]
  }

  /** The permutation that applies `first`, and then `second`. */
  chain(first: number, second: number): number {
    if (first === IDENTITY) return second
    if (second === IDENTITY) return first
    let product = this.#products[first].get(second)
    if (product === undefined) {
      product = this.id(this.all[first].map((name) => this.all[second][name]))
      this.#memory.entry(this.#products[first], 0)
      this.#products[first].set(second, product)
    }
    return product
  }
}
