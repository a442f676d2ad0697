/**
 * Random constraints, which exclude some states of a model.
 *
 * @module
 */
import { type AnyModel, variant } from "../../src/index.ts"

/** The canonical text of a view or plain value, ignoring the order of sets and bags. */
const written = (value: unknown): string => {
  if (typeof value !== "object" || value === null) return `${typeof value} ${String(value)}`
  if (Array.isArray(value)) return `[${value.map(written).join()}]`
  if (Symbol.iterator in value) return `{${Array.from(value as Iterable<unknown>, written).toSorted().join()}}`
  return `{${Object.entries(value).map(([key, item]) => `${key}=${written(item)}`).toSorted().join()}}`
}

const hash = (text: string): number => {
  let sum = 7
  for (const character of text) sum = (Math.imul(sum, 31) + (character.codePointAt(0) ?? 0)) >>> 0
  return sum
}

/** Adds a constraint that accepts about three quarters of the values of the variable selected by `choice`. */
export const constrained = (model: AnyModel, choice: number): AnyModel => {
  const names = Object.keys(model.variables)
  const name = names[choice % names.length]
  return variant(model, model.name, () => ({
    constraint: (s: { readonly [name: string]: unknown }) => (hash(written(s[name])) ^ choice) % 4 !== 0,
  }))
}
