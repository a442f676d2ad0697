/**
 * A side search that preempts Effect's fibers, while the main one keeps to Effect's own scheduler. Any two fibers have too
 * many schedules to try them all, so it runs those of `search/preemption-order.ts` until its budget is spent.
 *
 * `holds` needs each schedule with a single deviation, even one within Effect's own code, since that may run a callback of
 * the user's unseen. So this search shares the counts and the limits of the main one: if a limit of the test's ends it
 * early, the verdict is `incomplete`, and a slow machine never passes more than a fast one.
 *
 * @module
 */
import { Cursor } from "../search/cursor.ts"
import { PreemptiveSchedules } from "../search/deviation-bounding.ts"
import type { StartSideSearch } from "../search/exhaustive.ts"

/** Beyond its first level, it continues until it has taken this many executions or steps. A real server is slower. */
const FLOOR = {
  serverless: { executions: 1_500, steps: 200_000 },
  withServer: { executions: 200, steps: 50_000 },
  /** A started program loads Effect again for each execution, which is slower still. */
  started: { executions: 0, steps: 0 },
}

/** Beside a longer main search, it gets this share of the steps that follow a head start. */
const SHARE = { part: 1 / 2, headStart: 2_000 }

/** Starts the search that preempts fibers. */
export const preemptions: StartSideSearch = (progress) => {
  let schedules: PreemptiveSchedules | undefined
  let cursor: Cursor<void> | undefined
  let executions = 0
  let steps = 0
  const { work: workBefore } = progress
  progress.preemptions = undefined
  const isOpen = (): boolean => {
    if (!progress.hasFibers || !progress.boundsPreemptions) return false
    schedules ??= new PreemptiveSchedules(progress)
    cursor ??= new Cursor(schedules.trials())
    return !cursor.next.done
  }
  const hasBudget = (isAlone: boolean): boolean => {
    if (steps < SHARE.part * (progress.work - workBefore - steps - SHARE.headStart)) return true
    const level = (schedules!.level ?? 0) + 1
    const place = progress.facts.origin === "serverless" ? "serverless" : "withServer"
    const floor = FLOOR[progress.hasStartedProgram ? "started" : place]
    if (level > 1 && (executions >= floor.executions || steps >= floor.steps)) return false
    // A counterexample without preemption is the simpler one.
    return isAlone || level <= (progress.bound ?? 0)
  }
  /** The second level has the single preemptions within Effect's own code. */
  const lacksSingles = (): boolean => schedules!.level === 1
  const record = (): void => {
    const { isPartial, level } = schedules!
    const hasPassed = cursor!.next.done && progress.cut === undefined
    const bound = level === 1 && !hasPassed ? 0 : level
    progress.preemptions = hasPassed && !isPartial ? undefined : { executions, ...bound !== undefined && { bound } }
  }
  return {
    progress,
    hasTurn: (isAlone) => {
      if (progress.limit !== undefined || !isOpen()) return false
      if (hasBudget(isAlone)) return true
      if (!isAlone || !lacksSingles()) return false
      schedules!.keepSingles()
      return true
    },
    advance: async () => {
      const { work } = progress
      const found = await cursor!.advance(progress)
      executions++
      steps += progress.work - work
      record()
      return found
    },
    end: () => {
      if (!isOpen()) return {}
      record()
      return { limit: hasBudget(true) || lacksSingles() ? progress.limit : undefined }
    },
  }
}
