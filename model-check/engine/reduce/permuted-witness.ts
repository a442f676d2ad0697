/**
 * A witness that is not the explored state, but another state of its orbit.
 *
 * @module
 */

/** Thrown to the caller of a `reachable` predicate that is true in an image of the state. */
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
