/**
 * Reviews an execution whose clock has leapt over rounds of timers (`execution/long-delays.ts`).
 *
 * - A failure counts only once the same schedule has failed with every round. If that passes, the leaps were the cause.
 * - A pass may have skipped the time between the end of a lease and a rival's last attempt. So the leaps that have ended
 *   with news are repeated in small parts.
 *
 * @module
 */
import type { Granularity } from "../base/granularity.ts"
import type { Session, Strategy } from "../execution/execution.ts"
import {
  checksumOf,
  execute,
  type Executed,
  following,
  isSuspect,
  lastStepOf,
  type Run,
  type Schedule,
} from "./schedule.ts"

/** The run that takes the place of a reviewed one, and the steps that the review has taken. */
interface Review {
  readonly run: Run
  readonly steps: number
}

/** The steps of an execution, including those that the search has not seen. */
export const stepsOf = ({ execution: { longDelays, step } }: Executed): number => step + longDelays.hiddenSteps

/** It may take long, and the report repeats it. So it is abandoned after half of the remaining time. */
const again = (session: Session, strategy: Strategy, granularity: Granularity): Promise<Executed> =>
  execute({ ...session, cutoff: session.deadline.halfway() }, strategy, false, undefined, granularity)

/** Follows a schedule, and then prolongs a number of delays, at whichever steps they end. */
const prolonging = (schedule: Schedule, count: number): Strategy => {
  const follow = following(schedule, [])
  let remaining = count
  return (choices, execution) => {
    const index = execution.step > lastStepOf(schedule) ? choices.findIndex(({ action }) => action === "prolong") : -1
    return index > 0 && remaining-- > 0 ? index : follow(choices, execution)
  }
}

const confirmed = async (session: Session, { execution, run }: Executed): Promise<Review> => {
  const { granularity, prolongations, schedule } = run
  const { step } = execution.longDelays.firstLeap!
  // After a leap, the same numbers may name other steps.
  const later = schedule.filter(([at]) => at >= step)
  const onlyProlongs = later.every((deviation) => prolongations.some((one) => `${one}` === `${deviation}`))
  const strategy = onlyProlongs
    ? prolonging(schedule.filter(([at]) => at < step), later.length)
    : following(schedule, [])
  const exact = await again(session, strategy, { ...granularity, rounds: "hidden" })
  const steps = stepsOf(exact)
  if (exact.run.ending.type === "violated") return { run: { ...exact.run, reached: run.reached }, steps }
  const isSameSchedule = onlyProlongs || checksumOf(exact.run) === checksumOf(run)
  if (exact.run.ending.type !== "passed" || !isSameSchedule) return { run, steps }
  // The later choices belong to a state that only the leaps have caused.
  return {
    run: { ...run, ending: exact.run.ending, widths: run.widths.map((width, at) => at < step ? width : 0) },
    steps,
  }
}

const refined = async (session: Session, { execution, run }: Executed): Promise<Review> => {
  // The others belong to the parent of this schedule.
  const leaps = execution.longDelays.eventfulLeaps.filter(({ step }) => step > lastStepOf(run.schedule))
  if (leaps.length === 0) return { run, steps: 0 }
  const finer = await again(session, following(run.schedule, []), { ...run.granularity, refined: leaps })
  const review = isSuspect(finer.run) && finer.execution.longDelays.firstLeap !== undefined
    ? await confirmed(session, finer)
    : { run: finer.run, steps: 0 }
  const hasFailed = review.run.ending.type === "violated" || isSuspect(review.run)
  // The search continues with the choices of the first execution.
  const failure = review.run.ending.type === "violated" ? review.run : { ...run, ending: review.run.ending }
  return { run: hasFailed ? failure : run, steps: stepsOf(finer) + review.steps }
}

/** Returns the run as it is if its clock has not leapt. */
export const reviewLeaps = async (session: Session, executed: Executed): Promise<Review> => {
  const { execution, run } = executed
  if (execution.longDelays.firstLeap === undefined) return { run, steps: 0 }
  if (isSuspect(run)) return confirmed(session, executed)
  return run.ending.type === "passed" ? refined(session, executed) : { run, steps: 0 }
}
