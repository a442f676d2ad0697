/**
 * The vacuous results that fail `touchstone check --strict`.
 *
 * @module
 */
import type { Suite } from "../../suite-definition/suite.ts"
import { coverageOf } from "./coverage-gaps.ts"
import { isAsExpected } from "./judgement.ts"
import { remarksOfKind } from "./remarks-of-kind.ts"
import type { RenderedOutcome } from "./rendered.ts"

type Outcomes = ReadonlyArray<RenderedOutcome<unknown, unknown>>

/** A suite with the reasons for its intended gaps. */
export type ExcusingSuite = Pick<Suite, "name" | "unreachable">

/** The gaps that some configurations leave together, one sentence each. */
const gapsOf = (outcomes: Outcomes, suite: ExcusingSuite | undefined): ReadonlyArray<string> => {
  // A check that ended early might have closed a gap, and it fails the run anyway.
  if (!outcomes.every(isAsExpected)) return []
  const reports = outcomes.map(({ report }) => report)
  const results = Map.groupBy(reports.flatMap(({ properties }) => properties), ({ name }) => name)
  const { unreachable = {} } = suite ?? {}
  const { never, unexplained } = coverageOf({ unreachable }, reports)
  // As in `toHold`: a few configurations of a system need not exercise every handler.
  const countsActions = !outcomes.some(({ isSystem }) => isSystem)
  return [
    ...results.size === 0 ? ["it has no property, so the check is vacuous"] : [],
    ...new Set(reports.flatMap((report) => remarksOfKind(report, "stuck"))),
    ...(suite === undefined ? never : unexplained).filter(({ kind }) => kind === "property" || countsActions)
      .map(({ name, reason }) => `${name} was never exercised: ${reason}`),
    ...never.filter(({ callback, name }) => callback !== undefined && !Object.hasOwn(unreachable, name))
      .map(({ name, reason }) => `"${name}" never happens: ${reason}`),
    ...results.entries()
      .filter(([name, all]) => all.every(({ reachedBy }) => reachedBy === 0) && !Object.hasOwn(unreachable, name))
      .map(([name]) => `no walk reached ${name}`),
  ]
}

/**
 * Lists the vacuous passes of a run. The configurations of a suite count together, and each exported model alone.
 *
 * @param suites - the suites to which some of the outcomes belong.
 */
export const strictGaps = (outcomes: Outcomes, suites: ReadonlyArray<ExcusingSuite>): ReadonlyArray<string> => {
  const byName = new Map(suites.map((suite) => [suite.name, suite]))
  const groups = Map.groupBy(
    outcomes.filter(({ expected }) => expected.verdict === "holds"),
    ({ configuration, suite }) => byName.has(suite) ? suite : `${suite}/${configuration}`,
  )
  return [...groups].flatMap(([name, own]) => gapsOf(own, byName.get(name)).map((gap) => `${name}: ${gap}`))
}
