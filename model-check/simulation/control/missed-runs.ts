/**
 * Some cron schedulers tick each second, and run a job only if that very second matches its expression. A leap or the
 * look-ahead would never meet such a second. So after skipped time, the scheduler is shown the minutes of the last day
 * and the hours of the last month, until it has made up for one run. It then behaves like a scheduler that notices when
 * a job is overdue.
 *
 * @module
 */
import { createHook } from "node:async_hooks"
import type { TimerChain } from "./suspension.ts"

/** The resolution of a cron expression, in milliseconds. */
export const TICK = 1_000

const MINUTE = 60_000
const HOUR = 60 * MINUTE
const DAY = 24 * HOUR
const MONTH = 31 * DAY

/** The periods on whose multiples a job may be due, the commonest first, and how far back each is tried. */
const GRIDS = [[HOUR, DAY], [5 * MINUTE, DAY], [MINUTE, DAY], [HOUR, MONTH]] as const

/** How long ago each date was that is worth trying. */
const agesOf = ({ lastRun }: TimerChain, date: number, skipped: number): Set<number> => {
  const grid = (origin: number, period: number, span: number): Array<number> =>
    Array.from({ length: span / period }, (_, index) => ((date - origin) % period + period) % period + index * period)
  // Some time zones are not a whole number of hours from UTC.
  const midnight = new Date(date).getTimezoneOffset() * MINUTE
  const ages = [
    lastRun === undefined ? [] : grid(lastRun, DAY, MONTH),
    ...GRIDS.map(([period, span]) => grid(midnight, period, span)),
  ]
  return new Set(ages.flat().filter((age) => age <= skipped))
}

/**
 * Runs the late tick of a chain. If that only reads the date and sets its timer again, it repeats it at missed dates.
 *
 * @param tick - fires the chain's timer, and returns whether that has set another for the next second.
 */
export const tickLate = (chain: TimerChain, date: number, skipped: number, tick: () => boolean): void => {
  let resources = 0
  const hook = createHook({ init: () => void resources++ }).enable()
  const isSilent = (age: number): boolean => {
    const view = chain.view = { age, isRead: false }
    resources = 0
    return tick() && view.isRead && resources === 1
  }
  try {
    const age = isSilent(0) ? agesOf(chain, date, skipped).values().find((one) => !isSilent(one)) : undefined
    if (age !== undefined) chain.lastRun = date - age
  } finally {
    chain.view = undefined
    hook.disable()
  }
}
