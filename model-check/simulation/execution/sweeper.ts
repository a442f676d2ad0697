/**
 * A sweeper is a cron job that finds work, as one does that releases expired holds every hour. Unlike a queued job, it
 * is in an application whether or not a test is about it, and most final checks describe the state before it. So
 * executions leap to a sweep only if the check needs it, or if several sweepers could race.
 *
 * @module
 */
import { loopOf, type PackageTimer } from "../scheduling/package-timers.ts"
import type { Execution } from "./execution.ts"
import { firstWork, type Review, selectorOf, type Work } from "./leap.ts"
import { fire, lookingAhead } from "./round.ts"

const withWork = ({ distant }: Execution, loop: number): number =>
  [...distant.keys()].filter((timer) => loopOf(timer) === loop).length

/** Whether the check can pass while a sweep is still to come. After a fault, that says nothing about other faults. */
const isOptional = async (review: Review, loop: number): Promise<boolean> => {
  const isWitness = review.ending.type === "passed" && review.execution.faults.length === 0
  const { ending, execution } = isWitness ? review : await review.runPlain()
  return ending.type === "passed" && withWork(execution, loop) > 0
}

/** Whether the check passes after one sweeper has run alone. */
const survives = async ({ execution, repeat }: Review, timer: PackageTimer, { busy }: Work): Promise<boolean> => {
  const { type } = await repeat(async (again) => {
    const same = selectorOf(execution, timer)(again)
    if (same !== undefined) await lookingAhead(again, () => fire(again, same, again.now + busy, Infinity))
  })
  return type === "passed"
}

/** Decides whether executions leap to a sweep. */
export const awaitsSweep = async (review: Review, timer: PackageTimer, work: Work): Promise<boolean> => {
  const { execution } = review
  const { plan, sweepers } = execution.session.packageTimers
  const loop = loopOf(timer)
  if (sweepers.get(loop) === "needed") return !await isOptional(review, loop)
  if (!sweepers.has(loop)) {
    const mayRace = async (): Promise<boolean> => withWork(execution, loop) > 1 && await survives(review, timer, work)
    sweepers.set(loop, !await isOptional(review, loop) ? "needed" : await mayRace() ? "concurrent" : "ignored")
  }
  // One sweep shows a race, and a table may have rows for hundreds.
  if (sweepers.get(loop) === "concurrent") return plan.leaps.every(([, woken]) => woken !== loop)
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
    const select = ({ unfired }: Execution) => unfired.find((timer) => loopOf(timer) === loop)
    return (await packageTimers.withoutDelayedWork(() => firstWork(select, repeat)))?.isSweep === true
  }
  for (const [loop, role] of packageTimers.sweepers) {
    // It has seemed needed if the first schedule had the race.
    const isNeedless = role === "needed" && passesEarly && faults.length === 0 && await isPending(loop)
    if (role !== "concurrent" && !isNeedless) continue
    packageTimers.sweepers.set(loop, "ignored")
    packageTimers.plan.leaps.length = 0
    packageTimers.restartWith([])
  }
}
