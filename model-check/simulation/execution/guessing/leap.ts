/**
 * Finds out when a timer of a package will have work, so that executions can leap there instead of polling for a day.
 *
 * The round that finds a job also does it, so there is no going back. The search therefore repeats the execution, and
 * each time skips fewer rounds around the time in question, until it has skipped none just before the work.
 *
 * @module
 */
import type { Reruns } from "../../scheduling/horizon.ts"
import type { Execution } from "../execution.ts"
import { guessOf } from "./guess.ts"
import { YEAR } from "./look-ahead.ts"
import { codeIn, type Effects, FAILED_ATTEMPT, HORIZON, keyOf, type PackageTimer } from "./package-timers.ts"
import { fire, fireWithPollers, lookingAhead } from "./round.ts"

/** What the review of an execution needs from the search. */
export type Review = Reruns<Execution>

/** A pass narrows the interval by this factor. The first pass, over a year, needs about 120 rounds. */
const ROUNDS_PER_PASS = 128
/** A step is at most this part of the time that has passed. */
const GROWTH = 1 / 8

/** The work comes after `idle`, and at `busy` or before. Both count from the end of the execution. */
interface Interval {
  readonly idle: number
  readonly busy: number
  /** Whether the round at `idle` has done nothing, as the tick of a scheduler does between two runs of its job. */
  readonly wasQuiet: boolean
}

/** The first work of a timer. */
export interface Work extends Interval {
  readonly effects: Effects
  readonly isExact: boolean
  /** Whether it is done by code of the user's that also runs without work, and less often than a poller. */
  readonly isSweep: boolean
}

const WHOLE_YEAR: Interval = { idle: 0, busy: YEAR, wasQuiet: false }

/** Fires a timer's loop at some times from `idle` on. There is no result if it has no work. */
const narrowed = async (execution: Execution, first: PackageTimer, known: Interval): Promise<Work | undefined> => {
  const { now: start, session: { packageTimers } } = execution
  const routine = codeIn(packageTimers.idleOf(first))
  const fireRound = packageTimers.recoverers.has(first.packageSite.place) ? fireWithPollers : fire
  let isRare = first.timer.delay > HORIZON
  let { idle, wasQuiet } = known
  let timer: PackageTimer | undefined = first
  for (let target = idle; timer !== undefined && idle <= YEAR && !execution.hasFailed;) {
    const { delay, due } = timer.timer
    // Whole rounds are skipped, so that the loop keeps its phase.
    const skipped = Math.max(0, Math.floor((start + target - due) / delay))
    const earliest = Math.max(start, due + skipped * delay)
    const { callsFirst, effects, time, timers } = await fireRound(execution, timer, earliest, start + HORIZON)
    const work = packageTimers.workIn(first, effects)
    // Only the entry is compared, since a round with work may take other branches than an idle one.
    const [entry] = codeIn(effects)
    const runsRoutine = routine.has(entry)
    if (work.size > 0) {
      const isSweep = runsRoutine && isRare && !work.has(FAILED_ATTEMPT)
      // In the last pass, a scheduler may have run another job at this time, or none. Now it makes up for a skipped run.
      const isMadeUp = timer === first && callsFirst && (wasQuiet || first.packageSite.job !== undefined)
      if (timer !== first || known.idle === 0 || isMadeUp) {
        return { idle, busy: time - start, wasQuiet, effects, isExact: skipped === 0 || isMadeUp, isSweep }
      }
      // This time was idle in the last pass. So the cause is the gap itself, as when a heartbeat loses its lease.
      packageTimers.punctual.add(first.packageSite.name)
      return void packageTimers.addIdle(first, work)
    }
    // A scheduler may tick each second, and call its job once an hour.
    isRare ||= routine.isDisjointFrom(effects)
    timer = timers[0]
    idle = time - start
    wasQuiet = effects.size === 0
    target = idle + Math.min(idle * GROWTH, (known.busy - known.idle) / ROUNDS_PER_PASS)
  }
  return undefined
}

/** Finds a timer in a repetition of its execution. */
export type Selector = (again: Execution) => PackageTimer | undefined

/** Selects one of an execution's unfired timers. */
export const selectorOf = (execution: Execution, timer: PackageTimer): Selector => {
  const siblings = (of: Execution): Array<PackageTimer> =>
    guessOf(of).unfired.filter((one) => keyOf(one) === keyOf(timer))
  return (again) => siblings(again).at(siblings(execution).indexOf(timer))
}

/** The first work of a timer, if it has any when it runs alone. */
export const firstWork = async (
  select: Selector,
  repeat: Review["repeat"],
  known = WHOLE_YEAR,
): Promise<Work | undefined> => {
  let found = { ...known, effects: new Set(), isExact: false, isSweep: false } as Work | undefined
  await repeat(async (again) => {
    const timer = select(again)
    if (timer !== undefined) found = await lookingAhead(again, () => narrowed(again, timer, known))
    again.abandonedBy ??= "search"
  })
  if (found === undefined || found.isExact) return found
  // The time may differ between executions, and then never be exact.
  return found.busy - found.idle < known.busy - known.idle ? firstWork(select, repeat, found) : found
}
