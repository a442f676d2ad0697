/**
 * Validates the arguments of a kit, so that a mistake in the test is not reported as a bug of the implementation.
 *
 * @module
 */
import { Effect, Struct } from "effect"
import { withKnownKeys } from "../../../src/model/validation/definition.ts"
import { wholeNumber } from "../../../src/model/validation/whole-number.ts"
import { shown } from "../../simulation/base/payload.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"

const TYPES = {
  function: ["a function", (value) => typeof value === "function"],
  boolean: ["true or false", (value) => typeof value === "boolean"],
  string: ["a string", (value) => typeof value === "string"],
  positive: ["a positive number", (value) => typeof value === "number" && value > 0 && value < Infinity],
  list: ["a list", Array.isArray],
  object: ["an object", (value) => typeof value === "object" && value !== null],
} satisfies Record<string, readonly [expected: string, accepts: (value: unknown) => boolean]>

type Type = keyof typeof TYPES | "integer"

/** Rejects unknown keys, and values of the wrong type. A type that ends in `?` marks an optional key. */
export const checkShape = <Given extends object>(
  what: string,
  given: Given,
  shape: { readonly [Key in keyof Given]-?: Type | `${Type}?` },
): void => {
  withKnownKeys(what, given, Struct.keys(shape), { error: invalid })
  for (const [key, type] of Object.entries<string>(shape)) {
    const value: unknown = Reflect.get(given, key)
    if (value === undefined && type.endsWith("?")) continue
    const required = type.replace("?", "") as Type
    if (required === "integer") {
      wholeNumber(`${key} in ${what}`, value, -Infinity, { error: invalid })
      continue
    }
    const [expected, accepts] = TYPES[required]
    if (accepts(value)) continue
    throw invalid(`${key} in ${what} is ${value === undefined ? "missing" : shown(value)}; it must be ${expected}`)
  }
}

/** Rejects a value that is not in a list. */
export const checkOneOf = (what: string, given: unknown, known: ReadonlyArray<unknown>): void => {
  if (!known.includes(given)) throw invalid(`${what} is ${shown(given)}; expected one of: ${known.join(", ")}`)
}

/** Rejects a number in a subject that is too small. */
export const checkAtLeast = (kit: string, key: string, given: number, min: number, reason = ""): void => {
  wholeNumber(`${key} in the subject of ${kit}`, given, min, { advice: reason, error: invalid })
}

/** Checks the function that a factory has returned. */
export const checkFunction = <A>(factory: string, created: A, signature: string): A => {
  if (typeof created === "function") return created
  throw invalid(`${factory} returns ${shown(created)}; it must return a function ${signature}`)
}

/**
 * Checks the object that a factory has returned.
 *
 * @param factory - such as `client of checkLock`.
 */
export const checkMethods = <A>(factory: string, created: A, methods: ReadonlyArray<string>): A => {
  if (created instanceof Promise || Effect.isEffect(created)) {
    const kind = created instanceof Promise ? "a promise" : "an Effect"
    throw invalid(`${factory} returns ${kind}; it must be synchronous, so do asynchronous work in the methods`)
  }
  if (Object(created) !== created) throw invalid(`${factory} returns ${shown(created)}; it must return an object`)
  const missing = methods.find((method) => typeof Object(created)[method] !== "function")
  if (missing === undefined) return created
  throw invalid(`${factory} returns an object without the method ${missing}; wrap yours, as in { ${missing}: () => … }`)
}
