/**
 * Pairwise coverage: the matrix of a suite's features and fault kinds, and the configurations that cover each pair.
 *
 * Many protocol bugs need two things to coincide, such as a join and a crash, so checking each feature alone misses them
 * (Kuhn, Wallace and Gallo, *Software Fault Interactions and Implications for Software Testing*, IEEE TSE 30(6), 2004).
 *
 * @module
 */
import type { Suite } from "./suite.ts"
import { budgetsOf, FAULT_KINDS, namesIn, type Pairwise } from "./witness.ts"

/**
 * One pair of features or fault kinds.
 *
 * @category Suites
 */
export interface Pair {
  /** The two names: features first, then fault kinds. */
  readonly names: readonly [string, string]
  /** The configurations that have a witness for the pair. Those marked `long` do not count, since they rarely run. */
  readonly coveredBy: ReadonlyArray<string>
  /** Why the pair is outside the protocol's assumptions, if the suite says so. */
  readonly excluded?: NonNullable<Pairwise["excluded"]>[string]
}

/**
 * Derives the pairwise matrix of a suite: every pair of its declared features and of the fault kinds for which any of its
 * configurations has a budget. A pair that is neither covered nor excluded is a gap in the suite.
 *
 * This builds the models but does not check them. Checking a configuration fails if one of its witnesses is not reached.
 *
 * @category Suites
 * @example
 * ```ts
 * import { pairwiseMatrix, suites } from "touchstone/model-check"
 *
 * const pairs = pairwiseMatrix(suites.find(({ name }) => name === "lock/database-lock")!)
 * pairs.filter(({ coveredBy, excluded }) => coveredBy.length === 0 && excluded === undefined) // => []
 * ```
 */
export const pairwiseMatrix = ({ configurations, pairwise }: Suite): ReadonlyArray<Pair> => {
  const budgeted = new Set(configurations.flatMap(({ constants, model }) => [...budgetsOf(model(constants)).keys()]))
  const all = [...Object.keys(pairwise?.features ?? {}), ...FAULT_KINDS.filter((kind) => budgeted.has(kind))]
  const pairs = all.flatMap((first, index) => all.slice(index + 1).map((second) => [first, second] as const))
  return pairs.map((names): Pair => {
    const hasBoth = (combination: string): boolean => names.every((name) => namesIn(combination).includes(name))
    const [, excluded] = Object.entries(pairwise?.excluded ?? {})
      .find(([key]) => hasBoth(key) || names.includes(key.trim())) ?? []
    const covering = configurations.filter(({ covers = [], long = false }) => !long && covers.some(hasBoth))
    return { names, coveredBy: covering.map(({ name }) => name), ...excluded !== undefined && { excluded } }
  })
}
