/**
 * A sweeper is a cron job that finds work, as one does that releases expired holds every hour. Unlike a queued job, it
 * is in an application whether or not a test is about it, and most final checks describe the state before it. So
 * executions leap to a sweep only if the check needs it, or tolerates it. A check that passes both before and after
 * an undisturbed sweep is an invariant, which a race or a fault in the sweep may break.
 *
 * A sweep that runs other code after a fault than without one is a repair, which a check may need in that case only.
 *
 * @module
 */
import type { Execution } from "../execution.ts"
import { guessOf } from "./guess.ts"
import { firstWork, type Review, selectorOf, type Work } from "./leap.ts"
import { DAY } from "./look-ahead.ts"
import { codeIn, type Effects, HORIZON, loopOf, type PackageTimer } from "./package-timers.ts"
import { fire, lookingAhead, REAL_IO } from "./round.ts"

/** The effects of the work that each timer of a loop has left. */
const pendingIn = (execution: Execution, loop: number): Array<Effects> =>
  [...guessOf(execution).distant].filter(([timer]) => loopOf(timer) === loop).map(([, effects]) => effects)

/**
 * Whether the check can pass while a sweep is still to come. After a fault, that says nothing about other faults. If it
 * can, this records the code of that sweep in `plainSweeps`, with which a repair is compared.
 */
const isOptional = async (review: Review, loop: number): Promise<boolean> => {
  const isWitness = review.ending.type === "passed" && review.execution.faults.length === 0
  const { ending, execution } = isWitness ? review : await review.runPlain()
  const pending = ending.type === "passed" ? pendingIn(execution, loop) : []
  if (pending.length === 0) return false
  execution.session.packageTimers.plainSweeps.set(loop, pending.map(codeIn).reduce((all, one) => all.union(one)))
  return true
}

/** A distant sweep may be a retention job, which would delete rows that nothing restores. */
const endangersData = ({ fixture }: Execution, { busy }: Work): boolean => busy >= DAY && fixture.resets.length === 0

const DISTANT_SWEEP = "A sweep that is more than a day away does not run, because it could delete your data; " +
  "{ reset: true } in world.server lifts this."

const runsCleanly = ({ effects }: Work): boolean => !effects.has(REAL_IO) && !effects.has("error")

/** Whether the check passes after one sweeper has run alone. */
const survives = async ({ execution, repeat }: Review, timer: PackageTimer, { busy }: Work): Promise<boolean> => {
  let hasRun = false
  const { type } = await repeat(async (again) => {
    const same = selectorOf(execution, timer)(again)
    if (same !== undefined) await lookingAhead(again, () => fire(again, same, again.now + busy, Infinity, true))
    hasRun = guessOf(again).gate.withheld.length === 0
  })
  return hasRun && type === "passed"
}

/** Whether a sweeper that the plain schedule does not need runs other code in this execution, after a fault. */
export const isRepair = ({ faults, session }: Execution, timer: PackageTimer, effects: Effects): boolean => {
  const plain = session.packageTimers.plainSweeps.get(loopOf(timer))
  return faults.length > 0 && plain !== undefined && !codeIn(effects).isSubsetOf(plain)
}

/** Whether the leaps of an execution, or the time after it, include a repair. */
export const awaitsRepair = async ({ execution, repeat }: Review): Promise<boolean> => {
  const { faults, now, session: { packageTimers } } = execution
  if (faults.length === 0 || packageTimers.plainSweeps.size === 0) return false
  let isFound = guessOf(execution).distant.entries().some(([timer, effects]) => isRepair(execution, timer, effects))
  const probe = async (early: Execution): Promise<void> => {
    for (const timer of guessOf(early).unfired.filter((one) => packageTimers.plainSweeps.has(loopOf(one)))) {
      const { effects } = await lookingAhead(early, () => fire(early, timer, now, early.now + HORIZON))
      isFound ||= isRepair(early, timer, effects)
    }
    early.abandonedBy ??= "search"
  }
  if (execution.agenda.hasLeapt) await packageTimers.withoutDelayedWork(() => repeat(probe))
  return isFound
}

/** Decides whether executions leap to a sweep. */
export const awaitsSweep = async (review: Review, timer: PackageTimer, work: Work): Promise<boolean> => {
  const { ending, execution } = review
  const { plan, sweepers } = execution.session.packageTimers
  const loop = loopOf(timer)
  if (sweepers.get(loop) === "needed") return !await isOptional(review, loop)
  if (!sweepers.has(loop)) {
    const isExplorable = pendingIn(execution, loop).length > 1 || runsCleanly(work)
    const mayRun = ending.type === "passed" && isExplorable && !endangersData(execution, work)
    const isTolerated = async (): Promise<boolean> => mayRun && await survives(review, timer, work)
    sweepers.set(loop, !await isOptional(review, loop) ? "needed" : await isTolerated() ? "tolerated" : "ignored")
  }
  if (sweepers.get(loop) !== "needed" && endangersData(execution, work)) {
    execution.session.assumptions.add(DISTANT_SWEEP)
    return false
  }
  const mayRepair = ending.type === "violated" && isRepair(execution, timer, work.effects)
  if (mayRepair && await survives(review, timer, work)) return true
  // One sweep shows a race, and a table may have rows for hundreds.
  if (sweepers.get(loop) === "tolerated") return plan.leaps.every(([, woken]) => woken !== loop)
  return sweepers.get(loop) === "needed"
}

/**
 * Restarts the search without a sweeper that the check does not need, once delayed work seems to hide a violation.
 *
 * @param passesEarly - whether the execution passes without its delayed work.
 */
export const dismissSweeper = async ({ execution, repeat }: Review, passesEarly: boolean): Promise<void> => {
  const { faults, session: { packageTimers } } = execution
  const isPending = async (loop: number): Promise<boolean> => {
    const select = (again: Execution) => guessOf(again).unfired.find((timer) => loopOf(timer) === loop)
    return (await packageTimers.withoutDelayedWork(() => firstWork(select, repeat)))?.isSweep === true
  }
  for (const [loop, role] of packageTimers.sweepers) {
    // It has seemed needed if the first schedule had the race.
    const isNeedless = role === "needed" && passesEarly && faults.length === 0 && await isPending(loop)
    if (role !== "tolerated" && !isNeedless) continue
    packageTimers.sweepers.set(loop, "ignored")
    packageTimers.restartWith([], { leaps: [], racing: packageTimers.plan.racing.difference(new Set([loop])) })
  }
}
