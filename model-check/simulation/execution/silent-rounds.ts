/**
 * Keeps the rounds of a periodic timer that causes no event, as the reaper of a pool does, from using up `maxSteps` while a
 * process sleeps. None is skipped, since it may change memory.
 *
 * @module
 */
import { keepsAlive, type PendingEvent } from "../base/actor.ts"
import type { Choice } from "../scheduling/agenda.ts"
import type { Execution } from "./execution.ts"

/** An execution with more is cut off, so that the search has time for other schedules. */
const MAX_ROUNDS = 200_000

/** The silent rounds of one execution. */
export class SilentRounds {
  /** The steps that they have taken, including the advances of the clock. */
  steps = 0
  /** Whether the last step, apart from an advance, was such a round. */
  #isSilent = false
  #isCounted = true
  #hidden = 0

  /** Is called after each step. */
  observe({ agenda: { events, now }, current, fresh }: Execution): void {
    if (current?.action === "advance") return
    const place = current?.action === "run" ? current.event.packageSite?.place : undefined
    const isNear = ({ timer }: PendingEvent): boolean =>
      timer !== undefined && timer.due - now <= MAX_ROUNDS * fresh[0].timer!.delay
    this.#isSilent = place !== undefined && fresh.length === 1 && fresh[0].packageSite?.place === place &&
      events.some((event) => event.actor.kind === "process" && keepsAlive(event) && isNear(event))
    if (this.#isSilent && this.#isCounted) this.steps += 2
  }

  /**
   * Whether the next step is taken without the search, which could not store a day of them. Below `maxSteps`, none is, since
   * replay tokens count them.
   */
  hides(choices: ReadonlyArray<Choice>, { session, step }: Execution): boolean {
    const [{ action, event }] = choices
    const isForced = choices.length === 1 && (action === "advance" || event?.packageSite !== undefined)
    const isHidden = this.#isSilent && isForced && step >= session.settings.maxSteps && this.#hidden < 2 * MAX_ROUNDS
    if (isHidden) this.#hidden++
    this.#isCounted = !isHidden && step < session.settings.maxSteps
    return isHidden
  }
}
