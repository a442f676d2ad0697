/**
 * Validation shared by all definitions. It rejects mistakes that would otherwise be ignored silently.
 *
 * @module
 */
import { Predicate, Schema } from "effect"
import { InvalidDefinition } from "../errors.ts"
import { show } from "../values/show.ts"
import { misspelling } from "./nearest.ts"

/** Brands a model, across copies of the library. */
export const ModelTypeId = Symbol.for("touchstone/Model")

/** Creates an area's own error, for a validator that all areas share. */
export type Rejection = (reason: string) => Error

/** The error for a malformed definition. */
export const invalid = (reason: string): InvalidDefinition => new InvalidDefinition({ reason })

/** The first item that equals an earlier one, if any. */
export const firstDuplicate = <A>(items: ReadonlyArray<A>): A | undefined => {
  const seen = new Set<A>()
  return items.find((item) => seen.size === seen.add(item).size)
}

/** Whether a value is an object other than an array or a Schema. */
export const isRecord = (value: unknown): value is { readonly [key: string]: unknown } =>
  typeof value === "object" && value !== null && !Array.isArray(value) && !Schema.isSchema(value)

/**
 * Rejects duplicate names, since the second definition would silently replace the first.
 *
 * @param of - what the names refer to, and how to fix a duplicate, for the error message.
 * @throws {@link InvalidDefinition}
 */
export const distinctNames = (
  { named, remedy }: { readonly named: string; readonly remedy: string },
  names: ReadonlyArray<string>,
): ReadonlyArray<string> => {
  const duplicate = firstDuplicate(names)
  if (duplicate !== undefined) throw invalid(`two ${named} are named ${duplicate}; ${remedy}`)
  return names
}

interface KeyAdvice {
  /** What to do about an unknown key, where the caller knows better than a similar name. */
  readonly remedyFor?: (key: string) => string | undefined
  readonly error?: Rejection
}

/**
 * Rejects unknown keys in a definition or in options, since they would silently have no effect.
 *
 * @param of - what is being defined, for the error message.
 * @throws an {@link InvalidDefinition}, or the given `error`.
 */
export const withKnownKeys = <A extends object>(
  of: string,
  definition: A,
  known: ReadonlyArray<keyof A & string>,
  { error = invalid, remedyFor }: KeyAdvice = {},
): A => {
  // `isRecord` would add all of Schema to a bundle that uses one small constructor.
  if (!Predicate.isObject(definition)) {
    throw error(`${of} is ${show(definition)}; expected an object with ${known.join(", ")}`)
  }
  const key = Object.keys(definition).find((key) => !known.some((name) => name === key))
  if (key === undefined) return definition
  const remedy = remedyFor?.(key) ?? misspelling(key, known) ?? `expected one of: ${known.join(", ")}`
  throw error(`unknown key ${key} in ${of}; ${remedy}`)
}

/**
 * Rejects a name that is not in `known`, so that a typo cannot select something else.
 *
 * @param what - what the name refers to, for the error message.
 * @throws {@link InvalidDefinition}
 */
export const oneOf = <A extends string>(what: string, name: A, known: ReadonlyArray<A>): A => {
  if (known.includes(name)) return name
  throw invalid(`unknown ${what} ${show(name)}; expected one of: ${known.join(", ")}`)
}
