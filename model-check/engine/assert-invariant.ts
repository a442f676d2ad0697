/**
 * Assertions of the engine's own invariants.
 *
 * A broken invariant usually makes the search miss states instead of crashing, and the check would then report `holds`.
 * So assertions are always on. They belong where a table is built or changed, never in the loop that looks it up.
 *
 * @module
 */

/**
 * Throws unless an invariant holds. A failure is a bug in the engine, never in the model.
 *
 * @param invariant - a statement of what should be true.
 */
export const assertInvariant = (holds: boolean, invariant: string): void => {
  if (!holds) throw new Error(`internal error: expected that ${invariant}`)
}
