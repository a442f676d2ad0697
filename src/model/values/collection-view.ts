/**
 * Recognises the views through which actions and properties read sets and bags. A view stores no members, so it never
 * equals a `Set` or an array, and generic code must detect it before inspecting it.
 *
 * @module
 */

/** Marks a view. */
export const VIEW = Symbol("a set or a bag of a state")

/**
 * Whether an object is a view of a set or a bag. Test this first: a view throws if it is inspected like a plain object.
 */
export const isView = (value: object): boolean => (value as { readonly [VIEW]?: true })[VIEW] === true
