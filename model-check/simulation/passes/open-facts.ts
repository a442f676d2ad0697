/**
 * A scenario may leave a fact of its deployment open, such as whether a remote stands for one connection or for a pool.
 * The first search takes the lenient value. If it has relied on that, a short further search takes the strict one. Only
 * a failure of that search counts, and it leaves the verdict open, unless its schedule fails under the lenient value too.
 *
 * @module
 */
import type { Findings } from "../result/findings.ts"
import { Failures } from "../scheduling/failures.ts"
import { parseToken } from "../search/replay-token.ts"
import { type Main, type Pass, type Searched, withUnfinished } from "./pass.ts"
import { near } from "./stale-tokens.ts"

/** What a pass with a strict value asks if it fails. */
export interface Question {
  /** Names the pass, in case it ends with an error. */
  readonly title: string
  /** Completes "the verdict depends on whether", and shows the lines that declare each value. */
  readonly condition: string
  /** The steps in which the failure is sought under the lenient value. */
  readonly maxTotalSteps: number
}

/** The lines that show how a search has failed, if it has. It may have ended before it could repeat its violation. */
export const failureOf = ({ findings, progress }: Searched): ReadonlyArray<string> | undefined => {
  const { schedule = [], reason, violation } = findings?.result ?? {}
  const seen = findings ? violation ?? findings.excused : progress.session.fixture.part(Failures).violation
  if (seen !== undefined) return [...schedule, seen.message]
  return findings?.isSuspect ? [reason!] : undefined
}

/** Leaves the verdict open, because a schedule fails under a condition. */
export const withQuestion = (first: Findings, condition: string, failure: ReadonlyArray<string>): Findings => {
  const { replay: _, ...result } = first.result
  const reason = `the verdict depends on whether ${condition}`
  const report = [`incomplete: ${reason}.`, "If so, this schedule fails:", ...failure].join("\n")
  return { result: { ...result, verdict: "incomplete", reason, report }, passed: 0, isSuspect: true }
}

/** Whether a test could accept the findings of the main pass. A kit has open facts of its own. */
export const mayAsk = ({ isSuspect, passed, session }: Main): boolean =>
  !isSuspect && passed > 0 && !session.assumptions.isOfKit

/** A failure of the pass leaves the verdict open, and the result asks for the fact. */
export const asQuestion = (questionOf: (main: Main) => Question): Pass["failure"] => async (first, search, main) => {
  const searched = await search()
  const { condition, maxTotalSteps, title } = questionOf(main)
  const { replay, violation } = searched.findings?.result ?? {}
  // That pass has tried other schedules than the main one, so it may have found a bug that the fact has no part in.
  if (violation !== undefined && replay !== undefined && first.result.verdict !== "holds") {
    const { findings: lenient } = await main.again("main", { maxTotalSteps }, near(parseToken(replay)))
    if (lenient?.result.violation !== undefined) return lenient
  }
  const failure = failureOf(searched)
  if (failure === undefined) return searched.findings ? first : withUnfinished(first, title, searched.error)
  return withQuestion(first, condition, failure)
}
