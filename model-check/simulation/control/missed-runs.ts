/**
 * Some cron schedulers tick each second, and run a job only if that very second matches its expression. A leap or the
 * look-ahead would never meet such a second. So after skipped time, the scheduler is shown the whole minutes of the last
 * day, until it has made up for one run. It then behaves like a scheduler that notices when a job is overdue.
 *
 * @module
 */
import { createHook } from "node:async_hooks"
import type { Actor } from "../base/actor.ts"
import { wallClock } from "./clocks.ts"
import type { TimerChain } from "./suspension.ts"
import { CALLBACK } from "./tasks.ts"

const MINUTE = 60_000
const DAY = 86_400_000

/** The time of day at which each chain has last run its job. Trying it first saves the search. */
const knownTimes = new WeakMap<TimerChain, number>()

/** How long ago each date was that is worth trying. */
const agesOf = (chain: TimerChain, date: number, skipped: number): Array<number> => {
  const known = knownTimes.get(chain)
  const minutes = Array.from({ length: DAY / MINUTE }, (_, index) => date % MINUTE + index * MINUTE)
  return (known === undefined ? minutes : [(date - known) % DAY, ...minutes]).filter((age) => age <= skipped)
}

/**
 * Runs the late tick of a chain. If that only reads the date and sets its timer again, it repeats it at missed dates.
 *
 * @param tick - fires the chain's timer, and returns whether that has set another for the next second.
 */
export const tickLate = (actor: Actor, chain: TimerChain, skipped: number, tick: () => boolean): void => {
  const date = wallClock(actor)
  // Each execution looks ahead to the same day, and a day of ticks takes a second.
  const silent = actor.environment.silentMinutes(chain.tick!)
  let hasWorked = false
  const hook = createHook({ init: (_, type) => void (hasWorked ||= type !== CALLBACK) }).enable()
  const isSilent = (age: number): boolean => {
    const view = chain.view = { age, isRead: false }
    return tick() && view.isRead && !hasWorked
  }
  const hasRun = (age: number): boolean => {
    if (silent.has(date - age)) return false
    if (!isSilent(age)) return true
    silent.add(date - age)
    return false
  }
  try {
    const age = isSilent(0) ? agesOf(chain, date, skipped).find(hasRun) : undefined
    if (age !== undefined) knownTimes.set(chain, (date - age) % DAY)
  } finally {
    chain.view = undefined
    hook.disable()
  }
}
