/**
 * A search keeps every state that it reaches, so states that grow with the history take quadratic time and memory. A
 * built-in object may therefore have a *compact form*: an object with the same results, whose states stay small. It
 * may also have hints for the search that a user's copy of the object must not inherit.
 *
 * @module
 */
import type { AnyObject } from "./guarded-object.ts"

/** Keyed by identity, since a copy may replace a function. */
const forms = new WeakMap<object, () => AnyObject>()

/** Declares the compact form of an object. It is created anew for each check, so it may keep tables. */
export const withCompactForm = <O extends object>(create: () => AnyObject, object: O): O => {
  forms.set(object, create)
  return object
}

/** Whether an object has a compact form. */
export const hasCompactForm = (object: object): boolean => forms.has(object)

/** The compact form of an object, or else the object itself. */
export const compactFormOf = (object: AnyObject): AnyObject => forms.get(object)?.() ?? object
