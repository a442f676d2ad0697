/**
 * Validates limits on time and memory. A string from an environment variable passes a comparison, but spoils a sum.
 *
 * @module
 */
import { show } from "../values/show.ts"
import { invalid, type Rejection } from "./definition.ts"

/**
 * Validates a limit that may be a fraction or `Infinity`, and returns it.
 *
 * @throws an InvalidDefinition, or the given `error`, unless it is a positive number.
 */
export const positiveNumber = (of: string, value: unknown, error: Rejection = invalid): number => {
  if (typeof value === "number" && value > 0) return value
  throw error(`${of} is ${show(value)}; expected a positive number`)
}
