/**
 * Functions on lists that have short formulas, because they do not depend on the order of the elements.
 *
 * @module
 */

/** Whether no two elements have the same key. */
export const isUniqueBy = <A>(all: ReadonlyArray<A>, keyOf: (element: A) => number | string): boolean =>
  all.map((element) => keyOf(element)).every((key, index, keys) => keys.indexOf(key, index + 1) < 0)

/**
 * The only element.
 *
 * @throws RangeError if there are more or fewer.
 */
export const only = <A>(all: ReadonlyArray<A>): A => {
  if (all.length !== 1) throw new RangeError(`a list has ${all.length} elements instead of one`)
  return all[0]
}
