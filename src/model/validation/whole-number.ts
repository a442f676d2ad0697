/**
 * Validates sizes and counts. A fraction or `NaN` would silently change a model: no counter ever equals it.
 *
 * @module
 */
import { show } from "../values/show.ts"
import { invalid, type Rejection } from "./definition.ts"

interface Expectation {
  readonly maximum?: number
  /** Continues the error message, as in `, or "unbounded"`. */
  readonly advice?: string
  readonly error?: Rejection
}

/**
 * Validates an integer, and returns it.
 *
 * @param of - what it counts, for the error message.
 * @param minimum - `-Infinity` if there is none.
 * @throws an InvalidDefinition, or the given `error`, unless it is a safe integer within the bounds.
 */
export const wholeNumber = (
  of: string,
  value: unknown,
  minimum = 0,
  { advice = "", error = invalid, maximum = Infinity }: Expectation = {},
): number => {
  if (typeof value === "number" && Number.isSafeInteger(value) && value >= minimum && value <= maximum) return value
  throw error(`${of} is ${show(value)}; expected ${integersText(minimum, maximum)}${advice}`)
}

const integersText = (minimum: number, maximum: number): string => {
  if (maximum < Infinity) return `an integer from ${minimum} to ${maximum}`
  if (minimum === -Infinity) return "an integer"
  return minimum === 0 ? "a non-negative integer" : `an integer of at least ${minimum}`
}

/** Like {@link wholeNumber}, for upper limits by their names. A limit may also be `Infinity` or `unbounded`. */
export const validateLimits = (limits: { readonly [name: string]: number | "unbounded" }): void => {
  for (const [name, limit] of Object.entries(limits)) {
    if (limit !== "unbounded" && limit !== Infinity) wholeNumber(name, limit)
  }
}
