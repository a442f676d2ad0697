/**
 * Helpers for sets of fields. A look-up table is indexed by such a set, and can be shared where the sets are equal.
 *
 * @module
 */

/** Returns the fields that these reads refer to. A read is `2 * field` before a step, and `2 * field + 1` after it. */
export const fieldsIn = (reads: Iterable<number>): Set<number> => new Set(Array.from(reads, (read) => read >> 1))

/** Turns a set of numbers into a map key. The order of the numbers does not matter. */
export const keyOfSet = (numbers: Iterable<number>): string => [...numbers].toSorted((one, other) => one - other).join()
