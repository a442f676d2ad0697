/**
 * The reduced search of an escalated check. Nobody has asked for it, so it must hide no error that the plain search would
 * report, and must raise none that the plain search would not.
 *
 * @module
 */
import { Effect } from "effect"
import { isModelError, type ModelError } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { type CheckOptions, WholeCheck } from "../../check/check.ts"
import { confirmedError } from "../../check/confirmed-error.ts"
import { localOptions } from "../../check/plan.ts"
import type { Report } from "../../engine/report.ts"
import type { CheckFailed } from "../../report/outcome/check-failed.ts"

/** Why the reduced search has ended before the plain one, without a verdict. */
export type Dropped = "memory" | "inconclusive"

/** How a reduced search has ended. An error has been confirmed on the unreduced model. */
export type Ending =
  | { readonly _tag: "Decided"; readonly report: Report }
  | { readonly _tag: "Failed"; readonly error: ModelError }
  | { readonly _tag: "Dropped"; readonly why: Dropped }

/** Receives the events of a reduced search. */
export interface ReducedListener extends Pick<CheckOptions, "onCall"> {
  /** @param states - the states of the search that is running. */
  readonly onProgress: (results: Report, states: number) => void
  /** All properties hold, but the steps after their goals have yet to be taken. */
  readonly onProved: () => void
}

/** One search with all reductions, which is followed by another if it has stopped at its goals. */
export class ReducedSearch {
  /** Its results so far. */
  results: Report | undefined
  /** Whether an error has ended it, even one that the unreduced model does not confirm. */
  hasFailed = false

  readonly #model: AnyModel
  readonly #check: WholeCheck
  readonly #cancellation = new AbortController()
  /** The errors of the latest time slice, which may come from states that cannot occur. */
  readonly #suspects: Array<ModelError> = []
  #isProved = false

  constructor(model: AnyModel, options: CheckOptions, listener: ReducedListener) {
    this.#model = model
    const reducing: CheckOptions = {
      ...localOptions(options),
      ...listener.onCall && { onCall: listener.onCall },
      reduceAll: true,
      signal: AbortSignal.any([this.#cancellation.signal, ...options.signal ? [options.signal] : []]),
      onSuspectedError: (error) => this.#suspects.push(error),
      onProgress: ({ distinct }, report) => listener.onProgress(this.results = report(), distinct),
    }
    // Even if a safety phase has taken the later steps, it has not called the goals there, as the plain search would.
    this.#check = new WholeCheck(model, reducing, (report) => {
      this.results = report
      this.#isProved = true
      listener.onProved()
      return true
    })
  }

  /** Runs one time slice, and returns the ending once there is one. */
  turn(): Effect.Effect<Ending | undefined> {
    return this.#check.step().pipe(
      Effect.tapError(() => this.release()),
      Effect.map((report) => report && this.#endingOf(report)),
      Effect.catch((failed) => Effect.succeed(this.#endingAfter(failed))),
      Effect.map((ending) => ending?._tag === "Decided" ? ending : this.#confirmed() ?? ending),
      // Not even a defect in a reduction may cost the plain search its verdict.
      Effect.catchDefect(() => {
        this.hasFailed = true
        return Effect.as(this.release(), { _tag: "Dropped", why: "inconclusive" } as const)
      }),
    )
  }

  /** Stops the search. If it has verdicts, they get the same reviews as after an interrupt of `--reduce-all`. */
  stop(): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      this.#cancellation.abort()
      const hasVerdicts = this.results?.properties.some(({ verdict }) => verdict !== "incomplete") === true
      if (!hasVerdicts) return
      while (!this.#isProved && this.#check.progress !== undefined && (yield* this.turn()) === undefined);
    })
  }

  /** Leaves the memory of the search to the garbage collector. */
  release(): Effect.Effect<void> {
    return this.#check.end()
  }

  #endingOf(report: Report): Ending {
    this.results = report
    const { stopped, verdict } = report
    if (stopped === "memory") return { _tag: "Dropped", why: "memory" }
    const isComplete = (stopped === undefined || stopped === "violation") && verdict !== "incomplete"
    return isComplete ? { _tag: "Decided", report } : { _tag: "Dropped", why: "inconclusive" }
  }

  #endingAfter({ reason, report }: CheckFailed): Ending {
    if (!this.#isProved) this.results = report
    if (isModelError(reason)) this.#suspects.push(reason)
    this.hasFailed = reason._tag !== "MemoryTooSmall"
    return { _tag: "Dropped", why: this.hasFailed ? "inconclusive" : "memory" }
  }

  #confirmed(): Ending | undefined {
    for (const suspect of this.#suspects.splice(0)) {
      const error = confirmedError(this.#model, suspect)
      if (error !== undefined) return { _tag: "Failed", error }
    }
    return undefined
  }
}
