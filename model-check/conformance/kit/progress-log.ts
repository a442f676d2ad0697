/**
 * Tells the user how far a slow kit has got. A program's nodes or a real server can take minutes.
 *
 * @module
 */
import { counted } from "../../report/text/count.ts"
import { outside } from "../../simulation/base/actor.ts"
import { realTime } from "../../simulation/base/event-loop.ts"
import type { Execution } from "../../simulation/execution/execution.ts"

/** The real milliseconds between two lines. Most kits finish before the first. */
const INTERVAL = 30_000

/** Writes a line to stderr at intervals, between executions. */
export class ProgressLog {
  readonly #kit: string
  readonly #interval: number
  readonly #startedAt = realTime()
  #writtenAt = this.#startedAt
  #searches = 0

  constructor(kit: string, interval = INTERVAL) {
    this.#kit = kit
    this.#interval = interval
  }

  /** Starts a search with a budget of steps. Returns the function to call at the start of each execution. */
  search(budget = Infinity): (execution: Execution) => void {
    const number = ++this.#searches
    let previous: Execution | undefined
    let steps = 0
    let isShrinking = false
    return (execution) => {
      steps += previous?.step ?? 0
      isShrinking ||= previous?.violation !== undefined
      previous = execution
      const now = realTime()
      if (now - this.#writtenAt < this.#interval) return
      this.#writtenAt = now
      const taken = `has taken ${counted(steps, "step")}${
        budget < Infinity ? ` of ${budget.toLocaleString("en-US")}` : ""
      }`
      const state = isShrinking ? "has found a violation, and is shrinking it" : taken
      const seconds = Math.round((now - this.#startedAt) / 1_000)
      outside(() => process.stderr.write(`${this.#kit} after ${seconds} s: search ${number} ${state}\n`))
    }
  }
}
