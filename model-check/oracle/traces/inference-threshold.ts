/**
 * The threshold for symmetry inference in trace validation. Tests lower it.
 *
 * @module
 */

/** The number of states to try before inferring symmetric names. */
export const STATES = 1_000
