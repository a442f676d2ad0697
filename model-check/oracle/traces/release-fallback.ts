/**
 * Validation against the settings of an earlier release. A trace does not say which version recorded it, so it is
 * consistent if either the current or the earlier rules explain all of it. Earlier rules that lack a safeguard are never
 * tried.
 *
 * An option that you pass keeps its value, so pass a rule explicitly to reject traces that lack it. A `profile` that
 * you pass is kept too: readers try only what that profile meant in those releases.
 *
 * @module
 */
import type { TraceEvent } from "./trace-event.ts"
import type { TraceVerdict } from "./trace-verdict.ts"

type Log = ReadonlyArray<TraceEvent>

interface Validator {
  begin(): void
  recordAll(events: Log): TraceVerdict
  judge(...logs: ReadonlyArray<Log>): TraceVerdict
}

/** The events that may wait for the earlier rules while the current ones explain them. This bounds the memory. */
const MAX_PENDING = 10_000

/** Orders verdicts by how much of the trace they may explain. */
const rank = (verdict: TraceVerdict): number =>
  verdict.verdict === "inconsistent"
    ? verdict.explained
    : { unknown: Number.MAX_VALUE, consistent: Infinity }[verdict.verdict]

/** Whether the time limit is reached. It covers all rules together, so none is left for the earlier ones. */
const isOutOfTime = (verdict: TraceVerdict): boolean => verdict.verdict === "unknown" && verdict.reached === "time"

const hasRestart = (log: Log): boolean => log.some(({ action }) => action === "restart")

/** The fallback for one trace. Each method takes the verdict under the current rules, and returns the better one. */
export class ReleaseFallback {
  readonly #validator: () => Validator
  #pending: Array<TraceEvent> = []
  /** The start of the trace, until the validator has seen it. */
  #start: ((validator: Validator) => unknown) | undefined = (validator) => validator.begin()
  #isRuledOut = false
  /** Whether a process restarts in the trace, as it must to be upgraded. */
  #hasRestart = false

  constructor(validator: () => Validator) {
    this.#validator = validator
  }

  judge(logs: ReadonlyArray<Log>, current: TraceVerdict): TraceVerdict {
    this.#hasRestart = logs.some(hasRestart)
    const judge = (validator: Validator) => validator.judge(...logs)
    this.#start = current.verdict === "consistent" ? judge : undefined
    return current.verdict === "consistent" || isOutOfTime(current) ? current : this.#better(current, judge)
  }

  record(events: Log, current: TraceVerdict): TraceVerdict {
    if (this.#isRuledOut || isOutOfTime(current)) return current
    this.#hasRestart ||= hasRestart(events)
    for (const event of events) this.#pending.push(event)
    if (current.verdict === "consistent" && this.#pending.length < MAX_PENDING) return current
    return this.#better(current, (validator) => {
      this.#start?.(validator)
      this.#start = undefined
      return validator.recordAll(this.#pending.splice(0))
    })
  }

  #better(current: TraceVerdict, validate: (validator: Validator) => TraceVerdict): TraceVerdict {
    const earlier = validate(this.#validator())
    if (rank(earlier) > rank(current)) {
      const maySpanUpgrade = this.#hasRestart && earlier.release !== undefined
      return earlier.verdict === "inconsistent" && maySpanUpgrade ? { ...earlier, maySpanUpgrade } : earlier
    }
    this.#isRuledOut = earlier.verdict === "inconsistent"
    return current
  }
}
