/**
 * Recognises plain objects.
 *
 * @module
 */
import { isView } from "./collection-view.ts"

/** Whether a value is an object or an array, as opposed to a primitive or a function. */
export const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/** Whether a value is a plain object: not an array, a class instance or a view of a set. */
export const isPlain = (value: unknown): value is { readonly [name: string]: unknown } => {
  if (typeof value !== "object" || value === null || isView(value)) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null
}

/**
 * Whether an object has neither symbol keys nor non-enumerable properties. V8 takes a third of the time of
 * `Reflect.ownKeys` for these calls.
 *
 * @param enumerable - the number of its enumerable keys.
 */
export const hasOnlyEnumerableStrings = (value: object, enumerable = Object.keys(value).length): boolean =>
  Object.getOwnPropertyNames(value).length === enumerable && Object.getOwnPropertySymbols(value).length === 0

/** The key of a method that tells Node how to print an object. */
export const INSPECT = Symbol.for("nodejs.util.inspect.custom")

/** Whether an array has properties besides its items and a method for printing. They follow `length` among its keys. */
export const hasExtraProperties = (array: ReadonlyArray<unknown>): boolean => {
  const keys = Reflect.ownKeys(array)
  return keys.at(keys.at(-1) === INSPECT ? -2 : -1) !== "length"
}

/** Whether a date, map or set has own data properties. Methods that override inherited ones do not count. */
export const hasOwnData = (value: object): boolean =>
  Reflect.ownKeys(value).some((key) => typeof (value as { readonly [key: PropertyKey]: unknown })[key] !== "function")
