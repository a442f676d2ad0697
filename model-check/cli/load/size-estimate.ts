/**
 * Estimates the sizes of configurations whose constants `--set` has changed.
 *
 * @module
 */
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Configuration } from "../../suite-definition/suite.ts"

/** A search of fewer states than the first takes seconds, and one of more than the second takes minutes or longer. */
const [SMALL, LARGE] = [100_000, 10_000_000]

const MAX_NAMED = 5

/**
 * The order of magnitude of a configuration's distinct states under other constants, if its own count is pinned. It
 * assumes exponential growth in each number: twice the processes square the count.
 */
export const estimatedStates = (
  { constants, expected }: Pick<Configuration, "constants" | "expected">,
  changed: ConstantsOf,
): number | undefined => {
  if (expected.verdict !== "holds" || expected.distinct === undefined || expected.reduceAll) return undefined
  return Object.entries(constants).reduce((states, [name, before]) => {
    const after = changed[name]
    const isNumeric = typeof before === "number" && typeof after === "number"
    return isNumeric ? states ** (Math.max(after, 1) / Math.max(before, 1)) : states
  }, expected.distinct)
}

/** Names the smallest configurations, if others are likely to be too large. */
export const sizeAdvice = (
  planned: ReadonlyArray<{ readonly target: string; readonly estimate?: number | undefined }>,
): string | undefined => {
  const known = planned.flatMap(({ estimate, target }) => estimate === undefined ? [] : [{ estimate, target }])
  const large = known.filter(({ estimate }) => estimate > LARGE)
  if (large.length === 0 || planned.length === 1) return undefined
  const small = known.filter(({ estimate }) => estimate < SMALL).toSorted((one, other) => one.estimate - other.estimate)
  return [
    `touchstone: with these constants, ${large.length} of ${planned.length} configurations may be too large to finish`,
    "  limit each with --max-seconds, or fuzz them with --search walk",
    ...small.length === 0 ? [] : ["  or name one that is probably small enough:"],
    ...small.slice(0, MAX_NAMED).map(({ target }) => `    ${target}`),
  ].join("\n")
}
