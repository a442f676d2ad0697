/**
 * # Redundant workers
 *
 * The properties of workers that share one task: it takes effect exactly once.
 *
 * @module
 */
import type { Schema } from "effect"
import type { CommonVariables, Language, Processes, Properties, RecordOf, StateOf } from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import type { supervisedWorker } from "../../src/replication/index.ts"
import { asLemma } from "../lemma.ts"
import { type TimerVariables, waits } from "../timer-discipline.ts"

/**
 * The variables that these properties read: how often the task was performed, and which workers know that it is done.
 *
 * @category Redundant workers
 */
export type TaskVariables = Pick<CommonVariables<Processes>, "status"> & {
  readonly performed: RecordOf<"service", Schema.Schema<number>>
  readonly isDone: RecordOf<string, Schema.Schema<boolean>>
}

/**
 * The invariants of a task with several workers.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `once` | the task takes effect at most once | `performed ≤ 1` |
 * | `doneIsDone` | a task that a worker considers done has taken effect | `∀ w : isDone[w] ⇒ performed ≥ 1` |
 *
 * @category Redundant workers
 */
export const doneOnce = (
  { always }: Pick<Language<TaskVariables>, "always">,
  workers: ReadonlyArray<string>,
): Properties => ({
  once: always(({ performed }) => performed.service <= 1),
  doneIsDone: always({ w: workers }, ({ isDone, performed }, { w }) => isDone[w] !== true || performed.service >= 1),
})

/**
 * The invariants of the supervisors.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `startedSoOften` | no worker exceeds its number of attempts | `∀ w : attempts[w] ≤ maxAttempts` |
 * | `startsAgain` | a restart is scheduled exactly while the worker is unfinished and has attempts left | `∀ w : restart ∈ timers[w] ⇔ ¬isDone[w] ∧ attempts[w] < maxAttempts` |
 *
 * @param maxAttempts - the maximum number of attempts per worker.
 *
 * @category Redundant workers
 */
export const supervised = (
  language: Pick<Language<TimerVariables>, "always">,
  workers: ReadonlyArray<string>,
  maxAttempts: number,
): Properties => {
  validateLimits({ maxAttempts })
  type Worker = StateOf<ReturnType<typeof supervisedWorker>>
  return {
    startedSoOften: asLemma(
      language.always({ w: workers }, ({ state }, { w }) => (state[w] as Worker).attempts <= maxAttempts),
    ),
    startsAgain: waits(
      language,
      workers,
      ({ attempts, isDone }: Worker) => isDone || attempts === maxAttempts ? [] : ["restart"],
    ),
  }
}

/**
 * Every worker eventually learns that the task is done, unless it stops permanently.
 *
 * @category Redundant workers
 */
export const taskEventuallyDone = (
  { eventually }: Pick<Language<TaskVariables>, "eventually">,
  workers: ReadonlyArray<string>,
) => eventually({ w: workers }, ({ isDone, status }, { w }) => isDone[w] === true || status[w] === "stopped")
