/**
 * Sets of fields, by which look-up tables are indexed and shared.
 *
 * @module
 */

/**
 * The fields in a decision tree's read set. A read is encoded as `2 * field`, plus 1 if it is of a step's target state.
 */
export const fieldsIn = (reads: Iterable<number>): Set<number> => new Set(Array.from(reads, (read) => read >> 1))

/** A map key that is equal for equal sets of numbers. */
export const keyOfSet = (numbers: Iterable<number>): string => [...numbers].toSorted((one, other) => one - other).join()
