/**
 * Validates sizes and counts. A fraction or `NaN` would silently change a model: no counter ever equals it.
 *
 * @module
 */
import { InvalidDefinition } from "../errors.ts"
import { show } from "../values/show.ts"

/**
 * Validates a size or a count, and returns it.
 *
 * @param of - what it counts, for the error message.
 * @throws {@link InvalidDefinition} unless it is an integer of at least `minimum`.
 */
export const wholeNumber = (of: string, value: number, minimum = 0): number => {
  if (Number.isSafeInteger(value) && value >= minimum) return value
  const expected = minimum === 0 ? "a non-negative integer" : `an integer of at least ${minimum}`
  throw new InvalidDefinition({ reason: `${of} is ${show(value)}; expected ${expected}` })
}

/** Like {@link wholeNumber}, for upper limits by their names. A limit may also be `Infinity` or `unbounded`. */
export const validateLimits = (limits: { readonly [name: string]: number | "unbounded" }): void => {
  for (const [name, limit] of Object.entries(limits)) {
    if (limit !== "unbounded" && limit !== Infinity) wholeNumber(name, limit)
  }
}
