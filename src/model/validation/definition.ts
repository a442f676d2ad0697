/**
 * Validation shared by all definitions. It rejects mistakes that would otherwise be ignored silently.
 *
 * @module
 */
import { Schema } from "effect"
import { InvalidDefinition } from "../errors.ts"
import { show } from "../values/show.ts"

/** Brands a model, across copies of the library. */
export const ModelTypeId = Symbol.for("touchstone/Model")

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

/**
 * Rejects unknown keys in a definition, since they would silently have no effect.
 *
 * @param of - what is being defined, for the error message.
 * @throws {@link InvalidDefinition}
 */
export const withKnownKeys = <A extends object>(
  of: string,
  definition: A,
  known: ReadonlyArray<keyof A & string>,
): A => {
  if (!isRecord(definition)) {
    throw invalid(`${of} is ${show(definition)}; expected an object with ${known.join(", ")}`)
  }
  const unknown = Object.keys(definition).find((key) => !known.some((name) => name === key))
  if (unknown === undefined) return definition
  throw invalid(`unknown key ${unknown} in ${of}; expected one of: ${known.join(", ")}`)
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
