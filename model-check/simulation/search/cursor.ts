/**
 * Runs an enumeration one execution at a time, so that several can take turns.
 *
 * @module
 */
import type { Progress } from "./progress.ts"
import { type Enumeration, retried, RETRIES, type Run, type Trial, unrepeatable } from "./schedule.ts"

/** A position in an enumeration. */
export class Cursor<End> {
  executions = 0
  next: IteratorResult<Trial, End>
  readonly #enumeration: Enumeration<End>

  constructor(enumeration: Enumeration<End>) {
    this.#enumeration = enumeration
    this.next = enumeration.next()
  }

  /** Runs the next trial, and returns it if it is a violation. */
  async advance(progress: Progress): Promise<Run | undefined> {
    const { granularity, known, start } = this.next.value as Trial
    const { executions, facts: { sharing } } = progress
    const isViolated = ({ ending }: Run): boolean => ending.type === "violated"
    const tries = await retried(
      async () => ({ run: await progress.execute(start(), undefined, granularity) }),
      ({ run }) => run.reached >= known || isViolated(run) || progress.facts.sharing !== sharing,
    )
    progress.executions = executions + 1
    // An execution that changes this has run under two sets of rules.
    if (progress.facts.sharing !== sharing) return undefined
    const { run } = tries.reduce((best, next) =>
      isViolated(next.run) || next.run.reached > best.run.reached ? next : best
    )
    // If the known steps never come back, they had a rare order. The run that keeps most of them takes their place.
    const hasOtherOrder = run.reached < run.widths.length && (isViolated(run) || tries.length === RETRIES.tries)
    if (run.reached < known && !hasOtherOrder) throw await unrepeatable(progress.session, run)
    if (isViolated(run)) return run
    this.executions++
    // A new fake means that this schedule stood for several, so its level is not complete.
    if (granularity.fakes === progress.facts.fakes) this.next = this.#enumeration.next(run)
    return undefined
  }
}
