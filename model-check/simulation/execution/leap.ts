/**
 * Finds out when a timer of a package will have work, so that executions can leap there instead of polling for a day.
 *
 * The round that finds a job also does it, so there is no going back. The search therefore repeats the execution, and
 * each time skips fewer rounds around the time in question, until it has skipped none just before the work.
 *
 * @module
 */
import type { Ending } from "../base/ending.ts"
import { HORIZON, isExpiry, keyOf, type Leap, loopOf, type PackageTimer } from "../scheduling/package-timers.ts"
import type { Execution } from "./execution.ts"
import { fireAll, YEAR } from "./look-ahead.ts"
import { fire, lookingAhead } from "./round.ts"

/** Fires timers after the last step of an execution. */
export type Probe = (execution: Execution) => Promise<void>

/** Repeats an execution, with a probe before its final check. */
type Repeat = (probe: Probe) => Promise<Ending>

/** What the review of an execution needs from the search. */
interface Review {
  readonly repeat: Repeat
  /** Runs the schedule without deviations and faults. */
  readonly runPlain: () => Promise<{ readonly execution: Execution; readonly ending: Ending }>
  /** Identifies the messages that the execution has lost, and its crashes. */
  readonly losses: string
}

/** A pass narrows the interval by this factor. The first pass, over a year, needs about 120 rounds. */
const ROUNDS_PER_PASS = 128
/** A step is at most this part of the time that has passed. */
const GROWTH = 1 / 8

/** A job that is retried needs one for each attempt. */
const MAX_LEAPS = 32

/** The work comes after `idle`, and at `busy` or before. Both count from the end of the execution. */
interface Interval {
  readonly idle: number
  readonly busy: number
  readonly isExact?: boolean
}

/** Fires a timer's loop at some times from `idle` on. There is no result if it has no work. */
const narrowed = async (execution: Execution, first: PackageTimer, known: Interval): Promise<Interval | undefined> => {
  const { now: start, session: { packageTimers } } = execution
  let { idle } = known
  let timer: PackageTimer | undefined = first
  for (let target = idle; timer !== undefined && idle <= YEAR && !execution.hasFailed;) {
    const { delay, due } = timer.timer
    // Whole rounds are skipped, so that the loop keeps its phase.
    const skipped = Math.max(0, Math.floor((start + target - due) / delay))
    const earliest = Math.max(start, due + skipped * delay)
    const { effects, time, timers } = await fire(execution, timer, earliest, start + HORIZON)
    const work = packageTimers.workIn(first, effects)
    if (work.size > 0) {
      if (timer !== first || known.idle === 0) return { idle, busy: time - start, isExact: skipped === 0 }
      // This time was idle in the last pass. So the cause is the gap itself, as when a heartbeat loses its lease.
      packageTimers.punctual.add(first.housekeeper.name)
      return void packageTimers.addIdle(first, work)
    }
    timer = timers[0]
    idle = time - start
    target = idle + Math.min(idle * GROWTH, (known.busy - known.idle) / ROUNDS_PER_PASS)
  }
  return undefined
}

/** The leap to the first work of a timer, if it has any when it runs alone. */
const leapFor = async (execution: Execution, timer: PackageTimer, repeat: Repeat): Promise<Leap | undefined> => {
  const siblings = ({ unfired }: Execution): Array<PackageTimer> => unfired.filter((one) => keyOf(one) === keyOf(timer))
  const index = siblings(execution).indexOf(timer)
  for (let known: Interval = { idle: 0, busy: YEAR };;) {
    let found = known as Interval | undefined
    await repeat(async (again) => {
      const same = siblings(again).at(index)
      if (same !== undefined) found = await lookingAhead(again, () => narrowed(again, same, known))
      again.isAbandoned = true
    })
    if (found === undefined) return undefined
    // The time may differ between executions, and then never be exact.
    const isFinal = found.isExact || found.busy - found.idle >= known.busy - known.idle
    if (isFinal) return [Math.ceil(found.busy), loopOf(timer)]
    known = found
  }
}

/**
 * Whether the final check fails before the delayed work in one schedule, and passes there in another. That work may have
 * removed the evidence of a race, as a job does that releases a seat which was booked twice. A check that needs the work
 * fails before it in all schedules or, if the work is a retry, in all that have the same losses.
 */
const hidesViolation = async (execution: Execution, { losses, repeat }: Review): Promise<boolean> => {
  const { agenda, session: { packageTimers } } = execution
  const { awaitsExpiry, mayLeap, plan } = packageTimers
  if (!mayLeap || (plan.leaps.length === 0 && !awaitsExpiry)) return false
  const hasWaited = agenda.hasLeapt || awaitsExpiry
  const early: Ending = hasWaited
    ? await packageTimers.withoutDelayedWork(() => repeat(async () => {}))
    : { type: "passed" }
  return packageTimers.noteEarly(losses, early)
}

/** Learns from the plain schedule whether delayed work needs a fault. A swarm may never take that schedule. */
const classifyWork = async (execution: Execution, { runPlain }: Review): Promise<void> => {
  const { faults, session: { packageTimers } } = execution
  if (faults.length === 0 || packageTimers.awaitsExpiry) return
  const plain = await runPlain()
  packageTimers.isRecovery = plain.execution.distant.length === 0
  packageTimers.noteEarly("", plain.ending)
}

/** Restarts the search if an execution has left work for which it needs a leap. Otherwise returns its ending. */
export const reviewed = async (execution: Execution, ending: Ending, review: Review): Promise<Ending> => {
  const { repeat } = review
  const { distant, session: { packageTimers }, unfired } = execution
  const namesOf = (timers: ReadonlyArray<PackageTimer>): string =>
    [...new Set(timers.map(({ housekeeper }) => housekeeper.name))].join(" and ")
  const leaps: Array<Leap | undefined> = []
  for (const timer of packageTimers.mayLeap ? distant : []) leaps.push(await leapFor(execution, timer, repeat))
  const [first] = leaps.filter((leap) => leap !== undefined).toSorted(([one], [other]) => one - other)
  if (first !== undefined) {
    if (packageTimers.plan.leaps.length === 0) await classifyWork(execution, review)
    if (packageTimers.plan.leaps.length < MAX_LEAPS) packageTimers.restartAfter(first)
    const reason = `the timers of ${namesOf(distant)} still find work after ${MAX_LEAPS} leaps of the clock; call ` +
      "world.stop() to check earlier"
    return { type: "cut", reason }
  }
  if (ending.type === "passed" && await hidesViolation(execution, review)) {
    const reason =
      "in some schedules, the final check fails before the clock leaps to a job or an expiry, and passes " +
      "afterwards; call world.stop() to check before that work, or let the check always require that it is done"
    return { type: "cut", reason }
  }
  if (ending.type !== "violated") return ending
  if (execution.agenda.hasLeapt && packageTimers.punctual.size > 0) {
    const reason = "an execution fails, perhaps because the clock has leapt past the heartbeats of " +
      `${[...packageTimers.punctual].join(" and ")}; leave these out of the scenario, or shorten the delay of the job`
    return { type: "cut", reason }
  }
  // The look-ahead misses some work, such as a synchronous change of memory.
  const mayHaveWork = unfired.some((timer) => !isExpiry(timer) || packageTimers.isEndless(timer))
  if (!mayHaveWork || (await repeat(fireAll)).type !== "passed") return ending
  const reason = `the final check passes only after the timers of ${namesOf(unfired)} have fired, which seem to be ` +
    "idle; let a process await their outcome, or call world.stop() to check without them"
  return { type: "cut", reason }
}
