/**
 * Marks the built-in objects whose partitions are logs or grow-only sets, so that a history can be checked by its results
 * alone, without calling the object.
 *
 * @module
 */

type Collection = "log" | "grow-only-set"

/** By identity, since a copy of an object may behave differently. */
const marks = new WeakMap<object, Collection>()

/** Marks an object as a collection. */
export const asCollection = <O extends object>(collection: Collection, object: O): O => {
  marks.set(object, collection)
  return object
}

/** The collection that each partition of an object is, if any. */
export const collectionOf = (object: object): Collection | undefined => marks.get(object)
