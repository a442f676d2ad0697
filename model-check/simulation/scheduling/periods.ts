/**
 * The time for which an execution continues after its processes have returned, as `world.runFor` gives it. Every timer
 * that is due in it fires as an ordinary event, and no later one does. A fault starts that time again.
 *
 * @module
 */
import type { PendingTimer } from "../base/actor.ts"
import type { Agenda, Choice } from "./agenda.ts"

/** The longest timer that counts as a poll or as maintenance, in milliseconds. */
export const SHORT = 60_000

/** In milliseconds: the clock skips `after`, and then runs for `length`. */
export interface Period {
  readonly after: number
  readonly length: number
}

/** The periods of one execution, and its position in them. */
export class Periods {
  /** Whether the next step skips time. */
  isSkipping = false
  readonly #agenda: Agenda
  readonly #remaining: Array<Period>
  /** An empty period comes first, in which the messages in flight arrive. */
  #length = 0
  #end = 0
  #faults = 0
  #wasDisturbed = false

  constructor(agenda: Agenda, periods: ReadonlyArray<Period>) {
    this.#agenda = agenda
    this.#remaining = [...periods]
  }

  /**
   * Limits the choices of the agenda to the current period. There is no result once the last period has ended.
   *
   * @param isBusy - whether a process has yet to return.
   * @param faults - how many have happened.
   */
  limit(choices: Array<Choice>, isBusy: boolean, faults: number): Array<Choice> | undefined {
    const agenda = this.#agenda
    // A delay or a pause is a fault for as long as it lasts.
    const isDisturbed = isBusy || agenda.events.some(({ held }) => held?.stage !== undefined)
    if (isDisturbed || this.#wasDisturbed || faults > this.#faults) this.#end = agenda.now + this.#length
    this.#wasDisturbed = isDisturbed
    this.#faults = faults
    this.isSkipping = false
    const first = choices.at(0)
    const time = first === undefined ? Infinity : first.action === "advance" ? first.time : agenda.now
    if (isBusy || (isDisturbed && first !== undefined)) return choices
    while (time > this.#end) {
      const next = this.#remaining.shift()
      if (next === undefined) return void (agenda.now = this.#end)
      const start = this.#end + next.after
      this.#length = next.length
      this.#end = start + next.length
      if (next.after === 0) continue
      this.#skip(start, next.after)
      this.isSkipping = true
      return [{ action: "advance", time: start }]
    }
    return choices
  }

  /**
   * Moves the timers that were due in the skipped time.
   *
   * - A package's short timer is postponed by that time. Waking all maintenance of a queue would have too many orders.
   * - An interval keeps its phase, if that gives it a round in the period.
   * - The others fire first, so that no job is lost, and a cron scheduler plans its next run in time. They are a
   *   millisecond apart, unless they were due together.
   */
  #skip(start: number, skipped: number): void {
    const overdue = this.#agenda.events.filter((event) => event.kind === "timer").filter(({ timer }) =>
      timer.due < start
    )
    const times = [...new Set(overdue.map(({ timer }) => timer.due))].toSorted((one, other) => one - other)
    const newTimeOf = ({ isOfPackage, timer: { delay, due, repeats } }: PendingTimer): number => {
      if (isOfPackage && delay <= SHORT) return due + skipped
      const round = repeats ? due + Math.ceil((start - due) / delay) * delay : Infinity
      return round <= this.#end ? round : Math.min(start + 1 + times.indexOf(due), this.#end)
    }
    for (const event of overdue) Object.assign(event.timer, { due: newTimeOf(event) })
  }
}
