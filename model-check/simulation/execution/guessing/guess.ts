/**
 * Guesses how long time runs in a scenario that does not say so with `world.runFor`. Released tests and their replay
 * tokens rely on these rules, so they are frozen: a wrong verdict gets no fix here, only the advice to call `runFor`.
 *
 * The guess concerns the timers of packages in a scenario with a declared server, and those of `world.start`.
 *
 * 1. What a timer does forever is idle, and whatever else it does is work (`package-timers.ts`). After each execution,
 *    `look-ahead.ts` fires the remaining timers, one round at a time (`round.ts`), to tell the two apart.
 * 2. Executions wait for work that is due within 10 seconds. The clock leaps to later work, up to 400 days away, and at
 *    most 32 times (`leap.ts`). `control/suspension.ts` and `control/missed-runs.ts` hide a leap from cron schedulers.
 * 3. A sweeper is a cron job to which the database returns rows. It runs if the final check needs its work, and once if
 *    the check tolerates that (`sweeper.ts`).
 * 4. A check that passes only after other timers, or that fails before delayed work in some schedules only, gives
 *    `incomplete` (`review.ts`).
 * 5. Requests at a guessed time are undone or withheld (`gate.ts`).
 *
 * It can miss a bug, or blame correct code:
 *
 * - It does not see work that changes only memory, a statement that returns only a count, or a job of node-cron 3 that
 *   is due neither on a whole minute each day nor on a whole hour each month. A cron job that does the same in each run
 *   is idle. So is a job that repeats more than about 120 times without rejecting its promise.
 * - It leaves out a sweeper that the check does not need, if the check fails after a normal sweep, if the sweep is over a
 *   day away and no server has `reset`, or if it does real I/O or throws in a single instance.
 * - It recognises the repair of a fault by the extra lines of code that run. If there are none, the check runs too early.
 *   A repair that the check does not need is left out.
 * - Delayed work can remove the evidence of a bug that occurs in every schedule, or beside a fault that the work repairs.
 * - The pollers of two instances of `world.start` are a millisecond apart, so they race only after a leap or a fault.
 * - The SQL of the look-ahead runs on one connection, without temporary tables or `NOTIFY`.
 *
 * @module
 */
import type { Execution } from "../execution.ts"
import { WithholdingGate } from "./gate.ts"
import { type Effects, isPackageTimer, loopOf, type PackageTimer, wokenAmong } from "./package-timers.ts"

const LEAPS =
  "The clock leaps to the time at which a poller finds work, and other periodic timers do not fire meanwhile."

/** Follows the plan of the search in one execution. */
export class Guess {
  readonly gate: WithholdingGate
  /** The timers of packages that were pending at the final check. */
  unfired: ReadonlyArray<PackageTimer> = []
  /** The time at which nothing but such timers first kept the execution alive. */
  settledAt: number | undefined
  /** The unfired timers that have work beyond the end of the execution, with its effects. */
  distant: ReadonlyMap<PackageTimer, Effects> = new Map()
  protected readonly execution: Execution
  /** How many leaps of the plan it has passed. */
  #leaps = 0

  constructor(execution: Execution) {
    this.execution = execution
    this.gate = new WithholdingGate(execution)
  }

  /** Whether the execution continues, although nothing but the timers of packages keeps it alive. */
  continues(): boolean {
    const { agenda, session: { packageTimers } } = this.execution
    if (!agenda.events.some(isPackageTimer)) return false
    const settledAt = this.settledAt ??= agenda.now
    return agenda.events.some((event) => packageTimers.isAwaited(event, settledAt)) || this.#leap()
  }

  /** Prepares the next leap of the plan that wakes a timer, and returns whether there is one. */
  #leap(): boolean {
    const { agenda, session: { packageTimers: { plan } }, trace } = this.execution
    while (this.#leaps < plan.leaps.length) {
      const [length, loop] = plan.leaps[this.#leaps++]
      const timers = agenda.events.filter(isPackageTimer)
      const woken = wokenAmong(timers, loop, agenda.now + length)
      if (woken.length === 0) continue
      agenda.leap(length, woken, timers.filter((event) => plan.racing.has(loopOf(event))))
      trace?.note(undefined, `the clock leaps by ${length.toLocaleString("en-US")} ms, past idle polls and heartbeats`)
      this.execution.assume(LEAPS)
      return true
    }
    return false
  }
}

/** The guess of an execution. It is empty if the scenario calls `world.runFor` in that schedule. */
export const guessOf = (execution: Execution): Guess =>
  execution.horizon instanceof Guess ? execution.horizon : new Guess(execution)
