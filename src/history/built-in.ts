/**
 * Tells built-in specifications and algorithms from those that run a user's code. The built-in ones are pure and ignore
 * insertion order, so a search needs no guard against them.
 *
 * @module
 */
import { operationSchemasOf } from "./operation-schemas.ts"

/** Keyed by identity, since a copy may replace a function. */
const marks = new WeakMap<object, boolean>()

/** Records whether a value is built in. */
export const markBuiltIn = <A extends object>(value: A, isBuiltIn = true): A => {
  marks.set(value, isBuiltIn)
  return value
}

/** Whether a value is built in. Without a mark, it is if it declares its operations, which users cannot do. */
export const isBuiltIn = (value: object): boolean => marks.get(value) ?? operationSchemasOf(value) !== undefined
