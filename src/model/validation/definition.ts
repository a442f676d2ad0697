/**
 * Validation shared by all definitions. It rejects mistakes that would otherwise be ignored silently.
 *
 * @module
 */
import { Schema } from "effect"
import type { Each, Parameter } from "../actions/action.ts"
import { InvalidDefinition } from "../errors.ts"
import { show } from "../values/show.ts"

/** Brands a model, across copies of the library. */
export const ModelTypeId = Symbol.for("touchstone/Model")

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
  const seen = new Set<string>()
  const duplicate = names.find((name) => seen.size === seen.add(name).size)
  if (duplicate !== undefined) throw new InvalidDefinition({ reason: `two ${named} are named ${duplicate}; ${remedy}` })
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
    throw new InvalidDefinition({ reason: `${of} is ${show(definition)}; expected an object with ${known.join(", ")}` })
  }
  const unknown = Object.keys(definition).find((key) => !known.some((name) => name === key))
  if (unknown === undefined) return definition
  throw new InvalidDefinition({ reason: `unknown key ${unknown} in ${of}; expected one of: ${known.join(", ")}` })
}

/**
 * Rejects a name that is not in `known`, so that a typo cannot select something else.
 *
 * @param what - what the name refers to, for the error message.
 * @throws {@link InvalidDefinition}
 */
export const oneOf = <A extends string>(what: string, name: A, known: ReadonlyArray<A>): A => {
  if (known.includes(name)) return name
  throw new InvalidDefinition({ reason: `unknown ${what} ${show(name)}; expected one of: ${known.join(", ")}` })
}

/** Whether a parameter ranges over the members of a set or a bag. */
export const isEach = (parameter: unknown): parameter is Each<unknown> =>
  isRecord(parameter) && parameter["kind"] === "each"

/** Whether a value is a valid parameter domain. */
export const isParameter = (domain: unknown): domain is Parameter =>
  Array.isArray(domain) || Schema.isSchema(domain) || isEach(domain)

/**
 * Rejects parameters that lack a valid domain.
 *
 * @param of - the owner of the parameters, for the error message.
 * @param dependent - whether a domain may be a function of the other arguments.
 * @throws {@link InvalidDefinition}
 */
export const validateParameters = (of: string, parameters: unknown, dependent = false): void => {
  if (!isRecord(parameters)) {
    const reason = `the parameters of ${of} are ${
      show(parameters)
    }; expected an object with a domain for each parameter`
    throw new InvalidDefinition({ reason })
  }
  for (const [name, domain] of Object.entries(parameters)) {
    if (isParameter(domain) || (dependent && typeof domain === "function")) continue
    const reason = `the parameter ${name} of ${of} is ${
      show(domain)
    }; expected an array of values, a finite Schema, or each(…)`
    throw new InvalidDefinition({ reason })
  }
}
