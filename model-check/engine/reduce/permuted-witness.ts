/**
 * Under symmetry reduction, a `reachable` predicate may be false in the explored state but true in a permutation of
 * that state. This module reports such a witness.
 *
 * @module
 */

/** Reports that a `reachable` predicate is true in a permutation of the explored state. It is thrown to the caller. */
export class PermutedWitness extends Error {
  /** The permutation that maps the explored state to the witness: for each name, the index of its image. */
  readonly permutation: ReadonlyArray<number>
  /** The arguments for which the predicate is true in the permuted state. */
  readonly parameters: { readonly [name: string]: unknown }

  constructor(permutation: PermutedWitness["permutation"], parameters: PermutedWitness["parameters"]) {
    super()
    this.permutation = permutation
    this.parameters = parameters
  }
}
