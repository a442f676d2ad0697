/**
 * The schedules of the pass with slow calls. Each is the plain schedule, except that one request or reply is late until
 * the program's next timer has fired. That timer must be due within `maxDelay`.
 *
 * @module
 */
import type { PendingEvent } from "../base/actor.ts"
import type { Strategy } from "../execution/execution.ts"
import { waitFor } from "../execution/near-timers.ts"
import type { Agenda } from "../scheduling/agenda.ts"
import type { Progress, SearchEnd } from "./progress.ts"

/** A step of the plain schedule at which a message can be late. */
interface Candidate {
  readonly step: number
  readonly now: number
  readonly wait: number
}

/** The time until the next timer. It is infinite if no call lasts that long. */
const nextWait = ({ budgets: { maxDelay }, events }: Agenda): number =>
  Math.min(...events.map(waitFor).filter((wait) => wait <= maxDelay))

/** Delays the message of a step. The execution is abandoned if no timer is due soon while that message is in flight. */
const delaying = (lateStep: number): Strategy => {
  let late: PendingEvent | undefined
  let until: number | undefined
  return (choices, { agenda, step }) => {
    if (step === lateStep) {
      const index = choices.findIndex(({ action }) => action === "late")
      late = choices[index]?.event
      return late && index
    }
    if (late === undefined || !agenda.events.includes(late)) return 0
    if (choices[0].action === "advance") until ??= agenda.now + nextWait(agenda)
    if (until === Infinity) return undefined
    if (until === undefined || agenda.now < until) return 0
    // All else that happens at the timer's instant comes first.
    const other = choices.findIndex(({ action, event }) => action === "run" && event !== late)
    return other >= 0 ? other : Math.max(0, choices.findIndex(({ event }) => event === late))
  }
}

/** Runs the plain schedule, and then one for each message that could outlast a timer, the shortest wait first. */
export const searchSlowCalls = async (progress: Progress): Promise<SearchEnd> => {
  const candidates: Array<Candidate> = []
  const withNearTimer = new Set<number>()
  const plain: Strategy = (choices, { agenda, agenda: { now }, step }) => {
    const wait = nextWait(agenda)
    if (wait < Infinity) withNearTimer.add(now)
    if (choices.some(({ action }) => action === "late")) candidates.push({ step, now, wait })
    return 0
  }
  const execute = (strategy: Strategy) => progress.execute(strategy, undefined, progress.granularity("cooperative"))
  let run = await execute(plain)
  // A timer may also be set later in the message's instant, which only the delayed execution shows.
  const promising = candidates.filter(({ now }) => withNearTimer.has(now))
  for (const { step } of promising.toSorted((one, other) => one.wait - other.wait || 0)) {
    if (run.ending.type === "violated" || progress.limit !== undefined) break
    run = await execute(delaying(step))
  }
  return run.ending.type === "violated" ? { violation: run } : { limit: "only single calls were slow" }
}
