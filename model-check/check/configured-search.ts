/**
 * The search that a suite's configuration needs.
 *
 * @module
 */
import type { WalkOptions } from "../engine/walk/walk-search.ts"
import type { CheckOptions } from "./options.ts"

/**
 * The options of `check` for a configuration with this expected result. A fuzzed configuration is too large to explore, so
 * it is fuzzed whatever search was requested; `walks`, `depth` and a `seed` other than 0 override its own settings. A
 * configuration that names a search gets it in place of the default, breadth-first search.
 */
export const optionsFor = (
  { fuzz, search }: {
    readonly verdict: string
    readonly search?: "symbolic"
    readonly fuzz?: Pick<WalkOptions, "depth" | "scheduler" | "seed" | "walks">
  },
  requested: CheckOptions = {},
): CheckOptions => {
  if (fuzz === undefined) {
    return search !== undefined && (requested.search ?? "bfs") === "bfs"
      ? { ...requested, search }
      : requested
  }
  const { exact: _, maxDepth: __, maxStates: ___, seed = 0, ...others } = requested
  return { ...fuzz, ...others, ...seed !== 0 && { seed }, search: "walk" }
}
