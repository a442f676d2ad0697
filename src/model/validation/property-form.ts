/**
 * Recognises properties, and names the supported form of one that is nested in another.
 *
 * @module
 */
import { show } from "../values/show.ts"

/** The functions that each form of property must have. */
const FUNCTIONS: { readonly [about: string]: ReadonlyArray<string> } = {
  states: ["holds"],
  steps: ["holds"],
  ends: ["mayEnd"],
  behaviours: [],
  cycles: ["holds"],
  graph: ["follow"],
}

/** Tests for a property structurally, since users may write one as an object literal. */
export const isProperty = (given: unknown): given is { readonly kind: string } => {
  const parts: { readonly [part: string]: unknown } = Object(given)
  return "about" in parts && Object.hasOwn(FUNCTIONS, String(parts["about"])) &&
    (parts["sought"] === "counterexample" || parts["sought"] === "example") &&
    FUNCTIONS[String(parts["about"])].every((name) => typeof parts[name] === "function")
}

/** The supported forms, by the outer constructor and the kind of its last argument. */
const SUPPORTED: { readonly [nesting: string]: string } = {
  "always eventually": "infinitelyOften(p) for always(eventually(p))",
  "eventually always": "eventuallyAlways(p) for eventually(always(p))",
  "implies eventually": "leadsTo(p, q) for always(implies(p, eventually(q)))",
  "leadsTo always": "leadsToAlways(p, q) for leadsTo(p, always(q))",
}

/** What to write instead of a nested property. Without an exact equivalent, it lists all supported forms. */
export const nestingAdvice = (outer?: string, inner?: string): string => {
  const all = `${Object.values(SUPPORTED).join(", ")}, and parameters to quantify: eventually({ node }, p)`
  return `properties cannot be nested, so write ${SUPPORTED[`${outer} ${inner}`] ?? all}`
}

/** Says what a predicate does instead of returning a boolean, and what to do about it. */
export const describeResult = (result: unknown): string => {
  if (isProperty(result)) return `uses ${result.kind}(…) as a boolean; ${nestingAdvice()}`
  const does = result instanceof Promise
    ? "is async"
    : `returns ${typeof result === "function" ? "a function" : show(result)}`
  return `${does}; it must return true or false, synchronously`
}
