/**
 * Support for the suite tests: the division into tiers, and a comparison that is independent of the command's.
 *
 * @module
 */
import type { Report } from "../../model-check/engine/report.ts"
import type { Expected } from "../../model-check/suite-definition/expected.ts"
import type { Configuration } from "../../model-check/suite-definition/suite.ts"

/** Whether `measured-counts.ts` lists a configuration. The counts of a violated one only decide its tier. */
export const isCounted = ({ expected, long = false }: Configuration): boolean =>
  expected.verdict === "holds" ? expected.fuzz === undefined : !long

/** `npm test` checks the configurations that generate at most this many states, and none that is fuzzed. */
const MAX_QUICK_STATES = 5_000

/** Whether a search with these counts is too large for `npm test`. */
export const isLarge = ([distinct, generated = 0]: ReadonlyArray<number> = [Infinity]): boolean =>
  Math.max(distinct, generated) > MAX_QUICK_STATES

/** The part of a report that is expected: the counts, or the violated property and the length of its counterexample. */
export const outcome = (report: Report, expected: Expected): object => {
  if (expected.verdict === "holds") {
    if (expected.search !== undefined) {
      return { ...report, search: report.distinctExact === undefined ? "explicit" : "symbolic" }
    }
    if (expected.reduceAll) {
      return {
        ...report,
        reduceAll: report.typedRemarks?.some(({ kind }) => kind === "reduction"),
      }
    }
    if (expected.fuzz === undefined) return report
    const wrong = report.properties.filter(({ kind, verdict }) =>
      verdict !== (kind === "reachable" ? "holds" : "incomplete")
    )
    const isFuzzed = report.verdict === "incomplete" && report.walks === expected.fuzz.walks
    return isFuzzed && wrong.length === 0
      ? expected
      : { verdict: wrong.map(({ name, verdict }) => `${name}: ${verdict}`) }
  }
  const violated = report.properties.find(({ name, verdict }) => name === expected.property && verdict === "violated")
  return { verdict: report.verdict, property: violated?.name, steps: (violated?.trace?.steps.length ?? 0) - 1 }
}
