/**
 * The extent of a suite's evidence: what was explored exhaustively, and what was only fuzzed.
 *
 * @module
 */
import type { Report } from "../engine/report.ts"
import type { ConstantsOf } from "./constant.ts"
import type { Fuzzing } from "./expected.ts"
import type { Suite } from "./suite.ts"

/**
 * How far the configurations of a suite that are expected to hold have been checked.
 *
 * @category Suites
 */
export interface Extent {
  /** The exhaustively explored configuration with the most states. Absent if there is none. */
  readonly largest?: {
    readonly name: string
    readonly constants: ConstantsOf
    /** Its distinct states. */
    readonly distinct: number
    /** Whether the count is the one pinned in the suite, because no report was given for the configuration. */
    readonly isPinned: boolean
  }
  /** The configurations that are only fuzzed, each with the combinations of features and faults that it witnesses. */
  readonly fuzzed: ReadonlyArray<
    Fuzzing & { readonly name: string; readonly constants: ConstantsOf; readonly covers: ReadonlyArray<string> }
  >
}

/**
 * Finds the largest configuration of a suite that was explored exhaustively and holds, and lists those that are only
 * fuzzed. A configuration whose report is violated or incomplete never counts as explored, and a fuzzed one is left out if
 * its report has a violation.
 *
 * @param reports - reports by configuration name. Without a report, the suite's pinned state count is used.
 * @category Suites
 * @example
 * ```ts
 * import { extentOf, suites } from "touchstone/model-check"
 *
 * const { largest } = extentOf(suites.find(({ name }) => name === "commit/two-phase-commit")!)
 * largest?.name // => "participant-stops-10"
 * largest?.distinct // => 203841814378
 * ```
 */
export const extentOf = (
  { configurations }: Pick<Suite, "configurations">,
  reports: ReadonlyMap<string, Pick<Report, "distinct" | "verdict">> = new Map(),
): Extent => {
  const [largest] = configurations.flatMap(({ constants, expected, name }) => {
    if (expected.verdict !== "holds" || expected.fuzz !== undefined) return []
    const report = reports.get(name)
    const { distinct } = report ?? expected
    return distinct === undefined || (report !== undefined && report.verdict !== "holds")
      ? []
      : [{ name, constants, distinct, isPinned: report === undefined }]
  }).toSorted((one, other) => other.distinct - one.distinct)
  const fuzzed = configurations.flatMap(({ constants, covers = [], expected, name }) =>
    expected.verdict === "holds" && expected.fuzz !== undefined && reports.get(name)?.verdict !== "violated"
      ? [{ name, constants, covers, ...expected.fuzz }]
      : []
  )
  return { ...largest !== undefined && { largest }, fuzzed }
}
