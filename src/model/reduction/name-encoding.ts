/**
 * Values whose representation singles out a name although their meaning does not. Symmetry reduction must permute the
 * meaning, so the model that chose the representation describes it.
 *
 * @module
 */

/** A division of names in two, represented by the side that lacks the first name, in the order of `of`. */
export interface Bipartition {
  readonly of: ReadonlyArray<string>
  /** The variable that holds one. */
  readonly variable: string
  /** The action that takes one, and its parameter. */
  readonly action: string
  readonly parameter: string
}

/** How a model represents things that contain symmetric names. */
export interface NameEncoding {
  /** Labels that permutations leave unchanged, such as `crashStop of n1, n2`, which lists a whole group. */
  readonly labels?: ReadonlyArray<string>
  readonly bipartition?: Bipartition
}
