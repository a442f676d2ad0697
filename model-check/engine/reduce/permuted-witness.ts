/**
 * A witness that is not the explored state, but another state of its orbit.
 *
 * @module
 */

/** Thrown to the caller of a `reachable` predicate that is true in an image of the state. */
export class PermutedWitness extends Error {
  /** Per name, the index of its image. */
  readonly permutation: ReadonlyArray<number>
  /** The arguments for which the predicate is true there. */
  readonly parameters: { readonly [name: string]: unknown }

  constructor(permutation: PermutedWitness["permutation"], parameters: PermutedWitness["parameters"]) {
    super()
    this.permutation = permutation
    this.parameters = parameters
  }
}
