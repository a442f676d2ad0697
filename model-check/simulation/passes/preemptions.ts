/**
 * A side search that preempts Effect's fibers, while the main one keeps to Effect's own scheduler. Any two fibers have too
 * many schedules to try them all, so it runs those of `search/preemption-order.ts` until its budget is spent.
 *
 * `holds` needs its first level. So it shares the counts and the limits of the main search: if a limit of the test's ends
 * it early, the verdict is `incomplete`, and a slow machine never passes more than a fast one.
 *
 * @module
 */
import { Cursor } from "../search/cursor.ts"
import { byPreemptions } from "../search/deviation-bounding.ts"
import type { StartSideSearch } from "../search/exhaustive.ts"

/** Beyond its first level, it continues until it has taken this many executions or steps. A real server is slower. */
const FLOOR = {
  serverless: { executions: 1_500, steps: 200_000 },
  withServer: { executions: 200, steps: 50_000 },
}

/** Beside a longer main search, it gets this share of the steps that follow a head start. */
const SHARE = { part: 1 / 2, headStart: 2_000 }

/** Starts the search that preempts fibers. */
export const preemptions: StartSideSearch = (progress) => {
  let cursor: Cursor<void> | undefined
  let bound: number | undefined
  let executions = 0
  let steps = 0
  const { work: workBefore } = progress
  progress.preemptions = undefined
  const wantsTurn = (isAlone: boolean): boolean => {
    if (!progress.hasFibers || !progress.boundsPreemptions) return false
    cursor ??= new Cursor(byPreemptions(progress, (level) => bound = level))
    if (cursor.next.done) return false
    if (steps < SHARE.part * (progress.work - workBefore - steps - SHARE.headStart)) return true
    const level = (bound ?? 0) + 1
    const floor = progress.facts.origin === "serverless" ? FLOOR.serverless : FLOOR.withServer
    const hasBudget = level === 1 || (executions < floor.executions && steps < floor.steps)
    // A counterexample without preemption is the simpler one.
    return hasBudget && (isAlone || level <= (progress.bound ?? 0))
  }
  const coverage = () => ({ executions, ...bound !== undefined && { bound } })
  return {
    progress,
    hasTurn: (isAlone) => progress.limit === undefined && wantsTurn(isAlone),
    advance: async () => {
      const { work } = progress
      const found = await cursor!.advance(progress)
      executions++
      steps += progress.work - work
      progress.preemptions = cursor!.next.done && progress.cut === undefined ? undefined : coverage()
      return found
    },
    end: () => {
      const isUnfinished = wantsTurn(true)
      if (cursor?.next.done === false) progress.preemptions = coverage()
      return { limit: isUnfinished ? progress.limit : undefined }
    },
  }
}
