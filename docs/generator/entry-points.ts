/**
 * The package's entry points, grouped by the reader's task.
 *
 * @module
 */

/** The heading under which the site folds what few readers need. */
export const ADVANCED = "Advanced"

const FAMILIES = ["commit", "consensus", "lock", "balance", "replication", "service"]

const entryPoints = (...names: ReadonlyArray<string>): ReadonlyArray<string> =>
  names.map((name) => `touchstone/${name}`)

/** The entry points by group, in reading order. docs/command-line.md has the same groups. */
export const ENTRY_POINTS: { readonly [group: string]: ReadonlyArray<string> } = {
  "Use a protocol": entryPoints(...FAMILIES, "runtime"),
  "Test your code": entryPoints("conformance", "simulation", "oracle", "testing", "vitest", "fast-check"),
  "Check a design": ["touchstone", ...entryPoints("proof", ...FAMILIES.map((name) => `spec/${name}`))],
  [ADVANCED]: entryPoints("model-check", "cluster", "experiment", "spec/tla", "spec/stateright"),
}

/** The category of the declarations that signatures mention, and that no entry point exports. */
export const UNEXPORTED = "Unexported names"

/** The categories that are advanced in every entry point, in their order. */
export const ADVANCED_CATEGORIES: ReadonlyArray<string> = ["Errors", "Type helpers", UNEXPORTED]

/**
 * The group of an entry point.
 *
 * @throws if it has none.
 */
export const groupOfEntryPoint = (name: string): string => {
  const group = Object.keys(ENTRY_POINTS).find((group) => ENTRY_POINTS[group].includes(name))
  if (group === undefined) throw new Error(`add ${name} to a group in docs/generator/entry-points.ts`)
  return group
}
