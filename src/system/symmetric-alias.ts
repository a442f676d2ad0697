/**
 * Supports `alike`, the deprecated name of a system's option `symmetric`. Unlike other options it is also an output:
 * programs read it from `system.definition`, or spread that definition and override either name.
 *
 * @module
 */
import { withCurrentNames } from "../model/validation/renamed-options.ts"

interface Declaration {
  readonly symmetric?: ReadonlyArray<ReadonlyArray<string>>
  readonly alike?: ReadonlyArray<ReadonlyArray<string>>
}

/** The values of `alike` that a system published. Beside `symmetric`, such a value is overridden, not in conflict. */
const published = new WeakSet<object>()

/** The definition with its symmetric sets under `symmetric` only. */
export const withoutAlike = <D extends Declaration>(definition: D): D => {
  const isOverridden = published.has(Object(definition).alike) && "symmetric" in definition
  const given = isOverridden ? { ...definition, symmetric: definition.symmetric, alike: undefined } : definition
  return withCurrentNames("the definition of a system", given, { alike: "symmetric" }) as D
}

/**
 * The definition as a system publishes it, with its symmetric sets under both names. A spread copies only `alike`, so
 * a program that overrides or omits that key inherits no other.
 */
export const withAlike = <D extends Declaration>(definition: D): D => {
  const { symmetric } = withoutAlike(definition)
  if (!Array.isArray(symmetric)) return definition
  const alike = [...symmetric]
  published.add(alike)
  return Object.defineProperty({ ...definition, alike }, "symmetric", { value: alike, enumerable: false })
}
